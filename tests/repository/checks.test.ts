import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findDocumentErrors, findStyleErrors } from '../../tools/checks/source-style.mjs';
import { compiledWatPath, compileWat } from '../../tools/generate/compile-wat.mjs';
import { helpRecord, renderHelpRecord } from '../process/promises/surface/help-record.ts';
import { repositoryRoot } from '../support/paths.ts';

/* Tests of the checks in `tools/`. */

test('the style check reports wide comments, but not wide lines of code', () => {
  const wide = 'wide '.repeat(20);
  assert.deepEqual(linesWithErrors(`// ${wide}\nconst text = '${wide}';\n/** ${wide} */`), [1, 3]);
});

test('the style check reports a doc comment without a declaration', () => {
  const first = '/** The file. */';
  const source = `${first}\n/** Of a. */\nlet a;\n/** Of nothing. */\n/** Of b. */\nlet b;\n`;
  assert.deepEqual(linesWithErrors(source), [4]);
});

test('the style check reports names of tests that are not sentences', () => {
  const call = 'test(';
  const source = `${call}'quotas', f);\n${call}'a quota limits the bytes', f);\n`;
  assert.deepEqual(linesWithErrors(source), [1]);
  assert.deepEqual(findStyleErrors('quota.ts', source), []);
});

test('the style check reports a hook that would reach the other files of a package', () => {
  const source = 'before(f);\nafter(f);\ndescribe(name, () => {\n  before(f);\n});\n';
  const linesIn = (path: string) => findStyleErrors(path, source).map(({ line }) => line);
  assert.deepEqual(linesIn('packages/cli/src/shell.test.ts'), [1]);
  assert.deepEqual(linesIn('tests/process/shell.test.ts'), []);
});

test('the style check reports wide lines in documents, except in tables and code', () => {
  const wide = 'wide '.repeat(40);
  const source = `Short.\n${wide}\n| ${wide} |\n\`\`\`\n${wide}\n\`\`\`\n`;
  const lines = findDocumentErrors(source).map(({ line }) => line);
  assert.deepEqual(lines, [2]);
});

test('the linter forbids real time and randomness in the world of the playground', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'meerkat-lint-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  copyFileSync(join(repositoryRoot, '.oxlintrc.json'), join(cwd, '.oxlintrc.json'));
  for (const name of ['world', 'programs', 'page']) {
    const folder = join(cwd, 'packages/playground/src', name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, `${name}.ts`),
      'Date.now();\nMath.random();\ncrypto.randomUUID();\n',
    );
  }
  const linter = join(repositoryRoot, 'node_modules/oxlint/bin/oxlint');
  const { stdout } = spawnSync(process.execPath, [linter, '--format=unix'], {
    cwd,
    encoding: 'utf8',
  });
  const expected = ['programs', 'world'].flatMap((name) =>
    [1, 2, 3].map((line) => `${name}.ts:${line}`),
  );
  assert.deepEqual(stdout.match(/\w+\.ts:\d/g)?.sort(), expected);
});

test('the record of the help texts is up to date', async () => {
  const record = readFileSync(join(repositoryRoot, helpRecord), 'utf8');
  const expected = await renderHelpRecord();
  assert.ok(record === expected, `${helpRecord} is out of date: run \`npm run generate\``);
});

test('the compiled WebAssembly module is up to date with its text', async () => {
  assert.equal(readFileSync(compiledWatPath, 'utf8'), await compileWat(), 'run `npm run generate`');
});

function linesWithErrors(source: string): number[] {
  return findStyleErrors('example.test.ts', source).map(({ line }) => line);
}
