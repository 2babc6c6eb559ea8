// `npm run check`: all static checks.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installWhenNeeded, root, runToolQuietly } from '../shared/set-up.mjs';
import { repositoryFiles } from './source-files.mjs';
import { checkSourceStyle } from './source-style.mjs';
import { checkTestOnlySource } from './test-only-source.mjs';

/**
 * The threads of each checker of types. Each thread computes the shared types again, and at least
 * four checks run at once, so more threads than its share of the cores would only add work.
 */
const threads = `${Math.ceil(availableParallelism() / 4)}`;

/**
 * The checkers of types are written in Go. They free little, so they collect garbage less often.
 */
const goSettings = { GOMAXPROCS: threads, GOGC: '400' };

/**
 * The checks by their titles. Each returns 0 if it passes. They run at the same time.
 * @type {Record<string, () => number | Promise<number>>}
 */
const checks = {
  'Lint with types (oxlint)': () =>
    runToolQuietly('oxlint', ['--type-aware', '--deny-warnings'], goSettings),
  'Import boundaries (dependency-cruiser)': () =>
    runToolQuietly('depcruise', [
      'packages',
      'tests',
      'bench',
      '--config',
      '.dependency-cruiser.cjs',
    ]),
  'Lint and format (biome; npm run format)': () =>
    runToolQuietly('biome', [
      'check',
      '--assist-enabled=false',
      '--diagnostic-level=warn',
      '--error-on-warnings',
      '.',
    ]),
  'Types for Node.js (tsc)': () => checkTypes('tsconfig.source.json'),
  'Types of the engine, without Node.js (tsc)': () => checkTypes('packages/engine'),
  'Types of the web pages (tsc)': () => checkTypes('packages/playground'),
  'Style of comments, pages and tests': checkSourceStyle,
  'Source that only tests use': checkTestOnlySource,
  'Paths and addresses of this machine': findTracesOfThisMachine,
};

/**
 * Runs all checks, and prints a line for each.
 * @returns {Promise<boolean>} whether all passed
 */
export async function check() {
  console.log('Checking ...');
  const results = Object.entries(checks).map(async ([title, run]) => {
    const hasPassed = (await run()) === 0;
    console.log(`  ${hasPassed ? '✔' : '✖'} ${title}`);
    return hasPassed;
  });
  const hasPassed = (await Promise.all(results)).every(Boolean);
  console.log(hasPassed ? 'All checks passed.' : 'A check has failed.');
  return hasPassed;
}

/** @param {string} project a tsconfig file, or its folder */
function checkTypes(project) {
  return runToolQuietly('tsc', ['--project', project, '--checkers', threads], goSettings);
}

/**
 * Searches all files for paths of this clone and for the address of the configured package
 * registry, which are specific to this machine.
 * @returns {number} the number of occurrences
 */
function findTracesOfThisMachine() {
  const files = repositoryFiles(['.']);
  if (files === undefined) {
    console.log('Skipped: not a git clone.');
    return 0;
  }
  const traces = tracesOfThisMachine();
  let found = 0;
  for (const file of files) {
    const lines = readFileSync(join(root, file), 'latin1').split('\n');
    for (const [index, line] of lines.entries()) {
      const trace = traces.find((text) => line.includes(text));
      if (trace === undefined) continue;
      console.log(`${file}:${index + 1}: contains ${trace}`);
      found++;
    }
  }
  return found;
}

/** @returns {string[]} the texts that must not occur in a file of the repository */
function tracesOfThisMachine() {
  // Short paths such as "/app/" and temporary folders may also be in examples.
  const isTelling = (/** @type {string} */ folder) =>
    folder.split(sep).length > 2 && !folder.startsWith(tmpdir());
  const folders = [root, dirname(root)].filter(isTelling).map((folder) => folder + sep);
  const asked = spawnSync('npm config get registry', { cwd: root, encoding: 'utf8', shell: true });
  const registry = asked.stdout.trim();
  if (!URL.canParse(registry)) return folders;
  const { host, hostname } = new URL(registry);
  const isLoopback = /^(localhost|127\..*)$/.test(hostname);
  return isLoopback ? folders : [...folders, host];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  installWhenNeeded();
  process.exitCode = (await check()) ? 0 : 1;
}
