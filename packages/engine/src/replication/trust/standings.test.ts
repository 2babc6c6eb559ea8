/**
 * One test for each row of the table in `standings.ts`. This is member 1, and it checks voter 2.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { storedListsMax } from '../../base/limits.ts';
import { type Notification, PeerState } from '../../election/index.ts';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import {
  type Oracle,
  type QuorumVerifier,
  quorumVerifierOf,
} from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import type { VoterList } from '../../quorum/voter-list.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { emptyClaim } from './claims.ts';
import {
  type Admission,
  admit,
  candidacyOf,
  type Evidence,
  type Heard,
  type Standings,
  standingsOf,
  weigh,
  weightsOf,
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
  marks: [[1, 'founding']],
  quorumEpoch: 5,
  memory: { 1: 5, 2: 5, 3: 5 },
  files: 'identified',
  epoch: 5,
  ownEpoch: 5,
};
const theirs: HistoryClaim = { ...ours, id: 'b' };
const withoutId: HistoryClaim = { ...emptyClaim, files: 'unidentified', epoch: 5, ownEpoch: 5 };
const withoutDatabase: HistoryClaim = { ...emptyClaim, files: 'none' };
const firstData: HistoryClaim = { ...emptyClaim, id: 'a', isFinal: true, files: 'identified' };
const olderCopy: HistoryClaim = { ...ours, quorumEpoch: 4, memory: {}, epoch: 4, ownEpoch: 4 };
const aloneSoFar: HistoryClaim = { ...ours, joined: [1], keepers: [1], memory: { 1: 5 } };

type Messages = Record<number, HistoryClaim | Partial<Heard>>;

function standings(own: HistoryClaim, heard: Messages, more?: Partial<Evidence>, view = three) {
  const entries = Object.entries(heard).map(([sid, each]): [number, Heard] => {
    const given = 'files' in each ? { claim: each } : each;
    return [Number(sid), { claim: null, leader: null, list: null, isPresent: true, ...given }];
  });
  const evidence: Evidence = {
    myId: 1,
    own,
    heard: new Map(entries),
    dbAutocreate: true,
    listed: new Map(),
    isOwnEpochForeign: false,
    ...more,
  };
  return standingsOf(evidence, view);
}

function ownVote(table: Standings): string {
  const { history, reserve } = candidacyOf(table, false);
  return reserve ?? history;
}

function weighTheSame(before: Standings, after: Standings): boolean {
  return weightsOf(before) === weightsOf(after);
}

function voteFor(leader: number, state: PeerState = PeerState.looking): Notification {
  return { state, leader, zxid: 7, peerEpoch: 5, electionEpoch: 1, version: 2, configText: null };
}

/**
 * The row of voter 2: what it is, whether its vote for member 1 counts, whether 3's for it does,
 * and whether the two may begin an epoch.
 */
function row(own: HistoryClaim, heard: Messages, more?: Partial<Evidence>): string {
  const table = standings(own, heard, more);
  const voter = table.voters.get(2);
  assert.ok(voter !== undefined);
  const counts = weigh(table, 2, voteFor(1)) === 'count';
  const mayLead = weigh(table, 3, voteFor(2)) === 'count';
  const files = voter.isForeign ? 'foreign' : voter.files;
  return [files, counts, mayLead, admit(table, [1, 2])].join(' ');
}

test('row 1.1: a voter without a database is lost', () => {
  assert.equal(row(aloneSoFar, { 2: withoutDatabase }), 'lost false false refused');
});

test('row 7.3: a voter whose data lacks the id that it has stored is lost', () => {
  assert.equal(row(ours, { 2: withoutId }), 'lost false false refused');
});

test('row 1.2: an empty voter that has joined is lost, if any voter remembers it', () => {
  assert.equal(row(ours, { 2: emptyClaim }), 'lost false false refused');
  assert.equal(row(aloneSoFar, { 2: emptyClaim, 3: ours }), 'lost true false refused');
  assert.equal(ownVote(standings(emptyClaim, { 2: ours })), 'none');
});

