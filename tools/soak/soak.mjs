// `npm run soak`: the long tests, with new seeds. Prints one table, and keeps what a failure
// leaves.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { installWhenNeeded, root } from '../shared/set-up.mjs';
import { describeFile, summarize, testsOf } from '../tests/results.ts';
import { runTests } from '../tests/run-tests.ts';
import { buildFor, findTests } from '../tests/test-files.ts';
import { soakAreas } from './soak-areas.mjs';
import { SoakRun } from './soak-run.mjs';

/** @import { FileResult } from '../tests/results.ts' */
/** @import { Area } from './soak-areas.mjs' */
/** @import { Plan } from './soak-run.mjs' */

const seedMax = 1_000_000_000;
const runsFolder = join(root, '.build', 'soak');
const knownAreas = soakAreas(1, false);
const allNames = Object.keys(knownAreas);
const nightlyNames = allNames.filter((name) => !knownAreas[name]?.isForRelease);

const usage = `Usage: npm run soak -- [options] [area ...]
       npm run soak -- --resume [run]

  --seed <n>    the first seed, from 1 to ${seedMax}; default: a new one
  --except <a>  leaves out an area
  --release     runs the whole of each area, and by default all areas
  --resume      continues the last run, or one in .build/soak; skips the files that have passed
  --no-install  installs no peers, and skips the tests whose peers are missing

Areas: ${nightlyNames.join(', ')}
Only by name or with --release: ${allNames.filter((name) => !nightlyNames.includes(name)).join(', ')}`;

try {
  process.exitCode = await main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}

/** @returns {Promise<number>} the exit code */
async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string' },
      except: { type: 'string', multiple: true, default: [] },
      release: { type: 'boolean', default: false },
      resume: { type: 'boolean', default: false },
      'no-install': { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(usage);
    return 0;
  }
  if (values.resume && (values.release || values.seed || values.except[0] || positionals[1])) {
    throw new Error('Cannot resume the soak: a run keeps its seed and its areas. Omit them');
  }
  const run = values.resume
    ? SoakRun.resume(runsFolder, positionals[0])
    : SoakRun.begin(runsFolder, planOf(positionals, values));
  const { seed, isRelease, names } = run.plan;
  const areas = Object.entries(soakAreas(seed, isRelease)).filter(([name]) => names.includes(name));
  const levels = new Set(areas.map(([, { peers = 'soak' }]) => peers));
  if (!values['no-install']) for (const level of levels) installPeers(level);
  installWhenNeeded();
  for (const [, { node, projects = [] }] of areas) {
    if (node !== undefined) installWhenNeeded(node.project);
    for (const project of projects) installWhenNeeded(project);
  }
  buildFor(findTests());
  return (await runAreas(areas, run)) ? 0 : 1;
}

/**
 * @param {readonly string[]} given names of areas
 * @param {{ seed?: string, except: string[], release: boolean }} options
 * @returns {Plan}
 */
function planOf(given, { seed: text, except, release }) {
  // A new one is above the seeds of the gate and of the deliberate faults.
  const seed = Number(text ?? randomInt(1_000_000, seedMax));
  if (!Number.isInteger(seed) || seed < 1 || seed > seedMax) {
    throw new Error(`Cannot run the soak: --seed is ${text}\n\n${usage}`);
  }
  const unknown = [...given, ...except].find((name) => !allNames.includes(name));
  if (unknown !== undefined) {
    throw new Error(`Cannot run the soak: there is no area ${unknown}\n\n${usage}`);
  }
  const wanted = given.length > 0 ? given : release ? allNames : nightlyNames;
  const names = wanted.filter((name) => !except.includes(name));
  if (names.length === 0) throw new Error('Cannot run the soak: --except leaves no area');
  return { seed, isRelease: release, names };
}

/**
 * Installs the peers. Afterwards, a missing one is a failure.
 * @param {string} level
 */
