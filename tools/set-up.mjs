// Installs the dependencies and compiles the sources. Imports only Node modules, because it runs
// before the installation.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository's top folder. */
export const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** These files hold the fingerprint of the sources at the last build. */
const commandStamp = join(root, '.build', 'command-sources');
const playgroundStamp = join(root, '.build', 'playground-sources');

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
  const status = npm?.endsWith('.js')
    ? runToEnd(process.execPath, [npm, 'ci', '--no-progress'], false, folder)
    : runToEnd('npm', ['ci', '--no-progress'], onWindows, folder);
  if (status !== 0) throw new Error(`Cannot install: npm ci ended with ${status}`);
}

/**
 * Compiles the command and the packages that it needs, if a source has changed.
 * @throws when the compiler reports errors
 */
export function buildCommandWhenNeeded() {
  const sources = sourcesFingerprint();
  const built = existsSync(join(root, 'packages/cli/dist/main.js'));
  if (built && readStamp(commandStamp) === sources) return;
  console.error('Building (tsc -b packages/cli) ...');
  const status = runTool('tsc', ['-b', 'packages/cli']);
  if (status !== 0) throw new Error(`Cannot build: tsc ended with ${status}`);
  bundleServer();
  if (!buildConsole()) console.error('Cannot build the console: servers will run without it');
  mkdirSync(dirname(commandStamp), { recursive: true });
  writeFileSync(commandStamp, sources);
}

/** Whether the playground was built from the same sources as the command. */
export function isPlaygroundBuilt() {
  const page = join(root, 'packages/console/dist/playground/index.html');
  return existsSync(page) && readStamp(playgroundStamp) === readStamp(commandStamp);
}

/**
 * Builds the command and the playground, if a source has changed.
 * @throws when a build fails
 */
export function buildPlaygroundWhenNeeded() {
  buildCommandWhenNeeded();
  if (isPlaygroundBuilt()) return;
  const sources = readStamp(commandStamp);
  console.error('Building (tsc -b packages/playground) ...');
  if (runTool('tsc', ['-b', 'packages/playground']) !== 0 || !buildPlayground())
    throw new Error('Cannot build the playground: see the errors above');
  writeFileSync(playgroundStamp, sources);
}

/**
 * Bundles the modules of the server. A failure is not fatal: without the bundle, servers only start
 * more slowly.
 */
export function bundleServer() {
  const status = runToEnd(process.execPath, [join(root, 'tools', 'bundle.mjs')]);
  if (status !== 0) console.error('Cannot bundle the server: servers will start more slowly');
}

/**
 * Builds the static files of the web console.
 * @returns {boolean} whether that succeeded
 */
export function buildConsole() {
  return runToEnd(process.execPath, [join(root, 'tools', 'build-console.mjs')]) === 0;
}

/**
 * Builds the static files of the playground.
 * @returns {boolean} whether that succeeded
 */
export function buildPlayground() {
  return runToEnd(process.execPath, [join(root, 'tools', 'build-playground.mjs')]) === 0;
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
  const result = spawnSync(command, args, {
    cwd,
    stdio: ['ignore', 'inherit', 'inherit'],
    shell,
  });
  if (result.error) throw result.error;
  return result.status ?? 1;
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

/** A hash of path, size and modification time of all sources of the command. */
function sourcesFingerprint() {
  const hash = createHash('sha1');
  /** @param {string} path */
  const add = (path) => {
    const { mtimeMs, size } = statSync(path);
    hash.update(`${path} ${mtimeMs} ${size}\n`);
  };
  add(join(root, 'package-lock.json'));
  add(join(root, 'tsconfig.base.json'));
  add(join(root, 'tools', 'bundle.mjs'));
  for (const name of [
    'protocol',
    'api',
    'sasl',
    'tls',
    'engine',
    'archive',
    'client',
    'console',
    'admin',
    'server',
    'simulator',
    'testing',
    'cli',
    'playground',
  ]) {
    const folder = join(root, 'packages', name);
    add(join(folder, 'tsconfig.json'));
    for (const entry of readdirSync(join(folder, 'src'), {
      recursive: true,
      withFileTypes: true,
    })) {
      const isSource = /\.(tsx?|css|html)$/.test(entry.name) && !entry.name.endsWith('.test.ts');
      if (isSource) add(join(entry.parentPath, entry.name));
    }
  }
  return hash.digest('hex');
}
