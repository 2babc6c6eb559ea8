import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Mutant } from '../mutants/mutant.ts';
import { runMutants } from '../mutants/mutant-series.ts';
import { mutantNamed, mutants } from '../mutants/mutants.ts';
import { sourceUrlOf } from '../mutants/mutation.ts';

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

test('a TypeError, another violation, a file that cannot load and an unchanged one are no catch', async () => {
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

test('a fault whose text is not in its file is an error, and no catch', async () => {
  const stale = { ...named('commit-on-minority'), find: 'gone()', detectedBy: { violation: '' } };
  await assert.rejects(runMutants([stale]), /commit-rule\.ts has 0 matching places/);
});

test('simulate --fault changes the threads of a series too, and its stack names the sources', () => {
  const simulate = (...args: string[]) => {
    const program = fileURLToPath(new URL('../simulate.ts', import.meta.url));
    const options = ['--plain', '--fault', 'commit-on-minority', ...args];
    return spawnSync(process.execPath, [program, ...options], { encoding: 'utf8' }).stdout;
  };
  const violation = /^seed 1 fails: .*committed transactions are durable on a quorum/m;
  assert.match(simulate('--seeds', '1'), violation);
  const output = simulate('--seed', '1');
  assert.match(output, violation);
  assert.ok(output.includes(new URL('../checkers/', import.meta.url).href), output.slice(-2000));
});

test('runs with and without a fault share a compile cache, and each gets its own code', () => {
  using cache = mkdtempDisposableSync(join(tmpdir(), 'meerkat-compile-cache-'));
  // Both versions have the same length, so only their content tells them apart.
  const { find, ...rest } = named('commit-on-minority');
  const fault = { ...rest, find, replace: 'return 12345;'.padEnd(find.length) };
  const hasFault = (isPlanted: boolean): boolean => {
    const program = `
      import { plantFault } from ${JSON.stringify(import.meta.resolve('../mutants/mutation.ts'))};
      if (${isPlanted}) plantFault(${JSON.stringify(fault)});
      console.log(Object.values(await import(${JSON.stringify(sourceUrlOf(fault))})).join());`;
    const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module'], {
      input: program,
      env: { NODE_COMPILE_CACHE: cache.path },
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    return stdout.includes('return 12345;');
  };
  const cacheHasFault = (): boolean =>
    readdirSync(cache.path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .some(({ parentPath, name }) =>
        readFileSync(join(parentPath, name)).includes('return 12345;'),
      );
  assert.equal(hasFault(false), false);
  assert.equal(hasFault(true), true);
  assert.ok(cacheHasFault(), 'the cache is in use');
  assert.equal(hasFault(false), false);
});

if (wanted === mutants) {
  test('no script fails without its fault', async () => {
    const scripted = mutants.filter(({ detectedBy }) => 'script' in detectedBy);
    const missed = await runMutants(scripted.map((each) => ({ ...each, replace: each.find })));
    assert.equal(missed.filter((line) => line.endsWith('passes')).length, scripted.length);
  });
}
