import type { HandoverRefusal } from '@meerkat/engine';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';

type Cause = HandoverRefusal | 'standalone' | 'noLeader' | 'unsupported' | 'unreachable' | 'late';

/**
 * Explains why there is no new leader. After OPERATIONTIMEOUT there may still be one; after the
 * other codes nothing has changed.
 *
 * @param leader the name of the leader
 * @param wanted the name of the wanted successor
 */
export function stepDownError(cause: Cause, leader = '', wanted?: string): ApiError {
  const refused = (reason: string, hint: string): ApiError =>
    new ApiError('NOHANDOVER', `Cannot step down: ${reason}.`, hint);
  const seeStatus = 'See who leads with `meerkat status` before you try again.';
  const upgrade = 'Upgrade that member first. Or restart the leader, which causes an election.';
  switch (cause) {
    case 'standalone':
      return refused('this server is standalone', 'Only an ensemble has a leader to change.');
    case 'noLeader':
      return new ApiError(
        'NOTSERVING',
        'Cannot step down: this member has no leader.',
        'Ask another member, or try again when `meerkat status` shows a leader.',
      );
    case 'notLeader':
      return refused(`${leader} is already giving up its leadership, or has lost it`, seeStatus);
    case 'membersChanging':
      return refused(
        `a reconfiguration is pending, or a follower is not in the configuration of ${leader}`,
        'Try again when the reconfiguration has ended and all members have the same server.N lines.',
      );
    case 'olderFollower':
      return refused('a follower runs ZooKeeper', upgrade);
    case 'unsupported':
      return refused(`the leader, ${leader}, runs ZooKeeper`, upgrade);
    case 'noQuorum':
      return refused(
        `the voters that are in sync with ${leader} are no quorum`,
        'Start the missing voters, and try again when `meerkat status` shows them as followers.',
      );
    case 'noSuccessor':
      return refused(
        wanted === undefined
          ? `no voter with a weight above 0 follows ${leader}`
          : `${wanted} does not follow ${leader}, or has the weight 0`,
        'A successor has to be a voter that `meerkat status` shows as a follower. Start or name one.',
      );
    case 'unreachable':
      return new ApiError(
        'OPERATIONTIMEOUT',
        `Cannot tell whether the leader steps down: ${leader} has not answered on its election port.`,
        seeStatus,
      );
    case 'late':
      return new ApiError(
        'OPERATIONTIMEOUT',
        `The leader has stepped down, but this member has not joined a new one in ${adminLimits.stepDownMs / 1000} s.`,
        `${seeStatus} The logs of the members tell what delays the election.`,
      );
  }
}
