/**
 * Phase 1 on the leader: decides which learners count for the new epoch, and whether this member's
 * history may become that of all. `EpochAgreement` does the counting.
 *
 * In the paper, a new leader fetches the longest history of its quorum. Here, as in ZooKeeper, the
 * election has already chosen that history. So the leader only checks it, and gives up for a longer
 * one.
 */
import { assert, epochOf } from '@meerkat/protocol';
import type { LeaderEndReason } from '../../base/role-end-reason.ts';
import { isVoter } from '../../quorum/quorum-config.ts';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { Needs } from '../state/needs.ts';
import { EpochAgreement } from './epoch-agreement.ts';

type Context = Needs<'trust' | 'voters' | 'epochs' | 'lastZxid' | 'joinTimeout'>;

export class Discovery {
  readonly agreement: EpochAgreement;
  /** The history that this member stood for election with. */
  readonly own: { readonly epoch: number; readonly zxid: number };
  readonly #context: Context;
  /** The voters that have accepted the epoch with a longer history. */
  readonly #ahead = new Map<number, LeaderEndReason>();

  constructor(context: Context) {
    const { ensemble, trust, epochs, lastZxid } = context;
    this.#context = context;
    this.own = { epoch: epochs.currentEpoch, zxid: epochs.historyEnd(lastZxid) };
    this.agreement = new EpochAgreement(ensemble.myId, (sids) => trust.admit(sids));
  }

  /** A voter with a longer history that may lead; null if there is none. */
  get betterLeader(): LeaderEndReason | null {
    for (const [sid, reason] of this.#ahead) if (this.#context.trust.isEligible(sid)) return reason;
    return null;
  }

  /** Counts the ACKEPOCH of a learner that may vote. Returns false if the learner is left out. */
  count(link: LearnerHandler, currentEpoch: number): boolean {
    const { voters, view, joinTimeout } = this.#context;
    const { sid, claim, peerLastZxid: zxid, addition } = link;
    assert(this.agreement.isChosen, 'an epoch is final before a voter accepts it', sid);
    const isEmpty = zxid === 0 && currentEpoch === 0;
    if (claim === null) voters.hearLearner(sid, isEmpty ? 'empty' : 'data');
    if (!view.isVoter(sid)) voters.hearFormerVoter(sid, claim, zxid);
    else if (this.#hasLongerHistory(link, currentEpoch)) {
      // A voter that backs off is left out: a quorum without it has every committed write.
      if (addition?.neededZxid !== undefined) {
        joinTimeout.giveUp(sid);
        return false;
      }
      this.#ahead.set(sid, { code: 'voterAhead', voter: sid, epoch: currentEpoch, zxid });
    }
    // -1 means that the voter had accepted this epoch before, perhaps from another leader, so the
    // voter does not count. A server that is no voter in the present configuration may always send
    // -1 (`ackEpochOf`), so the accepted epoch that it has registered with decides.
    const isProposed = !isVoter(view.current.config, sid);
    const isFirst =
      currentEpoch !== -1 || (isProposed && link.acceptedEpoch < this.agreement.epoch);
    // The claims are checked when the quorum is counted, by all that is known then.
    const mayCount = claim !== null || zxid !== -1;
    if (mayCount && isFirst) this.agreement.addAcceptance(sid, addition === null ? null : link);
    return true;
  }

  #hasLongerHistory({ sid, peerLastZxid, addition }: LearnerHandler, epoch: number): boolean {
    const [{ view }, { own }] = [this.#context, this];
    if (epoch === -1)
      return !isVoter(view.current.config, sid) && epochOf(peerLastZxid) > own.epoch;
    const zxid = addition?.neededZxid ?? peerLastZxid;
    return epoch > own.epoch || (epoch === own.epoch && zxid > own.zxid);
  }
}

/**
 * Whether a learner takes part in the agreement on the epoch. An observer does if it votes by a
 * configuration that may already be in force elsewhere, or by a stored list.
 */
export function mayVote({ sid, type }: LearnerHandler, context: Needs<'trust'>): boolean {
  const { view, trust } = context;
  if (type === 'participant') return view.isVoter(sid);
  if (view.member(sid) !== null && trust.isFormerVoter(sid)) return true;
  const { current, lastSeen } = view;
  return lastSeen !== null && isVoter(lastSeen.config, sid) && !isVoter(current.config, sid);
}
