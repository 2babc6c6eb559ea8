/**
 * The reasons why a leader refuses a learner (`LearnerHandler.run`, `Leader.getEpochToPropose`).
 * The texts tell the operator what to change.
 */
import type { MemberContext } from '../state/member-context.ts';
import type { LearnerHandler } from './learner-handler.ts';

/**
 * @param rival an active connection with the same server id; null when there is none
 * @param isEpochOpen whether the epoch is not agreed on yet
 * @returns null when the learner is accepted
 */
export function learnerRefusal(
  context: MemberContext,
  link: LearnerHandler,
  rival: LearnerHandler | null,
  isEpochOpen: boolean,
): string | null {
  const { view, ensemble, epochs, peers } = context;
  const unproved = peers.checkPeer(link.stream, view.expectedServer(link.sid));
  if (unproved !== null) return unproved;
  if (link.sid === ensemble.myId) {
    return (
      `it has the id of this server, ${link.sid}. ` +
      `Give the server on ${link.address.host} another id in its file myid`
    );
  }
  const { configVersion } = link.info;
  if (configVersion > view.current.config.version) {
    return `it has a newer configuration, version ${configVersion.toString(16)}`;
  }
  if (link.acceptedEpoch >= ensemble.limits.epochMax) {
    return `its accepted epoch ${link.acceptedEpoch} is out of range`;
  }
  if (rival !== null && rival.address.host !== link.address.host) {
    return (
      `server ${link.sid} is connected from ${rival.address.host} already. Give that server or the one ` +
      `on ${link.address.host} another id, in its file myid and in the server lines`
    );
  }
  const mayVote = link.type === 'participant' && view.isVoter(link.sid);
  const aheadMax = epochs.acceptedEpoch + ensemble.limits.epochsAheadMax;
  if (isEpochOpen && mayVote && link.acceptedEpoch > aheadMax) {
    return (
      `its accepted epoch ${link.acceptedEpoch} is far later than ${epochs.acceptedEpoch}. ` +
      'Its data directory belongs to another ensemble, or its file acceptedEpoch is damaged'
    );
  }
  return null;
}
