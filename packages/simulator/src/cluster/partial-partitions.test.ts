/**
 * Five voters, of which two reach only some. A single seed stands for a race of a few milliseconds,
 * so its test asserts that the race has occurred.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { FastLeaderElection, PeerState } from '@meerkat/engine';
import { writeBesidePartition } from '../testing/partial-partition.ts';

/** Of the healthy voters, only 2 hears the faulty ones. */
const aroundVoter2 = '1>5 3>4 3>5 4>1 4>3 4>5 5>1 5>3';

test('a candidate that hears only another faulty voter does not win again and again', () => {
  for (let seed = 1; seed <= 5; seed++)
    writeBesidePartition(seed, '1>4 1>5 2>4 2>5 3>4 4>5 5>1 5>2 5>3');
});

test('voters give up a candidate together, although the lost leader was silent only to some', () => {
  for (let seed = 1; seed <= 5; seed++) writeBesidePartition(seed, aroundVoter2);
});

test('late voters join a leader although they cannot hear those that have elected it', (t) => {
  const votes = recordLateVotes(t);
  writeBesidePartition(522, aroundVoter2);
  assert.ok(
    votes.some(
      ({ sender, leader, before, after }) =>
        sender === leader && before !== leader && after === leader,
    ),
    'a voter has taken a leader as its candidate; otherwise this test needs another seed',
  );
});

test('a candidate that has withdrawn does not wait for the followers that leave it', (t) => {
  const votes = recordLateVotes(t);
  writeBesidePartition(687);
  assert.ok(
    votes.some(({ receiver, leader, before }) => receiver === leader && before !== leader),
    'a candidate has had a follower after its withdrawal; otherwise this test needs another seed',
  );
});

/**
 * Records each vote that a member with a leader sends to one that goes on looking, with the
 * candidates of the receiver before and after it.
 */
function recordLateVotes(t: TestContext) {
  const votes: Record<'sender' | 'receiver' | 'leader' | 'before' | 'after', number>[] = [];
  const ids = new Map<FastLeaderElection, number>();
  const { prototype } = FastLeaderElection;
  const count = Reflect.get(prototype, 'count');
  t.mock.method(
    prototype,
    'count',
    function (this: FastLeaderElection, ...args: Parameters<typeof count>) {
      const [sender, { state, leader }] = args;
      const before = this.proposal.leader;
      // A new member proposes itself until it gets a vote.
      const receiver = ids.get(this) ?? before;
      ids.set(this, receiver);
      count.apply(this, args);
      if (state === PeerState.looking || this.state !== PeerState.looking) return;
      votes.push({ sender, receiver, leader, before, after: this.proposal.leader });
    },
  );
  return votes;
}
