// Measures workloads on both servers, and prints their ratios.
import { measure } from '../shared/load.mjs';
import { median, milliseconds, printTable, ratio, targetResult, whole } from '../shared/table.mjs';
import { targetsOf } from '../shared/targets.mjs';

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */
/** @typedef {{ perSecond: number, p999Us: number }} Speed */
/** @typedef {{ name: string, target: number | undefined, java: Speed, meerkat: Speed }} SpeedRow */

/**
 * A load with its name, and with the required ratio to Java.
 * @typedef {{ name: string, mix: string, target?: number } &
 * Partial<import('../shared/load.mjs').Load>} Workload
 */

/**
 * Warms up the server or ensemble of each target, and returns the results of their later rounds.
 * @typedef {<Result>(
 *   measure: (servers: { connectString: string }, seconds: number) => Promise<Result>,
 * ) => Promise<Result[][]>} CompareTargets
 */

/**
 * @param {readonly Workload[]} workloads
 * @param {BenchSettings} settings
 * @param {CompareTargets} compare
 * @returns {Promise<SpeedRow[]>}
 */
export async function measureWorkloads(workloads, settings, compare) {
  const targets = targetsOf(settings.only);
  const rows = [];
  for (const { name, target, ...own } of workloads) {
    const load = { connections: settings.connections, depth: 1, warmUpSeconds: 1, ...own };
    const results = await compare(async ({ connectString: address }, seconds) => {
      const result = await measure({ ...load, address, seconds }, settings.generator);
      if (result.errors > 0) throw new Error(`Cannot measure: ${result.errors} requests failed`);
      return result;
    });
    for (const [index, rounds] of results.entries()) {
      const speeds = rounds.map(({ operationsPerSecond }) => whole(operationsPerSecond));
      console.error(`${name}, ${targets[index]}: ${speeds.join('; ')} per second`);
    }
    const java = speedOf(results[targets.indexOf('java')]);
    rows.push({ name, target, java, meerkat: speedOf(results[targets.indexOf('meerkat')]) });
  }
  return rows;
}

/**
 * @param {string} subject
 * @param {BenchSettings} settings
 * @param {SpeedRow[]} measured
 */
export function printSpeeds(subject, { connections, rounds, seconds, generator }, measured) {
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
  printTable(
    `${subject}, operations per second: ${connections} connections, forceSync on, median of ` +
      `${rounds} rounds of ${seconds} s, load from ${generator ?? 'meerkat bench'}`,
    ['workload', 'Java', 'Meerkat', 'ratio', 'target', 'p99.9 Java', 'p99.9 Meerkat'],
    rows,
  );
}

/** @param {import('../shared/load.mjs').Measured[]} rounds */
function speedOf(rounds = []) {
  return {
    perSecond: median(rounds.map((round) => round.operationsPerSecond)),
    p999Us: median(rounds.map((round) => round.p999Us)),
  };
}
