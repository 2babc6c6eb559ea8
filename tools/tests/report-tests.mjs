// Runs tests for a person who waits: prints the progress, each file that fails, and a summary.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import { describeCounts, describeFile, summarize, testsOf } from './results.mjs';
import { runTests } from './run-tests.mjs';

/** @import { FileResult, RunOptions } from './run-tests.mjs' */
/** @import { TestFile } from './test-files.mjs' */

const progressMs = 20_000;

/**
 * @param {readonly TestFile[]} tests
 * @param {Omit<RunOptions, 'onResult'>} options
 * @param {string} [log] gets the tests that pass. By default they are printed
 * @returns {Promise<boolean>} whether none has failed
 * @throws when no test has the name of the options
 */
export async function reportTests(tests, options, log) {
  /** @type {FileResult[]} */
  const results = [];
  /** @type {Set<string>} */
  const running = new Set();
  const progress = () =>
    `${results.length} of ${tests.length} files after ${Math.round(process.uptime())} s: ${describeCounts(results)}`;
  /** @param {FileResult} result */
  const onResult = (result) => {
    results.push(result);
    running.delete(result.source);
    if (log !== undefined) appendFileSync(log, `${describeFile(result)}\n`);
    const shown = log === undefined ? result.tests : testsOf([result], 'failed');
    if (shown.length > 0) console.log(describeFile({ ...result, tests: shown }));
  };
  if (log !== undefined) {
    mkdirSync(dirname(log), { recursive: true });
    writeFileSync(log, '');
    console.log(`Running ${tests.length} test files. Log: ${relative('.', log)}`);
  }
  const names = () => [...running].map((source) => basename(source, '.test.ts')).join(', ');
  const timer = setInterval(() => console.log(`${progress()}; running ${names()}`), progressMs);
  await runTests(tests, { ...options, onStart: (source) => running.add(source), onResult });
  clearInterval(timer);
  if (options.name !== undefined && results.every((result) => result.tests.length === 0)) {
    throw new Error(
      `Cannot run tests: no test has "${options.name}" in its name. Select a subtest by its ` +
        'parent, and give a part of the path for a test outside the gate',
    );
  }
  console.log([...summarize(results), '', progress()].join('\n'));
  return testsOf(results, 'failed').length === 0;
}
