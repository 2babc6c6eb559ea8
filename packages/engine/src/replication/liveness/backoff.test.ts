import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerState, type Vote } from '../../election/index.ts';
import { Backoff } from './backoff.ts';
import type { MemberServices } from './member-services.ts';

/** Lets a failed leader join member 2 in round 6, and look again after that one's vote. */
function afterJoining(vote: Partial<Vote>): Backoff {
  const backoff = new Backoff({
    view: { voters: [1, 2, 3] },
    clock: { cancelTimer: () => {} },
    trust: { canDoWithoutSelf: () => true },
    voters: { voteCount: 0, isQuorumLooking: () => false, get: () => ({ vote }) },
  } as unknown as MemberServices);
  backoff.onLeadershipEnded({ code: 'leaderTooSlow' });
  backoff.onLooking();
  backoff.onElected({ state: PeerState.following, leader: 2, electionEpoch: 6 } as Vote);
  backoff.onLooking();
  return backoff;
}

test('a backoff ends when another member has led, or has failed to', () => {
  assert.equal(afterJoining({ leader: 2, electionEpoch: 6 }).isActive, false);
  assert.equal(afterJoining({ leader: 1, electionEpoch: 7 }).isActive, false);
});

test('a backoff goes on if that member has begun another round instead of leading', () => {
  assert.equal(afterJoining({ leader: 2, electionEpoch: 7 }).isActive, true);
});
