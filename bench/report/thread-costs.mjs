// Measures the processor time of a server's threads during a steady load.
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { dialPlain, parseMix, runLoad } from '@meerkat/cli';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/**
 * Times per request.
 * @typedef {object} Cost
 * @property {number} engineUs processor time of the engine's thread
 * @property {number} processUs that of all threads
 * @property {Record<string, number>} namedUs that of the threads with each name
 */

/**
 * @typedef {object} Load
 * @property {number} connections
 * @property {number} seconds
 * @property {string} [mix]
 * @property {number} [port]
 * @property {import('@meerkat/cli').Dial} [dial]
 */

const znodes = { root: '/bench', keys: 1000, payloadBytes: 100 };
/** The time before the measurement, in which connections move to their threads. */
const settleMs = 150;

/**
 * @param {ServerProcess} server
 * @param {Load} load
 * @returns {Promise<Cost>}
 */
export async function costOfLoad(server, load) {
  const { connections, seconds, mix = 'get' } = load;
  const hosts = [{ host: '127.0.0.1', port: load.port ?? server.port }];
  const times = { warmUpMs: 0, durationMs: 3_600_000, sessionTimeoutMs: 30_000 };
  const requests = { mix: parseMix(mix), depth: 1, multiOperations: 1, keep: true };
  const end = new AbortController();
  const measure = async () => {
    await untilAtLeast(server, 'zk_num_alive_connections', connections);
    await delay(settleMs);
    return await costDuring(server, seconds);
  };
  const [result, cost] = await Promise.all([
    runLoad(
      { ...znodes, ...times, ...requests, hosts, connections },
      { dial: load.dial ?? dialPlain, signal: end.signal },
    ),
    measure().finally(() => end.abort()),
  ]);
  const failed = result.errorCount + result.requestsLost;
  if (failed > 0) throw new Error(`Cannot measure: ${failed} requests failed`);
  return cost;
}

/**
 * @param {ServerProcess} server
 * @param {number} seconds
 * @returns {Promise<Cost>}
 */
async function costDuring(server, seconds) {
  const before = await readCounters(server);
  await delay(1000 * seconds);
  const after = await readCounters(server);
  const requests = after.requests - before.requests;
  const usOf = (/** @type {string} */ id) =>
    ((after.threads.get(id)?.usedUs ?? 0) - (before.threads.get(id)?.usedUs ?? 0)) / requests;
  /** @type {Record<string, number>} */
  const namedUs = {};
  for (const [id, { name }] of after.threads) namedUs[name] = (namedUs[name] ?? 0) + usOf(id);
  return {
    engineUs: usOf(`${server.pid}`),
    processUs: Object.values(namedUs).reduce((sum, us) => sum + us, 0),
    namedUs,
  };
}

/** @param {ServerProcess} server */
async function readCounters(server) {
  const requests = await server.monitored('zk_packets_received');
  const tasks = `/proc/${server.pid}/task`;
  /** @type {Map<string, { name: string, usedUs: number }>} */
  const threads = new Map();
  for (const id of readdirSync(tasks)) {
    const read = (/** @type {string} */ file) => readFileSync(`${tasks}/${id}/${file}`, 'latin1');
    try {
      threads.set(id, {
        name: read('comm').trim(),
        usedUs: Number.parseInt(read('schedstat'), 10) / 1000,
      });
    } catch {
      // The thread has ended: Java starts one for each four-letter word.
    }
  }
  return { requests, threads };
}

/**
 * @param {ServerProcess} server
 * @param {string} metric
 * @param {number} least
 */
async function untilAtLeast(server, metric, least) {
  for (let attempts = 0; (await server.monitored(metric)) < least; attempts++) {
    if (attempts === 1000) throw new Error(`Cannot measure: ${metric} stays below ${least}`);
    await delay(20);
  }
}
