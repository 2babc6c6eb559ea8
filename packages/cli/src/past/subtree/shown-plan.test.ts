import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cliLimits } from '../../base/limits.ts';
import { PlanHashes, type ShownPlan } from './shown-plan.ts';

/** Only the first four have hashes of their own. */
const paths = Array.from({ length: 10 }, (_, at) =>
  `/${at}`.padEnd(cliLimits.listedCharactersMax / 4, 'n'),
);

function hashesOf(shown: ShownPlan | null, plans: string[][], changed?: string): PlanHashes {
  const hashes = new PlanHashes(shown);
  for (const some of plans) {
    const edits = some.map((path) => ({ type: 'set', path, from: null, to: null }));
    const present = new Map(some.map((path) => [path, { mzxid: path === changed ? 2 : 1 }]));
    hashes.add({ edits, present });
  }
  return hashes;
}

const shown = hashesOf(null, [paths]).shownPlan(undefined);

test('a shown plan has a bounded size, and holds wherever its plans end', () => {
  assert.equal(shown.hashes.size, 4);
  assert.deepEqual(hashesOf(shown, [paths.slice(3), paths.slice(0, 3)]).differences(), []);
});

test('a change of any znode differs from the shown plan, and the first ones are named', () => {
  assert.deepEqual(hashesOf(shown, [paths], paths[1]).differences(), [paths[1]]);
  assert.deepEqual(hashesOf(shown, [paths], paths[9]).differences(), ['A znode']);
  assert.deepEqual(hashesOf(shown, [paths.slice(0, 9)]).differences(), ['A znode']);
  assert.deepEqual(hashesOf(shown, [[...paths, '/new']]).differences(), ['A znode']);
});

test('a further znode differs from a small shown plan by its name', () => {
  const small = hashesOf(null, [['/a']]).shownPlan(undefined);
  assert.deepEqual(hashesOf(small, [['/a', '/b']]).differences(), ['/b']);
});