test('row 1.3: first data or a clone is not the data of a voter that has joined', () => {
  assert.equal(row(ours, { 2: firstData }), 'older false false refused');
  assert.equal(row(ours, { 2: { ...ours, ownEpoch: 0 } }), 'older false false refused');
  assert.equal(ownVote(standings({ ...ours, ownEpoch: 0 }, {})), 'none');
});

test('row 1.5: a voter with an earlier epoch than is remembered has an older copy', () => {
  assert.equal(row(ours, { 2: olderCopy }), 'older false false refused');
  const fromBeforeIds = { ...olderCopy, id: null, isFinal: false };
  assert.equal(row(ours, { 2: fromBeforeIds }), 'older false false refused');
  assert.equal(row({ ...ours, memory: { 2: 4 } }, { 2: olderCopy }), 'kept true true continues');
});

test('row 1.6: a new voter waits for all voters, unless it founds an ensemble', () => {
  assert.equal(row(aloneSoFar, { 2: emptyClaim }), 'unproven false false refused');
  for (const third of [theirs, { claim: aloneSoFar, isPresent: false }]) {
    assert.equal(
      standings(aloneSoFar, { 2: emptyClaim, 3: third }).voters.get(2)?.files,
      'unproven',
    );
  }
  const withThird = { ...ours, joined: [1, 3] };
  assert.equal(row(withThird, { 2: emptyClaim, 3: emptyClaim }), 'unproven false false refused');
  assert.equal(row(emptyClaim, { 2: emptyClaim }), 'kept true true continues');
  assert.equal(row(firstData, { 2: firstData }), 'kept true true continues');
});

test('row 1.6: without db.autocreate, first data founds an ensemble only with all voters', () => {
  const strict = { dbAutocreate: false };
  assert.equal(row(firstData, { 2: firstData }, strict), 'unproven false false refused');
  assert.equal(row(firstData, { 2: firstData, 3: firstData }, strict), 'kept true true continues');
});

test('row 1.6: without db.autocreate, a voter is empty only if its operator has said that it is new', () => {
  const strict = { dbAutocreate: false };
  assert.equal(row(emptyClaim, { 2: emptyClaim }, strict), 'kept true true continues');
  assert.equal(row(aloneSoFar, { 2: emptyClaim }, strict), 'outside true false continues');
});

test('row 1.7: a new, empty voter counts once all voters are present, but does not lead', () => {
  assert.equal(row(aloneSoFar, { 2: emptyClaim, 3: emptyClaim }), 'outside true false continues');
});

test('row 1.8: nor does a voter that has passed the epoch of a fork without it', () => {
  const forked: HistoryClaim = { ...ours, marks: [...ours.marks, [5, 'fork']], memory: {} };
  assert.equal(row(forked, { 2: { ...olderCopy, epoch: 6 } }), 'outside true false continues');
  const remembering = { ...forked, memory: { 2: 5 } };
  assert.equal(
    row(remembering, { 2: { ...olderCopy, epoch: 6, ownEpoch: 6 } }),
    'older false false refused',
  );
  assert.equal(row(forked, { 2: olderCopy }), 'kept true true continues');
});

test('row 1.9: any other voter counts, and may lead', () => {
  const kept = 'kept true true continues';
  assert.equal(row(ours, {}), kept);
  assert.equal(row(ours, { 2: ours }), kept);
  assert.equal(row(ours, { 2: { ...withoutId, files: 'identified' } }), kept);
  assert.equal(row({ ...ours, keepers: [1, 3] }, { 2: withoutId }), kept);
});

test('row 1.10: a lost voter completes a quorum whose intact voters meet every quorum', () => {
  const admission = (size: number, sids: number[], oracle: Oracle | null = null): Admission => {
    const view = viewOf(size, oracle);
    return admit(standings(ours, { 2: emptyClaim, 3: ours, 4: ours }, {}, view), sids);
  };
  assert.equal(admission(2, [1, 2]), 'continues');
  assert.equal(admission(2, [1, 2], { isChosen: () => false }), 'refused');
  assert.equal(admission(4, [1, 2, 3]), 'continues');
  assert.equal(admission(4, [1, 3]), 'refused');
  assert.equal(admission(5, [1, 2, 3]), 'refused');
});

