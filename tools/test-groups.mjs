// Distributes test files over processes, so that two cores are busy during the whole run.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from './set-up.mjs';

/** @typedef {{ source: string, compiled: string }} TestFile `source` is relative, with slashes */

/**
 * @typedef {object} TestGroup
 * @property {string[]} files one process each
 * @property {number} concurrency
 * @property {number} timeoutMs for one file
 * @property {boolean} [isBackground] whether it runs beside the groups before it
 */

/**
 * Groups tests in the order of their reports: those of the packages two at a time, then those under
 * tests/, which start servers, one at a time. The series of seeds run in virtual time, so they use
 * the processor whenever the others wait.
 * @param {readonly TestFile[]} tests
 * @returns {TestGroup[]}
 */
export function groupTests(tests) {
  const seeds = tests.filter(({ source }) => series.some((name) => source.endsWith(name)));
  const whole = tests.filter(({ source }) => source.startsWith('tests/'));
  const unit = tests.filter((test) => !seeds.includes(test) && !whole.includes(test));
  const lowPriority = join(root, 'tools', 'low-priority.mjs');
  const background = seeds.map(({ compiled }, i) =>
    writeEntry(`seeds-${i}`, [lowPriority, compiled]),
  );
  return [
    { files: shareProcesses(unit), concurrency: 2, timeoutMs: 15 * 60_000 },
    { files: whole.map(({ compiled }) => compiled), concurrency: 1, timeoutMs: 20 * 60_000 },
    { files: background, concurrency: 1, timeoutMs: 80 * 60_000, isBackground: true },
  ].filter(({ files }) => files.length > 0);
}

/** Series of seeds, each of which can use all cores. */
const series = [
  'ensemble/ensemble-simulation.test.ts',
  'mutants/mutants.test.ts',
  'recipes/recipe-simulation.test.ts',
];

/**
 * Packages whose test files share a process, the slowest first. Loading and compiling the same code
 * for each file takes longer than the tests. These files must not have hooks at their top level.
 */
const sharingPackages = ['simulator', 'engine', 'playground', 'client', 'archive', 'protocol'];

/**
 * @param {readonly TestFile[]} tests
 * @returns {string[]} the file of each process
 */
function shareProcesses(tests) {
  /** @param {(name: string) => boolean} isWanted */
  const filesOf = (isWanted) =>
    tests.filter(({ source }) => isWanted(source.split('/')[1] ?? '')).map((test) => test.compiled);
  const shared = sharingPackages.flatMap((name) => {
    const files = filesOf((other) => other === name);
    return files.length > 1 ? [writeEntry(name, files)] : files;
  });
  return [...shared, ...filesOf((name) => !sharingPackages.includes(name))];
}

/**
 * Writes a module that imports others.
 * @param {string} name
 * @param {readonly string[]} modules
 * @returns {string} its path
 */
function writeEntry(name, modules) {
  const folder = join(root, '.build', 'tests');
  const path = join(folder, `${name}.mjs`);
  const imports = modules.map((file) => `import ${JSON.stringify(pathToFileURL(file).href)};\n`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, imports.join(''));
  return path;
}
