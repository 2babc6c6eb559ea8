// Compares servers with and without I/O threads: processor time per request, by thread. Linux only.
import { join } from 'node:path';
import { dialOf } from '@meerkat/cli';
import { freePort } from '../tests/dist/harness/ports.js';
import { residentBytes, startServer, withDirectory } from './servers.mjs';
import { alternateRounds } from './side-by-side.mjs';
import { fixed, median, printTable, targetResult } from './table.mjs';
import { costOfFeeding, costOfLoad } from './thread-costs.mjs';
import { createTlsFiles } from './tls-files.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

/** @typedef {import('./run.mjs').BenchSettings} BenchSettings */
/** @typedef {import('./thread-costs.mjs').Cost} Cost */
/** @typedef {Partial<import('./servers.mjs').ServerOptions>} Variant */
/** @typedef {(variant: Variant) => ReturnType<typeof startServer>} Start */
/** @typedef {(start: Start, settings: BenchSettings) => Promise<string[][]>} Part */

const oneThread = { config: { ioThreads: 0 } };
const allLent = { config: { ioThreads: 1 }, environment: { MEERKAT_PLACEMENT: 'threads' } };
/** Longer than the two seconds after which a server reacts to its load. */
const reactionSeconds = 3.5;

/** @param {BenchSettings} settings */
export async function threads(settings) {
  /** @type {Record<string, Part>} */
  const parts = { plain, tls, fed, alone, saturated, idle };
  const rows = [];
  for (const name of settings.threadParts ?? Object.keys(parts)) {
    const part = parts[name];
    if (part === undefined) {
      const expected = Object.keys(parts).join(', ');
      throw new Error(`Cannot measure: --thread-parts is ${name}, expected some of ${expected}`);
    }
    console.error(`measuring: ${name}`);
    rows.push(...(await runPart(part, settings)));
  }
  printTable(
    `I/O threads: ${settings.connections} connections, medians of ${settings.rounds} alternating ` +
      `rounds of ${settings.seconds} s; µs are per request`,
    ['', 'ioThreads=0', 'threads', 'ratio', 'target', ''],
    rows,
  );
}

/** @type {Part} */
async function plain(start, settings) {
  const servers = [await start(oneThread), await start(allLent)];
  /** @type {(mix: string, depth: number) => Promise<Cost[][]>} */
  const compare = (mix, depth) =>
    alternateRounds(servers, settings, (server, round) =>
      costOfLoad(server, { ...round, mix, depth }),
    );
  const reads = await compare('get', 1);
  return [
    row('getData: engine, µs', reads, 'engineUs', 0.3),
    row('getData: all threads, µs', reads, 'processUs', 1.25),
    row('setData: engine, µs', await compare('set', 1), 'engineUs', 0.55),
    row('pipelined getData: engine, µs', await compare('get', 50), 'engineUs', 0.8),
    row('pipelined setData: engine, µs', await compare('set', 50), 'engineUs', 0.8),
  ];
}

/** @type {Part} */
async function tls(start, settings) {
  const { config, clientConfiguration } = createTlsFiles(settings.data);
  const dial = await dialOf(clientConfiguration);
  const servers = [];
  for (const ioThreads of [0, 1]) {
    const port = await freePort();
    const server = await start({ config: { ...config, ioThreads, secureClientPort: port } });
    servers.push({ server, port });
  }
  const reads = await alternateRounds(servers, settings, ({ server, port }, round) =>
    costOfLoad(server, { ...round, port, dial }),
  );
  return [row('getData with TLS: engine, µs', reads, 'engineUs', 0.18)];
}

/** @type {Part} */
async function fed(start, settings) {
  const nodeArguments = ['--import', new URL('./feeding-thread.mjs', import.meta.url).href];
  const servers = [await start(oneThread), await start({ ...allLent, nodeArguments })];
  const reads = await alternateRounds(servers, settings, (server, round) =>
    server === servers[0] ? costOfLoad(server, round) : costOfFeeding(server, round.seconds),
  );
  return [row('getData, fed without pause: engine, µs', reads, 'engineUs', 0.17)];
}

/** With a number of threads, idle cores do not matter: only the load decides. @type {Part} */
async function alone(start, settings) {
  const servers = [await start(oneThread), await start({ config: { ioThreads: 1 } })];
  const load = { ...settings, connections: 1, warmUpSeconds: reactionSeconds };
  const reads = await alternateRounds(servers, load, costOfLoad);
  const started = await servers[1]?.monitored('zk_meerkat_io_threads');
  return [
    row('one client: median latency, µs', reads, 'medianUs', 1.05),
    row('one client: all threads, µs', reads, 'processUs', 1.05),
    ['one client: I/O threads started', '0', `${started}`, '', '0', targetResult(started === 0)],
  ];
}

/** On two cores, the server and the load leave none idle. @type {Part} */
async function saturated(start, settings) {
  const servers = [await start(oneThread), await start({})];
  const reads = await alternateRounds(servers, { ...settings, warmUpSeconds: 0 }, (server, round) =>
    costOfLoad(server, { ...round, settleSeconds: reactionSeconds }),
  );
  const moves = await servers[1]?.monitored('zk_meerkat_io_thread_moves');
  return [
    row('auto, getData: elapsed µs', reads, 'elapsedUs', 1.05),
    ['auto, getData: moves', '0', `${moves}`],
  ];
}

/** @type {Part} */
async function idle(start, settings) {
  const starts = await alternateRounds([oneThread, {}], settings, async (variant) => {
    const server = await start(variant);
    const megabytes = residentBytes(server) / 1e6;
    await server.stop();
    return { startMs: server.startMs, megabytes };
  });
  return [
    row('auto: start, ms', starts, 'startMs', 1.05),
    row('auto: memory without load, MB', starts, 'megabytes', 1.05),
  ];
}

/**
 * Runs a part in a directory of its own, and stops its servers.
 * @param {Part} part
 * @param {BenchSettings} settings
 */
function runPart(part, settings) {
  return withDirectory(settings.data, async (data) => {
    /** @type {ServerProcess[]} */
    const servers = [];
    /** @type {Start} */
    const start = async (variant) => {
      const dataDirectory = join(data, `${servers.length}`);
      const server = await startServer({ ...variant, target: 'meerkat', dataDirectory });
      servers.push(server);
      return server;
    };
    try {
      return await part(start, { ...settings, data });
    } finally {
      for (const server of servers) await server.stop();
    }
  });
}

/**
 * @template {string} Figure
 * @param {string} name
 * @param {Record<NoInfer<Figure>, number>[][]} results without threads, and with them
 * @param {Figure} figure
 * @param {number} ratioMax
 */
function row(name, results, figure, ratioMax) {
  const [base = 0, value = 0] = results.map((all) => median(all.map((one) => one[figure])));
  const cells = [base, value, value / base, ratioMax].map((number) => fixed(number, 2));
  return [name, ...cells, targetResult(value / base <= ratioMax)];
}
