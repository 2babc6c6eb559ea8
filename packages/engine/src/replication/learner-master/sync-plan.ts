/** Chooses how a learner is brought to the leader's history (`LearnerHandler.syncFollower`). */
import { counterOf, epochOf, type Zxid } from '@meerkat/protocol';
import type { RecentTransactions } from '../state/recent-transactions.ts';

/** The first packet to a learner, and the data that follows it. */
export type SyncPlan =
  /**
   * The learner keeps its history. It gets transactions from disk if `disk`, then those in memory
   * from number `from` on.
   */
  | { readonly kind: 'DIFF'; readonly zxid: Zxid; readonly from: number; readonly disk: boolean }
  /** The learner cuts its history after `zxid`, then gets transactions as for a DIFF. */
  | { readonly kind: 'TRUNC'; readonly zxid: Zxid; readonly from: number; readonly disk: false }
  /** The learner gets a snapshot, then the transactions in memory from number `from` on. */
  | { readonly kind: 'SNAP'; readonly zxid: Zxid; readonly from: number; readonly disk: false };

/**
 * @param peer the last zxid in the learner's log; -1 without a database
 * @param lastProcessed the leader's last applied zxid, or the first zxid of its epoch
 * @param isOnDisk whether the leader's logs on disk contain everything between `peer` and the
 *   transactions in memory
 */
export function planSync(
  peer: Zxid,
  lastProcessed: Zxid,
  recent: RecentTransactions,
  isOnDisk: (peer: Zxid) => boolean,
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
  if (peer >= first) return withinRecent(peer, recent, last, whole);
  return isOnDisk(peer) ? { kind: 'DIFF', zxid: last, from: recent.first, disk: true } : whole;
}

/** The plan for a learner that shares no history with the leader. */
export function wholeState(lastProcessed: Zxid, recent: RecentTransactions): SyncPlan {
  return { kind: 'SNAP', zxid: lastProcessed, from: recent.committedEnd, disk: false };
}

function withinRecent(
  peer: Zxid,
  recent: RecentTransactions,
  last: Zxid,
  whole: SyncPlan,
): SyncPlan {
  const next = recent.numberFrom(peer);
  if (recent.zxidOf(next) === peer) return diffFrom(next + 1, last);
  // The start of an epoch is no transaction: a learner at it has everything before it.
  if (counterOf(peer) === 0) return diffFrom(next, last);
  // A cut never goes back beyond the start of an epoch.
  if (epochOf(recent.zxidOf(next)) !== epochOf(peer) || next === recent.first) return whole;
  return { kind: 'TRUNC', zxid: recent.zxidOf(next - 1), from: next, disk: false };
}

function diffFrom(from: number, last: Zxid): SyncPlan {
  return { kind: 'DIFF', zxid: last, from, disk: false };
}
