// Builds what Node.js cannot run from the sources: the web pages, and the command as it is shipped.
// Imports only Node modules, because it is loaded before the installation.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { contentHash, filesBelow } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';

export type PartName = 'console' | 'playground' | 'command';

interface Part {
  /** The script in this folder that builds the part. */
  readonly script: string;
  /** The folder that the script fills. */
  readonly output: string;
  /** The packages whose code is in the part. */
  readonly packages: readonly string[];
  /** The parts that the script copies. */
  readonly contains: readonly PartName[];
}

/**
 * The files of the command. Tests with processes and benchmarks run them; a release copies them.
 */
export const commandModules: string = join(root, '.build', 'command', 'node_modules');

const pages = join(root, 'packages', 'console', 'dist');
const allPackages = readdirSync(join(root, 'packages')).filter((name) => !name.startsWith('.'));

const parts: Readonly<Record<PartName, Part>> = {
  console: {
    script: 'build-console.mjs',
    output: join(pages, 'static'),
    packages: ['protocol', 'api', 'console'],
    contains: [],
  },
  playground: {
    script: 'build-playground.mjs',
    output: join(pages, 'playground'),
    packages: allPackages.filter((name) => !['cli', 'server', 'testing'].includes(name)),
    contains: [],
  },
  command: {
    script: 'bundle.mjs',
    output: commandModules,
    packages: allPackages,
    contains: ['console', 'playground'],
  },
};

/** Whether a word of a command line names a part. */
export function isPartName(name: string): name is PartName {
  return Object.hasOwn(parts, name);
}

/**
 * Builds a part, unless it was built from the present sources.
 * @throws when the build fails
 */
export function buildWhenNeeded(name: PartName): void {
  const { script, contains } = parts[name];
  for (const page of contains) buildWhenNeeded(page);
  const sources = sourcesHash(name);
  if (isBuilt(name, sources)) return;
  console.error(`Building the ${name} ...`);
  const stamp = stampOf(name);
  rmSync(stamp, { force: true });
  // The standard output may belong to a command whose result a script reads.
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, script)], {
    stdio: ['ignore', process.stderr, process.stderr],
  });
  if (status !== 0) throw new Error(`Cannot build the ${name}: ${script} ended with ${status}`);
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, sources);
}

/** Whether a part was built from the present sources. */
export function isBuilt(name: PartName, sources: string = sourcesHash(name)): boolean {
  const stamp = stampOf(name);
  return [parts[name].output, stamp].every(existsSync) && readFileSync(stamp, 'utf8') === sources;
}

/** Deletes the files of a part, so that no server delivers them. */
export function discard(name: PartName): void {
  for (const path of [stampOf(name), parts[name].output]) {
    rmSync(path, { recursive: true, force: true });
  }
}

/** The file that holds the hash of the sources from which a part was built. */
function stampOf(name: PartName): string {
  return join(root, '.build', `${name}-sources`);
}

/** A hash of the sources of a part, and of the tools that build it. */
function sourcesHash(name: PartName): string {
  const packages = parts[name].packages.map((each) => join('packages', each));
  const folders = ['tools/build', 'tools/seeds', 'tools/shared', ...packages];
  const skipped = /^\.|^(node_modules|dist|testdata)$|\.(test\.ts|md)$/;
  return contentHash([
    ...['package-lock.json', 'tsconfig.json'].map((file) => join(root, file)),
    ...folders.flatMap((folder) => filesBelow(join(root, folder), skipped)),
  ]);
}
