// Runs tests for a person who waits: prints the progress, each file that fails, and a summary.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import { describeCounts, describeFile, type FileResult, summarize, testsOf } from './results.ts';
import { type RunOptions, runTests } from './run-tests.ts';

const progressMs = 20_000;

/**
 * @param log gets the tests that pass. By default they are printed
 * @returns whether none has failed
 * @throws when no test has the name of the options
 */
export async function reportTests(
  sources: readonly string[],
  options: Omit<RunOptions, 'onResult'>,
  log?: string,
): Promise<boolean> {
  const results: FileResult[] = [];
  const running = new Set<string>();
  const progress = (): string =>
    `After ${Math.round(process.uptime())} s: ${describeCounts(results)}`;
  const onResult = (result: FileResult): void => {
    results.push(result);
    running.delete(result.source);
    if (log !== undefined) appendFileSync(log, `${describeFile(result)}\n`);
    const shown = log === undefined ? result.tests : testsOf([result], 'failed');
    if (shown.length > 0) console.log(describeFile({ ...result, tests: shown }));
  };
  if (log !== undefined) {
    mkdirSync(dirname(log), { recursive: true });
    writeFileSync(log, '');
    console.log(`Running ${sources.length} test files. Log: ${relative('.', log)}`);
  }
  const names = () => [...running].map((source) => basename(source, '.test.ts')).join(', ');
  const timer = setInterval(() => console.log(`${progress()}; running ${names()}`), progressMs);
  await runTests(sources, { ...options, onStart: (source) => running.add(source), onResult });
  clearInterval(timer);
  if (options.name !== undefined && results.every((result) => result.tests.length === 0)) {
    throw new Error(
      `Cannot run tests: no test has "${options.name}" in its name. Select a subtest by its ` +
        'parent, and give a part of the path for a test outside the gate',
    );
  }
  const seconds = Math.round(process.uptime());
  console.log([...summarize(results), `\n${sources.length} files in ${seconds} s`].join('\n'));
  console.log(describeCounts(results));
  return testsOf(results, 'failed').length === 0;
}
