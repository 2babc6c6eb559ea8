import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultElectionLimits } from '../base/limits.ts';
import { parseQuorumConfig } from '../quorum/quorum-config.ts';
import { type Oracle, quorumVerifierOf } from '../quorum/quorum-verifier.ts';
import { QuorumView } from '../quorum/quorum-view.ts';
import type { CandidateState } from './candidacy.ts';
import type { ElectionNotice } from './election-notice.ts';
import type { Election } from './election-outputs.ts';
import { FastLeaderElection } from './fast-leader-election.ts';
import { decodeNotification, encodeNotification, type Notification } from './notification.ts';
import { FakeClock } from './testing/fake-clock.ts';
import { noCandidate, PeerState } from './vote.ts';

const { looking, following, leading, observing } = PeerState;
const timing = {
  limits: defaultElectionLimits,
  finalizeWaitMs: 200,
  notificationIntervalMinMs: 200,
  notificationIntervalMaxMs: 60_000,
};

/** A member of an ensemble. The test plays the other members. */
class Member {
  readonly clock = new FakeClock();
  readonly sent: { readonly sid: number; readonly said: Notification }[] = [];
  readonly elections: Election[] = [];
  readonly notices: ElectionNotice[] = [];
  readonly newerConfigs: [number, number][] = [];
  readonly view: QuorumView;
  readonly election: FastLeaderElection;
  readonly unreachable = new Set<number>();
  delivers = true;
  isMixed = false;
  /** Id and epoch of a foreign voter. */
  foreign = '';
  connects = 0;

  constructor(myId: number, config: string, oracle: Oracle | null = null, own = timing) {
    this.view = new QuorumView(quorumVerifierOf(parseQuorumConfig(config), oracle));
    this.election = new FastLeaderElection(myId, this.view, own, this.clock, {
      send: (sid, frame) => {
        const said = decodeNotification(frame, 4, frame.length);
        assert.ok(!('malformed' in said));
        this.sent.push({ sid, said });
      },
      linkedServers: () => [...this.view.current.config.members.keys()].filter((sid) => sid !== 5),
      isUnreachable: (sid) => this.unreachable.has(sid),
      clearMessages: () => {},
      hasEmptyQueue: () => this.delivers,
      connectAll: () => {
        this.connects += 1;
      },
      onElected: (election) => this.elections.push(election),
      claimText: () => undefined,
      areEnough: () => true,
      isMixed: () => this.isMixed,
      onNotice: (notice) => this.notices.push(notice),
    });
  }

  /** Receives a notification. Missing fields are those of a new server in round 1. */
  hear(sid: number, said: Partial<Notification>): this {
    const vote = { state: looking, leader: sid, zxid: 0, electionEpoch: 1, peerEpoch: 0 };
    const frame = encodeNotification({ ...vote, version: 2, configText: null, ...said });
    // Servers before 3.5 send no configuration.
    const bytes = said.configText === undefined ? frame.subarray(4, 4 + 40) : frame.subarray(4);
    const heard = decodeNotification(bytes, 0, bytes.length);
    assert.ok(!('malformed' in heard));
    const { version } = this.election.view.current.config;
    const other = this.election.otherConfigIn(sid, heard);
    if (other !== null && other.version !== version) this.newerConfigs.push([other.version, sid]);
    const isForeign = `${heard.leader}:${heard.peerEpoch}` === this.foreign;
    this.election.count(sid, heard, isForeign ? 'ignore' : 'count');
    return this;
  }

  /** Returns the messages sent since the last call: receiver, state, candidate, round. */
  takeSent(): string[] {
    const names = ['looking', 'following', 'leading', 'observing'];
    return this.sent
      .splice(0)
      .map(({ sid, said }) => `${sid}: ${names[said.state]} ${said.leader} @${said.electionEpoch}`);
  }

  get elected(): string | null {
    const last = this.elections.at(-1);
    if (last === undefined) return null;
    const by = [...last.supporters].sort((a, b) => a - b).join();
    return `${last.state} ${last.vote.leader} @${last.vote.electionEpoch} by ${by}`;
  }
}

const three = 'server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2';
const fresh: CandidateState = { learnerType: 'participant', lastZxid: 0, currentEpoch: 0 };

