// Installs the dependencies, and runs the tools among them. Imports only Node modules, because it
// runs before the installation.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { replaceFiles } from './built-files.mjs';

/** The repository's top folder. */
export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** Node.js keeps each module here without its types, and uses that copy while the text is equal. */
export const compileCache = join(root, '.build', 'compile-cache');

/**
 * Only the owner writes into the clone: files of another user, such as root, would block builds.
 */
export const ownsClone = process.getuid === undefined || process.getuid() === statSync(root).uid;

/** The folder that `exports` in package.json names. A packed `meerkat` has its bundles here. */
export const packageFolder = join(root, '.build', 'package');

/** The sources of each entry point of the package `meerkat`, by its path in `packageFolder`. */
const entryPoints = {
  index: '@meerkat/server/published-types',
  'client/index': '@meerkat/client',
  'client/browser': '@meerkat/client/browser',
  'client/opentelemetry': '@meerkat/client/opentelemetry',
  'client/recipes': '@meerkat/client/recipes',
  'server/index': '@meerkat/server/published',
  'testing/index': '@meerkat/testing',
};

const onWindows = process.platform === 'win32';

/**
 * Lets programs in the clone import `meerkat/client` and the other entry points, with their types.
 * The files only re-export the sources, so an edit needs no build.
 */
export function linkLibraries() {
  const files = Object.entries(entryPoints).flatMap(([name, sources]) =>
    // Bundlers take the client from its .mjs file, by the condition `module`.
    ['.js', '.mjs', '.d.ts'].map((extension) => ({
      path: join(packageFolder, name + extension),
      contents: `export * from '${sources}';\n`,
    })),
  );
  replaceFiles(packageFolder, files);
}

/**
 * Runs `npm ci` unless node_modules is up to date with the lock file.
 * @param {string} folder has the lock file
 * @throws when npm fails
 */
export function installWhenNeeded(folder = root) {
  // npm's script `prepare` does the same, but not with --ignore-scripts or after a `git pull`.
  if (folder === root) linkLibraries();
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
 * @param {NodeJS.ProcessEnv} [variables] additional ones
 * @returns {Promise<number>} its exit status. Its output is printed only if it fails
 */
export function runToolQuietly(name, args, variables = {}) {
  const options = { cwd: root, env: { ...process.env, ...variables } };
  const command = join(root, 'node_modules', '.bin', name);
  const child = onWindows
    ? spawn([command, ...args].map(quoted).join(' '), { ...options, shell: true })
    : spawn(command, args, options);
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
