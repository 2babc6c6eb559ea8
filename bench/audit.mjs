// Measures what the audit log costs in write throughput, pipelined and one at a time.
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { measure } from './load.mjs';
import { ServerProcess, withDirectory } from './servers.mjs';
import { fixed, printTable, targetResult, whole } from './table.mjs';

const lossPercentMax = 3;

/** With `pause`, an audit log that does not keep up cannot look fast by dropping events. */
const audited = { 'audit.enable': 'true', 'audit.overflow': 'pause', 'audit.maxFiles': 3 };

/** The second server without an audit log shows the noise of the measurement. */
const variants = [
  { name: 'none', config: {} },
  { name: "ZooKeeper's format", config: audited },
  { name: 'JSON', config: { ...audited, 'audit.format': 'json' } },
  { name: 'none (control)', config: {} },
];

/**
 * The speed of a shared machine changes within seconds. The servers therefore run in turn for this
 * time, while the others are stopped.
 */
const windowMs = 250;

/** @typedef {import('./run.mjs').BenchSettings} BenchSettings */

/** @typedef {{ writes: number, ms: number, engineMs: number, allMs: number }} Totals */

/** @typedef {(typeof variants)[number] & { totals: Totals }} Result */

/** @param {BenchSettings} settings */
export async function audit(settings) {
  for (const depth of [50, 1]) {
    const results = variants.map((variant) => ({ ...variant, totals: emptyTotals() }));
    for (let round = 0; round < settings.rounds; round++) {
      await withDirectory(settings.data, (directory) =>
        measureRound(results, directory, depth, settings),
      );
    }
    const load = `${settings.connections} connections, ${depth === 1 ? 'one at a time' : `${depth} pipelined`}`;
    printResults(
      `setData with an audit log: ${load}, ${settings.rounds} x ${settings.seconds} s`,
      results,
    );
  }
}

/**
 * Adds to the totals of each variant.
 *
 * @param {readonly Result[]} results
 * @param {string} directory
 * @param {number} depth
 * @param {BenchSettings} settings
 */
async function measureRound(results, directory, depth, settings) {
  const { connections, generator } = settings;
  const runs = await Promise.all(
    results.map(async ({ config, totals }, index) => {
      const dataDirectory = join(directory, `${index}`);
      return {
        server: await ServerProcess.start({ target: 'meerkat', dataDirectory, config }),
        totals,
      };
    }),
  );
  const [warmUpSeconds, seconds] = [
    settings.warmUpSeconds * runs.length,
    settings.seconds * runs.length,
  ];
  // The load outlasts the last turn of the servers.
  const load = { mix: 'set', depth, connections, warmUpSeconds, seconds: seconds + 2 };
  const loads = runs.map(({ server }) => measure({ ...load, address: server.address }, generator));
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
 * @param {readonly { server: ServerProcess, totals: Totals }[]} runs
 * @param {number} seconds
 */
async function runInTurn(runs, seconds) {
  for (const { server } of runs) server.signal('SIGSTOP');
  try {
    for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; ) {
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
  totals.engineMs += sign * server.cpuMs('main thread');
  totals.allMs += sign * server.cpuMs();
}

/** @returns {Totals} */
function emptyTotals() {
  return { writes: 0, ms: 0, engineMs: 0, allMs: 0 };
}

/**
 * @param {string} title
 * @param {readonly Result[]} results
 */
function printResults(title, results) {
  const rate = (/** @type {Totals} */ { writes, ms }) => (1000 * writes) / ms;
  const plain = results.filter(({ config }) => !('audit.enable' in config));
  const base = plain.reduce((sum, { totals }) => sum + rate(totals), 0) / plain.length;
  printTable(
    title,
    [
      'audit log',
      'per second',
      'loss',
      `under ${lossPercentMax} %`,
      'ns per write, main thread',
      'other threads',
    ],
    results.map(({ name, config, totals }) => {
      const loss = 100 * (1 - rate(totals) / base);
      return [
        name,
        whole(rate(totals)),
        `${fixed(loss, 1)} %`,
        'audit.enable' in config ? targetResult(loss < lossPercentMax) : '',
        whole((1e6 * totals.engineMs) / totals.writes),
        whole((1e6 * (totals.allMs - totals.engineMs)) / totals.writes),
      ];
    }),
  );
}
