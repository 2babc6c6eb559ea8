import { t } from './language.ts';

/** A simulated time to the millisecond: `2.149 s`. */
export function formatTime(timeMs: number): string {
  return `${formatSeconds(timeMs)} ${t('s', '秒')}`;
}

/** Like {@link formatTime}, without the unit. */
export function formatSeconds(timeMs: number): string {
  return (Math.floor(timeMs) / 1000).toFixed(3);
}

/** A duration without trailing zeros: `0.5 s`. */
export function formatDuration(durationMs: number): string {
  return `${Math.round(durationMs) / 1000} ${t('s', '秒')}`;
}

/** Names as an enumeration. */
export function formatList(names: readonly string[]): string {
  return names.join(t(', ', '、'));
}

/** A path without the random id in the name of a protected znode. */
export function shortPath(path: string): string {
  return path.replace(/\/_c_[\da-f-]{36}-/, '/…');
}
