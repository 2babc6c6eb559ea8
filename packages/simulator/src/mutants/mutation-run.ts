import { spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SeedThread } from '../series/seed-thread.ts';
import { type Mutant, type Script, simulationOf } from './mutant.ts';
import { compiledPathOf, mutate } from './mutation.ts';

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

/**
 * A temporary copy of the compiled packages, to which deliberate faults are applied. The originals
 * are never changed.
 */
export class MutationRun {
  readonly #folder: string;

  /** Runs `npm run simulate` with a mutant and prints its output. Returns the exit code. */
  static simulate(mutant: Mutant, args: readonly string[]): number {
    const run = new MutationRun();
    try {
      const path = run.#pathOf(mutant);
      writeFileSync(path, mutate(readFileSync(path, 'utf8'), mutant));
      return spawnSync(process.execPath, [run.#main, ...args], { stdio: 'inherit' }).status ?? 1;
    } finally {
      run.close();
    }
  }

  constructor() {
    const packages = fileURLToPath(new URL('../../../', import.meta.url));
    this.#folder = mkdtempSync(join(tmpdir(), 'meerkat-mutants-'));
    for (const name of [
      'protocol',
      'engine',
      'world',
      'client',
      'subtree',
      'archive',
      'simulator',
    ]) {
      const target = this.#packageFolder(name);
      mkdirSync(target, { recursive: true });
      cpSync(join(packages, name, 'package.json'), join(target, 'package.json'));
      const dist = join(packages, name, 'dist');
      cpSync(dist, join(target, 'dist'), { recursive: true, filter: isNeeded });
    }
    // The libraries that the archive, the subtrees and the world import.
    for (const name of ['diff', '@noble', '@meerkat/api']) {
      const library = join('node_modules', name);
      symlinkSync(join(packages, '..', library), join(this.#folder, library), 'junction');
    }
    // The scripts replay recordings of real clients.
    const captures = 'protocol/src/testdata';
    cpSync(join(packages, captures), this.#packageFolder(captures), { recursive: true });
  }

  /**
   * Runs the script of a mutant, or these seeds until one fails with its violation.
   *
   * @throws Error when the text to replace does not occur exactly once
   */
  async run(mutant: Mutant, seeds: Iterable<number>): Promise<MutantOutcome> {
    const { detectedBy } = mutant;
    const path = this.#pathOf(mutant);
    const source = readFileSync(path, 'utf8');
    writeFileSync(path, mutate(source, mutant));
    try {
      if ('script' in detectedBy) return await this.#runScript(detectedBy);
      return await this.#search(mutant, detectedBy.violation, seeds);
    } finally {
      writeFileSync(path, source);
    }
  }

  /** Removes the copy. */
  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #search(
    mutant: Mutant,
    violation: string,
    seeds: Iterable<number>,
  ): Promise<MutantOutcome> {
    const thread = new SeedThread(this.#packageFolder('simulator/dist/series/seed-worker.js'));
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

  async #runScript({ script, test }: Script): Promise<MutantOutcome> {
    const paths = scriptFolders
      .map((folder) => join(this.#packageFolder(folder), script.replace(/ts$/, 'js')))
      .filter(existsSync);
    const pattern = `--test-name-pattern=^${RegExp.escape(test)}`;
    let finding = `no test "${test}" of ${script} has run`;
    for (const path of paths) {
      const tap = await runNode(['--test-reporter=tap', pattern, path]);
      if (/^# pass [1-9]/m.test(tap)) finding = `"${test}" passes`;
      for (const [report, name = ''] of tap.matchAll(/^not ok \d+ - (.*)\n(?: .*\n)*/gm)) {
        const error = languageError.exec(report)?.[0];
        if (error === undefined) return { isCaught: true, finding: name };
        finding = `"${name}" fails with ${error}`;
      }
    }
    return { isCaught: false, finding };
  }

  get #main(): string {
    return join(this.#packageFolder('simulator'), 'dist/simulate.js');
  }

  #pathOf(mutant: Mutant): string {
    return this.#packageFolder(compiledPathOf(mutant));
  }

  #packageFolder(name: string): string {
    return join(this.#folder, 'node_modules', '@meerkat', name);
  }
}

/** The folders of the scripts. */
const scriptFolders: readonly string[] = [
  'simulator/dist/regressions',
  'simulator/dist/cluster',
  'simulator/dist/requests',
  'simulator/dist/rules',
  'simulator/dist/storage',
  'simulator/dist/subtree',
  'engine/dist/election',
  'engine/dist/replication/trust',
];

/**
 * Whether a file is needed to run the compiled packages. Types, maps and tests other than scripts
 * are not.
 */
function isNeeded(path: string): boolean {
  if (/\.(map|d\.ts|tsbuildinfo)$/.test(path)) return false;
  const isScript = scriptFolders.some((folder) => dirname(path).endsWith(normalize(folder)));
  return isScript || !path.endsWith('.test.js');
}

/** Runs Node to its end, and returns its output. */
function runNode(args: readonly string[]): Promise<string> {
  // Set in a test run, where the tests of another process would report to ours.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  let stdout = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', () => resolve(stdout));
  });
}
