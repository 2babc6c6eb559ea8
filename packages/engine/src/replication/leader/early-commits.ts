/**
 * Lets a follower commit one round trip early (`earlyCommits`). If the leader and that follower are
 * a quorum, a proposal in both their logs is committed, and the follower is the first to know it.
 * So the leader *offers* it what the leader's own log has, in an EARLYCOMMIT. The follower applies
 * that as it acknowledges it, and skips the COMMITs that follow.
 *
 * A follower can then be ahead of its leader. That lead is safe because of six rules:
 *
 * 1. **A quorum has the transaction.** An offer counts only the leader's durable log and the
 *    follower's. Another follower's copy could be cut when that one joins again.
 * 2. **An offer is made only where a commit could be.** The follower serves, and the leader has
 *    stored that it has joined (`LeaderHistory`).
 * 3. **An offer overtakes no other packet.** Each one ends before a reconfiguration, and before the
 *    proposals that follow an unanswered sync or revalidation.
 * 4. **A voter that joins again gets a history with all that it may have committed.** So it waits
 *    until the leader has committed that. If it has kept its files, its log acknowledges the offers
 *    that it has, and voids the others. That also holds if it returns as an observer: it then joins
 *    the leader (`JoinAttempts`), and no `ObserverMaster` cuts its transactions of the epoch.
 * 5. **A linearizable read on the leader waits** until the earlier offers are committed. A sync
 *    waits for all earlier proposals anyway.
 * 6. **A failed leader counts its offers as committed** when it votes (`Backoff`).
 *
 * Other parts need no change. A write or a sync is ordered behind all earlier proposals, and each
 * member refuses a client that is ahead of it. An observer may cut an early commit and get it
 * again, because it is in no quorum.
 *
 * A leader that stops or hands over commits no more, so it sends no history to a follower of rule
 * 4. Only a follower that announces the capability gets offers: its own key decides that.
 */

import { assert, asZxid, type Zxid } from '@meerkat/protocol';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { Needs } from '../state/needs.ts';
import { PacketType } from '../wire/packet-types.ts';
import { writeBarePacket } from '../wire/quorum-packet.ts';
import { agreedZxid } from './commit-rule.ts';

type Context = Needs<'durableZxid' | 'state' | 'storage' | 'trust'>;

export class EarlyCommits {
  readonly #context: Context;
  /** The last offer to each voter, which outlives the link until the voter joins again. */
  readonly #offers = new Map<number, Zxid>();
  /** The last proposal that `offer` has considered. */
  #consideredZxid = 0;
  /** The newest offer to any voter; 0 before the first. */
  newestZxid: Zxid = asZxid(0);

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Offers each follower the proposals that lack only its acknowledgement, if it takes offers.
   *
   * @param zxidMax the last proposal whose COMMIT no other packet has to precede
   * @param reconfigZxid see `agreedZxid`
   */
  offer(links: readonly LearnerHandler[], zxidMax: number, reconfigZxid: Zxid | null): void {
    const { ensemble, durableZxid, view, state, storage } = this.#context;
    const zxid = asZxid(Math.min(durableZxid, zxidMax));
    if (zxid <= Math.max(state.lastProcessedZxid, this.#consideredZxid)) return;
    this.#consideredZxid = zxid;
    for (const link of links) {
      if (!link.isFollowing || link.addition?.capabilities.commitsEarly !== true) continue;
      // The other voters count as connected, so that no oracle stands in for them.
      const acked = new Map(view.voters.map((sid) => [sid, asZxid(-1)]));
      acked.set(ensemble.myId, zxid).set(link.sid, zxid);
      if (agreedZxid(acked, view, reconfigZxid) < zxid) continue;
      assert(!storage.files.isBusy, 'an offer counts only stored voters', link.sid);
      assert(reconfigZxid === null || zxid < reconfigZxid, 'no reconfiguration is offered', zxid);
      this.#offers.set(link.sid, zxid);
      this.newestZxid = zxid;
      writeBarePacket(link.outbox, PacketType.earlyCommit, zxid);
    }
  }

  /**
   * Returns the last transaction that a joining voter may have committed early, and whether its log
   * proves that. Returns null if it has had no offer.
   */
  takenBy({ sid, claim, peerLastZxid }: LearnerHandler): Taken | null {
    const { trust } = this.#context;
    const zxid = this.#offers.get(sid);
    if (zxid === undefined) return null;
    const hasKeptFiles =
      claim !== null &&
      peerLastZxid >= 0 &&
      !trust.mayHaveForgotten(sid, claim, peerLastZxid) &&
      !trust.needsWholeHistory(sid, claim, peerLastZxid);
    if (!hasKeptFiles) return { zxid, isLogged: false };
    return { zxid: asZxid(Math.min(zxid, peerLastZxid)), isLogged: true };
  }

  /** Withdraws the offers to a voter whose log is about to be replaced or cut. */
  withdraw(sid: number): void {
    this.#offers.delete(sid);
  }
}

interface Taken {
  readonly zxid: Zxid;
  /** Whether the voter's log has it, so that it is committed. */
  readonly isLogged: boolean;
}