function member(myId: number, standing: CandidateState = fresh, config = three): Member {
  const one = new Member(myId, config);
  one.election.startLooking(standing);
  return one;
}

test('a member votes for itself, then for a better candidate, and decides when no better one arrives in time', () => {
  const two = member(2);
  assert.deepEqual(two.takeSent(), ['1: looking 2 @1', '3: looking 2 @1']);
  two.hear(1, {});
  assert.deepEqual(two.takeSent(), ['1: looking 2 @1']);
  two.hear(3, {});
  assert.deepEqual(two.takeSent(), ['1: looking 3 @1', '3: looking 3 @1']);
  two.clock.advance(199);
  assert.equal(two.elected, null);
  two.clock.advance(1);
  assert.equal(two.elected, `${following} 3 @1 by 2,3`);
  assert.equal(two.election.state, following);
});

test('a member decides at once when every voter supports one candidate', () => {
  const two = member(2);
  two.hear(1, { leader: 3 }).hear(3, {});
  assert.equal(two.elected, `${following} 3 @1 by 1,2,3`);
});

test('a member does not wait for a voter that cannot be reached', () => {
  const two = member(2);
  two.unreachable.add(3);
  two.hear(1, { leader: 2 });
  assert.equal(two.elected, `${leading} 2 @1 by 1,2`);
  const other = member(2);
  other.hear(1, { leader: 2 });
  other.clock.advance(50);
  assert.equal(other.elected, null);
  other.unreachable.add(3);
  other.election.onPeerUnreachable();
  assert.equal(other.elected, `${leading} 2 @1 by 1,2`);
});

test('a member dials a voter whose link ends after the first vote, instead of waiting for it', () => {
  const before = member(2);
  before.election.onPeerLost(3);
  before.hear(1, { leader: 2 });
  assert.equal(before.connects, 1);
  const after = member(2).hear(1, { leader: 2 });
  after.connects = 0;
  after.election.onPeerLost(3);
  assert.equal(after.connects, 1);
  assert.equal(after.elected, null);
  after.unreachable.add(3);
  after.election.onPeerUnreachable();
  assert.equal(after.elected, `${leading} 2 @1 by 1,2`);
});

test('a voter that cannot be reached does not count towards a quorum', () => {
  const two = member(2);
  two.unreachable.add(1).add(3);
  two.election.onPeerUnreachable();
  two.clock.advance(60_000);
  assert.equal(two.elected, null);
});

test('candidates are compared by epoch, then zxid, then id', () => {
  const one = member(1, { ...fresh, lastZxid: 7, currentEpoch: 2 });
  one.hear(2, { zxid: 9, peerEpoch: 1 }).hear(3, { zxid: 6, peerEpoch: 2 });
  assert.equal(one.election.proposal.leader, 1);
  one.hear(2, { zxid: 8, peerEpoch: 2 });
  assert.equal(one.election.proposal.leader, 2);
  one.hear(3, { zxid: 0, peerEpoch: 3 });
  assert.equal(one.election.proposal.leader, 3);
});

test('a better vote during the final wait reopens the election', () => {
  const one = member(1, fresh, `${three}\nserver.4=d:1:2\nserver.5=e:1:2`);
  one.hear(2, {}).hear(3, { leader: 2 }).hear(2, {});
  one.clock.advance(150);
  one.hear(5, {});
  one.clock.advance(100);
  assert.equal(one.elected, null);
  one.hear(2, { leader: 5 });
  one.clock.advance(200);
  assert.equal(one.elected, `${following} 5 @1 by 1,2,5`);
});

test('a worse vote during the final wait does not prolong it', () => {
  const two = member(2);
  two.hear(3, {});
  two.clock.advance(150);
  two.hear(1, {}).hear(1, { electionEpoch: 5 });
  two.clock.advance(50);
  assert.equal(two.elected, `${following} 3 @1 by 2,3`);
});

test('a member joins a later round with its own vote, and answers an earlier one with its round', () => {
  const three_ = member(3);
  three_.takeSent();
  three_.hear(1, { electionEpoch: 4 });
  assert.deepEqual(three_.takeSent(), ['1: looking 3 @4', '2: looking 3 @4']);
  three_.hear(2, { electionEpoch: 3 });
  assert.deepEqual(three_.takeSent(), ['2: looking 3 @4']);
  three_.clock.advance(5000);
  assert.equal(three_.elected, null);
  three_.hear(1, { electionEpoch: 4, leader: 3 });
  three_.clock.advance(200);
  assert.equal(three_.elected, `${leading} 3 @4 by 1,3`);
});

