import type { Stamp } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';

/** Returns a zxid with its time, as in `0x5000b77e2, 2026-12-17T03:41:07Z (11:41:07 local)`. */
export function stampText({ zxid, timeMs }: Stamp): string {
  return `${formatZxid(zxid)}, ${timeText(timeMs)}`;
}

/** Returns a zxid with its time, for `--json`. */
export function stampJson({ zxid, timeMs }: Stamp): { zxid: string; time: string } {
  return { zxid: formatZxid(zxid), time: new Date(timeMs).toJSON() };
}

/** Returns a time in UTC, followed by the parts of the local time that differ. */
export function timeText(timeMs: number): string {
  const utc = utcText(timeMs);
  const offsetMinutes = new Date(timeMs).getTimezoneOffset();
  if (!offsetMinutes) return utc;
  const [day = '', time] = utcText(timeMs - offsetMinutes * 60_000).split(/[TZ]/);
  return `${utc} (${utc.startsWith(day) ? '' : `${day} `}${time} local)`;
}

/** Returns a time in whole seconds, as in `2026-12-17T03:41:07Z`. */
export function utcText(timeMs: number): string {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? `${timeMs} ms` : `${date.toISOString().slice(0, -5)}Z`;
}
