import type { Cluster, Level, MemberState } from '@meerkat/api';
import { isServing } from '@meerkat/api/text';

/** A result of a check. */
export interface Finding {
  readonly level: 'ok' | 'skipped' | 'warning' | 'critical';
  /** The facts, without a final full stop. */
  readonly measured: string;
  /** The next step, as a sentence. */
  readonly remedy: string | null;
  /** Returns the server's level for the same matter, if its health covers that. */
  readonly levelIn?: LevelIn;
  /** Whether an operator can accept the matter. It needs no remedy if the server finds it ok. */
  readonly isAcceptable?: boolean;
}

type LevelIn = (health: Cluster) => Level | undefined;

/** Measures something, and assesses it. */
export type Check = () => Finding[] | Promise<Finding[]>;

/** Marks a finding about a matter that the server assesses too. See `withLevelOf`. */
export function assessed(finding: Finding, levelIn: LevelIn): Finding {
  return { ...finding, levelIn };
}

/** A problem that the server assesses has the server's level. The doctor's own is the fallback. */
export function withLevelOf(health: Cluster, finding: Finding): Finding {
  if (finding.remedy === null) return finding;
  const level = finding.levelIn?.(health) ?? finding.level;
  return level === 'ok' && finding.isAcceptable ? ok(finding.measured) : { ...finding, level };
}

/** For `assessed`: the level of a limit. */
export function ofLimit(wanted: Cluster['limits'][number]['kind']): LevelIn {
  return ({ limits }) => limits.find(({ kind }) => kind === wanted)?.level;
}

/** Nothing is wrong. */
export function ok(measured: string): Finding {
  return { level: 'ok', measured, remedy: null };
}

/** Something could not be measured. */
export function skipped(measured: string, remedy: string): Finding {
  return { level: 'skipped', measured, remedy };
}

/** Something should be corrected soon. */
export function warning(measured: string, remedy: string): Finding {
  return { level: 'warning', measured, remedy };
}

/** Data or availability is at risk now. */
export function critical(measured: string, remedy: string): Finding {
  return { level: 'critical', measured, remedy };
}

/** Returns the findings; if there are none, one that is ok. */
export function orOk(findings: Iterable<Finding>, measured: string): Finding[] {
  const all = [...findings];
  return all.length > 0 ? all : [ok(measured)];
}

/** Returns the names of members, for a finding. */
export function namesOf(members: readonly { readonly name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}

/** Returns the findings about members that have not answered a word. Only one that serves would. */
export function lacksWord(
  members: readonly { readonly name: string; readonly state: MemberState }[],
  word: string,
): Finding[] {
  const groups = Map.groupBy(members, ({ state }) => isServing(state));
  return [...groups].map(([serve, group]) =>
    skipped(
      `no answer to ${word} from ${namesOf(group)}`,
      serve
        ? `Add ${word} to 4lw.commands.whitelist in the zoo.cfg of each, and restart them one at a time, while all others serve.`
        : 'Repeat this when they serve.',
    ),
  );
}
