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

/**
 * The folders of the gate whose tests open real sockets and start real servers. They run in this
 * order, the slowest first, so that no core is idle at the end.
 */
export const processFolders = [
  'tests/process/',
  ...['server', 'testing', 'cli'].map((name) => `packages/${name}/`),
];

/**
 * The gate runs only the first seeds of the slowest series. The area `fixed-seeds` of the soak runs
 * their whole default ranges. Each of the 24 scenarios of recipes gets two seeds.
 */
export const gateSeeds = {
  ENSEMBLE_SEEDS: '1..24',
  BACKUP_SEEDS: '1..5',
  RECIPE_SIMULATION_SEEDS: '1..48',
  ELECTION_SEEDS: '1..150',
  STORAGE_SEEDS: '1..30',
};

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
 * @param {number} [concurrency] of the files that start servers. Default: 3 in the gate, whose
 * tests wait for a quarter of their time, otherwise 1
 * @returns {Phase[]}
 */
export function planPhases(tests, concurrency) {
  const gate = tests.filter(({ source }) => levelOf(source) === 'gate');
  const series = gate.filter(({ source }) => source.startsWith(seriesFolder));
  const processes = processFolders.flatMap((f) =>
    gate.filter(({ source }) => source.startsWith(f)),
  );
  const unit = gate.filter((test) => !series.includes(test) && !processes.includes(test));
  const others = tests.filter((test) => !gate.includes(test));
  /** @type {(title: string, files: string[], atOnce: number, minutes: number) => Phase} */
  const phase = (title, files, atOnce, minutes) => {
    return { title, files, concurrency: atOnce, timeoutMs: minutes * 60_000 };
  };
  /** @param {readonly TestFile[]} some */
  const filesOf = (some) => some.map(({ compiled }) => compiled);
  return [
    phase('unit and scripted tests', shareProcesses(unit, unitGroups), 2, 15),
    phase('series of seeds', filesOf(series), 2, 80),
    phase('process tests', shareProcesses(processes, processGroups), concurrency ?? 3, 15),
    phase('soak and release tests', filesOf(others), concurrency ?? 1, 20),
  ].filter(({ files }) => files.length > 0);
}

/**
 * Folders whose test files share a process, by the name of that process. Loading and compiling the
 * same code for each file takes longer than the tests. These files must not have hooks at their top
 * level.
 * @typedef {Record<string, string[]>} Groups
 */

/** @type {Groups} whole packages, the slowest first */
const unitGroups = Object.fromEntries(
  ['simulator', 'engine', 'playground', 'client', 'archive', 'protocol'].map((name) => [
    name,
    [`packages/${name}/`],
  ]),
);

/** @type {Groups} */
const processGroups = {
  'server-security': foldersOf('server', ['security']),
  'server-admin': foldersOf('server', ['admin', 'audit', 'four-letter-words', 'history']),
  server: foldersOf('server', ['configuration', 'listener', 'messages', 'ports']),
  cli: foldersOf('cli', [
    'bench',
    'doctor',
    'files',
    'history',
    'shell/friendly',
    'subtree',
    'terminal',
  ]),
};

/**
 * @param {string} name of a package
 * @param {readonly string[]} folders in its sources
 */
function foldersOf(name, folders) {
  return folders.map((folder) => `packages/${name}/src/${folder}/`);
}

/**
 * @param {readonly TestFile[]} tests
 * @param {Groups} groups
 * @returns {string[]} the file of each process
 */
function shareProcesses(tests, groups) {
  const alone = new Set(tests);
  const shared = Object.entries(groups).flatMap(([name, folders]) => {
    const group = tests.filter(({ source }) => folders.some((f) => source.startsWith(f)));
    for (const test of group) alone.delete(test);
    const files = group.map(({ compiled }) => compiled);
    return files.length > 1 ? [writeEntry(name, files)] : files;
  });
  return [...shared, ...[...alone].map(({ compiled }) => compiled)];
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