test('row 1.10: a lost voter votes only while such voters are present, and make claims', () => {
  const voteWith = (third: Partial<Heard>): string =>
    ownVote(standings(emptyClaim, { 2: ours, 3: third }, {}, viewOf(4)));
  const votes = [{ claim: ours }, { claim: ours, isPresent: false }, { claim: null }].map(voteWith);
  assert.deepEqual(votes, ['empty', 'none', 'none']);
});

test('row 2.2: a lost voter counts for a fork once a voter with data accepts the loss', () => {
  const accepting = { ...ours, acceptsLoss: true };
  assert.equal(row(accepting, { 2: emptyClaim }), 'lost true false forks');
  assert.equal(row(accepting, { 2: ours }), 'kept true true forks');
  assert.equal(ownVote(standings(emptyClaim, { 2: accepting })), 'empty');
  assert.equal(admit(standings(ours, { 2: emptyClaim, 3: accepting }), [1, 2]), 'refused');
});

test('row 2.1: an operator can choose an older copy, but not the files of another history', () => {
  assert.equal(row(ours, { 2: { ...olderCopy, acceptsLoss: true } }), 'older true true forks');
  assert.equal(row(ours, { 2: { ...withoutId, acceptsLoss: true } }), 'lost false false refused');
});

test('row 3.1: a voter with another final id does not count, and neither does its memory', () => {
  assert.equal(row(ours, { 2: theirs }), 'foreign false false refused');
  assert.equal(row({ ...ours, acceptsLoss: true }, { 2: theirs }), 'foreign false false refused');
  assert.equal(row(ours, { 2: { ...theirs, isFinal: false } }), 'kept true true continues');
  const remembered = standings(aloneSoFar, { 2: emptyClaim, 3: theirs });
  assert.equal(remembered.voters.get(2)?.files, 'unproven');
});

test('row 3.2: a restored history and the one that it replaces are foreign to each other', () => {
  const restored: HistoryClaim = { ...withoutId, files: 'identified', formerId: ours.id };
  assert.equal(row(ours, { 2: restored }), 'foreign false false refused');
  assert.equal(row(restored, { 2: ours }), 'foreign false false refused');
  assert.equal(row(restored, { 2: theirs }), 'foreign false false refused');
  assert.equal(row(restored, { 2: { ...theirs, formerId: 'c' } }).startsWith('kept'), true);
});

test('row 3.3: a fork separates members only in the epochs that both know to have had a quorum', () => {
  const isForeign = (change: Partial<HistoryClaim>): boolean | undefined =>
    standings(ours, { 2: { ...ours, ...change } }).voters.get(2)?.isForeign;
  assert.equal(isForeign({ marks: [...ours.marks, [5, 'fork']] }), true);
  assert.equal(isForeign({ marks: [[1, 'another founding']] }), true);
  assert.equal(isForeign({ marks: [...ours.marks, [5, 'given up']], quorumEpoch: 4 }), false);
  assert.equal(isForeign({ marks: [...ours.marks, [46, 'later']], quorumEpoch: 46 }), false);
  assert.equal(isForeign({ marks: [] }), false);
});

test('row 3.4: a member follows the leader of a history that was restored in its place', () => {
  const weightOf = (claim: HistoryClaim): string =>
    weigh(standings(ours, { 2: claim }), 2, voteFor(2, PeerState.leading));
  assert.equal(weightOf({ ...theirs, formerId: ours.id }), 'count');
  assert.equal(weightOf({ ...theirs, formerId: ours.id, isFinal: false }), 'answerAndIgnore');
  assert.equal(weightOf(theirs), 'answerAndIgnore');
});

test('row 7.5: a vote for a listed history is ignored, but not one for another of that voter', () => {
  const table = standings(ours, {}, { listed: new Map([[2, voteFor(2)]]) });
  assert.equal(weigh(table, 3, voteFor(2)), 'ignore');
  assert.equal(weigh(table, 3, { ...voteFor(2), zxid: 8 }), 'count');
});

