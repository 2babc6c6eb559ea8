import assert from 'node:assert/strict';
import test from 'node:test';
import type { Mutant } from '../mutants/mutant.ts';
import { runMutants } from '../mutants/mutant-series.ts';
import { mutantNamed, mutants } from '../mutants/mutants.ts';

/** Caught by one of the first seeds, or by a short script. `MUTANTS=all` tries all faults. */
const quick = [
  'client-forgets-watches',
  'fsync-left-out',
  'commit-on-minority',
  'reads-overtake-writes',
  'cache-snapshot-early',
  'missed-candidate-ignored',
  'withdrawn-candidate-leads',
];
const named = (name: string): Mutant => mutantNamed(name, 'the fault');
const wanted = process.env.MUTANTS === 'all' ? mutants : quick.map(named);

test('each deliberate fault causes the violation that it expects', async (t) => {
  const missed = await runMutants(wanted, {
    onOutcome: ({ name }, { seed }) => t.diagnostic(`${name}: ${seed ?? 'no seed'}`),
  });
  assert.deepEqual(missed, []);
});

test('a TypeError, another violation, a copy that cannot start and an unchanged one are no catch', async () => {
  const [bySeed, byScript] = [named('commit-on-minority'), named('voter-without-database-counts')];
  const { file, find } = byScript;
  const crashing = { file, find, replace: 'if (null.files)' };
  const anything = { violation: '' };
  const cases: [Mutant, RegExp][] = [
    [{ ...bySeed, ...crashing, detectedBy: anything }, /seed 1: TypeError/],
    [{ ...byScript, ...crashing }, /fails with (TypeError|Cannot read)/],
    [{ ...bySeed, detectedBy: { violation: 'watches fire' } }, /seed 1: Violation/],
    [{ ...bySeed, replace: '(', detectedBy: anything }, /seed 1: SyntaxError/],
    [{ ...byScript, replace: find }, /passes$/],
  ];
  const faults = cases.map(([mutant]) => mutant);
  const missed = await runMutants(faults, { seeds: { from: 1, count: 1 }, jobs: 1 });
  for (const [index, [, reason]] of cases.entries()) assert.match(missed[index] ?? '', reason);
});

if (wanted === mutants) {
  test('no script fails in a copy without a fault', async () => {
    const scripted = mutants.filter(({ detectedBy }) => 'script' in detectedBy);
    const missed = await runMutants(scripted.map((each) => ({ ...each, replace: each.find })));
    assert.equal(missed.filter((line) => line.endsWith('passes')).length, scripted.length);
  });
}
