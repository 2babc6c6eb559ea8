import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { soakAreas } from '../../tools/soak/soak-areas.mjs';
import { SoakRun } from '../../tools/soak/soak-run.mjs';
import { levelsOf, quickProcessFiles } from '../../tools/tests/levels.mjs';
import { longFiles, planPhases } from '../../tools/tests/phases.ts';
import { findTests } from '../../tools/tests/test-files.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';

/* Tests of the choice of the files that each command runs. */

const partsOf = (areas: ReturnType<typeof soakAreas>) =>
  Object.values(areas).flatMap(({ parts = [] }) => parts);

test('the path of a test decides its level, and no seeds run beside real servers', () => {
  const tests = findTests([
    'tree/tree.test',
    'all-series',
    'process/keeper.',
    'release/site.',
    'admin/locks.',
  ]);
  const levels = planPhases(tests).map(({ groups }) =>
    groups.flat().map((source) => levelsOf(source).join()),
  );
  assert.deepEqual(levels, [['quick,integration', 'quick'], ['integration'], ['release', 'soak']]);
});

test('the phases have each test file once', () => {
  const planned = planPhases(findTests()).flatMap(({ groups }) => groups.flat());
  assert.deepEqual(planned.sort(), findTests());
});

test('npm test has tests of every package', () => {
  const quick = findTests().filter((source) => levelsOf(source).includes('quick'));
  for (const name of readdirSync(join(repositoryRoot, 'packages'))) {
    assert.ok(
      name.startsWith('.') || quick.some((source) => source.startsWith(`packages/${name}/`)),
      name,
    );
  }
});

test('every file of the soak runs before a release', () => {
  const run = findTests(partsOf(soakAreas(1, true)));
  assert.deepEqual(
    findTests(['tests/soak/']).filter((source) => !run.includes(source)),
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
  const resultOf = (source: string, type: 'passed' | 'failed' | 'skipped') => ({
    source,
    durationMs: 0,
    output: '',
    tests: [{ type, name: 'a lock', nesting: 0, durationMs: 0, reason: '' }],
  });
  const first = SoakRun.begin(folder, plan);
  for (const type of ['passed', 'failed', 'skipped'] as const)
    first.add('server', resultOf(type, type), 10);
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
