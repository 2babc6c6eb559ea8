import type { Point } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import type { LogHead } from '../changes/answers.ts';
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
): Promise<CommittedPoint> {
  const head = await log.settledHead();
  const wanted =
    point.kind === 'zxid' ? { ...point, unverifiedZxid: null } : await past.ask('pastPoint', point);
  if (point.kind === 'zxid' && point.zxid > head.zxid) {
    const message = `The committed transactions of this member end at ${formatZxid(head.zxid)}.`;
    throw new ApiError('NOTFOUND', message, 'Choose an earlier zxid.');
  }
  const zxid = Math.min(wanted.zxid, head.zxid);
  let oldestZxid = head.zxid;
  for await (const { baseZxid } of log.backwards(head, zxid)) oldestZxid = baseZxid;
  if (oldestZxid <= zxid) return { head, zxid, unverifiedZxid: wanted.unverifiedZxid };
  const oldest = formatZxid(oldestZxid);
  throw new ApiError(
    'TOOOLD',
    `The log of this member reaches back only to ${oldest}.`,
    'Choose a later time, ask another member, or run "meerkat show" on a backup.',
    { details: { oldest } },
  );
}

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
