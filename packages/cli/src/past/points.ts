/** Points in the past, as the commands take and print them. */
import { type Point, pointBefore, type ResolvedPoint } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { stampJson, stampText } from '../base/time-text.ts';

/** The options of `withPointOptions`. */
export interface PointOptions {
  readonly at?: Point;
  readonly before?: Point;
}

/** Returns the point that the options name. Default: the latest one. */
export function pointOf({ at, before }: PointOptions): Point {
  return before ? pointBefore(before) : (at ?? { kind: 'latest' });
}

/** Returns the zxid of a state, with its time if that is known. */
export function pointText({ zxid, lastIn }: Pick<ResolvedPoint, 'zxid' | 'lastIn'>): string {
  return lastIn === null ? formatZxid(zxid) : stampText(lastIn);
}

/** Returns a state and the transactions around it, for `--json`. */
export function pointJson({ zxid, lastIn, firstOut }: ResolvedPoint): object {
  return {
    zxid: formatZxid(zxid),
    lastIn: lastIn && stampJson(lastIn),
    firstOut: firstOut && stampJson(firstOut),
  };
}
