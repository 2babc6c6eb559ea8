// Measures the time from the start of node to the first reply, and the memory of an idle server.
import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { root } from '../tools/set-up.mjs';
import { residentBytes, withEmptyServer } from './servers.mjs';
import { median, printTable, targetResult, whole } from './table.mjs';

const targetMs = 300;
const targetMegabytes = 60;
const starts = 11;
/** Time for the admin thread to finish its start. */
const settleMs = 500;

/** @type {[string, Record<string, string | number>][]} */
const setups = [
  ['no admin server', {}],
  // An empty value means the default: port 8080, for which the start does not wait.
  ['default', { 'admin.enableServer': '' }],
  ['configured admin port', { 'admin.enableServer': '', 'admin.serverPort': 0 }],
];

/**
 * @param {import('./run.mjs').BenchSettings} settings
 * @param {string} [executable] a single executable to measure instead of this clone
 */
export async function startup(settings, executable) {
  const results = setups.map(([name, config]) => {
    return { name, config, runs: /** @type {Awaited<ReturnType<typeof measure>>[]} */ ([]) };
  });
  // The setups take turns, so that a slow minute of the machine affects all of them.
  for (let i = 0; i < starts; i++) {
    for (const { config, runs } of results) {
      runs.push(await withEmptyServer(settings.data, { config, executable }, measure));
    }
  }
  const rows = [];
  for (const { name, runs } of results) {
    const timesMs = runs.map((run) => run.startMs);
    const cell = (/** @type {keyof (typeof runs)[0]} */ field, unit = 'ms') => {
      const value = median(runs.map((run) => run[field]));
      return Number.isNaN(value) ? '' : `${whole(value)} ${unit}`;
    };
    rows.push([
      name,
      cell('startMs'),
      `${whole(Math.max(...timesMs))} ms`,
      targetResult(median(timesMs) <= targetMs),
      cell('idleMegabytes', 'MB'),
      targetResult(median(runs.map((run) => run.idleMegabytes)) < targetMegabytes),
      cell('firstPageMs'),
      cell('usedMegabytes', 'MB'),
    ]);
  }
  printTable(
    `An empty server's first answer after ${basename(executable ?? 'node')} was started, ${starts} starts`,
    [
      '',
      'median',
      'slowest',
      `target ${targetMs} ms`,
      'idle memory',
      `target ${targetMegabytes} MB`,
      'first page',
      'memory then',
    ],
    rows,
  );
}

/**
 * Builds the single executable, and measures its start.
 * @param {import('./run.mjs').BenchSettings} settings
 */
export function executableStartup(settings) {
  const folder = join(root, '.build', 'executable');
  execFileSync(process.execPath, [join(root, 'tools/release/linux/executables.mjs'), folder]);
  // Otherwise the first servers would wait for the disk to write the new files.
  execFileSync('sync');
  return startup(settings, join(folder, 'meerkat'));
}

/** @param {Awaited<ReturnType<typeof import('./servers.mjs').startServer>>} server */
async function measure(server) {
  const megabytes = () => residentBytes(server) / 2 ** 20;
  await delay(settleMs);
  const idle = { startMs: server.startMs, idleMegabytes: megabytes() };
  const url = /Console: (http:[^"]+)/.exec(server.log)?.[1];
  if (url === undefined) return { ...idle, firstPageMs: Number.NaN, usedMegabytes: Number.NaN };
  const beforeMs = performance.now();
  await (await fetch(url)).text();
  return { ...idle, firstPageMs: performance.now() - beforeMs, usedMegabytes: megabytes() };
}