test('row 3.5: a member does not stand while a quorum runs another history', () => {
  const voteWith = (leader: number | null): string =>
    ownVote(standings(ours, { 2: { claim: theirs, leader: 2 }, 3: { leader } }));
  assert.equal(voteWith(2), 'none');
  assert.equal(voteWith(null), 'own');
});

test('row 3.6: a member does not stand with an epoch that is proved foreign', () => {
  assert.equal(ownVote(standings(ours, {}, { isOwnEpochForeign: true })), 'none');
});

test('row 4.1: a voter that a list lacks does not lead while the others can do without it', () => {
  const shorter = { claim: ours, list: three.current };
  const fourth = (heard: Messages, size = 4) => standings(ours, heard, {}, viewOf(size));
  const table = fourth({ 2: shorter, 4: ours });
  assert.equal(table.voters.get(4)?.files, 'unlisted');
  assert.equal(weigh(table, 4, voteFor(4)), 'answerAndIgnore');
  assert.equal(weigh(table, 4, voteFor(1)), 'count');
  assert.equal(admit(table, [1, 2, 4]), 'continues');
  const filesWith = (heard: Messages, size = 4) => fourth(heard, size).voters.get(4)?.files;
  assert.equal(filesWith({ 2: { ...shorter, isPresent: false }, 3: ours, 4: ours }), 'kept');
  assert.equal(filesWith({ 2: { ...shorter, claim: theirs }, 3: ours, 4: ours }), 'kept');
  assert.equal(filesWith({ 2: { ...shorter, claim: null }, 4: ours }), 'kept');
  // Members 3, 4 and 5 may have acknowledged a write.
  assert.equal(filesWith({ 2: shorter, 4: ours, 5: ours }, 5), 'kept');
});

test('row 7.1: a voter that runs ZooKeeper is never unlisted, so its votes count', () => {
  const heard = { 2: { claim: ours, list: three.current }, 4: { claim: null } };
  assert.equal(weigh(standings(ours, heard, {}, viewOf(4)), 4, voteFor(4)), 'count');
});

test('row 5.7: a voter that the list of ZooKeeper lacks stands as a reserve', () => {
  const fourth = (list: QuorumVerifier | null) =>
    standings(ours, { 1: { claim: null, list }, 2: ours }, { myId: 4 }, viewOf(4));
  assert.deepEqual([three.current, null].map(fourth).map(ownVote), ['unlisted', 'own']);
  assert.equal(weighTheSame(fourth(null), fourth(three.current)), false);
});

test('rows 5.5 and 5.6: a failed leader and a voter that is only proposed are reserves', () => {
  const proposed = new QuorumView(three.current, viewOf(4).current);
  const fourth = standings(ours, {}, { myId: 4 }, proposed);
  assert.deepEqual(candidacyOf(fourth, false), { history: 'own', reserve: 'notYetVoter' });
  assert.equal(candidacyOf(fourth, true).reserve, 'failedLeader');
  assert.equal(candidacyOf(standings(ours, {}, {}, proposed), false).reserve, undefined);
});

test('rows 4.1 and 4.2 leave an observer alone', () => {
  const voter = { claim: ours, list: three.current };
  const table = standings(ours, { 1: voter, 2: voter }, { myId: 4 });
  assert.equal(table.own.files, 'kept');
  assert.equal(weigh(table, 2, voteFor(2)), 'count');
});

test('row 4.5: a list of an earlier version does not count', () => {
  const list = quorumVerifierOf({ ...viewOf(5).current.config, version: -1 });
  const heard = { 2: ours, 3: { claim: emptyClaim, list } };
  assert.equal(admit(standings(ours, heard, {}, viewOf(4)), [1, 2, 3]), 'continues');
});

test('row 4.1: a voter whose list has no quorum makes no other one unlisted', () => {
  const lines = [1, 2, 5, 6, 7].map((sid) => `server.${sid}=host${sid}:1:2`).join('\n');
  const list = quorumVerifierOf(parseQuorumConfig(lines), null);
  assert.equal(standings(ours, { 2: { claim: ours, list }, 3: ours }).voters.get(3)?.files, 'kept');
});

