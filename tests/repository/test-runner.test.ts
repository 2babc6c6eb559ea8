import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { after, test } from 'node:test';
import { repositoryRoot } from '../support/paths.ts';

/* Tests of the runner of `npm test`, on test files of their own. */

// Only the files of a package share a process. Git and the search for tests ignore this folder.
const parent = join(repositoryRoot, 'packages/server/dist');
mkdirSync(parent, { recursive: true });
after(() => rmSync(parent, { recursive: true }));

const passing = `it('a watch fires', () => {});`;
const files = [
  `describe('locks', () => {
    it('a lock (shared) is granted', (t) => t.test('two readers hold it', () => {}));
    it('a lock is broken', () => { throw new Error('broken'); });
  });
  describe('queues', () => it('a queue is empty', () => {}));`,
  passing,
];

test('a part of a name selects a test with its subtests, and nothing else is reported', () => {
  const { status, stdout } = run(files, 'lock (shared)');
  assert.equal(status, 0);
  assert.match(stdout, /two readers hold it[\s\S]*2 passed, 0 failed, 0 skipped/);
  assert.doesNotMatch(stdout, /broken|queue|watch/);
});

test('a selected test that fails is a failure of the run', () => {
  const { status, stdout } = run(files, 'is broken');
  assert.equal(status, 1);
  assert.match(stdout, /Error: broken/);
});

test('a name that no test has is an error', () => {
  const { status, stderr } = run(files, 'a barrier');
  assert.equal(status, 1);
  assert.match(stderr, /Cannot run tests: no test has "a barrier" in its name/);
});

for (const [what, text] of Object.entries({
  'cannot be loaded': `throw new Error('broken');`,
  'has no test': '',
  'exits with 0 in a test': `it('the process ends early', () => process.exit(0));`,
  'is killed': `it('the process is killed', () => process.kill(process.pid, 'SIGKILL'));`,
  'waits for a promise that never settles': `it('the test never ends', () => new Promise(() => {}));`,
  'waits at its top level for ever': `await new Promise(() => {});`,
  'has only an empty suite': `describe('locks', () => {});`,
  'throws after its test': `it('the error comes late', () => void setTimeout(() => null.x, 1));`,
  'has a failing hook': `after(() => null.x);\nit('the hook fails later', () => {});`,
})) {
  test(`a file that ${what} fails the run, and the next file still runs`, () => {
    const { status, stdout } = run([text, passing]);
    assert.equal(status, 1, stdout);
    assert.match(stdout, /✔ a watch fires[\s\S]*Failed:/);
  });
}

test('the files of a package share a process', () => {
  const printing = `it('the process has an id', (t) => t.diagnostic('pid ' + process.pid));`;
  const { stdout } = run([printing, printing]);
  const [first, second] = stdout.match(/pid \d+/g) ?? [];
  assert.ok(first !== undefined && first === second, stdout);
  assert.match(stdout, /0\.mjs: [\s\S]*✔[\s\S]*1\.mjs: [\s\S]*✔/);
});

test('a file whose tests a helper declares has not failed', () => {
  const helper = `import { it } from 'node:test'; export const pin = () => it('a case is pinned', () => {});`;
  const text = `import { pin } from 'data:text/javascript,${encodeURIComponent(helper).replaceAll("'", '%27')}'; pin();`;
  const { status, stdout } = run([text, passing]);
  assert.equal(status, 0, stdout);
  assert.match(stdout, /2 passed, 0 failed/);
});

test('the stack trace of a failure names the TypeScript', () => {
  const { stdout } = run([
    `import { assert } from '${import.meta.resolve('@meerkat/protocol')}';
    it('an invariant is broken', () => assert(false, 'broken'));`,
  ]);
  assert.match(stdout, /src.base.assert\.ts:\d+:\d+/);
});

/** Runs files with these texts one after the other, as tests of one package. */
function run(texts: readonly string[], name?: string) {
  const folder = mkdtempSync(join(parent, 'test-runner-'));
  const tests = texts.map((text, index) => {
    const file = join(folder, `${index}.mjs`);
    writeFileSync(file, `import { after, describe, it } from 'node:test';\n${text}`);
    return relative(repositoryRoot, file).replaceAll('\\', '/');
  });
  const program = join(folder, 'run.mjs');
  writeFileSync(
    program,
    `import { reportTests } from '${import.meta.resolve('../../tools/tests/report-tests.ts')}';
    const hasPassed = await reportTests(...${JSON.stringify([tests, { name, concurrency: 1 }])});
    process.exitCode = hasPassed ? 0 : 1;`,
  );
  return spawnSync(process.execPath, [program], { encoding: 'utf8', timeout: 60_000 });
}
