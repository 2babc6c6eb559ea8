// Runs test files in child processes, and ends a process that hangs.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { compileCache, root } from '../shared/set-up.mjs';
import { type PhaseOptions, planPhases } from './phases.ts';
import { type FileResult, testsOf } from './results.ts';
import { sourceOf } from './test-files.ts';
import type { ProcessMessage } from './test-process.ts';

export interface RunOptions extends PhaseOptions {
  /** Is called at the start of each file. */
  readonly onStart?: (source: string) => void;
  /** Is called at the end of each file. */
  readonly onResult: (result: FileResult) => void;
  /** Runs only the tests with this text in their name. */
  readonly name?: string | undefined;
  /** The time after which a file is ended as a failure. Default: 20. */
  readonly minutesMax?: number | undefined;
  /** Additional variables. */
  readonly environment?: NodeJS.ProcessEnv;
  /** The path of another Node.js. */
  readonly node?: string | undefined;
}

/** The time that a process gets after its last test, for its hooks and its exit. */
const exitMsMax = 120_000;
const leftOpen = 'A test of this process has left a server or a timer open';

/** The only files that connect to another machine: they install packages. */
const usesRegistry = /^tests\/(release\/|soak\/upgrade\/|soak\/ensembles\/keeper-writes)/;

/** @param sources paths of test files, from the top of the repository */
export async function runTests(sources: readonly string[], options: RunOptions): Promise<void> {
  for (const { groups, concurrency } of planPhases(sources, options)) {
    const work = async (): Promise<void> => {
      for (let files = groups.shift(); files !== undefined; files = groups.shift()) {
        const unbegun = await runProcess(files, options);
        if (unbegun.length > 0) groups.unshift(unbegun);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  }
}

/**
 * Runs files in one process.
 * @returns the files that have not begun, if the process has ended early
 */
async function runProcess(files: readonly string[], options: RunOptions): Promise<string[]> {
  const { minutesMax = 20 } = options;
  const child = startProcess(files, options);
  let result = emptyResult(files[0] ?? '');
  let startMs = performance.now();
  // The number of files up to the one that runs; 0 while Node.js loads the files.
  let begunCount = 0;
  let [hasFailed, isComplete] = [false, false];
  const finish = (): void => {
    if (result.tests.length === 0 && options.name === undefined) fail('The file has no test');
    hasFailed ||= testsOf([result], 'failed').length > 0;
    options.onResult({ ...result, durationMs: performance.now() - startMs });
    startMs = performance.now();
  };
  const fail = (reason: string): void => {
    result.tests.push({ type: 'failed', name: result.source, nesting: 0, durationMs: 0, reason });
  };
  let timer: NodeJS.Timeout | undefined;
  const limit = (durationMs: number, reason: string): void => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      fail(reason);
      stop(child);
    }, durationMs);
  };
  limit(minutesMax * 60_000, `The file has run for ${minutesMax} minutes`);
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => (result.output += text));
  }
  const onTestStart = (file: string): void => {
    // Node.js names the file that declares a test, which can be a helper of the test file.
    const source = files.length > 1 ? sourceOf(file) : result.source;
    if (begunCount > 0) {
      if (source === result.source) return;
      finish();
    }
    result = { ...emptyResult(source), output: begunCount > 0 ? '' : result.output };
    begunCount = Math.max(begunCount, files.indexOf(source) + 1, 1);
    options.onStart?.(source);
    timer?.refresh();
  };
  child.on('message', (message: ProcessMessage) => {
    if (message.type === 'start') onTestStart(message.file);
    else if (message.type === 'outcome') result.tests.push(message.outcome);
    else if (message.type === 'output') result.output += message.text;
    else if (message.type === 'last-test') limit(exitMsMax, leftOpen);
    // Node.js also reports an end if a file never finishes loading.
    else isComplete = begunCount > 0 || options.name !== undefined;
  });
  await once(child, 'close');
  clearTimeout(timer);
  hasFailed ||= testsOf([result], 'failed').length > 0;
  if (!isComplete || (child.exitCode !== 0 && !hasFailed)) {
    const ending = child.signalCode ?? `exit code ${child.exitCode}`;
    const when = isComplete ? 'after its last test, perhaps for an earlier file' : 'early';
    fail(`The process has ended with ${ending} ${when}`);
  }
  finish();
  return isComplete ? [] : files.slice(Math.max(begunCount, 1));
}

function emptyResult(source: string): FileResult {
  return { source, durationMs: 0, tests: [], output: '' };
}

function startProcess(files: readonly string[], options: RunOptions): ChildProcess {
  const args = [options.name ?? '', ...files.map((source) => resolve(root, source))];
  return fork(join(import.meta.dirname, 'test-process.ts'), args, {
    cwd: root,
    execPath: options.node,
    execArgv: ['--max-semi-space-size=64'],
    env: {
      ...process.env,
      // Below `node --test`, a process with this variable would also report in Node's own way.
      NODE_TEST_CONTEXT: undefined,
      // With this variable, Node.js reads a file of root certificates at each start.
      ...(!files.some((source) => usesRegistry.test(source)) && { NODE_EXTRA_CA_CERTS: undefined }),
      // Threads and processes that a test starts from the sources inherit the cache.
      NODE_COMPILE_CACHE: compileCache,
      ...options.environment,
    },
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
}

function stop(child: ChildProcess): void {
  // The harness ends its servers on SIGTERM. They may hold the pipes otherwise.
  child.kill();
  setTimeout(() => child.kill('SIGKILL'), 10_000).unref();
  for (const stream of [child.stdout, child.stderr]) stream?.destroy();
}
