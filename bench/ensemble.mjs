// Compares three members with three Java members: operations per second.

import { measure } from './load.mjs';
import { withEnsemble } from './servers.mjs';
import { milliseconds, printTable, targetResult, whole } from './table.mjs';
import { targetsOf } from './targets.mjs';
import { wipedMember } from './wiped-member.mjs';

/** The workloads with the required ratio to Java. */
const workloads = [
  { name: 'setData, one at a time', mix: 'set', depth: 1, ratio: 1.8 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50, ratio: 5 },
  { name: 'getData, one at a time', mix: 'get', depth: 1, ratio: 1.8 },
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50, ratio: 8 },
  { name: '70 % reads, 20 pipelined', mix: 'mix70', depth: 20, ratio: 5 },
];

/** @typedef {Map<string, import('./load.mjs').Measured>} EnsembleResult by workload */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function ensemble(settings) {
  const targets = targetsOf(settings.only);
  /** @type {Map<string, EnsembleResult>} */
  const results = new Map();
  for (const target of targets) results.set(target, await measureAll(target, settings));
  report(results, settings);
  if (targets.includes('meerkat')) await wipedMember(settings);
}

/**
 * @param {import('./servers.mjs').Target} target
 * @param {import('./run.mjs').BenchSettings} settings
 * @returns {Promise<EnsembleResult>}
 */
function measureAll(target, settings) {
  return withEnsemble(settings.data, { target }, async (members) => {
    const { connections, seconds, warmUpSeconds } = settings;
    const load = { address: members.connectString, connections, seconds, warmUpSeconds };
    /** @type {EnsembleResult} */
    const result = new Map();
    await measure({ ...load, mix: 'mix50', depth: 20, seconds: warmUpSeconds, warmUpSeconds: 0 });
    for (const { name, mix, depth } of workloads) {
      const measured = await measure({ ...load, mix, depth });
      const { operationsPerSecond, p999Us, errors } = measured;
      const wrong = errors > 0 ? `, ${errors} ERRORS` : '';
      console.error(
        `  ${target}, ${name}: ${whole(operationsPerSecond)}/s, p99.9 ${milliseconds(p999Us)}${wrong}`,
      );
      result.set(name, measured);
    }
    return result;
  });
}

/**
 * @param {Map<string, EnsembleResult>} results
 * @param {import('./run.mjs').BenchSettings} settings
 */
function report(results, { connections, seconds }) {
  const java = results.get('java');
  const ours = results.get('meerkat');
  const rows = workloads.map(({ name, ratio }) => {
    const theirs = java?.get(name)?.operationsPerSecond ?? Number.NaN;
    const mine = ours?.get(name)?.operationsPerSecond ?? Number.NaN;
    const isKnown = Number.isFinite(mine / theirs);
    return [
      name,
      whole(theirs),
      whole(mine),
      isKnown ? `${(mine / theirs).toFixed(1)} x` : '-',
      `${ratio} x`,
      isKnown ? targetResult(mine / theirs >= ratio) : '-',
      milliseconds(java?.get(name)?.p999Us ?? Number.NaN),
      milliseconds(ours?.get(name)?.p999Us ?? Number.NaN),
    ];
  });
  printTable(
    `Ensembles of three, operations per second: ${connections} connections over the members, 100-byte values, ` +
      `forceSync on, ${seconds} s each`,
    ['workload', 'Java', 'Meerkat', 'ratio', 'target', '', 'p99.9 Java', 'p99.9 Meerkat'],
    rows,
  );
}
