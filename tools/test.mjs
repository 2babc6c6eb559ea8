// `npm test`: installs, builds, checks, then runs the tests of the quick run (`quick-run.mjs`).
// `npm run test:all`: the same with every test.
// `npm test -- <part of a path> ...`: builds, then runs the test files whose path, as source or
// compiled, contains one of the parts.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { check } from './check.mjs';
import { changedFiles, isInQuickRun, isWholeRun, shortenSeries } from './quick-run.mjs';
import { buildAll, installWhenNeeded, root } from './set-up.mjs';
import { groupTests } from './test-groups.mjs';

/** @typedef {import('./test-groups.mjs').TestGroup} TestGroup */

/**
 * @typedef {{ nesting: number, message: string, name: string, skip?: string | boolean }} TestData
 */

/** @typedef {{ type: string, data: TestData }} TestEvent */

const args = process.argv.slice(2);
const parts = args.filter((arg) => arg !== '--all');
const isQuick = parts.length === 0 && !args.includes('--all') && !isWholeRun(process.env);

installWhenNeeded();
if (parts.length > 0) {
  buildAll();
  await runTests();
} else if (check()) {
  buildAll();
  if (isQuick) shortenSeries(process.env);
  await runTests();
  if (isQuick) console.log('This was the quick run. npm run test:all runs every test.');
} else {
  process.exitCode = 1;
}

/** Runs the selected tests. Node's reporter prints all groups as one run with one summary. */
async function runTests() {
  const packages = readdirSync(join(root, 'packages'));
  const unit = packages.flatMap((name) => {
    const folder = join(root, 'packages', name);
    return compiledTests(join(folder, 'src'), join(folder, 'dist'));
  });
  const whole = compiledTests(join(root, 'tests'), join(root, 'tests', 'dist'));
  const changed = isQuick ? changedFiles() : [];
  const tests = [...unit, ...whole].flatMap((file) => {
    const compiled = relative(root, file).split(sep).join('/');
    const inSource = compiled.replace(/^tests\/dist/, 'tests').replace('/dist/', '/src/');
    const source = inSource.replace(/\.js$/, '.ts');
    const isWanted =
      parts.length === 0
        ? !isQuick || isInQuickRun(source, changed)
        : parts.some((part) => `${source} ${compiled}`.includes(part));
    return isWanted ? [{ source, compiled: file }] : [];
  });
  const groups = groupTests(tests);
  if (groups.length === 0) {
    console.error(`Cannot run tests: no test file has ${parts.join(' or ')} in its path`);
    process.exitCode = 1;
    return;
  }
  console.log('\n== Tests (node:test)');
  await pipeline(Readable.from(eventsOf(groups)), new spec(), process.stdout, { end: false });
}

/**
 * Merges the events of several runs into one: the totals are added up, and the names of skipped
 * tests are printed before them.
 * @param {readonly TestGroup[]} groups
 */
async function* eventsOf(groups) {
  /** @type {Map<string, number>} */
  const totals = new Map();
  /** @type {string[]} */
  const skipped = [];
  const startMs = performance.now();
  const started = groups.map((group) => (group.isBackground ? start(group) : null));
  for (const [index, group] of groups.entries()) {
    for await (const event of started[index] ?? start(group)) {
      if (event.type === 'test:fail') process.exitCode = 1;
      if (event.type === 'test:pass' && event.data.skip !== undefined) {
        skipped.push(`skipped: ${event.data.name} (${event.data.skip})`);
      }
      const total = event.type === 'test:diagnostic' ? totalIn(event.data) : undefined;
      if (total === undefined) yield event;
      else totals.set(total.name, (totals.get(total.name) ?? 0) + total.value);
    }
  }
  // Groups overlap, so the sum of their times is too high.
  totals.set('duration_ms', performance.now() - startMs);
  for (const message of skipped) yield diagnostic(message);
  for (const [name, value] of totals) yield diagnostic(`${name} ${value}`);
}

/**
 * @param {TestGroup} group
 * @returns {AsyncIterable<TestEvent>} its events, which are kept until they are read
 */
function start({ files, concurrency, timeoutMs }) {
  return run({ files, concurrency, timeout: timeoutMs });
}

/**
 * @param {{ nesting: number, message: string }} data a diagnostic of node:test
 * @returns {{ name: string, value: number } | undefined} set when it is a line of the summary
 */
function totalIn({ nesting, message }) {
  const [, name, value] =
    /^(tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) ([\d.]+)$/.exec(message) ?? [];
  if (nesting !== 0 || name === undefined) return undefined;
  return { name, value: Number(value) };
}

/** @param {string} message */
function diagnostic(message) {
  return { type: 'test:diagnostic', data: { nesting: 0, message, level: 'info' } };
}

/**
 * Lists the compiled tests, and deletes the output of sources that do not exist any more.
 * @param {string} source a folder of .ts files
 * @param {string} output where the compiler puts them
 * @returns {string[]}
 */
function compiledTests(source, output) {
  if (!existsSync(output)) return [];
  /** @type {string[]} */
  const tests = [];
  for (const entry of readdirSync(output, { recursive: true, withFileTypes: true })) {
    const compiled = /^(.+?)(\.js|\.d\.ts)(\.map)?$/.exec(entry.name);
    if (!entry.isFile() || compiled === null) continue;
    // Bundles have no source files of their own. Other packages may have sources in these folders.
    const folder = relative(output, entry.parentPath);
    const isBundle = ['bundle', 'static', 'playground'].includes(folder);
    if (isBundle && !existsSync(join(source, folder))) continue;
    const path = join(entry.parentPath, entry.name);
    const inSource = join(source, folder, `${compiled[1]}.ts`);
    if (!existsSync(inSource) && !existsSync(`${inSource}x`)) rmSync(path);
    else if (entry.name.endsWith('.test.js')) tests.push(path);
  }
  return tests.sort();
}
