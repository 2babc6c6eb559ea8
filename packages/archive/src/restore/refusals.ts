/** The checks that each member of a restore has to pass. */
import { asZxid, epochOf } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';

/**
 * Returns the epoch of a restore: a multiple of 100 that is at least 50 above the known one. The
 * distance covers elections that only a lost or forgotten member has seen.
 */
export function epochAfter(knownEpoch: number): number {
  return Math.ceil((knownEpoch + 50) / 100) * 100;
}

/**
 * Whether an epoch is neither the first one of a standalone server nor a result of `epochAfter`.
 */
export function isElectedEpoch(epoch: number): boolean {
  return epoch % 100 !== 0;
}

/** Returns a number that each restore raises, by the rule of `epochAfter`. */
export function timelineOf(zxid: number): number {
  return Math.floor(epochOf(asZxid(zxid)) / 100);
}

/** Returns the error for an epoch that is not after all known ones. */
export function epochTooEarly(epoch: number, knownEpoch: number): ArchiveError {
  return new ArchiveError(
    `Cannot restore into epoch ${epoch}: this member knows epoch ${knownEpoch}. ` +
      `To restore again, begin on the first member with --epoch ${epochAfter(knownEpoch)}.`,
  );
}

/**
 * Checks that new session ids, which come from the clock, cannot repeat old ones.
 *
 * @throws ArchiveError when the clock is behind the last transaction
 */
export function requireLaterClock(nowMs: number, lastTimeMs: number): void {
  if (nowMs >= lastTimeMs) return;
  throw new ArchiveError(
    `Cannot restore: the clock shows ${new Date(nowMs).toJSON()}, but the last transaction is from ` +
      `${new Date(lastTimeMs).toJSON()}, so session ids could repeat. Set the clock, or pass ` +
      '--ignore-clock if the time of the transaction is the wrong one.',
  );
}
