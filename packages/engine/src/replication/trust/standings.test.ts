/**
 * One test for each row of the table in `standings.ts`. This is member 1, and it checks voter 2.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Notification, PeerState } from '../../election/index.ts';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { type Oracle, quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { emptyClaim } from './claims.ts';
import {
  type Evidence,
  isInEveryQuorum,
  ownVote,
  standingsOf,
  weigh,
  weighTheSame,
} from './standings.ts';

function viewOf(size: number, oracle: Oracle | null = null): QuorumView {
  const lines = Array.from({ length: size }, (_, at) => `server.${at + 1}=host${at}:1:2`);
  return new QuorumView(quorumVerifierOf(parseQuorumConfig(lines.join('\n')), oracle));
}

const three = viewOf(3);
const all = [1, 2, 3];
const ours: HistoryClaim = {
  ...emptyClaim,
  id: 'a',
  isFinal: true,
  joined: all,
  keepers: all,
  files: 'marked',
  epoch: 5,
};
const theirs: HistoryClaim = { ...ours, id: 'b' };
const withoutId: HistoryClaim = { ...emptyClaim, files: 'unmarked' };
const withoutDatabase: HistoryClaim = { ...emptyClaim, files: 'none' };

function standings(
  own: HistoryClaim,
  heard: Record<number, HistoryClaim>,
  more?: Partial<Evidence>,
) {
  const evidence: Evidence = {
    myId: 1,
    own,
    heard: new Map(Object.entries(heard).map(([sid, claim]) => [Number(sid), claim])),
    leaders: new Map(),
    listed: new Map(),
    isOwnEpochForeign: false,
    ...more,
  };
  return standingsOf(evidence, three);
}

function voteFor(leader: number, state: PeerState = PeerState.looking): Notification {
  return { state, leader, zxid: 7, peerEpoch: 5, electionEpoch: 1, version: 2, configText: null };
}

/** The row of voter 2: what it is, whether its vote for member 1 counts, and whether 3's for it. */
function row(own: HistoryClaim, heard: Record<number, HistoryClaim>): string {
  const table = standings(own, heard);
  const voter = table.voters.get(2);
  assert.ok(voter !== undefined);
  const counts = weigh(table, 2, voteFor(1)) === 'count';
  const mayLead = weigh(table, 3, voteFor(2)) === 'count';
  assert.equal(voter.counts, counts, 'an election and a new epoch count the same voters');
  return [voter.isForeign ? 'foreign' : voter.files, counts, mayLead].join(' ');
}

test('row 1: a voter without a claim counts, and may lead', () => {
  assert.equal(row(ours, {}), 'kept true true');
});

test('row 2: a voter with marked data counts, and may lead', () => {
  assert.equal(row(ours, { 2: ours }), 'kept true true');
  assert.equal(row(ours, { 2: { ...withoutId, files: 'marked' } }), 'kept true true');
});

test('row 3: a voter with unmarked data counts if it has stored no other id', () => {
  assert.equal(row({ ...ours, keepers: [1, 3] }, { 2: withoutId }), 'kept true true');
  assert.equal(row(ours, { 2: { ...withoutId, id: ours.id } }), 'kept true true');
});

test('row 4: empty voters that know of no history begin one', () => {
  assert.equal(row(emptyClaim, { 2: emptyClaim }), 'kept true true');
  assert.equal(ownVote(standings(emptyClaim, { 2: emptyClaim })), 'history');
});

test('row 5: an empty voter that has never joined counts, but does not lead', () => {
  assert.equal(row({ ...ours, joined: [1, 3] }, { 2: emptyClaim }), 'blank true false');
});

test('row 6: an empty voter that has joined does not count, if any voter remembers it', () => {
  assert.equal(row(ours, { 2: emptyClaim }), 'lost false false');
  assert.equal(row({ ...ours, joined: [1] }, { 2: emptyClaim, 3: ours }), 'lost false false');
  assert.equal(ownVote(standings(emptyClaim, { 2: ours })), 'none');
});

test('row 7: a voter whose data lacks the id that it has stored does not count', () => {
  assert.equal(row(ours, { 2: withoutId }), 'lost false false');
});

test('row 8: a voter without a database does not count', () => {
  assert.equal(row({ ...ours, joined: [1] }, { 2: withoutDatabase }), 'lost false false');
});

test('row 9: a lost voter counts once a voter with data accepts the loss, and never leads', () => {
  const accepting = { ...ours, acceptsLoss: true };
  assert.equal(row(accepting, { 2: emptyClaim }), 'lost true false');
  assert.equal(ownVote(standings(emptyClaim, { 2: accepting })), 'nothing');
  assert.equal(row(ours, { 2: { ...withoutId, acceptsLoss: true } }), 'lost false false');
});

test('row 10: a voter is in every quorum of two, unless an oracle can replace it', () => {
  assert.equal(isInEveryQuorum(1, viewOf(2)), true);
  assert.equal(isInEveryQuorum(1, viewOf(2, { isChosen: () => false })), false);
  assert.equal(isInEveryQuorum(1, three), false);
});

test('row 11: a voter with another final id does not count, and neither does its memory', () => {
  assert.equal(row(ours, { 2: theirs }), 'foreign false false');
  assert.equal(row(ours, { 2: { ...theirs, isFinal: false } }), 'kept true true');
  const remembered = standings({ ...ours, joined: [1] }, { 2: emptyClaim, 3: theirs });
  assert.equal(remembered.voters.get(2)?.files, 'blank');
});

test('row 12: a restored history and the one that it replaces are foreign to each other', () => {
  const restored: HistoryClaim = { ...withoutId, files: 'marked', formerId: ours.id };
  assert.equal(row(ours, { 2: restored }), 'foreign false false');
  assert.equal(row(restored, { 2: ours }), 'foreign false false');
});

test('row 13: a member follows the leader of a history that was restored in its place', () => {
  const weightOf = (claim: HistoryClaim): string =>
    weigh(standings(ours, { 2: claim }), 2, voteFor(2, PeerState.leading));
  assert.equal(weightOf({ ...theirs, formerId: ours.id }), 'count');
  assert.equal(weightOf({ ...theirs, formerId: ours.id, isFinal: false }), 'answerAndIgnore');
  assert.equal(weightOf(theirs), 'answerAndIgnore');
});

test('row 14: a vote for a listed history is ignored, but not one for another of that voter', () => {
  const table = standings(ours, {}, { listed: new Map([[2, voteFor(2)]]) });
  assert.equal(weigh(table, 3, voteFor(2)), 'ignore');
  assert.equal(weigh(table, 3, { ...voteFor(2), zxid: 8 }), 'count');
});

test('row 15: a member does not stand while a quorum runs another history', () => {
  const voteWith = (...followers: number[]): string =>
    ownVote(standings(ours, { 2: theirs }, { leaders: new Map(followers.map((id) => [id, 2])) }));
  assert.equal(voteWith(2, 3), 'none');
  assert.equal(voteWith(2), 'history');
});

test('row 16: a member does not stand with an epoch that is proved foreign', () => {
  assert.equal(ownVote(standings(ours, {}, { isOwnEpochForeign: true })), 'none');
});

test('an election starts again only for a claim that changes what votes are worth', () => {
  const isSameWith = (claim: HistoryClaim): boolean =>
    weighTheSame(standings(ours, {}), standings(ours, { 2: claim }), three);
  assert.deepEqual([ours, withoutDatabase].map(isSameWith), [true, true]);
  assert.deepEqual([theirs, emptyClaim, withoutId].map(isSameWith), [false, false, false]);
});
