/** Each allowance is still needed by its pinned case. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { allowanceIds, allowanceTable } from '../allowances/allowance-table.ts';
import { withheldBy } from '../allowances/withheld.ts';
import { summarize } from './series-summary.ts';

for (const id of allowanceIds) {
  const { pinned } = allowanceTable[id];
  test(`${pinned} asserts that it needs ${id}`, () => {
    const source = readFileSync(new URL(`../${pinned}.test.ts`, import.meta.url), 'utf8');
    // The formatter begins the arguments of a long call on a new line.
    const code = source.replaceAll(/\(\s+/g, '(');
    const uses = [`pin('${id}'`, `pinFirstSeed('${id}'`, `allowances.counts['${id}']`];
    assert.ok(uses.some((use) => code.includes(use)));
  });
}

test('a summary has the uses of each allowance in the seeds that have passed', () => {
  const failure = { name: 'Violation', message: 'a rule: why', tail: [] };
  const lines = summarize([
    { seed: 1, hash: '', allowances: { 'throttled-write': 2 } },
    { seed: 2, hash: '', allowances: { 'throttled-write': 7 }, failure },
    { seed: 3, hash: '', allowances: { 'throttled-write': 1, 'leader-without-timers': 1 } },
  ]);
  assert.deepEqual(lines.slice(2), [
    'known fault leader-without-timers: 1 x in 1 seeds, first 3',
    'allowance throttled-write: 3 x in 2 seeds, first 1 3',
  ]);
});

test('--strict withholds the known faults, and --without the allowances that it names', () => {
  const knownFaults = allowanceIds.filter((id) => allowanceTable[id].isKnownFault);
  assert.deepEqual(withheldBy({}), []);
  assert.deepEqual(withheldBy({ strict: true }), knownFaults);
  const without = 'throttled-write,paused-hold';
  assert.deepEqual(withheldBy({ without }), without.split(','));
  assert.throws(() => withheldBy({ without: 'soup' }), /has "soup", expected some of /);
});
