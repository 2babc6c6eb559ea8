import assert from 'node:assert/strict';
import test from 'node:test';
import type { Mutant } from '../mutants/mutant.ts';
import { runMutants } from '../mutants/mutant-series.ts';
import { mutants } from '../mutants/mutants.ts';
import { MutationRun } from '../mutants/mutation-run.ts';

/** Caught by one of their first seeds; `MUTANTS=all` tries all of them, as the soak does. */
const quick = [
  'fsync-left-out',
  'commit-on-minority',
  'reads-overtake-writes',
  'client-forgets-watches',
  'cache-snapshot-early',
];
const isShort = process.env.MUTANTS !== 'all' && 'MUTANTS=all runs it';
const wanted = isShort === false ? mutants : mutants.filter(({ name }) => quick.includes(name));

test('no script fails in a copy without a fault', { skip: isShort }, async () => {
  const run = new MutationRun();
  try {
    assert.equal((await run.runScripts()).finding, 'nothing was noticed');
  } finally {
    run.close();
  }
});

test('a copy that cannot start counts as no finding', async () => {
  const broken = { ...(mutants[0] as Mutant), replace: '(' };
  const outcomes = await runMutants({ trials: [{ mutant: broken, seedsMax: 1 }] });
  assert.equal(outcomes.get(broken.name)?.isCaught, false);
});

test(`the simulation notices ${wanted.length} deliberate faults at or soon after their recorded seeds`, async (t) => {
  assert.ok(wanted.length >= quick.length);
  const trials = wanted.map((mutant) => {
    const { detectedBy } = mutant;
    if ('script' in detectedBy) return { mutant, script: detectedBy.script, seedsMax: 0 };
    // The recorded seed is usually the only one that has to run.
    return { mutant, from: detectedBy.seed, seedsMax: detectedBy.seed * 2 + seedsMore };
  });
  const missed: string[] = [];
  const outcomes = await runMutants({ trials });
  for (const { mutant, seedsMax } of trials) {
    const outcome = outcomes.get(mutant.name);
    const bySeed = typeof outcome?.seeds === 'number';
    if (!(bySeed || (seedsMax === 0 && outcome?.isCaught === true)))
      missed.push(`${mutant.name} by ${seedsMax} seeds: ${outcome?.finding}`);
  }
  t.diagnostic([...outcomes].map(([name, { seeds }]) => `${name} ${seeds ?? 'script'}`).join(', '));
  assert.deepEqual(missed, []);
});

/** A change to the random draws changes which seed detects a fault. */
const seedsMore = 30;
