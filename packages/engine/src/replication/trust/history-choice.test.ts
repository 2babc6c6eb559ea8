/** The marks of a new epoch. Member 1 leads, and a crash has taken its own marks. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { emptyClaim } from './claims.ts';
import { chooseIdentity } from './history-choice.ts';
import { standingsOf } from './standings.ts';

const lines = [1, 2, 3].map((id) => `server.${id}=host${id}:1:2`);
const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(lines.join('\n'))));
const intact: HistoryClaim = {
  ...emptyClaim,
  id: 'a',
  isFinal: true,
  marks: [[1, 'founding']],
  quorumEpoch: 5,
  files: 'identified',
  epoch: 5,
  ownEpoch: 5,
};
const withoutMarks: HistoryClaim = { ...intact, marks: [], quorumEpoch: 4 };
const forked: HistoryClaim = { ...intact, marks: [...intact.marks, [5, 'fork']] };
const afterStandalone: HistoryClaim = { ...forked, ownEpoch: 0 };

function marksOf(own: HistoryClaim, ...promised: HistoryClaim[]): HistoryClaim['marks'] {
  const evidence = {
    myId: 1,
    own,
    heard: new Map(),
    dbAutocreate: true,
    listed: new Map(),
    isOwnEpochForeign: false,
  };
  const [epoch, random] = [{ epoch: 6, isFork: false }, { below: () => 0 }];
  return chooseIdentity(standingsOf(evidence, view), promised, epoch, random).marks;
}

/** Asserts that the leader has taken no marks, and so has drawn one for its new epoch. */
function assertOwnMark(marks: HistoryClaim['marks']): void {
  assert.deepEqual(
    marks.map(([epoch]) => epoch),
    [6],
  );
}

test('a leader without marks takes those of its epoch, and not those of a standalone run', () => {
  assert.deepEqual(marksOf(withoutMarks, afterStandalone, intact), intact.marks);
  assertOwnMark(marksOf(withoutMarks, afterStandalone));
});

test('a leader without marks takes none if the members of its epoch disagree', () => {
  assertOwnMark(marksOf(withoutMarks, forked, intact));
});

test('a leader without marks takes none of another epoch or history id', () => {
  assertOwnMark(marksOf(withoutMarks, { ...intact, epoch: 4, ownEpoch: 4 }));
  assertOwnMark(marksOf(withoutMarks, { ...intact, id: 'b' }));
});

test('a leader without marks takes none if its files were copied', () => {
  assertOwnMark(marksOf({ ...withoutMarks, ownEpoch: 0 }, intact, afterStandalone));
});
