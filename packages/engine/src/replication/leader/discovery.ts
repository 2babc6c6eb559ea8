/** The conclusions of a new leader from a learner's FOLLOWERINFO and ACKEPOCH. */

import { epochOf } from '@meerkat/protocol';
import { epochsAheadDoublingsMax } from '../../base/limits.ts';
import { isVoter } from '../../quorum/quorum-config.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { Needs } from '../state/needs.ts';

/**
 * Whether a learner takes part in the agreement on the epoch. An observer does if it votes by a
 * configuration that may already be in force elsewhere, or by a stored list.
 */
export function mayVote(
  { sid, type }: LearnerHandler,
  { view, trust }: Needs<'view' | 'trust'>,
): boolean {
  const { current, lastSeen } = view;
  if (type === 'participant') return view.isVoter(sid);
  if (view.member(sid) !== null && trust.isFormerVoter(sid)) return true;
  return lastSeen !== null && isVoter(lastSeen.config, sid) && !isVoter(current.config, sid);
}

/**
 * Whether a voter has a longer history than this member, which must not lead then.
 *
 * @param currentEpoch from the voter's ACKEPOCH
 * @param own the history that this member stood for election with
 */
export function hasLongerHistory(
  { sid, peerLastZxid, addition }: LearnerHandler,
  currentEpoch: number,
  own: { readonly epoch: number; readonly zxid: number },
  view: QuorumView,
): boolean {
  if (currentEpoch === -1) {
    return !isVoter(view.current.config, sid) && epochOf(peerLastZxid) > own.epoch;
  }
  const zxid = addition?.neededZxid ?? peerLastZxid;
  return currentEpoch > own.epoch || (currentEpoch === own.epoch && zxid > own.zxid);
}

/**
 * Whether a voter has accepted `epoch` just now. A voter that had accepted it before sends -1. A
 * server that does not vote yet by the configuration in force may always send -1, for the sake of
 * Java's leaders (`Learner`).
 *
 * @param currentEpoch from the voter's ACKEPOCH
 */
export function isFirstAcceptance(
  { sid, acceptedEpoch }: LearnerHandler,
  currentEpoch: number,
  epoch: number,
  view: QuorumView,
): boolean {
  return currentEpoch !== -1 || (!isVoter(view.current.config, sid) && acceptedEpoch < epoch);
}

/** Whether a voter has accepted a later epoch than `epoch`, so that it cannot join. */
export function hasLaterEpoch(
  link: LearnerHandler,
  epoch: number,
  context: Needs<'view' | 'trust'>,
): boolean {
  const ahead = link.acceptedEpoch - epoch;
  const aheadMax = context.ensemble.limits.epochsAheadMax * 2 ** epochsAheadDoublingsMax;
  return mayVote(link, context) && ahead > 0 && ahead <= aheadMax;
}
