// Measures Meerkat beside the Java server, and writes the figures into
// docs/internals/performance.md. Linux only.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasPeer } from '../../tests/support/peers.ts';
import { root } from '../../tools/shared/set-up.mjs';
import { describeMachine } from '../shared/pages.mjs';
import { measureTail } from '../tail/tail.mjs';
import { measureEnsembles } from '../throughput/ensemble.mjs';
import { measureThroughput } from '../throughput/throughput.mjs';
import { printSpeeds } from '../throughput/workloads.mjs';
import { measureCosts } from './costs.mjs';
import { measureFloor } from './floor.mjs';
import { measureFootprint } from './footprint.mjs';
import { writePage } from './page.mjs';

const parts = {
  ensembles: measureEnsembles,
  throughput: measureThroughput,
  floor: measureFloor,
  costs: measureCosts,
  tail: measureTail,
  footprint: measureFootprint,
};

/**
 * @template {keyof typeof parts} Name
 * @typedef {object} Part
 * @property {string} command
 * @property {import('../run.mjs').BenchSettings} settings
 * @property {Awaited<ReturnType<(typeof parts)[Name]>>} measured
 */

/**
 * @typedef {{ date: string, machine: string } & { [Name in keyof typeof parts]: Part<Name> }}
 * Results
 */

/** Keeps the results of a day, so that a part can be measured again without the others. */
const resultsFile = join(root, '.build', 'report.json');

/** @param {import('../run.mjs').BenchSettings} settings */
export async function report(settings) {
  if (!hasPeer('zookeeper.jar') || settings.only !== undefined) {
    throw new Error(
      'Cannot write the report: it needs both servers. Install the Java server, and omit --only',
    );
  }
  const names = Object.keys(parts);
  const chosen = settings.reportParts ?? names;
  const unknown = chosen.find((name) => name !== 'none' && !names.includes(name));
  if (unknown !== undefined) {
    throw new Error(
      `Cannot write the report: --report-parts is ${unknown}, expected none or some of ${names.join(', ')}`,
    );
  }
  const results = readResults();
  const version = process.env.ZOOKEEPER === undefined ? '' : `ZOOKEEPER=${process.env.ZOOKEEPER} `;
  const command = `${version}npm run bench -- ${process.argv.slice(2).join(' ')}`;
  mkdirSync(join(root, '.build'), { recursive: true });
  for (const [name, measure] of Object.entries(parts)) {
    if (!chosen.includes(name)) continue;
    Object.assign(results, { [name]: { command, settings, measured: await measure(settings) } });
    writeFileSync(resultsFile, JSON.stringify(results, null, 2));
  }
  const missing = names.filter((name) => !(name in results));
  if (missing.length > 0) console.log(`The page still needs --report-parts ${missing.join()}`);
  else print(/** @type {Results} */ (results));
}

/** @param {Results} results */
function print(results) {
  const { ensembles, throughput } = results;
  printSpeeds('Three members', ensembles.settings, ensembles.measured);
  printSpeeds('A standalone server', throughput.settings, throughput.measured);
  writePage(results);
}

/** @returns {Partial<Results>} */
function readResults() {
  const now = { date: new Date().toISOString().slice(0, 10), machine: describeMachine() };
  if (!existsSync(resultsFile)) return now;
  const kept = /** @type {Results} */ (JSON.parse(readFileSync(resultsFile, 'utf8')));
  return kept.date === now.date && kept.machine === now.machine ? kept : now;
}
