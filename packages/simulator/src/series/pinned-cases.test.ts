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

for (const id of allowanceIds) {
  const { pinned } = allowanceTable[id];
  if ('script' in pinned) {
    test(`${pinned.script} asserts that it needs ${id}`, () => {
      const code = readFileSync(new URL(`../${pinned.script}.test.js`, import.meta.url), 'utf8');
      const uses = [`pin('${id}'`, `pinFirstSeed('${id}'`, `allowances.counts['${id}']`];
      assert.ok(uses.some((use) => code.includes(use)));
    });
  } else {
    test(`seed ${pinned.seed} of ${pinned.kind} passes only with ${id}`, async () => {
      const kind = pinned.kind === 'ensemble' ? '' : ` --${pinned.kind}`;
      const search = `npm run simulate --${kind} --without ${id} --until-failure`;
      const advice = `Take the one at which \`${search}\` fails, or delete the allowance.`;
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
