// Installs the dependencies and compiles the sources. Imports only Node modules, because it runs
// before the installation.
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { contentHash, copiesOf, filesBelow, replaceFiles } from './built-files.mjs';

/** The repository's top folder. */
export const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** The files of the command. A clone runs them, and a release copies them. */
export const commandModules = join(root, '.build', 'command', 'node_modules');

const pages = join(root, 'packages', 'console', 'dist');
const shippedPlayground = join(commandModules, '@meerkat', 'console', 'dist', 'playground');

/**
 * A part of the build. Its stamp holds the hash of the sources that it was built from.
 * @typedef {{ stamp: string, outputs: readonly string[] }} Part
 */

/** @type {Part} */
const commandPart = {
  stamp: join(root, '.build', 'command-sources'),
  outputs: [
    join(root, 'packages', 'cli', 'dist', 'main.js'),
    join(pages, 'static', 'index.html'),
    join(commandModules, '@meerkat', 'cli', 'bin', 'meerkat.js'),
  ],
};

/** @type {Part} */
const playgroundPart = {
  stamp: join(root, '.build', 'playground-sources'),
  outputs: [join(pages, 'playground', 'index.html'), join(shippedPlayground, 'index.html')],
};

const onWindows = process.platform === 'win32';

/**
 * Runs `npm ci` unless node_modules is up to date with the lock file.
 * @param {string} folder has the lock file
 * @throws when npm fails
 */
export function installWhenNeeded(folder = root) {
  if (isInstalled(folder)) return;
  console.error('Installing dependencies (npm ci) ...');
  const npm = process.env.npm_execpath;
  const args = ['ci', '--no-progress', '--include=dev', '--include=optional'];
  const status = npm?.endsWith('.js')
    ? runToEnd(process.execPath, [npm, ...args], false, folder)
    : runToEnd('npm', args, onWindows, folder);
  if (status !== 0) throw new Error(`Cannot install: npm ci ended with ${status}`);
}

/**
 * Compiles all sources and tests. If a source has changed, builds the command and the playground.
 * @throws when a step fails
 */
export function buildAll() {
  buildPlaygroundWhenNeeded();
  compile();
  linkClient();
}

/** Lets programs in the clone import `meerkat/client`, as after an installation. */
export function linkClient() {
  const folder = join(root, '.build', 'package');
  const files = ['index', 'recipes', 'opentelemetry', 'browser'].map((name) => ({
    path: join(folder, 'client', `${name}.js`),
    contents: `export * from '@meerkat/client${name === 'index' ? '' : `/${name}`}';\n`,
  }));
  replaceFiles(folder, files);
}

/**
 * Builds the command with the console, if a source has changed.
 * @returns {string} the hash of the sources
 * @throws when a step fails
 */
export function buildCommandWhenNeeded() {
  const sources = sourcesHash();
  buildPart(commandPart, sources, () => {
    console.error('Building the command ...');
    makeCompilerReadSources();
    compile('packages/cli');
    runBuildScript('build-console.mjs');
    runBuildScript('bundle.mjs');
  });
  return sources;
}

/**
 * Builds the command and the playground, if a source has changed.
 * @throws when a step fails
 */
export function buildPlaygroundWhenNeeded() {
  buildPart(playgroundPart, buildCommandWhenNeeded(), () => {
    console.error('Building the playground ...');
    compile('packages/playground');
    runBuildScript('build-playground.mjs');
    replaceFiles(shippedPlayground, copiesOf(join(pages, 'playground'), shippedPlayground));
  });
}

/** Whether the playground was built from the same sources as the command. */
export function isPlaygroundBuilt() {
  return isBuilt(playgroundPart, readStamp(commandPart.stamp));
}

/**
 * @param {Part} part
 * @param {string} sources their hash
 * @param {() => void} build
 */
function buildPart(part, sources, build) {
  if (isBuilt(part, sources)) return;
  rmSync(part.stamp, { force: true });
  build();
  mkdirSync(dirname(part.stamp), { recursive: true });
  writeFileSync(part.stamp, sources);
}

/**
 * @param {Part} part
 * @param {string} sources their hash
 */
function isBuilt({ stamp, outputs }, sources) {
  return outputs.every(existsSync) && readStamp(stamp) === sources;
}

/**
 * `tsc -b` skips a project whose sources are older than its last build, such as a file that was
 * restored from a copy. When its records are older than all sources, it compares the contents.
 */
function makeCompilerReadSources() {
  for (const name of readdirSync(join(root, 'packages'))) {
    const record = join(root, 'packages', name, 'dist', '.src.tsbuildinfo');
    if (existsSync(record)) utimesSync(record, 1, 1);
  }
}

/** @param {string[]} projects by default all */
function compile(...projects) {
  const status = runTool('tsc', ['-b', ...projects]);
  if (status !== 0) throw new Error(`Cannot build: tsc ended with ${status}`);
}

/** @param {string} name a file in `tools` */
function runBuildScript(name) {
  const status = runToEnd(process.execPath, [join(root, 'tools', name)]);
  if (status !== 0) throw new Error(`Cannot build: tools/${name} ended with ${status}`);
}

/**
 * Runs an installed development tool and waits for it.
 * @param {string} name the command as in node_modules/.bin
 * @param {readonly string[]} args
 * @returns {number} its exit status
 */
export function runTool(name, args) {
  return runToEnd(join(root, 'node_modules', '.bin', name), args, onWindows);
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 * @param {boolean} [shell] Windows starts .cmd files only through a shell
 * @param {string} [cwd]
 * @returns {number}
 */
function runToEnd(command, args, shell = false, cwd = root) {
  /** @type {import('node:child_process').SpawnSyncOptions} */
  const options = { cwd, stdio: ['ignore', 'inherit', 'inherit'], shell };
  const result = shell
    ? spawnSync([command, ...args].map(quoted).join(' '), options)
    : spawnSync(command, args, options);
  if (result.error) throw result.error;
  return result.status ?? 1;
}

/**
 * A shell splits a path at its spaces. A plain name stays as it is, because a .cmd file that is
 * found through a quoted name takes the working directory for its own.
 * @param {string} word
 */
function quoted(word) {
  return /^[\w./=-]+$/.test(word) ? word : `"${word}"`;
}

/**
 * Compares the lock file with npm's record of the installed packages in node_modules.
 * @param {string} folder
 */
function isInstalled(folder) {
  const installedLock = join(folder, 'node_modules', '.package-lock.json');
  if (!existsSync(installedLock)) return false;
  const wanted = lockedPackages(join(folder, 'package-lock.json'));
  const installed = lockedPackages(installedLock);
  return Object.entries(wanted).every(
    ([path, { version, optional }]) =>
      path === '' || (path in installed ? installed[path]?.version === version : optional),
  );
}

/**
 * @param {string} file
 * @returns {Record<string, { version?: string, optional?: boolean }>}
 */
function lockedPackages(file) {
  const lock = /** @type {{ packages: ReturnType<typeof lockedPackages> }} */ (
    JSON.parse(readFileSync(file, 'utf8'))
  );
  return lock.packages;
}

/** @param {string} file */
function readStamp(file) {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** A hash of the sources of the command and the playground, and of the tools that build them. */
function sourcesHash() {
  const skipped = /^\.|^(node_modules|dist|testdata)$|\.(test\.tsx?|md)$/;
  return contentHash([
    ...['package-lock.json', 'tsconfig.base.json'].map((file) => join(root, file)),
    ...['packages', 'tools'].flatMap((folder) => filesBelow(join(root, folder), skipped)),
  ]);
}
