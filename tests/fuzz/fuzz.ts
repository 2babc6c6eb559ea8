/** `npm run fuzz`: see docs/internals/testing.md#fuzzing. */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runProgram } from '../support/child-processes.ts';
import { repositoryRoot } from '../support/paths.ts';
import { Fuzzer, type FuzzJob } from './fuzzer/fuzzer.ts';
import { divideInputs, findTarget, targetTable } from './target-table.ts';

const usage = `Usage: npm run fuzz -- [options] [target ...]

  --inputs <n>     inputs of all targets together; default 10000000
  --seed <n>       determines the mutations; default: a random one
  --jobs <n>       targets at the same time; default: the number of cores
  --replay <file>  runs one saved input; its folder has the name of the target

Targets: ${targetTable.map(({ name }) => name).join(', ')}`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    inputs: { type: 'string', default: '10000000' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    jobs: { type: 'string', default: String(availableParallelism()) },
    replay: { type: 'string' },
    help: { type: 'boolean' },
  },
});

const seed = countOf('seed');
let inputsPassed = 0;

if (values.help === true) {
  console.log(usage);
} else {
  printRow(`seed ${seed}`, 'inputs', 'accepted', 'branches', 'seconds');
  if (values.replay === undefined) await fuzzAll(countOf('inputs'), countOf('jobs'));
  else await replay(resolve(values.replay));
  printRow('total', inputsPassed, '', '', secondsSince(0));
  console.log(process.exitCode === 1 ? 'There are findings, see above.' : 'No findings.');
}

async function replay(path: string): Promise<void> {
  const target = findTarget(basename(dirname(path))).name;
  await fuzz({ target, inputs: 1, seed, startWith: [readFileSync(path)] });
}

async function fuzzAll(inputs: number, threads: number): Promise<void> {
  const entries = positionals.length === 0 ? targetTable : positionals.map(findTarget);
  const jobs = divideInputs(entries, inputs).map((share) => () => fuzz({ ...share, seed }));
  if (positionals.length === 0) jobs.unshift(() => runLongLivedServer(Math.ceil(inputs / 10)));
  const waiting = jobs.values();
  const work = async (): Promise<void> => {
    for (const job of waiting) await job();
  };
  await Promise.all(Array.from({ length: threads }, work));
}

async function fuzz(job: FuzzJob): Promise<void> {
  const startMs = performance.now();
  const fuzzer = new Fuzzer();
  const result = await fuzzer.run(job);
  await fuzzer.close();
  if ('report' in result) return fail(result.report);
  inputsPassed += job.inputs;
  printRow(job.target, job.inputs, result.accepted, result.branches, secondsSince(startMs));
}

/** Sends damaged frames to one server over many connections, and checks that its memory is flat. */
async function runLongLivedServer(frames: number): Promise<void> {
  const args = ['--expose-gc', 'packages/simulator/src/testing/fuzz-main.ts'];
  args.push(String(frames), String(seed));
  const startMs = performance.now();
  const options = { cwd: repositoryRoot, timeoutMs: 2 ** 31 - 1 };
  const { code, stderr } = await runProgram(process.execPath, args, options);
  printRow('(long-lived server)', frames, '', '', secondsSince(startMs));
  if (code !== 0) fail(`${stderr}To repeat it: node ${args.join(' ')}`);
}

function countOf(option: 'inputs' | 'seed' | 'jobs'): number {
  const count = Number(values[option]);
  if (Number.isInteger(count) && count > 0 && count < 2 ** 31) return count;
  throw new Error(
    `Cannot fuzz: --${option} is ${values[option]}, expected a whole number from 1 to 2^31 - 1`,
  );
}

function printRow(name: string, ...cells: readonly (string | number)[]): void {
  const texts = cells.map((cell) => cell.toLocaleString('en-US').padStart(12));
  console.log(name.padEnd(24) + texts.join(''));
}

function secondsSince(startMs: number): string {
  return ((performance.now() - startMs) / 1000).toFixed(1);
}

function fail(report: string): void {
  console.error(`\n${report}\n`);
  process.exitCode = 1;
}
