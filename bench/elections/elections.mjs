// Measures what the clients of the other members notice when a leader steps down, stops or dies.

import { adminKeys } from '../../tests/support/admin/admin-servers.ts';
import { request } from '../../tests/support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../tests/support/admin/superuser.ts';
import { freePort } from '../../tests/support/ports.ts';
import { writeIntervalMs, writerCount, writeThrough } from '../shared/election-writers.mjs';
import { withEnsembles } from '../shared/servers.mjs';
import { median, printTable, targetResult, whole } from '../shared/table.mjs';
import { alternate, targetsOf } from '../shared/targets.mjs';

/** @import { Ensemble } from '../../tests/support/ensemble.ts' */
/** @import { ServerProcess, Target } from '../../tests/support/server-process.ts' */

/** @typedef {{ target: Target, cause: Cause, disconnected: number, longestMs: number }} Trial */

/**
 * @typedef {object} Cause
 * @property {string} name
 * @property {(leader: ServerProcess, adminPort: number) => Promise<void>} end
 * @property {number} [medianMsMax] the target for the longest write
 * @property {number} [worstMsMax]
 */

/**
 * The floor: the longest write under the same load while the leader stays.
 * @type {Cause}
 */
const noElection = { name: 'no election', end: () => Promise.resolve() };

/** @type {Cause[]} */
const causes = [
  noElection,
  { name: 'step-down', end: (_, adminPort) => stepDown(adminPort), medianMsMax: 50 },
  { name: 'SIGTERM', end: (leader) => leader.stop(), medianMsMax: 50 },
  { name: 'kill -9', end: (leader) => leader.kill(), medianMsMax: 150, worstMsMax: 300 },
];

/** @param {import('../run.mjs').BenchSettings} settings */
export async function elections(settings) {
  const { data, only, failovers } = settings;
  if (!Number.isInteger(failovers) || failovers < 1) {
    throw new Error(`Cannot measure: --failovers is ${failovers}, expected a whole number from 1`);
  }
  const targets = targetsOf(only);
  const adminPorts = [await freePort(), await freePort(), await freePort()];
  /** @type {Trial[]} */
  const trials = [];
  const configOf = (/** @type {number} */ id) => ({
    ...adminKeys(adminPorts[id - 1] ?? 0),
    ...superuserKey,
  });
  const variants = targets.map((target) => (target === 'java' ? { target } : { target, configOf }));
  await withEnsembles(data, variants, async (ensembles) => {
    for (const target of alternate({ ...settings, rounds: failovers })) {
      const ensemble = /** @type {Ensemble} */ (ensembles[targets.indexOf(target)]);
      for (const cause of causesOf(target)) {
        const result = await measure(ensemble, cause, adminPorts, settings.warmUpSeconds);
        trials.push({ target, cause, ...result });
      }
    }
  });
  printTable(
    `Three members, ${whole(writerCount)} connections that write every ${writeIntervalMs} ms: the ` +
      `clients of the members that keep running, median and worst of ${failovers}`,
    ['', 'disconnected', 'worst', 'longest write, ms', 'worst', 'target', ''],
    targets.flatMap((target) => causesOf(target).map((cause) => rowOf(trials, target, cause))),
  );
}

/** ZooKeeper cannot step down. @param {Target} target */
function causesOf(target) {
  return causes.filter(({ name }) => target === 'meerkat' || name !== 'step-down');
}

/**
 * @param {Ensemble} ensemble
 * @param {Cause} cause
 * @param {number[]} adminPorts
 * @param {number} warmUpSeconds
 */
async function measure(ensemble, cause, adminPorts, warmUpSeconds) {
  const leader = await ensemble.leader();
  const { disconnected, longestMs } = await writeThrough(ensemble.members, warmUpSeconds, () =>
    cause.end(leader, adminPorts[leader.id - 1] ?? 0),
  );
  if (cause !== noElection && (await ensemble.leader()) === leader) {
    throw new Error(`Cannot measure: ${leader.name} still leads after ${cause.name}`);
  }
  console.error(`  ${cause.name}: ${disconnected} disconnected, ${whole(longestMs)} ms`);
  if (!leader.isRunning) await leader.restart();
  return { disconnected, longestMs };
}

/** @param {number} adminPort */
async function stepDown(adminPort) {
  const url = `http://127.0.0.1:${adminPort}/api/v1/cluster/step-down`;
  const { status, text } = await request(url, { method: 'POST', headers: asSuperuser, json: {} });
  if (status >= 300) throw new Error(`Cannot measure: the leader does not step down: ${text}`);
}

/**
 * @param {Trial[]} trials
 * @param {Target} target
 * @param {Cause} cause
 */
function rowOf(trials, target, cause) {
  const own = trials.filter((trial) => trial.target === target && trial.cause === cause);
  const counts = own.map(({ disconnected }) => disconnected);
  const times = own.map(({ longestMs }) => longestMs);
  const [worstCount, worstMs] = [Math.max(...counts), Math.max(...times)];
  const figures = [median(counts), worstCount, median(times), worstMs].map(whole);
  const { name, medianMsMax, worstMsMax } = cause;
  if (target === 'java') return [`Java, ${name}`, ...figures];
  if (medianMsMax === undefined) return [`Meerkat, ${name}`, ...figures];
  const isMet =
    worstCount === 0 && median(times) <= medianMsMax && worstMs <= (worstMsMax ?? Infinity);
  const goal = `0, ${medianMsMax} ms${worstMsMax === undefined ? '' : `, worst ${worstMsMax}`}`;
  return [`Meerkat, ${name}`, ...figures, goal, targetResult(isMet)];
}
