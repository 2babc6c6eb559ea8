// Measures the processor time per request and thread, and calculates the throughput with more
// cores.
import { dialOf } from '@meerkat/cli';
import { freePort } from '../../tests/dist/harness/ports.js';
import { withDirectory } from '../servers.mjs';
import { withSideBySide } from '../side-by-side.mjs';
import { median } from '../table.mjs';
import { costOfLoad } from '../thread-costs.mjs';
import { createTlsFiles } from '../tls-files.mjs';

/**
 * Processor time per request, µs.
 * @typedef {object} ThreadTimes
 * @property {number} allUs of all threads
 * @property {number} serialUs of the busiest thread that exists only once
 * @property {string} serialThread its name
 * @property {number} selectorUs of Java's selector threads
 */

/** @typedef {{ name: string } & Record<'java' | 'oneThread' | 'ioThread', ThreadTimes>} CostRow */

/** The numbers of cores in the calculation. */
export const coreCounts = [2, 4, 8, 16, 32];

/** Java's threads that exist once, by the 15 characters that Linux keeps of a name. */
const serialThreads = {
  'SyncThread:0': 'SyncThread',
  'ProcessThread(s': 'ProcessThread',
  RequestThrottle: 'RequestThrottler',
};

/**
 * @param {import('../run.mjs').BenchSettings} settings
 * @returns {Promise<CostRow[]>}
 */
export function measureCosts(settings) {
  return withDirectory(settings.data, async (directory) => {
    const { connections } = settings;
    const plain = await withSideBySide(
      variantsOf(() => ({})),
      settings,
      async (compare) => {
        const costsOf = (/** @type {string} */ mix) =>
          compare((server, seconds) => costOfLoad(server, { connections, seconds, mix }));
        return [rowOf('getData', await costsOf('get')), rowOf('setData', await costsOf('set'))];
      },
    );
    const { config, clientConfiguration } = createTlsFiles(directory);
    const dial = await dialOf(clientConfiguration);
    const ports = [await freePort(), await freePort(), await freePort()];
    const variants = variantsOf((index) => ({ ...config, secureClientPort: ports[index] ?? 0 }));
    const secure = await withSideBySide(variants, settings, (compare) =>
      compare((server, seconds, index) =>
        costOfLoad(server, { connections, seconds, dial, port: ports[index] ?? 0 }),
      ),
    );
    return [...plain, rowOf('getData with TLS', secure)];
  });
}

/**
 * Calculates requests per second: the cores or one kind of thread are the limit.
 * @param {CostRow} row
 * @param {number} cores
 */
export function calculate({ java, oneThread, ioThread }, cores) {
  // NIOServerCnxnFactory.configure
  const selectors = Math.max(1, Math.floor(Math.sqrt(cores / 2)));
  const limit = (/** @type {ThreadTimes} */ { allUs, serialUs, selectorUs }) =>
    1e6 * Math.min(cores / allUs, 1 / serialUs, selectors / selectorUs);
  return { java: limit(java), oneThread: limit(oneThread), meerkat: limit(ioThread) };
}

/**
 * @param {(index: number) => Record<string, string | number>} configOf
 * @returns {Parameters<typeof withSideBySide>[0]}
 */
function variantsOf(configOf) {
  const environment = { MEERKAT_PLACEMENT: 'threads' };
  return [
    { target: 'java', config: configOf(0) },
    { target: 'meerkat', config: { ...configOf(1), ioThreads: 0 } },
    { target: 'meerkat', config: { ...configOf(2), ioThreads: 1 }, environment },
  ];
}

/**
 * @param {string} name
 * @param {import('../thread-costs.mjs').Cost[][]} results
 */
function rowOf(name, [java = [], oneThread = [], ioThread = []]) {
  return {
    name,
    java: timesOfJava(java),
    oneThread: timesOf(oneThread),
    ioThread: timesOf(ioThread),
  };
}

/** @param {import('../thread-costs.mjs').Cost[]} rounds */
function timesOf(rounds) {
  return {
    allUs: median(rounds.map((round) => round.processUs)),
    serialUs: median(rounds.map((round) => round.engineUs)),
    serialThread: 'engine',
    selectorUs: 0,
  };
}

/** @param {import('../thread-costs.mjs').Cost[]} rounds */
function timesOfJava(rounds) {
  const usOf = (/** @type {string} */ name) =>
    median(rounds.map(({ namedUs }) => namedUs[name] ?? 0));
  const serial = Object.entries(serialThreads)
    .map(([name, serialThread]) => ({ serialThread, serialUs: usOf(name) }))
    .reduce((most, next) => (next.serialUs > most.serialUs ? next : most));
  if (serial.serialUs === 0)
    throw new Error("Cannot measure: the names of Java's threads are unknown");
  // A server that runs for days has finished compiling.
  const allUs = timesOf(rounds).allUs - usOf('C1 CompilerThre') - usOf('C2 CompilerThre');
  return { ...serial, allUs, selectorUs: usOf('NIOServerCxnFac') };
}