test('a vote without an answer is sent again after 200 ms, 400 ms, and up to a minute', () => {
  const one = member(1);
  const waits: (number | null)[] = [];
  for (let i = 0; i < 11; i++) {
    one.takeSent();
    waits.push(one.clock.nextTimerMs);
    one.clock.advance(one.clock.nextTimerMs ?? 0);
    assert.deepEqual(one.takeSent(), ['2: looking 1 @1', '3: looking 1 @1']);
  }
  assert.deepEqual(
    waits,
    [200, 400, 800, 1600, 3200, 6400, 12_800, 25_600, 51_200, 60_000, 60_000],
  );
  one.election.onPeerLost(2);
  assert.equal(one.clock.nextTimerMs, 200);
  one.delivers = false;
  one.clock.advance(200);
  assert.deepEqual(one.takeSent(), []);
  assert.equal(one.connects, 1);
});

test("a voter that supports a worse candidate, or is new, gets this member's vote", () => {
  const two = member(2);
  two.takeSent();
  two.hear(1, {});
  assert.deepEqual(two.takeSent(), ['1: looking 2 @1']);
  two.hear(1, { leader: 2 });
  assert.deepEqual(two.takeSent(), []);
  const other = member(2);
  other.takeSent();
  other.hear(1, { leader: 2 }).hear(1, { leader: 2 });
  assert.deepEqual(other.takeSent(), ['1: looking 2 @1']);
});

test('a server whose link comes up gets the result, also one that is no member', () => {
  const two = member(2);
  two.takeSent();
  two.election.onPeerConnected(1);
  assert.deepEqual(two.takeSent(), []);
  two.hear(1, { leader: 2 });
  two.clock.advance(200);
  two.takeSent();
  two.election.onPeerConnected(3);
  two.election.onPeerConnected(7);
  assert.deepEqual(two.takeSent(), ['3: leading 2 @1', '7: leading 2 @1']);
});

test('a member joins an existing ensemble when a quorum follows a leader that confirms it', () => {
  const one = member(1, { ...fresh, lastZxid: 99, currentEpoch: 9 });
  const settled = { leader: 3, zxid: 5, electionEpoch: 12, peerEpoch: 2 };
  one.hear(2, { ...settled, state: following });
  assert.equal(one.elected, null);
  one.hear(3, { ...settled, state: following });
  assert.equal(one.elected, null);
  one.hear(3, { ...settled, state: leading, zxid: 4, electionEpoch: 11 });
  assert.equal(one.elected, `${following} 3 @11 by 2,3`);
  assert.equal(one.election.electionEpoch, 11);
});

test('a member that learns of a leader and cannot join yet asks again soon, once per message', () => {
  const one = member(1, { ...fresh, lastZxid: -1 });
  one.clock.advance(100_000);
  const settled = { leader: 3, electionEpoch: 5, peerEpoch: 4 };
  one.hear(3, { ...settled, state: leading });
  assert.equal(one.clock.nextTimerMs, 200);
  one.clock.advance(200);
  assert.equal(one.clock.nextTimerMs, 400);
  one.hear(2, { ...settled, state: following, peerEpoch: 5 });
  assert.equal(one.elected, null);
  assert.equal(one.clock.nextTimerMs, 200);
  one.clock.advance(200);
  one.hear(2, { ...settled, state: following, peerEpoch: 5 });
  assert.equal(one.clock.nextTimerMs, 400);
  one.hear(3, { ...settled, state: leading, peerEpoch: 5 });
  assert.equal(one.elected, `${following} 3 @5 by 2,3`);
});

test('a member that others believe to lead does lead if it took part in this round', () => {
  const three_ = member(3);
  three_.hear(1, { state: following, leader: 3, electionEpoch: 7 });
  three_.hear(2, { state: following, leader: 3, electionEpoch: 7 });
  assert.equal(three_.elected, null);
  three_.hear(2, { state: following, leader: 3 });
  assert.equal(three_.elected, `${leading} 3 @1 by 2,3`);
});

