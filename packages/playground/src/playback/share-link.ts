import { limits } from '../recording/limits.ts';
import { decodeActions, encodeActions, isWhole } from './action-codec.ts';
import type { History } from './player.ts';

/** The contents of a link to a moment of a lesson or of the free mode. */
export interface SharedLink {
  /** The release that has made the link. In another one, the actions may have other effects. */
  readonly version: string | null;
  readonly language: 'en' | 'zh' | null;
  /** Null for the free mode. */
  readonly lesson: string | null;
  /** The members that the free mode starts with. Defaults: 3 and 0. */
  readonly voters: number;
  readonly observers: number;
  readonly history: History;
}

/**
 * Returns the address of the page with the link in its fragment; null if that is longer than
 * `limits.linkLengthMax`.
 */
export function encodeLink(pageUrl: string, link: SharedLink): string | null {
  const { version, language, lesson, voters, observers, history } = link;
  const fields = {
    v: version,
    lang: language,
    ...(lesson === null ? { voters, observers } : { lesson }),
    t: history.timeMs,
    e: history.eventCount ?? null,
    a: history.actions.length > 0 ? encodeActions(history.actions) : null,
  };
  const fragment = new URLSearchParams();
  for (const [key, value] of Object.entries(fields))
    if (value !== null) fragment.set(key, String(value));
  const url = `${pageUrl.replace(/#.*/, '')}#${fragment.toString()}`;
  return url.length <= limits.linkLengthMax ? url : null;
}

/** Reads the fragment of an address. Every field is optional. Returns null if one is invalid. */
export function decodeLink(fragment: string): SharedLink | null {
  if (fragment.length > limits.linkLengthMax) return null;
  const fields = new URLSearchParams(fragment.replace(/^#/, ''));
  const voters = Number(fields.get('voters') ?? limits.votersMin);
  const observers = Number(fields.get('observers'));
  const history = decodeHistory(fields);
  const fits =
    isWhole(limits.votersMin, limits.membersMax)(voters) &&
    isWhole(0, limits.membersMax - voters)(observers);
  if (history === null || !fits) return null;
  const language = fields.get('lang');
  return {
    version: fields.get('v'),
    language: language === 'en' || language === 'zh' ? language : null,
    lesson: fields.get('lesson'),
    voters,
    observers,
    history,
  };
}

function decodeHistory(fields: URLSearchParams): History | null {
  const encoded = fields.get('a');
  const actions = encoded === null ? [] : decodeActions(encoded);
  if (actions === null) return null;
  const lastMs = actions.at(-1)?.timeMs ?? 0;
  const timeMs = Number(fields.get('t') ?? lastMs);
  if (!(timeMs >= lastMs && timeMs <= limits.durationMsMax)) return null;
  if (!fields.has('e')) return { actions, timeMs };
  const eventCount = Number(fields.get('e'));
  return isWhole(0, Number.MAX_SAFE_INTEGER)(eventCount) ? { actions, timeMs, eventCount } : null;
}
