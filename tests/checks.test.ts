import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from './harness/paths.ts';
import { renderCommandsPage } from './process/promises/surface/commands-page.ts';
import { tool } from './support/tools.ts';

interface StyleCheck {
  findDocumentErrors: (text: string) => { line: number }[];
  findStyleErrors: (path: string, text: string) => { line: number; message: string }[];
}

interface TitleCheck {
  findTitleErrors: (title: string) => string[];
}

interface MessageFinder {
  findMessages: (source: string) => string[];
  renderMessages: (parts: string[]) => string;
}

interface WatCompiler {
  compiledWatPath: string;
  compileWat: () => Promise<string>;
}

interface CommentWrapper {
  wrapComments: (source: string) => string;
}

const { findDocumentErrors, findStyleErrors } = await tool<StyleCheck>('checks/source-style.mjs');
const { findTitleErrors } = await tool<TitleCheck>('checks/commit-titles.mjs');
const { findMessages, renderMessages } = await tool<MessageFinder>('messages.mjs');
const { wrapComments } = await tool<CommentWrapper>('wrap-comments.mjs');

/* Tests of the checks in `tools/`. */

test('the style check reports wide comments, but not wide lines of code', () => {
  const wide = 'wide '.repeat(20);
  assert.deepEqual(linesWithErrors(`// ${wide}\nconst text = '${wide}';\n/** ${wide} */`), [1, 3]);
});

test('the style check reports forbidden words in names, comments and messages', () => {
  const word = ['who', 'ever'].join('');
  const source = `// Asks ${word} listens.\nconst ${word} = 1;\nthrow new Error('${word}');\n`;
  assert.deepEqual(linesWithErrors(source), [1, 2, 3]);
});

test('the style check allows a forbidden name only as a deprecated alias', () => {
  const [alias, other] = [['give', 'Back'].join(''), ['who', 'ever'].join('')];
  const source = [`/** @deprecated */`, `${alias}();`, `${alias}();`, `${other}(); // deprecated`];
  assert.deepEqual(linesWithErrors(source.join('\n')), [3, 4]);
});

test('the style check reports sentences that begin with "What", but not questions', () => {
  const begin = '/** What ';
  const source = `${begin}a session holds. */\nlet a;\n${begin}does a session hold? */\nlet b;\n`;
  assert.deepEqual(linesWithErrors(source), [1]);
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

test('the style check reports forbidden words and wide lines in documents, except in code', () => {
  const word = ['who', 'ever'].join('');
  const wide = 'wide '.repeat(40);
  const source = `Asks ${word} listens.\n${wide}\n| ${wide} |\n\`\`\`\n${word}\n\`\`\`\n`;
  const lines = findDocumentErrors(source).map(({ line }) => line);
  assert.deepEqual(lines, [1, 2]);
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

test('a commit title names a package and has at most 72 characters', () => {
  assert.deepEqual(findTitleErrors('engine: hold votes until the epoch is durable'), []);
  assert.deepEqual(findTitleErrors('engine, server: one clock'), []);
  assert.equal(findTitleErrors('Hold votes').length, 1);
  assert.equal(findTitleErrors(`engine: ${'hold votes '.repeat(7)}`).length, 1);
});

test('comments are wrapped at 100 columns, and lines that fit are left alone', () => {
  const words = 'word '.repeat(19).trim();
  const kept = '// short\n// lines\nlet a;\n';
  assert.equal(wrapComments(kept), kept);
  assert.equal(
    wrapComments(`  /** ${words} end of it. */\n`),
    `  /**\n   * ${words}\n   * end of it.\n   */\n`,
  );
  assert.equal(
    wrapComments(`// - ${words} end of it\n//   and more.\n// - next\n`),
    `// - ${words}\n//   end of it and more.\n// - next\n`,
  );
});

test('messages are found whole, with names for their values', () => {
  const source = `
    import { a } from 'some module';
    assert(a > 0, 'a is positive');
    throw new Error('Cannot open ' + this.#path + \`: \${reasonOf(error)}, \${count ?? 'no'} tries\`);
  `;
  assert.deepEqual(findMessages(source), ['Cannot open <path>: <error>, <count> tries']);
});

test('the list of messages has those of the chosen files, by package', () => {
  const list = renderMessages(['packages/cli/src/program.ts']);
  assert.deepEqual(list.match(/^##+ .*/gm), ['## cli', '### `cli/program.ts`']);
  assert.match(list, /^print the version$/m);
});

test('docs/reference/commands.md is up to date with the help texts', async () => {
  const page = readFileSync(join(repositoryRoot, 'docs/reference/commands.md'), 'utf8');
  const expected = await renderCommandsPage();
  assert.ok(page === expected, 'docs/reference/commands.md is out of date: run `npm run generate`');
});

test('the compiled WebAssembly module is up to date with its text', async () => {
  const { compiledWatPath, compileWat } = await tool<WatCompiler>('compile-wat.mjs');
  assert.equal(readFileSync(compiledWatPath, 'utf8'), await compileWat(), 'run `npm run generate`');
});

function linesWithErrors(source: string): number[] {
  return findStyleErrors('example.test.ts', source).map(({ line }) => line);
}