test('after the election voters that look for a leader get the result, other members do not', () => {
  const three_ = member(3);
  three_.hear(1, { leader: 3 });
  three_.clock.advance(200);
  three_.takeSent();
  three_.hear(2, { electionEpoch: 5 });
  assert.deepEqual(three_.takeSent(), ['2: leading 3 @1']);
  three_.hear(2, { state: following, leader: 3 });
  assert.deepEqual(three_.takeSent(), []);
  three_.election.setPeerEpoch(8);
  three_.hear(2, {});
  assert.equal(three_.sent[0]?.said.peerEpoch, 8);
  three_.election.startLooking(fresh);
  assert.deepEqual(three_.takeSent().slice(1), ['1: looking 3 @2', '2: looking 3 @2']);
});

test('servers without a vote are answered and not counted, and not answered twice in a row', () => {
  const two = member(2, fresh, `${three}\nserver.4=d:1:2:observer`);
  two.takeSent();
  two.hear(4, {
    leader: noCandidate,
    zxid: noCandidate,
    electionEpoch: 99,
    peerEpoch: noCandidate,
  });
  two.hear(4, { electionEpoch: 99 }).hear(9, { leader: 2 });
  assert.deepEqual(two.takeSent(), ['4: looking 2 @1', '9: looking 2 @1']);
  two.hear(9, { state: following, leader: 2 });
  two.hear(1, { leader: 4, zxid: 50 });
  assert.equal(two.election.proposal.leader, 2);
  assert.equal(two.election.electionEpoch, 1);
  assert.deepEqual(two.takeSent(), []);
  two.clock.advance(100);
  two.hear(9, {});
  assert.deepEqual(two.takeSent(), ['9: looking 2 @1']);
});

test('a leader sends the result to all members, a follower to those with a link', () => {
  const config = `${three}\nserver.4=d:1:2:observer\nserver.5=e:1:2:observer`;
  for (const [id, told, linked] of [
    [2, 'leading 2 @1', [1, 3, 4, 5]],
    [1, 'following 2 @1', [2, 3, 4]],
  ] as const) {
    const one = member(id, fresh, config);
    one.hear(3 - id, { leader: 2 });
    one.takeSent();
    one.clock.advance(200);
    assert.deepEqual(
      one.takeSent(),
      linked.map((sid) => `${sid}: ${told}`),
    );
  }
});

test('a server that has no candidate yet joins an earlier round of the voters', () => {
  const nine = member(9);
  nine.election.startLooking(fresh);
  assert.equal(nine.election.electionEpoch, 2);
  nine.takeSent();
  nine.hear(1, { leader: 2 });
  assert.deepEqual(nine.takeSent(), ['1: looking 2 @1', '2: looking 2 @1', '3: looking 2 @1']);
  // The voter has a vote in this round now, so one from an earlier round is outdated.
  nine.hear(3, { leader: 3, electionEpoch: 0 });
  assert.deepEqual(nine.takeSent(), ['3: looking 2 @1']);
});

test('a candidate that learns that it has no vote is dropped', () => {
  const one = member(1);
  one.hear(3, { zxid: 9 });
  assert.equal(one.election.proposal.leader, 3);
  one.hear(3, { leader: noCandidate, zxid: noCandidate, peerEpoch: noCandidate });
  assert.equal(one.election.proposal.leader, 1);
  assert.equal(one.election.electionEpoch, 2);
});

test('a voter of the proposed configuration only is a candidate if the others have shorter histories', () => {
  const proposed = quorumVerifierOf(parseQuorumConfig(`${three}\nserver.4=d:1:2\nversion=5`));
  const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(three)), proposed);
  const standing = { ...fresh, lastZxid: 50, reserve: 'notYetVoter' } as const;
  const four = new Member(4, three);
  four.election.setView(view, standing);
  four.election.startLooking(standing);
  assert.equal(four.election.proposal.leader, noCandidate);
  four.hear(3, { zxid: 50 });
  assert.equal(four.election.proposal.leader, 3);
  four.election.startLooking(standing);
  four.hear(3, { zxid: 49, electionEpoch: 2 });
  assert.equal(four.election.proposal.leader, 4);
  // A snapshot of the start of epoch 1 contains no more than every member of that epoch has.
  const beginning = { ...standing, lastZxid: 2 ** 32, currentEpoch: 1 };
  four.election.startLooking(beginning);
  four.hear(3, { zxid: 49, peerEpoch: 1, electionEpoch: 3 });
  assert.equal(four.election.proposal.leader, 3);
});

