// Compares operations per second with the Java server.
import { measure } from './load.mjs';
import { withSideBySide } from './side-by-side.mjs';
import { median, milliseconds, printTable, ratio, targetResult, whole } from './table.mjs';
import { targetsOf } from './targets.mjs';

/** @typedef {import('./run.mjs').BenchSettings} BenchSettings */
/** @typedef {{ perSecond: number, p999Us: number }} Speed */
/** @typedef {{ name: string, target: number | undefined, java: Speed, meerkat: Speed }} SpeedRow */

/** The workloads with the required ratio to Java. */
const workloads = [
  { name: 'getData, one at a time', mix: 'get', depth: 1, target: 1.8 },
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50, target: 12 },
  { name: 'getData, 100 pipelined', mix: 'get', depth: 100, target: 12 },
  { name: 'setData, one at a time', mix: 'set', depth: 1, target: 1.4 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50, target: 8 },
  { name: 'setData, 100 pipelined', mix: 'set', depth: 100, target: 8 },
  { name: 'getData, one client alone', mix: 'get', depth: 1, clients: 1 },
  { name: 'setData, one client alone', mix: 'set', depth: 1, clients: 1 },
  { name: 'create, 20 pipelined', mix: 'create', depth: 20, target: 4 },
];

/** @param {BenchSettings} settings */
export async function throughput(settings) {
  const { connections, rounds, seconds, generator } = settings;
  const { head, rows } = throughputTable(await measureThroughput(settings));
  const title =
    `Operations per second: ${connections} connections, 100-byte values, forceSync on, median of ` +
    `${rounds} rounds of ${seconds} s, load from ${generator ?? 'meerkat bench'}`;
  printTable(title, head, rows);
}

/**
 * @param {BenchSettings} settings
 * @returns {Promise<SpeedRow[]>}
 */
export function measureThroughput(settings) {
  const targets = targetsOf(settings.only);
  const variants = targets.map((target) => ({ target, heap: '4g' }));
  return withSideBySide(variants, settings, async (compare) => {
    const rows = [];
    for (const { name, mix, depth, target, clients } of workloads) {
      const load = { mix, depth, connections: clients ?? settings.connections, warmUpSeconds: 1 };
      const results = await compare(async (server, seconds) => {
        const result = await measure(
          { ...load, address: server.connectString, seconds },
          settings.generator,
        );
        if (result.errors > 0) throw new Error(`Cannot measure: ${result.errors} requests failed`);
        console.error(`${name}, ${server.target}: ${whole(result.operationsPerSecond)}/s`);
        return result;
      });
      const java = speedOf(results[targets.indexOf('java')]);
      rows.push({ name, target, java, meerkat: speedOf(results[targets.indexOf('meerkat')]) });
    }
    return rows;
  });
}

/** @param {SpeedRow[]} measured */
function throughputTable(measured) {
  const rows = measured.map(({ name, target, java, meerkat }) => {
    const factor = meerkat.perSecond / java.perSecond;
    const hasResult = target !== undefined && Number.isFinite(factor);
    return [
      name,
      whole(java.perSecond),
      whole(meerkat.perSecond),
      ratio(meerkat.perSecond, java.perSecond),
      hasResult ? `${target} x: ${targetResult(factor >= target)}` : '',
      milliseconds(java.p999Us),
      milliseconds(meerkat.p999Us),
    ];
  });
  return {
    head: ['workload', 'Java', 'Meerkat', 'ratio', 'target', 'p99.9 Java', 'p99.9 Meerkat'],
    rows,
  };
}

/** @param {import('./load.mjs').Measured[]} rounds */
function speedOf(rounds = []) {
  return {
    perSecond: median(rounds.map((round) => round.operationsPerSecond)),
    p999Us: median(rounds.map((round) => round.p999Us)),
  };
}
