// `npm run check`: all static checks.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installWhenNeeded, root, runTool, runToolQuietly } from '../shared/set-up.mjs';
import { repositoryFiles } from './source-files.mjs';
import { checkSourceStyle } from './source-style.mjs';
import { checkTestOnlySource } from './test-only-source.mjs';

/**
 * The checks by their titles. Each returns 0 if it passes. They run at the same time.
 * @type {Record<string, () => number | Promise<number>>}
 */
const checks = {
  'Import boundaries (dependency-cruiser)': () =>
    runToolQuietly('depcruise', [
      'packages',
      'tests',
      'bench',
      '--config',
      '.dependency-cruiser.cjs',
    ]),
  'Lint with types (oxlint)': () => runToolQuietly('oxlint', ['--type-aware', '--deny-warnings']),
  'Lint (biome)': () =>
    runToolQuietly('biome', ['lint', '--diagnostic-level=warn', '--error-on-warnings', '.']),
  'Format (npm run format)': () => runToolQuietly('biome', ['format', '.']),
  'Style of comments, pages and tests': checkSourceStyle,
  'Source that only tests use': checkTestOnlySource,
  'Paths and addresses of this machine': findTracesOfThisMachine,
};

/**
 * Runs all checks, and prints a line for each. They need the output of the compiler.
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
  process.exitCode = runTool('tsc', ['-b']) === 0 && (await check()) ? 0 : 1;
}
