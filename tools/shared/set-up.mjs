// Installs the dependencies and compiles the sources. Imports only Node modules, because it runs
// before the installation.
import { spawn, spawnSync } from 'node:child_process';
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
export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** The files of the command. A clone runs them, and a release copies them. */
export const commandModules = join(root, '.build', 'command', 'node_modules');

const pages = join(root, 'packages', 'console', 'dist');
const shippedPlayground = join(commandModules, '@meerkat', 'console', 'dist', 'playground');

/**
 * A part of the build. Its stamp holds the hash of the sources that it was built from.
 * @typedef {{ stamp: string, unused: readonly string[], outputs: readonly string[] }} Part `unused`
 * names the packages that it is not built from
 */

/** @type {Part} */
const commandPart = {
  stamp: join(root, '.build', 'command-sources'),
  unused: ['playground', 'simulator'],
  outputs: [
    join(root, 'packages', 'cli', 'dist', 'main.js'),
    join(pages, 'static', 'index.html'),
    join(commandModules, '@meerkat', 'cli', 'bin', 'meerkat.js'),
  ],
};

/** @type {Part} */
const playgroundPart = {
  stamp: join(root, '.build', 'playground-sources'),
  unused: ['cli', 'server', 'testing'],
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
  const args = ['ci', '--no-progress', '--no-audit', '--include=dev', '--include=optional'];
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
  linkLibraries();
}

/** Lets programs in the clone import the client and the test kit, as after an installation. */
export function linkLibraries() {
  const folder = join(root, '.build', 'package');
  const subpaths = ['recipes', 'opentelemetry', 'browser'].map((name) => `client/${name}`);
  const files = ['client/index', ...subpaths, 'testing/index'].map((name) => ({
    path: join(folder, `${name}.js`),
    contents: `export * from '@meerkat/${name.replace('/index', '')}';\n`,
  }));
  replaceFiles(folder, files);
}

/**
 * Builds the command with the console, if a source has changed.
 * @throws when a step fails
 */
export function buildCommandWhenNeeded() {
  buildPart(commandPart, () => {
    console.error('Building the command ...');
    makeCompilerReadSources(packagesOf(commandPart));
    compile('packages/cli');
    runBuildScript('build-console.mjs');
    runBuildScript('bundle.mjs');
  });
}

/**
 * Builds the command and the playground, if a source has changed.
 * @throws when a step fails
 */
export function buildPlaygroundWhenNeeded() {
  buildCommandWhenNeeded();
  buildPart(playgroundPart, () => {
    console.error('Building the playground ...');
    makeCompilerReadSources(commandPart.unused);
    compile('packages/playground');
    runBuildScript('build-playground.mjs');
    replaceFiles(shippedPlayground, copiesOf(join(pages, 'playground'), shippedPlayground));
  });
}

/** Whether the playground was built from the present sources. */
export function isPlaygroundBuilt() {
  return isBuilt(playgroundPart, sourcesHash(playgroundPart));
}

/**
 * @param {Part} part
 * @param {() => void} build
 */
function buildPart(part, build) {
  const sources = sourcesHash(part);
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
 * @param {readonly string[]} names of packages
 */
function makeCompilerReadSources(names) {
  for (const name of names) {
    const record = join(root, 'packages', name, 'dist', '.src.tsbuildinfo');
    if (existsSync(record)) utimesSync(record, 1, 1);
  }
}

/**
 * Compiles projects and those that they reference.
 * @param {string[]} projects by default all
 * @throws when the compiler reports an error
 */
export function compile(...projects) {
  const status = runTool('tsc', ['-b', ...projects]);
  if (status !== 0) throw new Error(`Cannot build: tsc ended with ${status}`);
}

/** @param {string} name a file in `tools` */
function runBuildScript(name) {
  const status = runToEnd(process.execPath, [join(root, 'tools/build', name)]);
  if (status !== 0) throw new Error(`Cannot build: tools/build/${name} ended with ${status}`);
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
 * Runs an installed development tool beside others.
 * @param {string} name the command as in node_modules/.bin
 * @param {readonly string[]} args
 * @returns {Promise<number>} its exit status. Its output is printed only if it fails
 */
export function runToolQuietly(name, args) {
  const command = join(root, 'node_modules', '.bin', name);
  const child = onWindows
    ? spawn([command, ...args].map(quoted).join(' '), { cwd: root, shell: true })
    : spawn(command, args, { cwd: root });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => (output += text));
  }
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('close', (status) => {
      if (status !== 0) console.log(output);
      resolve(status ?? 1);
    });
  });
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

/** @param {Part} part */
function packagesOf({ unused }) {
  const entries = readdirSync(join(root, 'packages'), { withFileTypes: true });
  return entries.flatMap((entry) =>
    entry.isDirectory() && !unused.includes(entry.name) ? entry.name : [],
  );
}

/**
 * A hash of the sources of a part, and of the tools that build it.
 * @param {Part} part
 */
function sourcesHash(part) {
  const folders = ['tools', ...packagesOf(part).map((name) => join('packages', name))];
  const skipped = /^\.|^(node_modules|dist|testdata)$|\.(test\.tsx?|md)$/;
  return contentHash([
    ...['package-lock.json', 'tsconfig.base.json'].map((file) => join(root, file)),
    ...folders.flatMap((folder) => filesBelow(join(root, folder), skipped)),
  ]);
}