function installPeers(level) {
  const { status } = spawnSync('bash', ['.ci/install-peers', level], {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 0) {
    throw new Error(
      'Cannot run the soak: its peers are not installed. --no-install skips their tests',
    );
  }
  process.env.PEERS = 'required';
}

/**
 * Prints a row as soon as its area has ended, and the failures below the table.
 * @param {readonly [string, Area][]} areas
 * @param {SoakRun} run
 * @returns {Promise<boolean>} whether all passed
 */
async function runAreas(areas, run) {
  const { seed, isRelease, names } = run.plan;
  const report = join(run.folder, 'report.txt');
  writeFileSync(report, '');
  /** @param {string} line */
  const print = (line) => {
    console.log(line);
    appendFileSync(report, `${line}\n`);
  };
  const types = /** @type {const} */ (['passed', 'failed', 'skipped']);
  /** @type {(title: string, some: readonly string[]) => void} */
  const printRow = (title, some) => {
    const counts = types.map((type) => testsOf(run.resultsOf(some), type).length);
    print(row(title, ...counts, (run.durationMsOf(some) / 60_000).toFixed(1)));
  };
  print(`\nSoak with seed ${seed}. Logs: ${relative(root, run.folder)}`);
  print(`To continue after a stop: npm run soak -- --resume ${basename(run.folder)}\n`);
  print(row('area', ...types, 'minutes'));
  for (const [name, area] of areas) {
    await runArea(name, area, run);
    printRow(name, [name]);
  }
  printRow('all', names);
  for (const line of [...summarize(run.resultsOf(names)), ...run.caveats()]) print(line);
  const failed = names.filter((name) => testsOf(run.resultsOf([name]), 'failed').length > 0);
  for (const name of failed) {
    print(`\n${name} failed. Log and files: ${relative(root, join(run.folder, name))}`);
    print(`  To repeat it: npm run soak -- ${isRelease ? '--release ' : ''}--seed ${seed} ${name}`);
  }
  return failed.length === 0;
}

/**
 * Runs those files of an area that have not passed in this run. Its folder receives the log, and
 * the temporary directories of failed files.
 * @param {string} name
 * @param {Area} area
 * @param {SoakRun} run
 */
async function runArea(name, { parts = [], concurrency = 1, program, node, ...area }, run) {
  const folder = join(run.folder, name);
  const log = join(folder, 'output.log');
  mkdirSync(folder, { recursive: true });
  const executable = node && join(node.project, 'node_modules', node.name, 'bin', 'node');
  // Scripts find the same Node.js through the PATH.
  const PATH = `${dirname(executable ?? process.execPath)}${delimiter}${process.env.PATH}`;
  const environment = { ...area.environment, PATH, KEEP_FAILED: folder };
  let lastMs = performance.now();
  /** @param {FileResult} result */
  const onResult = (result) => {
    appendFileSync(log, `${describeFile(result)}\n`);
    run.add(name, result, performance.now() - lastMs);
    lastMs = performance.now();
  };
  const tests = findTests(parts).filter((source) => !run.hasPassed(name, source));
  await runTests(tests, {
    concurrency,
    minutesMax: area.minutesMax,
    environment,
    node: executable,
    isIsolated: true,
    onResult,
  });
  if (program !== undefined && !run.hasPassed(name, program[0])) {
    onResult(runProgram(program, environment, log));
  }
}

/**
 * @param {readonly [string, ...string[]]} program
 * @param {NodeJS.ProcessEnv} environment
 * @param {string} log
 * @returns {FileResult}
 */
function runProgram(program, environment, log) {
  const startMs = performance.now();
  const output = openSync(log, 'a');
  const { status, signal, error } = spawnSync(process.execPath, program, {
    cwd: root,
    env: { ...process.env, ...environment },
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  const durationMs = performance.now() - startMs;
  const name = `it has ended with ${error?.message ?? signal ?? `exit code ${status}`}`;
  const type = status === 0 ? 'passed' : 'failed';
  return {
    source: program[0],
    durationMs,
    output: '',
    tests: [{ type, name, nesting: 0, durationMs, reason: '' }],
  };
}

/** @type {(name: string, ...cells: (string | number)[]) => string} */
function row(name, ...cells) {
  return name.padEnd(16) + cells.map((cell) => `${cell}`.padStart(9)).join('');
}
