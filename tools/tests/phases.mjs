// Decides when a test file runs, and with which others it shares a process.
import { readFileSync } from 'node:fs';
import {
  dividedFiles,
  filesIn,
  isInGate,
  processFolders,
  quickProcessFiles,
  slowFiles,
} from './levels.mjs';

/** @import { TestFile } from './test-files.mjs' */

/**
 * @typedef {object} Phase
 * @property {TestFile[][]} groups the files of a group may share a process
 * @property {number} concurrency the number of processes
 */

/**
 * The folders whose files share a process, because loading and compiling the same code for each
 * file takes longer than most tests.
 */
const sharedFolder = /^(packages\/\w+|tests\/process\/(admin|security))\//;

/** A file that has one of these at its top level would affect the others in its process. */
const processWideCall = /^(test\.)?((before|after)(Each)?\(|chdir\(|process\.|mock\.)/m;

/** These begin first, so that no core is idle at the end. */
export const longFiles = [
  ...dividedFiles,
  ...quickProcessFiles,
  ...slowFiles,
  ...filesIn('tests/process', [
    'security/init-commands',
    'admin/undo',
    'archive/worst-night',
    'differential',
    'wrong-disks',
    'throw-away',
  ]),
  ...filesIn('tests/soak', [
    'journey/production',
    'ensembles/ensemble-recovery',
    'ensembles/rolling-replacement',
    'archive/backup',
    'archive/wrong-trees',
    'server/odd-requests',
  ]),
];

/**
 * Divides tests into phases, which run one after the other, so that no simulation takes the
 * processor from a real server.
 * @param {readonly TestFile[]} tests
 * @param {number} [concurrency] of the files that start servers. Default: 3 in the gate, whose
 * tests wait for a quarter of their time, otherwise 1
 * @returns {Phase[]}
 */
export function planPhases(tests, concurrency) {
  /** @type {(test: TestFile) => number} */
  const rankOf = ({ source }) =>
    longFiles.includes(source) ? longFiles.indexOf(source) : longFiles.length;
  const ordered = tests.toSorted((a, b) => rankOf(a) - rankOf(b));
  /** @type {(name: ReturnType<typeof phaseOf>, atOnce: number) => Phase} */
  const phase = (name, atOnce) => ({
    groups: groupsOf(ordered.filter(({ source }) => phaseOf(source) === name)),
    concurrency: atOnce,
  });
  return [
    phase('simulated', 2),
    phase('processes', concurrency ?? 3),
    phase('long', concurrency ?? 1),
  ].filter(({ groups }) => groups.length > 0);
}

/** @param {string} source */
function phaseOf(source) {
  if (!isInGate(source)) return 'long';
  return processFolders.some((folder) => source.startsWith(folder)) ? 'processes' : 'simulated';
}

/** @param {readonly TestFile[]} tests */
function groupsOf(tests) {
  /** @type {Map<string, TestFile[]>} */
  const groups = new Map();
  for (const test of tests) {
    const folder = sharedFolder.exec(test.source)?.[0];
    const isAlone =
      folder === undefined || processWideCall.test(readFileSync(test.compiled, 'utf8'));
    const key = isAlone ? test.source : folder;
    groups.set(key, [...(groups.get(key) ?? []), test]);
  }
  return [...groups.values()];
}
