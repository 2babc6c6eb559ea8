// Runs compiled test files in child processes.
import { fork } from 'node:child_process';
import { root } from '../shared/set-up.mjs';
import { planPhases } from './phases.mjs';
import { endOfFile, startOfFile } from './reporter.mjs';

/** @import { ChildMessage, TestOutcome } from './reporter.mjs' */
/** @import { TestFile } from './test-files.mjs' */

/**
 * @typedef {object} FileResult
 * @property {string} source
 * @property {number} durationMs
 * @property {TestOutcome[]} tests
 * @property {string} output its diagnostics, and all that it has printed
 */

/**
 * @typedef {object} RunOptions
 * @property {(source: string) => void} [onStart] is called at the start of each file
 * @property {(result: FileResult) => void} onResult is called at the end of each file
 * @property {number | undefined} [concurrency] of the files that start servers
 * @property {string | undefined} [name] runs only the tests with this text in their name
 * @property {number | undefined} [minutesMax] for one file. Default: 20
 * @property {boolean} [isIsolated] gives each file a process, so that a late error fails its own
 * file
 * @property {NodeJS.ProcessEnv} [environment] additional variables
 * @property {string | undefined} [node] the path of another Node.js
 */

/** The time that a process gets after its last test, for its hooks and its exit. */
const exitMsMax = 120_000;

/** The only files that connect to another machine: they install packages. */
const usesRegistry = /^tests\/(release\/|soak\/upgrade\/|soak\/ensembles\/keeper-writes)/;

/**
 * @param {readonly TestFile[]} tests
 * @param {RunOptions} options
 */
export async function runTests(tests, options) {
  for (const { groups, concurrency } of planPhases(tests, options.concurrency)) {
    const unbegun = [...groups];
    // When all groups have begun, a further process helps the one with the most files left.
    const next = () => unbegun.shift() ?? groups.reduce((a, b) => (b.length > a.length ? b : a));
    const work = async () => {
      for (let files = next(); files.length > 0; files = next()) {
        await runProcess(options.isIsolated ? files.splice(0, 1) : files, options);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  }
}

/**
 * Takes files from a queue and runs them in one process, until none is left or one fails. A failed
 * test may have left something behind.
 * @param {TestFile[]} queue
 * @param {RunOptions} options
 */
async function runProcess(queue, options) {
  /** @type {(test: TestFile) => FileResult} */
  const resultOf = ({ source }) => {
    options.onStart?.(source);
    return { source, durationMs: 0, tests: [], output: '' };
  };
  const { minutesMax = 20 } = options;
  const first = /** @type {TestFile} */ (queue.shift());
  const child = startChild(first, options);
  let [result, startMs, isComplete] = [resultOf(first), performance.now(), false];
  const finish = () => options.onResult({ ...result, durationMs: performance.now() - startMs });
  const hasFailed = () => result.tests.some(({ type }) => type === 'failed');
  /** @type {(reason: string) => void} */
  const fail = (reason) => {
    result.tests.push({ type: 'failed', name: result.source, nesting: 0, durationMs: 0, reason });
  };
  /** @param {string} reason */
  const stop = (reason) => {
    fail(reason);
    // The harness ends its servers on SIGTERM. They may hold the pipes otherwise.
    child.kill();
    setTimeout(() => child.kill('SIGKILL'), 10_000).unref();
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
  };
  let timer = setTimeout(stop, minutesMax * 60_000, `The file has run for ${minutesMax} minutes`);
  const onEndOfFile = () => {
    if (result.tests.length === 0 && options.name === undefined) fail('The file has no test');
    const next = hasFailed() ? undefined : queue.shift();
    child.send(next?.compiled ?? '');
    if (next === undefined) {
      isComplete = true;
      clearTimeout(timer);
      timer = setTimeout(
        stop,
        exitMsMax,
        'A test of this process has left a server or a timer open',
      );
      return;
    }
    finish();
    [result, startMs] = [resultOf(next), performance.now()];
    timer.refresh();
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text) => (result.output += text));
  }
  child.on('message', (/** @type {ChildMessage} */ message) => {
    if (message.type === 'end') onEndOfFile();
    else if (message.type === 'output') result.output += message.text;
    else result.tests.push(message);
  });
  child.on('error', ({ message }) => fail(message));
  await new Promise((resolve) => child.on('close', resolve));
  clearTimeout(timer);
  if (!hasFailed() && (child.exitCode !== 0 || !isComplete)) {
    const ending = child.signalCode ?? `exit code ${child.exitCode}`;
    const when = isComplete ? 'after its last test, perhaps for an earlier file' : 'in this file';
    fail(`The process has ended with ${ending} ${when}`);
  }
  finish();
}

/**
 * @param {TestFile} first
 * @param {RunOptions} options
 */
function startChild({ source, compiled }, { name, environment, node }) {
  const patterns = name === undefined ? [] : [name, startOfFile, endOfFile];
  return fork(new URL('child.mjs', import.meta.url), [compiled], {
    cwd: root,
    execPath: node,
    execArgv: [
      `--test-reporter=${new URL('reporter.mjs', import.meta.url).href}`,
      ...patterns.map((text) => `--test-name-pattern=${RegExp.escape(text)}`),
      '--max-semi-space-size=64',
    ],
    env: {
      ...process.env,
      // Below `node --test`, a process with this variable would ignore the reporter.
      NODE_TEST_CONTEXT: undefined,
      // With this one, Node.js reads a file of root certificates at each start.
      ...(!usesRegistry.test(source) && { NODE_EXTRA_CA_CERTS: undefined }),
      ...environment,
    },
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
}
