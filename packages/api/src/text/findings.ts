import type { Level } from '../schemas/cluster.ts';
import type { Language } from './language.ts';
import { paragraph } from './wording.ts';

/** A assessment of the server, in words. It can contain text of users. */
export interface HealthFinding {
  readonly level: Level;
  readonly text: string;
  readonly remedy?: string;
  /** Whether it tells of a problem, although its level is ok. */
  readonly isNote?: boolean;
}

/** Returns a finding with its remedy. */
export function findingText({ text, remedy }: HealthFinding, language: Language): string {
  return paragraph([text, remedy ?? null], language);
}

/** Returns the most urgent of some levels. */
export function worstLevel(parts: readonly ({ readonly level?: Level } | undefined)[]): Level {
  const has = (level: Level): boolean => parts.some((part) => part?.level === level);
  return (['critical', 'warning'] as const).find(has) ?? 'ok';
}
