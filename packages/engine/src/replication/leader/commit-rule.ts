/**
 * The commit rule (`Leader.tryToCommit`): a transaction is committed when a quorum has it in its
 * logs. Voters log in order, so an acknowledgement covers all earlier transactions.
 */
import { asZxid, type Zxid } from '@meerkat/protocol';
import { QuorumView } from '../../quorum/quorum-view.ts';

/**
 * Returns the newest transaction that may be committed. Transactions before a reconfiguration need
 * a quorum of the old configuration. The reconfiguration and later ones also need a quorum of the
 * new one.
 *
 * @param acked the last acknowledged zxid of each voter that gets the proposals; -1 for none
 * @param reconfigZxid the reconfiguration that is not committed yet; null when there is none
 */
export function agreedZxid(
  acked: ReadonlyMap<number, Zxid>,
  view: QuorumView,
  reconfigZxid: Zxid | null,
): Zxid {
  const both = asZxid(agreedNumber(acked, view));
  if (reconfigZxid === null || both >= reconfigZxid) return both;
  const old = agreedNumber(acked, new QuorumView(view.current));
  return asZxid(Math.min(old, reconfigZxid - 1));
}

/** Returns the largest number that a quorum of each configuration has reached; -1 for none. */
export function agreedNumber(acked: ReadonlyMap<number, number>, view: QuorumView): number {
  const tracker = view.newTracker();
  let number = largestBelow(acked, Number.POSITIVE_INFINITY);
  for (; number !== -1; number = largestBelow(acked, number)) {
    for (const [sid, last] of acked) if (last === number) tracker.addAck(sid);
    if (tracker.hasAllQuorums(acked)) return number;
  }
  return -1;
}

/** Returns -1 when no number is below the bound. */
function largestBelow(acked: ReadonlyMap<number, number>, bound: number): number {
  let largest = -1;
  for (const last of acked.values()) if (last < bound && last > largest) largest = last;
  return largest;
}