test('an observer is not a candidate and discovers the leader', () => {
  const config = `${three}\nserver.4=d:1:2:observer`;
  const four = member(4, { ...fresh, learnerType: 'observer', lastZxid: 500 }, config);
  const [first] = four.sent;
  assert.equal(first?.said.leader, noCandidate);
  assert.equal(first?.said.zxid, noCandidate);
  assert.equal(first?.said.peerEpoch, noCandidate);
  assert.equal(first?.said.state, looking);
  four.hear(1, { state: following, leader: 2, electionEpoch: 3 });
  four.hear(2, { state: leading, leader: 2, electionEpoch: 3 });
  assert.equal(four.elected, `${observing} 2 @3 by 1,2`);
});

test('a member without a database does not count and can only join', () => {
  const one = member(1, { ...fresh, lastZxid: -1 });
  one.hear(2, { leader: 3 }).hear(3, {});
  one.clock.advance(1000);
  assert.equal(one.elected, null);
  const two = member(2);
  two.hear(1, { zxid: -1 });
  two.clock.advance(1000);
  assert.equal(two.elected, null);
  const settled = { leader: 3, electionEpoch: 1 };
  one.hear(2, { ...settled, state: following }).hear(3, { ...settled, state: leading });
  assert.equal(one.elected, `${following} 3 @1 by 2,3`);
});

test('a server without weight is never a candidate', () => {
  const config = `${three}\ngroup.1=1:2:3\nweight.3=0`;
  const one = member(1, fresh, config);
  one.hear(3, { zxid: 9 }).hear(2, {});
  one.clock.advance(200);
  assert.equal(one.elected, `${following} 2 @1 by 1,2`);
});

test('a voter that only the proposed configuration gives a weight completes its quorum', () => {
  const verifierOf = (lines: string) => quorumVerifierOf(parseQuorumConfig(`${three}\n${lines}`));
  const current = verifierOf('group.1=1:2:3\nweight.3=0');
  const view = new QuorumView(current, verifierOf('group.1=1:2:3\nweight.3=5\nversion=5'));
  const lookingMember = (id: number) => {
    const each = member(id);
    each.election.setView(view);
    return each;
  };
  const round = { electionEpoch: 2 };
  const third = lookingMember(3).hear(2, round);
  assert.equal(third.hear(1, { ...round, leader: 2 }).elected, `${following} 2 @2 by 1,2,3`);
  const longest = { ...round, leader: 3, zxid: 9 };
  const first = lookingMember(1).hear(3, longest).hear(2, longest);
  assert.equal(first.elected, `${following} 3 @2 by 1,2,3`);
});

test('a member that has missed such a proposal follows the vote of a voter with a weight', () => {
  const longest = { leader: 3, zxid: 9 };
  const one = member(1, fresh, `${three}\ngroup.1=1:2:3\nweight.3=0`).hear(3, longest);
  assert.equal(one.election.proposal.leader, 1);
  assert.equal(one.hear(2, longest).elected, `${following} 3 @1 by 1,2,3`);
});

test('a reserve does not vote for a server without weight', () => {
  const one = member(1, { ...fresh, reserve: 'unlisted' }, `${three}\ngroup.1=1:2:3\nweight.3=0`);
  assert.equal(one.hear(3, { zxid: 9 }).election.proposal.leader, 1);
});

test('a reserve completes the quorum of an elected leader that has its history', () => {
  const electedWith = (lastZxid: number): string | null =>
    member(1, { ...fresh, lastZxid, reserve: 'failedLeader' }).hear(3, { state: leading, zxid: 5 })
      .elected;
  assert.deepEqual([5, 6, -1].map(electedWith), [`${following} 3 @1 by 1,3`, null, null]);
});

test('two members that refuse each other as candidates do not answer each other forever', () => {
  const one = member(1, fresh, `${three}\ngroup.1=1:2:3\nweight.3=0`).hear(3, { zxid: 9 });
  one.takeSent();
  assert.deepEqual(one.hear(3, { zxid: 9 }).takeSent(), []);
});

