/**
 * The reasons why a leader refuses a learner (`LearnerHandler.run`, `Leader.getEpochToPropose`).
 * The texts tell the operator what to change.
 */

import type { EnsembleLimits } from '../../base/limits.ts';
import type { Needs } from '../state/needs.ts';
import type { LearnerHandler } from './learner-handler.ts';

/**
 * @param rival an active connection with the same server id; null when there is none
 * @param setsEpoch whether the next epoch would have to be later than the learner's
 * @returns null when the learner is accepted
 */
export function learnerRefusal(
  context: Needs<'epochs' | 'peers' | 'joinTimeout'>,
  link: LearnerHandler,
  rival: LearnerHandler | null,
  setsEpoch: boolean,
): string | null {
  const { view, ensemble, epochs, peers, joinTimeout } = context;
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
  const aheadMax = epochsAheadMaxAfter(joinTimeout.failedRoles, ensemble.limits);
  if (setsEpoch && link.acceptedEpoch - epochs.acceptedEpoch > aheadMax) {
    return (
      `its accepted epoch ${link.acceptedEpoch} is far later than ${epochs.acceptedEpoch}. ` +
      'Its data directory may belong to another ensemble, or its acceptedEpoch may be damaged'
    );
  }
  return null;
}

/**
 * How far a leader believes a voter's epoch to be ahead. Elections that do not end use up epochs,
 * so each failed role doubles the bound. Eight doublings reach an eighth of all epochs.
 */
export function epochsAheadMaxAfter(failedRoles: number, limits: EnsembleLimits): number {
  return limits.epochsAheadMax * 2 ** Math.min(failedRoles, 8);
}
