/**
 * Phase 2 on the leader: chooses how a learner gets its history (`LearnerHandler.syncFollower`).
 *
 * Equal histories can end at different zxids: until its first write, the tree of a leader is at the
 * start of its epoch, and so are its snapshots. A learner with the same transactions gets an empty
 * DIFF. Such a snapshot does not name its last transaction, so if the leader has only that, a
 * learner that has missed the epoch gets a SNAP.
 */
import { asZxid, counterOf, epochOf, type Zxid } from '@meerkat/protocol';
import type { RecentTransactions } from '../state/recent-transactions.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';

/** The first packet to a learner, and the data that follows it. */
export type SyncPlan =
  /**
   * The learner keeps its history, and gets transactions from disk if `disk`, then those in memory
   * from number `from` on.
   */
  | { readonly kind: 'DIFF'; readonly zxid: Zxid; readonly from: number; readonly disk: boolean }
  /** The learner cuts its history after `zxid`, then gets transactions as for a DIFF. */
  | { readonly kind: 'TRUNC'; readonly zxid: Zxid; readonly from: number; readonly disk: boolean }
  /** The learner gets a snapshot, then the transactions in memory from number `from` on. */
  | { readonly kind: 'SNAP'; readonly zxid: Zxid; readonly from: number; readonly disk: false };

/**
 * @param peer the last zxid in the learner's log; -1 without a database
 * @param lastProcessed the leader's last applied zxid, or the first zxid of its epoch
 * @param isOnDisk whether the leader's logs on disk contain everything between a transaction and
 *   those in memory
 * @param canCut see `canCutLastEpoch`
 */
export function planSync(
  peer: Zxid,
  lastProcessed: Zxid,
  recent: RecentTransactions,
  isOnDisk: (after: Zxid) => boolean,
  canCut: boolean,
): SyncPlan {
  const end = recent.committedEnd;
  const whole = wholeState(lastProcessed, recent);
  // Without a database the learner needs a snapshot: a log alone would not be recovered.
  if (peer < 0) return whole;
  if (peer === lastProcessed) return { kind: 'DIFF', zxid: peer, from: end, disk: false };
  if (!recent.hasCommitted) return whole;
  const first = recent.zxidOf(recent.first);
  const last = recent.zxidOf(end - 1);
  const isBeginningOfEpoch = counterOf(peer) === 0;
  // The start of an epoch is in no log, so the learner cannot cut there.
  if (peer > last && isBeginningOfEpoch) return whole;
  if (peer > last) return { kind: 'TRUNC', zxid: last, from: end, disk: false };
  // The start of an epoch is no transaction: a learner at it has everything before it.
  const shared = isBeginningOfEpoch ? peer : recent.lastUpTo(peer);
  if (shared !== peer && !canCut) return whole;
  const disk = peer < first;
  if (disk && !isOnDisk(shared)) return whole;
  const from = recent.numberFrom(asZxid(peer + 1));
  if (shared === peer) return { kind: 'DIFF', zxid: last, from, disk };
  return { kind: 'TRUNC', zxid: shared, from, disk };
}

/**
 * Whether a learner has all transactions of a history that ends at `end`, and no other. The zxids
 * can differ, because the tree of a leader is at the start of its epoch until the first write, and
 * so are the snapshots of that tree. Such a zxid stands for the history with which a quorum has
 * begun that epoch. Every later history has that one, unless it is a fork.
 *
 * @param peer the last zxid in the learner's log; -1 without a database
 */
export function hasSameHistory(
  peer: Zxid,
  claim: Pick<HistoryClaim, 'ownEpoch' | 'quorumEpoch' | 'marks'>,
  end: Zxid,
  own: Pick<HistoryClaim, 'marks'>,
): boolean {
  if (peer === end) return true;
  // A member that has followed ZooKeeper has no marks.
  const fork = claim.marks.at(-1)?.[1];
  if (peer <= 0 || (fork !== undefined && fork !== own.marks.at(-1)?.[1])) return false;
  if (peer > end) return counterOf(peer) === 0;
  // Meerkat stores a quorum's epoch only beside the history with which that has begun. The epoch
  // alone is no proof: ZooKeeper may have stored it first [ZOOKEEPER-4643].
  return counterOf(end) === 0 && Math.min(claim.ownEpoch, claim.quorumEpoch) >= epochOf(end);
}

/**
 * Whether a learner can cut proposals that a later epoch has left out. The proposals are of an
 * epoch that has begun with a quorum, so both histories are equal up to the leader's last
 * transaction before them. But the learner also needs files that lead to that transaction:
 *
 * - ZooKeeper keeps snapshots that are newer than the cut, and stops if its logs lack the place. So
 *   it gets a snapshot, as from its own leaders.
 * - A member that has entered a later epoch may have got the proposals in a snapshot.
 * - Across a fork, such as an accepted loss, they may be committed, and in any number of snapshots.
 *
 * @param claim null from ZooKeeper
 */
export function canCutLastEpoch(
  peer: Zxid,
  claim: Pick<HistoryClaim, 'epoch' | 'marks'> | null,
  own: Pick<HistoryClaim, 'marks'>,
): boolean {
  if (peer <= 0 || claim?.epoch !== epochOf(peer)) return false;
  return claim.marks.at(-1)?.[1] === own.marks.at(-1)?.[1];
}

/** The plan for a learner that shares no history with the leader. */
export function wholeState(lastProcessed: Zxid, recent: RecentTransactions): SyncPlan {
  return { kind: 'SNAP', zxid: lastProcessed, from: recent.committedEnd, disk: false };
}
