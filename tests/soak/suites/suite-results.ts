import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { repositoryRoot } from '../../support/paths.ts';
import { defaultTarget } from '../../support/server-process.ts';

/** The result of one run of a foreign test suite. */
export interface SuiteRun {
  /** `passed`, `failed` or `skipped`, by the name of the test. */
  readonly outcomes: ReadonlyMap<string, string>;
  /** The output of the suite and its servers. */
  readonly output: string;
}

/** Runs the given tests with new servers; all tests if none is given. */
type RunSuite = (tests: readonly string[]) => Promise<SuiteRun>;

/**
 * Checks that every test that passes with the Java server passes with Meerkat. With
 * `PEER_TARGET=java`, records Java's results instead.
 */
export async function compareWithJava(
  context: TestContext,
  name: string,
  run: RunSuite,
): Promise<void> {
  const file = join(repositoryRoot, `tests/soak/suites/testdata/${name}-java-3.8.0.txt`);
  if (defaultTarget === 'java') {
    const { outcomes } = await runWithRetry(context, run);
    const lines = [...outcomes].map(([test, outcome]) => `${outcome} ${test}\n`);
    return writeFileSync(file, lines.sort().join(''));
  }
  const expected = readFileSync(file, 'utf8').match(/(?<=^passed ).+/gm) ?? [];
  context.diagnostic(`${expected.length} tests pass with Java`);
  await assertPasses(context, run, expected);
}

/** Checks that these tests of a suite pass; by default, all that it does not skip. */
export async function assertPasses(
  context: TestContext,
  run: RunSuite,
  expected?: readonly string[],
): Promise<void> {
  const result = await runWithRetry(context, run, expected);
  const failed = failedIn(result, expected);
  assert.equal(failed.length, 0, `These tests fail: ${failed.join(', ')}\n${result.output}`);
  context.diagnostic(`${testsWith('passed', result).length} of ${result.outcomes.size} tests pass`);
}

/** A busy machine can miss the suites' time limits, so a failed test gets two more runs alone. */
async function runWithRetry(
  context: TestContext,
  run: RunSuite,
  expected?: readonly string[],
): Promise<SuiteRun> {
  const first = await run([]);
  assert.notEqual(testsWith('passed', first).length, 0, first.output);
  const failed = failedIn(first, expected);
  if (failed.length > retriedTestsMax) return first;
  const outcomes = new Map(first.outcomes);
  let output = '';
  for (const test of [...failed, ...failed]) {
    if (outcomes.get(test) === 'passed') continue;
    context.diagnostic(`another run for ${test}`);
    const again = await run([test]);
    outcomes.set(test, again.outcomes.get(test) ?? 'failed');
    output += again.output;
  }
  return { outcomes, output };
}

/** More failures are no accident. */
const retriedTestsMax = 12;

function failedIn(run: SuiteRun, expected?: readonly string[]): string[] {
  return (
    expected?.filter((test) => run.outcomes.get(test) !== 'passed') ?? testsWith('failed', run)
  );
}

function testsWith(outcome: string, { outcomes }: SuiteRun): string[] {
  return [...outcomes.keys()].filter((test) => outcomes.get(test) === outcome);
}
