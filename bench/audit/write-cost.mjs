// Measures the cost of a feature in write throughput, beside servers without it.
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { measure } from '../shared/load.mjs';
import { cpuMs, startServer, withDirectory } from '../shared/servers.mjs';
import { fixed, printTable, targetResult, whole } from '../shared/table.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/**
 * The speed of a shared machine changes within seconds. The servers therefore run in turn for this
 * time, while the others are stopped.
 */
const windowMs = 250;

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */

/** @typedef {{ server: ServerProcess, totals: Totals }} Run */

/** @typedef {{ writes: number, ms: number, engineMs: number, allMs: number }} Totals */

/**
 * @typedef {object} Variant
 * @property {string} name
 * @property {Record<string, string | number>} config lines of zoo.cfg
 * @property {boolean} [isBase] whether it is without the feature; two of them show the noise
 */

/** @typedef {Variant & { totals: Totals }} Result */

/**
 * @typedef {object} Comparison
 * @property {string} feature
 * @property {readonly Variant[]} variants
 * @property {'set' | 'create'} mix
 * @property {number} depth pipelined requests of each connection
 * @property {number} lossPercentMax
 */

/**
 * @param {Comparison} comparison
 * @param {BenchSettings} settings
 */
export async function compareWrites(comparison, settings) {
  const { feature, variants, mix, depth } = comparison;
  const results = variants.map((variant) => ({ ...variant, totals: emptyTotals() }));
  for (let round = 0; round < settings.rounds; round++) {
    await withDirectory(settings.data, (directory) =>
      measureRound(results, directory, comparison, settings),
    );
  }
  const load = `${settings.connections} connections, ${depth === 1 ? 'one at a time' : `${depth} pipelined`}`;
  const title = `${mix} with ${feature}: ${load}, ${settings.rounds} x ${settings.seconds} s`;
  printResults(title, results, comparison);
}

/**
 * Adds to the totals of each variant.
 *
 * @param {readonly Result[]} results
 * @param {string} directory
 * @param {Comparison} comparison
 * @param {BenchSettings} settings
 */
async function measureRound(results, directory, { mix, depth }, settings) {
  const { connections, generator } = settings;
  const runs = await Promise.all(
    results.map(async ({ config, totals }, index) => {
      const dataDirectory = join(directory, `${index}`);
      const server = await startServer({ target: 'meerkat', dataDirectory, config });
      return { server, totals };
    }),
  );
  const [warmUpSeconds, seconds] = [
    settings.warmUpSeconds * runs.length,
    settings.seconds * runs.length,
  ];
  // The load outlasts the last turn of the servers.
  const load = { mix, depth, connections, warmUpSeconds, seconds: seconds + 2 };
  const loads = runs.map(({ server }) =>
    measure({ ...load, address: server.connectString }, generator),
  );
  try {
    const [measured] = await Promise.all([
      Promise.all(loads),
      delay(warmUpSeconds * 1000).then(() => runInTurn(runs, seconds)),
    ]);
    if (measured.some(({ errors }) => errors > 0))
      throw new Error('Cannot measure: requests have failed');
  } finally {
    await Promise.all(runs.map(({ server }) => server.stop()));
  }
}

/**
 * @param {readonly Run[]} runs
 * @param {number} seconds
 */
async function runInTurn(runs, seconds) {
  for (const { server } of runs) server.signal('SIGSTOP');
  try {
    for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs;) {
      for (const { server, totals } of runs) {
        server.signal('SIGCONT');
        await addSample(totals, -1, server);
        await delay(windowMs);
        await addSample(totals, 1, server);
        server.signal('SIGSTOP');
      }
    }
  } finally {
    for (const { server } of runs) server.signal('SIGCONT');
  }
}

/**
 * @param {Totals} totals
 * @param {1 | -1} sign -1 at the start of a window, 1 at its end
 * @param {ServerProcess} server
 */
async function addSample(totals, sign, server) {
  totals.writes += sign * (await server.monitored('zk_packets_received'));
  totals.ms += sign * performance.now();
  totals.engineMs += sign * cpuMs(server, 'main thread');
  totals.allMs += sign * cpuMs(server);
}

/** @returns {Totals} */
function emptyTotals() {
  return { writes: 0, ms: 0, engineMs: 0, allMs: 0 };
}

/**
 * @param {string} title
 * @param {readonly Result[]} results
 * @param {Comparison} comparison
 */
function printResults(title, results, { feature, lossPercentMax }) {
  const rate = (/** @type {Totals} */ { writes, ms }) => (1000 * writes) / ms;
  const plain = results.filter(({ isBase }) => isBase);
  const base = plain.reduce((sum, { totals }) => sum + rate(totals), 0) / plain.length;
  printTable(
    title,
    [
      feature,
      'per second',
      'loss',
      `under ${lossPercentMax} %`,
      'ns per write, main thread',
      'other threads',
    ],
    results.map(({ name, isBase, totals }) => {
      const loss = 100 * (1 - rate(totals) / base);
      return [
        name,
        whole(rate(totals)),
        `${fixed(loss, 1)} %`,
        isBase ? '' : targetResult(loss < lossPercentMax),
        whole((1e6 * totals.engineMs) / totals.writes),
        whole((1e6 * (totals.allMs - totals.engineMs)) / totals.writes),
      ];
    }),
  );
}
