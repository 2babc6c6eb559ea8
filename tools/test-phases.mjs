// The folder of a test decides its level, and its phase within a run.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from './set-up.mjs';

/** @typedef {{ source: string, compiled: string }} TestFile `source` is relative, with slashes */

/**
 * @typedef {object} Phase
 * @property {string} title
 * @property {string[]} files one process each
 * @property {number} concurrency
 * @property {number} timeoutMs for one file
 */

/** Series of seeds. Each can use all cores. */
const seriesFolder = 'packages/simulator/src/series/';

/** The folders of the gate whose tests open real sockets and start real servers. */
export const processFolders = [
  'tests/process/',
  ...['server', 'testing', 'cli'].map((name) => `packages/${name}/`),
];

/**
 * @param {string} source the path of a test file from the top of the repository
 * @returns {'gate' | 'soak' | 'release'}
 */
export function levelOf(source) {
  if (source.startsWith('tests/soak/')) return 'soak';
  return source.startsWith('tests/release/') ? 'release' : 'gate';
}

/**
 * Divides tests into phases, which run one after the other, so that no simulation takes the
 * processor from a real server.
 * @param {readonly TestFile[]} tests
 * @param {number} [concurrency] of the files that start servers. Default: 2 in the gate, otherwise
 * 1
 * @returns {Phase[]}
 */
export function planPhases(tests, concurrency) {
  const gate = tests.filter(({ source }) => levelOf(source) === 'gate');
  const series = gate.filter(({ source }) => source.startsWith(seriesFolder));
  const processes = gate.filter(({ source }) => processFolders.some((f) => source.startsWith(f)));
  const unit = gate.filter((test) => !series.includes(test) && !processes.includes(test));
  const others = tests.filter((test) => !gate.includes(test));
  /** @type {(title: string, files: string[], atOnce: number, minutes: number) => Phase} */
  const phase = (title, files, atOnce, minutes) => {
    return { title, files, concurrency: atOnce, timeoutMs: minutes * 60_000 };
  };
  /** @param {readonly TestFile[]} some */
  const filesOf = (some) => some.map(({ compiled }) => compiled);
  return [
    phase('unit and scripted tests', shareProcesses(unit), 2, 15),
    phase('series of seeds', filesOf(series), 2, 80),
    phase('process tests', filesOf(processes), concurrency ?? 2, 15),
    phase('soak and release tests', filesOf(others), concurrency ?? 1, 20),
  ].filter(({ files }) => files.length > 0);
}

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
