/**
 * Lets a follower commit one round trip early (`earlyCommits`). If the leader and that follower are
 * a quorum, a proposal in both their logs is committed, and the follower is the first to know it.
 * So the leader *offers* it what the leader's own log has, in an EARLYCOMMIT. The follower applies
 * that as it acknowledges it, and skips the COMMITs that follow.
 *
 * A follower can then be ahead of its leader. This is safe because of six rules:
 *
 * 1. **A quorum has the transaction.** An offer counts only the leader's durable log and the
 *    follower's. Another follower's copy could be cut when that one joins again.
 * 2. **An offer is made only where a commit could be.** The follower serves, and the leader has
 *    stored that it has joined (`LeaderHistory`).
 * 3. **It overtakes no other packet.** It ends before a reconfiguration, and before the proposals
 *    that follow an unanswered sync or revalidation.
 * 4. **No log is cut below it.** A follower that joins again may have applied the offers that its
 *    log has, so the leader commits these first.
 * 5. **A linearizable read on the leader waits** until the earlier offers are committed. A sync
 *    waits for all earlier proposals anyway.
 * 6. **A failed leader counts its offers as committed** when it votes (`Backoff`).
 *
 * `docs/internals/early-commits.md` has the whole argument.
 */
import { assert, asZxid, type Zxid } from '@meerkat/protocol';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { MemberContext } from '../state/member-context.ts';
import { PacketType } from '../wire/packet-types.ts';
import { writeBarePacket } from '../wire/quorum-packet.ts';
import { agreedZxid } from './commit-rule.ts';

export class EarlyCommits {
  readonly #context: MemberContext;
  /** The last offer to each voter. It outlives the link, until the voter joins again. */
  readonly #offers = new Map<number, Zxid>();
  /** The newest offer to any voter; 0 before the first. */
  newestZxid: Zxid = asZxid(0);

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /**
   * Offers a follower the proposals that lack only its acknowledgement, if it takes offers.
   *
   * @param zxidMax the last proposal whose COMMIT no other packet has to precede
   * @param reconfigZxid see `agreedZxid`
   */
  offer(link: LearnerHandler, zxidMax: number, reconfigZxid: Zxid | null): void {
    const { ensemble, durableZxid, view, state } = this.#context;
    if (!link.isFollowing || link.addition?.capabilities.commitsEarly !== true) return;
    const knownZxid = Math.max(state.lastProcessedZxid, this.#offers.get(link.sid) ?? 0);
    if (Math.min(durableZxid, zxidMax) <= knownZxid) return;
    // The other voters count as connected, so that no oracle stands in for them.
    const acked = new Map(view.voters.map((sid) => [sid, asZxid(-1)]));
    acked.set(ensemble.myId, durableZxid).set(link.sid, durableZxid);
    const zxid = asZxid(Math.min(agreedZxid(acked, view, reconfigZxid), zxidMax));
    if (zxid <= knownZxid) return;
    assert(!this.#context.storage.files.isBusy, 'an offer counts only stored voters', link.sid);
    assert(reconfigZxid === null || zxid < reconfigZxid, 'no reconfiguration is offered', zxid);
    this.#offers.set(link.sid, zxid);
    this.newestZxid = asZxid(Math.max(this.newestZxid, zxid));
    writeBarePacket(link.outbox, PacketType.earlyCommit, zxid);
  }

  /** Returns the last transaction that a joining voter may have committed early; else -1. */
  takenBy({ sid, claim, peerLastZxid }: LearnerHandler): Zxid {
    const offer = this.#offers.get(sid);
    if (offer === undefined || this.#context.trust.needsWholeHistory(sid, claim, peerLastZxid)) {
      return asZxid(-1);
    }
    return asZxid(Math.min(offer, peerLastZxid));
  }

  /** Withdraws the offers to a voter whose log is about to be replaced or cut. */
  withdraw(sid: number): void {
    this.#offers.delete(sid);
  }
}
