// `npm run check`: all static checks.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkCommitTitles } from './checks/commit-titles.mjs';
import { repositoryFiles } from './checks/source-files.mjs';
import { checkSourceStyle } from './checks/source-style.mjs';
import { checkTestOnlySource } from './checks/test-only-source.mjs';
import { installWhenNeeded, root, runTool } from './set-up.mjs';

/** All checks in order. The later ones need the output of the compiler. */
const checks = [
  { title: 'Types (tsc -b)', run: () => runTool('tsc', ['-b']) },
  { title: 'Format (biome)', run: () => runTool('biome', ['format', '.']) },
  {
    title: 'Lint (biome)',
    run: () => runTool('biome', ['lint', '--diagnostic-level=warn', '--error-on-warnings', '.']),
  },
  {
    title: 'Lint with types (oxlint)',
    run: () => runTool('oxlint', ['--type-aware', '--deny-warnings']),
    needsTypes: true,
  },
  {
    title: 'Import boundaries (dependency-cruiser)',
    run: () =>
      runTool('depcruise', ['packages', 'tests', 'bench', '--config', '.dependency-cruiser.cjs']),
  },
  { title: 'Style of comments, names and tests', run: checkSourceStyle },
  { title: 'Source that only tests use', run: checkTestOnlySource },
  { title: 'Titles of commits', run: checkCommitTitles },
  { title: 'Paths and addresses of this machine', run: findTracesOfThisMachine },
];

/**
 * Runs all checks and prints a summary of the failed ones.
 * @returns {boolean} whether all passed
 */
export function check() {
  let typesFailed = false;
  const failed = checks.filter(({ title, run, needsTypes }) => {
    console.log(`\n== ${title}`);
    if (needsTypes && typesFailed) {
      console.log('Skipped: it would repeat the type errors.');
      return false;
    }
    const passed = run() === 0;
    if (title.startsWith('Types')) typesFailed = !passed;
    return !passed;
  });
  if (failed.some(({ title }) => title.startsWith('Format'))) {
    console.log(
      '\
To format all files: npm run format',
    );
  }
  const titles = failed.map(({ title }) => title).join(', ');
  console.log(failed.length === 0 ? '\nAll checks passed.' : `\nChecks that failed: ${titles}`);
  return failed.length === 0;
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
  if (found === 0) console.log('None found.');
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
  process.exitCode = check() ? 0 : 1;
}
