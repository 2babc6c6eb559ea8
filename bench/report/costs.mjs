// Measures the processor time per request and thread.
import { dialOf } from '@meerkat/cli';
import { freePort } from '../../tests/support/ports.ts';
import { withDirectory } from '../shared/servers.mjs';
import { withSideBySide } from '../shared/side-by-side.mjs';
import { median } from '../shared/table.mjs';
import { createTlsFiles } from '../shared/tls-files.mjs';
import { costOfLoad } from './thread-costs.mjs';

/**
 * Processor time per request, µs.
 * @typedef {object} ThreadTimes
 * @property {number} allUs of all threads
 * @property {number} serialUs of the busiest thread that exists only once
 */

/** @typedef {{ name: string } & Record<'java' | 'oneThread' | 'ioThread', ThreadTimes>} CostRow */

/** Java's threads that exist once, by the 15 characters that Linux keeps of a name. */
const serialThreads = ['SyncThread:0', 'ProcessThread(s', 'RequestThrottle'];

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
 * @param {import('./thread-costs.mjs').Cost[][]} results
 */
function rowOf(name, [java = [], oneThread = [], ioThread = []]) {
  return {
    name,
    java: timesOfJava(java),
    oneThread: timesOf(oneThread),
    ioThread: timesOf(ioThread),
  };
}

/** @param {import('./thread-costs.mjs').Cost[]} rounds */
function timesOf(rounds) {
  return {
    allUs: median(rounds.map((round) => round.processUs)),
    serialUs: median(rounds.map((round) => round.engineUs)),
  };
}

/** @param {import('./thread-costs.mjs').Cost[]} rounds */
function timesOfJava(rounds) {
  const usOf = (/** @type {string} */ name) =>
    median(rounds.map(({ namedUs }) => namedUs[name] ?? 0));
  const serialUs = Math.max(...serialThreads.map(usOf));
  if (serialUs === 0) throw new Error("Cannot measure: the names of Java's threads are unknown");
  // A server that runs for days has finished compiling.
  const allUs = timesOf(rounds).allUs - usOf('C1 CompilerThre') - usOf('C2 CompilerThre');
  return { allUs, serialUs };
}