test('with an oracle the chosen one of two members leads, and the other follows', () => {
  let isGranted = false;
  const two = 'server.1=a:1:2\nserver.2=b:1:2';
  const one = new Member(1, two, { isChosen: () => isGranted });
  one.election.startLooking(fresh);
  one.clock.advance(1000);
  assert.equal(one.elected, null);
  isGranted = true;
  one.clock.advance(1000);
  assert.equal(one.elected, `${leading} 1 @1 by 1`);
  const other = new Member(2, two, { isChosen: () => false });
  other.election.startLooking(fresh);
  other.hear(1, { state: following, leader: 1, electionEpoch: 6 });
  assert.equal(other.elected, null);
  other.hear(1, { state: leading, leader: 1, electionEpoch: 6 });
  assert.equal(other.elected, `${following} 1 @6 by 1,2`);
  const lonely = member(2, { ...fresh, lastZxid: -1 }, two);
  lonely.hear(1, { state: leading, leader: 1, electionEpoch: 6 });
  assert.equal(lonely.elected, null);
});

test('a member joins a leader with another list if the followers meet every quorum', () => {
  const listOf = (size: number) =>
    Array.from({ length: size }, (_, at) => `server.${at + 1}=host${at}:1:2`).join('\n');
  const electedByTwo = (ownSize: number, leaderSize: number) => {
    // Without a database, it cannot add its own vote.
    const last = member(ownSize, { ...fresh, lastZxid: -1 }, listOf(ownSize));
    const said = { leader: 1, electionEpoch: 6, configText: `${listOf(leaderSize)}\nversion=0` };
    last.hear(1, { ...said, state: leading }).hear(2, { ...said, state: following });
    return last.elected;
  };
  assert.equal(electedByTwo(4, 3), `${following} 1 @6 by 1,2`);
  assert.equal(electedByTwo(4, 4), null);
  assert.equal(electedByTwo(5, 3), null);
});

test('a different configuration with the same version is reported unless only wildcard hosts differ', () => {
  const one = member(1, fresh, 'server.1=a:1:2\nserver.2=b:1:2');
  const tell = (configText: string): string[] => {
    const before = one.notices.length;
    one.hear(2, { configText });
    return one.notices.slice(before).map(({ text }) => text);
  };
  assert.deepEqual(tell('server.1=a:1:2:participant;2181\nserver.2=0.0.0.0:1:2\nversion=0'), []);
  assert.match(
    tell('server.1=a:1:2\nserver.2=c:1:2')[0] ?? '',
    /server\.2 is b:1:2:participant here and c:1:2/,
  );
  assert.match(
    tell('server.1=a:1:2')[0] ?? '',
    /server\.2 is a member here and not there\. Use the same/,
  );
  assert.match(
    tell('server.1=a:1:2\nserver.2=b:1:2:observer')[0] ?? '',
    /b:1:2:participant here and b:1:2:observer there/,
  );
});

test('a newer configuration is reported during an election, and a malformed one is ignored', () => {
  const one = member(1);
  const newer = (version: string): string => `server.1=a:1:2\nserver.9=z:1:2\nversion=${version}`;
  one.hear(2, { configText: newer('500000001') }).hear(3, { configText: newer('0') });
  assert.deepEqual(one.newerConfigs, [[0x500000001, 2]]);
  one.hear(3, { configText: 'server.1=rubbish' });
  assert.deepEqual(
    one.notices.map(({ kind }) => kind),
    ['other configuration', 'malformed configuration'],
  );
  one.clock.advance(200);
  assert.equal(one.elected, `${following} 3 @1 by 1,3`);
  one.hear(2, { configText: newer('600000001') });
  assert.equal(one.newerConfigs.length, 1);
});

test('a change of the members restarts a running election', () => {
  const one = member(1);
  one.hear(3, {});
  one.takeSent();
  const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(`${three}\nserver.4=d:1:2`)));
  one.election.setView(view);
  const all = ['1', '2', '3', '4'].slice(1).map((sid) => `${sid}: looking 1 @2`);
  assert.deepEqual(one.takeSent(), all);
  one.clock.advance(500);
  assert.equal(one.elected, null);
});

