/** Runs the simulator or a test with a deliberate fault, in a process or thread of its own. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { SeedThread } from '../series/seed-thread.ts';
import { type Mutant, type Script, simulationOf } from './mutant.ts';
import { faultySourceOf, type Mutation } from './mutation.ts';

/** The outcome of a mutant. */
export interface MutantOutcome {
  readonly isCaught: boolean;
  /** The seed that has caught it, unless a script has. */
  readonly seed?: number;
  /** The violation, the name of the failed test, or the reason for a miss. */
  readonly finding: string;
}

/**
 * An error of the language. It shows a broken replacement or checker, and not that a rule has
 * noticed the fault. A checker may quote only its message.
 */
const languageError =
  /\b(Type|Reference|Range|Syntax)Error\b|Cannot ((read|set) properties|destructure)|is not (a function|a constructor|defined|iterable)/;

/** The folders of the scripts, below `packages`. */
const scriptFolders: readonly string[] = [
  'simulator/src/regressions',
  'simulator/src/cluster',
  'simulator/src/requests',
  'simulator/src/rules',
  'simulator/src/storage',
  'simulator/src/subtree',
  'engine/src/election',
  'engine/src/replication/trust',
];

/**
 * The environment of a run. Each fault loads the engine anew, and without a compile cache Node.js
 * would strip the types of all its files each time.
 */
const env: NodeJS.ProcessEnv = {
  NODE_COMPILE_CACHE: pathOf('../.build/compile-cache'),
  ...process.env,
};
// Set in a test run, where the tests of another process would report to ours.
delete env.NODE_TEST_CONTEXT;

/**
 * Runs `npm run simulate` with a fault and prints its output. Returns the exit code.
 *
 * @throws Error when the text to replace does not occur exactly once
 */
export function simulateWithFault(mutation: Mutation, args: readonly string[]): number {
  const command = [preloadOptionOf(mutation), pathOf('simulator/src/simulate.ts'), ...args];
  return spawnSync(process.execPath, command, { env, stdio: 'inherit' }).status ?? 1;
}

/**
 * Runs the script of a mutant, or these seeds until one fails with its violation.
 *
 * @throws Error when the text to replace does not occur exactly once
 */
export function runMutant(mutant: Mutant, seeds: Iterable<number>): Promise<MutantOutcome> {
  const { detectedBy } = mutant;
  if ('script' in detectedBy) return runScript(mutant, detectedBy);
  return searchSeeds(mutant, detectedBy.violation, seeds);
}

async function searchSeeds(
  mutant: Mutant,
  violation: string,
  seeds: Iterable<number>,
): Promise<MutantOutcome> {
  const thread = new SeedThread({ execArgv: [preloadOptionOf(mutant)], env });
  const others: string[] = [];
  try {
    for (const seed of seeds) {
      const { failure } = await thread.run({ options: simulationOf(mutant), seed });
      if (failure === undefined) continue;
      const finding = `${failure.name}: ${failure.message}`;
      if (finding.includes(violation) && !languageError.test(finding)) {
        return { isCaught: true, seed, finding };
      }
      others.push(`seed ${seed}: ${finding}`);
    }
  } finally {
    await thread.close();
  }
  const finding = [`no seed violates "${violation}"`, ...others.slice(0, 3)].join('; ');
  return { isCaught: false, finding };
}

async function runScript(mutation: Mutation, { script, test }: Script): Promise<MutantOutcome> {
  const preload = preloadOptionOf(mutation);
  const paths = scriptFolders.map((folder) => pathOf(`${folder}/${script}`)).filter(existsSync);
  const pattern = `--test-name-pattern=^${RegExp.escape(test)}`;
  let finding = `no test "${test}" of ${script} has run`;
  for (const path of paths) {
    const tap = await runNode([preload, '--test-reporter=tap', pattern, path]);
    if (/^# pass [1-9]/m.test(tap)) finding = `"${test}" passes`;
    for (const [report, name = ''] of tap.matchAll(/^not ok \d+ - (.*)\n(?: .*\n)*/gm)) {
      const error = languageError.exec(report)?.[0];
      if (error === undefined) return { isCaught: true, finding: name };
      finding = `"${name}" fails with ${error}`;
    }
  }
  return { isCaught: false, finding };
}

/** Returns the option of Node.js that plants a fault in a process or thread, and in its threads. */
function preloadOptionOf(mutation: Mutation): string {
  // Throws here if the fault does not apply. In the run, that error could pass for a catch.
  faultySourceOf(mutation);
  const query = encodeURIComponent(JSON.stringify(mutation));
  return `--import=${import.meta.resolve('./preload-fault.ts')}?${query}`;
}

/** Resolves a path that is relative to the folder `packages`. */
function pathOf(relative: string): string {
  return fileURLToPath(new URL(`../../../${relative}`, import.meta.url));
}

/** Runs Node to its end, and returns its output. */
function runNode(args: readonly string[]): Promise<string> {
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  let stdout = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', () => resolve(stdout));
  });
}
