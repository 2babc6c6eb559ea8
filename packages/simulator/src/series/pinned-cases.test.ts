/** Each allowance is still needed by its pinned case. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { PinnedSeed } from '../allowances/allowance.ts';
import { type AllowanceId, allowanceIds, allowanceTable } from '../allowances/allowance-table.ts';
import { withheldBy } from '../allowances/withheld.ts';
import type { SeedOutcome } from './seed-job.ts';
import { runSeries } from './seed-series.ts';
import { summarize } from './series-summary.ts';

/** The gate runs the seeds of these kinds, which are short. `PINNED_SEEDS=all` runs all. */
const kindsOfGate = ['files', 'file-faults'];

for (const id of allowanceIds) {
  const row = allowanceTable[id];
  if (!('pinned' in row)) {
    test(`${id} has no pinned case, and names the seeds that were searched`, () => {
      assert.match(row.searched, /\d+ seeds/);
    });
  } else if ('script' in row.pinned) {
    const { script } = row.pinned;
    test(`${script} asserts that it needs ${id}`, () => {
      const code = readFileSync(new URL(`../${script}.test.js`, import.meta.url), 'utf8');
      assert.ok(code.includes(`allowances.counts['${id}']`));
    });
  } else if (process.env.PINNED_SEEDS === 'all' || kindsOfGate.includes(row.pinned.kind)) {
    const { pinned } = row;
    test(`seed ${pinned.seed} of ${pinned.kind} passes only with ${id}`, async () => {
      const advice = `Find another seed with \`npm run simulate\`, or delete the allowance ${id}.`;
      const [granted, withheld] = [await run(pinned, []), await run(pinned, [id])];
      assert.equal(granted.failure?.message, undefined);
      assert.equal(withheld.failure?.name, 'Violation', `The seed needs no allowance. ${advice}`);
    });
  }
}

test('a summary has the uses of each allowance in the seeds that have passed', () => {
  const failure = { name: 'Violation', message: 'a rule: why', tail: [] };
  const lines = summarize([
    { seed: 1, hash: '', allowances: { 'throttled-write': 2 } },
    { seed: 2, hash: '', allowances: { 'throttled-write': 7 }, failure },
    { seed: 3, hash: '', allowances: { 'throttled-write': 1, 'replaced-znode': 1 } },
  ]);
  assert.deepEqual(lines.slice(2), [
    'known fault replaced-znode: 1 x in 1 seeds, first 3',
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

async function run({ kind, seed }: PinnedSeed, withheld: AllowanceId[]): Promise<SeedOutcome> {
  const [outcome] = await runSeries({ kind, withheld }, { from: seed, count: 1 });
  return outcome ?? assert.fail();
}