test('a closed election takes no vote, and has no timer', () => {
  const one = member(1);
  one.election.close();
  one.hear(2, {});
  assert.equal(one.clock.nextTimerMs, null);
});

test('votes for a foreign history are ignored and not waited for', () => {
  const two = member(2, fresh, `${three}\nserver.4=d:1:2\nserver.5=e:1:2`);
  two.foreign = '4:100';
  two.takeSent();
  two.hear(4, { peerEpoch: 100, electionEpoch: 7 });
  two.hear(5, { leader: 4, peerEpoch: 100, electionEpoch: 7 });
  assert.deepEqual(two.takeSent(), []);
  assert.equal(two.election.electionEpoch, 1);
  two.hear(1, { leader: 3 }).hear(3, {});
  assert.equal(two.elected, `${following} 3 @1 by 1,2,3`);
  // With another disk it is a normal candidate.
  two.election.startLooking(fresh);
  two.takeSent();
  two.hear(4, { electionEpoch: 2 });
  assert.match(two.takeSent()[0] ?? '', /looking 4 @2/);
});

test('a member joins a leader that has a quorum with it, but not at once if that was silent', () => {
  const one = member(1);
  one.election.startLooking(fresh);
  one.hear(3, { state: leading });
  assert.equal(one.elected, `${following} 3 @1 by 1,3`);
  assertJoinsSilentLeaderLate(one);
});

test('a member joins its silent leader again also if the interval of its votes cannot grow', () => {
  const config = [1, 2, 3].map((id) => `server.${id}=host${id}:2888:3888`).join('\n');
  const fixed = { ...timing, notificationIntervalMaxMs: 200 };
  assertJoinsSilentLeaderLate(new Member(1, config, null, fixed));
});

function assertJoinsSilentLeaderLate(one: Member): void {
  one.election.startLooking({ ...fresh, silentLeader: 3 });
  one.hear(3, { state: leading, electionEpoch: 0 });
  assert.equal(one.election.state, looking);
  one.clock.advance(1400);
  one.hear(3, { state: leading, electionEpoch: 0 });
  assert.equal(one.election.state, following);
}

test('a candidate that has withdrawn leads only beside ZooKeeper, where its follower waits', () => {
  const config = [1, 2, 3].map((id) => `server.${id}=host${id}:2888:3888`).join('\n');
  for (const isMixed of [false, true]) {
    const member = new Member(2, config);
    member.isMixed = isMixed;
    member.election.startLooking({ learnerType: 'participant', lastZxid: 0, currentEpoch: 0 });
    member.hear(1, { leader: 2 }).hear(3, {}).hear(1, { state: following, leader: 2 });
    assert.equal(member.election.state, isMixed ? leading : looking);
  }
});

test('a late voter votes for the leader of its round, although it hears none of its followers', () => {
  const five = [1, 2, 3, 4, 5].map((id) => `server.${id}=host${id}:2888:3888`).join('\n');
  const one = member(1, fresh, five).hear(3, { state: leading });
  assert.deepEqual([one.election.proposal.leader, one.elected], [3, null]);
  one.hear(2, { leader: 3 });
  one.clock.advance(200);
  assert.equal(one.elected, `${following} 3 @1 by 1,2,3`);
});

test('a member joins the leader that it has left as silent at once if that was elected again', () => {
  const one = member(1, { ...fresh, silentLeader: 3 });
  one.hear(3, { state: leading, electionEpoch: 0 });
  assert.equal(one.elected, null);
  one.hear(3, { state: leading, electionEpoch: 2 });
  assert.equal(one.elected, `${following} 3 @2 by 1,3`);
});

test('after a long partition, a member joins its former leader whichever vote comes first', () => {
  const one = member(1, { ...fresh, silentLeader: 3 });
  one.clock.advance(5000);
  one.hear(2, { state: following, leader: 3, electionEpoch: 0 });
  one.hear(3, { state: leading, electionEpoch: 0 });
  assert.equal(one.election.state, following);
});

test('a failed leader does not name itself to an observer, which may vote by another list', () => {
  const failed = member(3, { ...fresh, reserve: 'failedLeader' });
  failed.hear(2, {}).takeSent();
  assert.deepEqual(failed.hear(9, {}).takeSent(), [`9: looking ${noCandidate} @1`]);
});
