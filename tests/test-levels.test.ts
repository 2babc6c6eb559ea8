import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot, temporaryDirectory } from './harness/paths.ts';
import { tool } from './support/tools.ts';

/* Tests of the choice of the files that each command runs. */

type TestFile = { source: string };
type Areas = Record<string, { parts?: string[] }>;

interface Run {
  plan: object;
  add(area: string, result: object, elapsedMs: number): void;
  hasPassed(area: string, source: string): boolean;
  durationMsOf(areas: string[]): number;
  caveats(): string[];
}

const { findTests } = await tool<{ findTests: (parts?: string[]) => TestFile[] }>(
  'tests/test-files.mjs',
);
const { levelsOf, quickProcessFiles } = await tool<{
  levelsOf: (source: string) => string[];
  quickProcessFiles: string[];
}>('tests/levels.mjs');
const { planPhases, longFiles } = await tool<{
  planPhases: (tests: TestFile[]) => { groups: TestFile[][] }[];
  longFiles: string[];
}>('tests/phases.mjs');
const { soakAreas } = await tool<{ soakAreas: (seed: number, isRelease: boolean) => Areas }>(
  'soak/soak-areas.mjs',
);
const { SoakRun } = await tool<{
  SoakRun: { begin(folder: string, plan: object): Run; resume(folder: string, name?: string): Run };
}>('soak/soak-run.mjs');

const sourcesOf = (tests: TestFile[]) => tests.map(({ source }) => source);
const partsOf = (areas: Areas) => Object.values(areas).flatMap(({ parts = [] }) => parts);

test('the path of a test decides its level, and no seeds run beside real servers', () => {
  const tests = findTests([
    'tree/tree.test',
    'all-series',
    'process/keeper.',
    'release/site.',
    'admin/locks.',
  ]);
  const levels = planPhases(tests).map(({ groups }) =>
    sourcesOf(groups.flat()).map((source) => levelsOf(source).join()),
  );
  assert.deepEqual(levels, [['quick,integration', 'quick'], ['integration'], ['release', 'soak']]);
});

test('the phases have each test file once', () => {
  const planned = planPhases(findTests()).flatMap(({ groups }) => groups.flat());
  assert.deepEqual(sourcesOf(planned).sort(), sourcesOf(findTests()));
});

test('npm test has tests of every package', () => {
  const quick = sourcesOf(findTests()).filter((source) => levelsOf(source).includes('quick'));
  for (const name of readdirSync(join(repositoryRoot, 'packages'))) {
    assert.ok(
      name.startsWith('.') || quick.some((source) => source.startsWith(`packages/${name}/`)),
      name,
    );
  }
});

test('every file of the soak runs before a release', () => {
  const run = sourcesOf(findTests(partsOf(soakAreas(1, true))));
  assert.deepEqual(
    sourcesOf(findTests(['tests/soak/'])).filter((source) => !run.includes(source)),
    [],
  );
});

test('every test file that a list names exists, and a part that no path has is an error', () => {
  const named = [...longFiles, ...quickProcessFiles, ...partsOf(soakAreas(1, false))];
  assert.throws(() => findTests([...named, 'soup']), /no test file has "soup" in its path/);
});

test('a soak goes on with the files that have not passed, and remembers their failures', () => {
  const folder = temporaryDirectory('soak');
  assert.throws(() => SoakRun.resume(folder), /Cannot resume the soak: .* has no run/);
  const plan = { seed: 7, isRelease: false, names: ['server', 'admin'] };
  const resultOf = (source: string, type: string) => ({
    source,
    tests: [{ type, name: 'a lock' }],
  });
  const first = SoakRun.begin(folder, plan);
  for (const type of ['passed', 'failed', 'skipped']) first.add('server', resultOf(type, type), 10);
  assert.equal(SoakRun.begin(folder, plan).hasPassed('server', 'passed'), false);

  const resumed = SoakRun.resume(folder, '7');
  assert.deepEqual(resumed.plan, plan);
  const done = (area: string) =>
    ['passed', 'failed', 'skipped', 'new'].filter((source) => resumed.hasPassed(area, source));
  assert.deepEqual([done('server'), done('admin')], [['passed'], []]);
  resumed.add('server', resultOf('failed', 'passed'), 10);
  assert.deepEqual(done('server'), ['passed', 'failed']);
  assert.ok(resumed.caveats().includes('Failed in an earlier attempt: a lock'));
  assert.equal(resumed.durationMsOf(['server']), 40);
});
