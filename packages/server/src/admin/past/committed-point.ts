import type { Point } from '@meerkat/archive';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import type { LogHead } from '../changes/answers.ts';
import { parseBound } from '../changes/change-selection.ts';
import type { CommittedLog } from '../changes/committed-log.ts';
import type { PastThread } from './past-thread.ts';
import type { Verification } from './past-worker.ts';

/**
 * Finds the state at a zxid or time. Only an unbroken log from there up to the head proves that the
 * state is committed.
 *
 * @throws ApiError TOOOLD without that proof; NOTFOUND for a zxid after the head
 */
export async function committedPoint(
  past: PastThread,
  log: CommittedLog,
  point: Point,
  hint: string = 'Choose a later time, ask another member, or run `meerkat history show` with a backup as --source.',
): Promise<CommittedPoint> {
  const head = await log.settledHead();
  // A time needs a look at all logs, and the latest state only one at the last.
  const asked: Point = point.kind === 'time' && point.timeMs >= endOfTimeMs ? latest : point;
  const wanted =
    point.kind === 'zxid' ? { ...point, unverifiedZxid: null } : await past.ask('pastPoint', asked);
  if (point.kind === 'zxid' && point.zxid > head.zxid) {
    const message = `The committed transactions of this member end at ${formatZxid(head.zxid)}.`;
    throw new ApiError('NOTFOUND', message, 'Choose an earlier zxid.');
  }
  const zxid = Math.min(wanted.zxid, head.zxid);
  let oldestZxid = head.zxid;
  for await (const { baseZxid } of log.backwards(head, zxid)) oldestZxid = baseZxid;
  if (oldestZxid <= zxid) return { head, zxid, unverifiedZxid: wanted.unverifiedZxid };
  const oldest = formatZxid(oldestZxid);
  throw new ApiError('TOOOLD', `The log of this member reaches back only to ${oldest}.`, hint, {
    details: { oldest },
  });
}

/** `meerkat history show` asks for the latest state by this time. */
const endOfTimeMs = Date.UTC(9999, 0);
const latest = { kind: 'latest' } as const;

/** A committed state, and the end of the log at the time of the request. */
export interface CommittedPoint extends Verification {
  readonly head: LogHead;
  readonly zxid: number;
}

/** Returns the field of an answer that depends on an unverified election, or no field. */
export function unverifiedField(...parts: Verification[]): { unverifiedElection?: string } {
  const zxid = Math.max(...parts.map(({ unverifiedZxid }) => unverifiedZxid ?? 0));
  return zxid === 0 ? {} : { unverifiedElection: formatZxid(zxid) };
}

/** Reads a parameter that is a zxid or a time. @throws ApiError BADARGUMENTS */
export function pointOf(name: string, text: string): Point {
  const { zxid, timeMs = 0 } = parseBound(name, text);
  return zxid === undefined ? { kind: 'time', timeMs } : { kind: 'zxid', zxid: zxid as Zxid };
}
