// The program of a test process: `test-process.ts <part of a name> <file> ...`. Node's runner runs
// the files, and this program sends its results to the parent.
import { flushCompileCache } from 'node:module';
import { run } from 'node:test';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';
import type { TestOutcome } from './results.ts';

export type ProcessMessage =
  | { readonly type: 'start'; readonly file: string }
  | { readonly type: 'outcome'; readonly outcome: TestOutcome }
  | { readonly type: 'output'; readonly text: string }
  | { readonly type: 'last-test' }
  | { readonly type: 'end' };

const total = /^(tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [\d.]+$/;

// The first file becomes `process.argv[1]`, as with `node file.test.ts`.
const [, name] = process.argv.splice(1, 2);
const files = process.argv.slice(1);

/**
 * The tests at the top level that have not ended. Node.js loads all files before the first test.
 */
let pendingCount = 0;

// Node's runner would wait for ever for a promise that nothing can settle any more.
process.once('beforeExit', () => {
  const exit = (): void => {
    console.error('A test waits for a promise that can never settle.');
    process.exit(1);
  };
  // If all tests have ended, the process exits before this timer fires.
  setTimeout(exit, 1000).unref();
});

const testNamePatterns = name ? RegExp.escape(name) : undefined;
run({ files, isolation: 'none', testNamePatterns })
  // Node.js would write the cache only at the exit, too late for the threads that tests start.
  .once('test:dequeue', () => flushCompileCache())
  .on('data', (event) => {
    const message = messageOf(event);
    if (message === undefined) return;
    if (message.type === 'outcome' && message.outcome.type === 'failed') process.exitCode = 1;
    process.send?.(message);
  });

function messageOf({ type, data }: TestEvent): ProcessMessage | undefined {
  switch (type) {
    case 'test:enqueue':
      if (data.nesting === 0) pendingCount++;
      return undefined;
    case 'test:complete':
      return data.nesting === 0 && --pendingCount === 0 ? { type: 'last-test' } : undefined;
    case 'test:dequeue':
      return data.nesting === 0 && data.file ? { type: 'start', file: data.file } : undefined;
    case 'test:diagnostic':
      return total.test(data.message) ? undefined : { type: 'output', text: `ℹ ${data.message}\n` };
    case 'test:fail':
      return outcome(data, 'failed', inspect(data.details.error.cause ?? data.details.error));
    case 'test:pass':
      // Node.js reports a file without tests as a test that has passed.
      if (files.includes(data.name)) return undefined;
      if (data.skip) return outcome(data, 'skipped', data.skip === true ? '' : data.skip);
      return data.details.type === 'suite' ? undefined : outcome(data, 'passed', '');
    case 'test:summary':
      return { type: 'end' };
    default:
      return undefined;
  }
}

function outcome(
  test: { name: string; nesting: number; details: { duration_ms: number } },
  type: TestOutcome['type'],
  reason: string,
): ProcessMessage {
  const durationMs = test.details.duration_ms;
  return {
    type: 'outcome',
    outcome: { type, name: test.name, nesting: test.nesting, durationMs, reason },
  };
}