test('row 4.5: half of the voters are not enough if they miss a quorum of a longer list', () => {
  const admitWith = (list: QuorumVerifier | null): Admission => {
    const heard = { 2: ours, 3: { claim: emptyClaim, list } };
    return admit(standings(ours, heard, {}, viewOf(4)), [1, 2, 3]);
  };
  assert.equal(admitWith(null), 'continues');
  assert.equal(admitWith(viewOf(5).current), 'refused');
});

test('row 4.5: a quorum of this list is not enough if it misses a quorum of another', () => {
  const table = standings(ours, { 2: ours, 3: { claim: emptyClaim, list: viewOf(5).current } });
  assert.equal(admit(table, all), 'refused');
});

test('row 4.5: a list that a voter only shows counts unless the files tell which lists have led', () => {
  const lines = [1, 3, 4].map((sid) => `server.${sid}=host${sid}:1:2`).join('\n');
  const list = quorumVerifierOf(parseQuorumConfig(lines), null);
  const table = standings(ours, { 2: ours, 3: { claim: ours, list } });
  assert.deepEqual([admit(table, [1, 2]), admit(table, [1, 3])], ['refused', 'continues']);
  const foreign = standings(ours, { 2: ours, 3: { claim: theirs, list } });
  assert.equal(admit(foreign, [1, 2]), 'continues');
  const claim = ledBy(all);
  const gone = { claim, list, isPresent: false };
  assert.equal(admit(standings(claim, { 2: claim, 3: gone }), [1, 2]), 'continues');
});

function ledBy(...lists: readonly number[][]): HistoryClaim {
  const listOf = (voters: number[]): VoterList => ({ version: 0, voters, groups: null });
  return { ...ours, lists: lists.map(listOf) };
}

test('row 4.3: an election needs a quorum of the stored list, not only half of it', () => {
  const claim = ledBy([1, 2, 3, 4]);
  const table = standings(claim, { 2: claim, 3: claim });
  assert.deepEqual([admit(table, [1, 2]), admit(table, all)], ['refused', 'continues']);
});

test('row 4.3: only the lists of the latest epoch count, and those of its last state', () => {
  const [five, both] = [ledBy([1, 2, 3, 4, 5]), ledBy([1, 2, 3, 4, 5], all)];
  const admitWith = (own: HistoryClaim, other: HistoryClaim): Admission =>
    admit(standings(own, { 2: other }), [1, 2]);
  const later = { ...ledBy(all), epoch: 6, ownEpoch: 6 };
  assert.deepEqual([admitWith(five, later), admitWith(later, five)], ['continues', 'continues']);
  assert.deepEqual([admitWith(both, both), admitWith(both, ledBy(all))], ['refused', 'continues']);
});

test('row 4.3: a stored list counts no longer when a later version is in force', () => {
  const claim = ledBy([1, 2, 3, 4, 5]);
  const view = new QuorumView(quorumVerifierOf({ ...three.current.config, version: 7 }));
  assert.equal(admit(standings(claim, { 2: claim }, {}, view), [1, 2]), 'continues');
});

test('row 4.3: without room for another list, only an accepted loss elects', () => {
  const claim = ledBy(...Array.from({ length: storedListsMax }, (_, at) => [1, 2, 10 + at]));
  assert.equal(admit(standings(claim, { 2: claim }), [1, 2]), 'refused');
  assert.equal(admit(standings({ ...claim, acceptsLoss: true }, { 2: claim }), [1, 2]), 'forks');
});

test('row 4.2: of a voter whose list lacks this member, only the outcome counts', () => {
  const table = standings(
    ours,
    { 2: { claim: ours, list: three.current } },
    { myId: 4 },
    viewOf(4),
  );
  assert.equal(weigh(table, 2, voteFor(2)), 'ignore');
  assert.equal(weigh(table, 2, voteFor(2, PeerState.leading)), 'count');
});

test('an election starts again only for a claim that changes what votes are worth', () => {
  const isSameWith = (claim: HistoryClaim): boolean =>
    weighTheSame(standings(ours, {}), standings(ours, { 2: claim }));
  assert.deepEqual([ours, withoutDatabase].map(isSameWith), [true, true]);
  assert.deepEqual([theirs, emptyClaim, olderCopy].map(isSameWith), [false, false, false]);
});
