// Compares reads and handshakes over TLS with the Java server, and reads with those without TLS.
import { once } from 'node:events';
import { connect } from 'node:tls';
import { dialOf, dialPlain, parseMix, runLoad } from '@meerkat/cli';
import { freePort } from '../../tests/support/ports.ts';
import { cpuMs, withDirectory, withEmptyServer } from '../shared/servers.mjs';
import { fixed, median, printTable, targetResult, whole } from '../shared/table.mjs';
import { alternate } from '../shared/targets.mjs';
import { clientOptions, createTlsFiles } from '../shared/tls-files.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */

/** @typedef {Record<string, number>} Figures */

const reads = {
  mix: parseMix('get'),
  depth: 50,
  payloadBytes: 100,
  keys: 1000,
  warmUpMs: 0,
  root: '/bench',
  multiOperations: 1,
  sessionTimeoutMs: 30_000,
  keep: true,
};
const warmUpHandshakes = 2000;
const measuredHandshakes = 1000;
const handshakesAtOnce = 8;
/** Plain and TLS reads alternate, because the speed of a shared machine changes within seconds. */
const pairsPerServer = 5;

/** @param {BenchSettings} settings */
export async function tlsSpeed(settings) {
  /** @type {Record<import('../shared/servers.mjs').Target, Figures[]>} */
  const rounds = { java: [], meerkat: [] };
  await withDirectory(settings.data, async (directory) => {
    const files = createTlsFiles(directory);
    for (const target of alternate(settings)) {
      rounds[target].push(...(await measureServer(target, files, settings)));
    }
  });
  report(rounds.java, rounds.meerkat, settings);
}

/**
 * @param {import('../shared/servers.mjs').Target} target
 * @param {import('../shared/tls-files.mjs').TlsFiles} files
 * @param {BenchSettings} settings
 * @returns {Promise<Figures[]>}
 */
async function measureServer(target, { config, user, clientConfiguration }, settings) {
  const port = await freePort();
  const options = { target, config: { ...config, secureClientPort: port } };
  return withEmptyServer(settings.data, options, async (server) => {
    const tls = clientOptions(user);
    await shakeHands(port, tls, warmUpHandshakes);
    const beforeMs = cpuMs(server);
    await shakeHands(port, tls, measuredHandshakes);
    const handshakes = (1000 * measuredHandshakes) / (cpuMs(server) - beforeMs);
    const dial = await dialOf(clientConfiguration);
    /** @param {number} seconds */
    const measurePair = async (seconds) => {
      const load = { ...settings, seconds };
      const [plain, plainCores] = await measureReads(server, server.port, dialPlain, load);
      const [secure, secureCores] = await measureReads(server, port, dial, load);
      const perCore = { plainPerCore: plain / plainCores, securePerCore: secure / secureCores };
      return { handshakes, plain, plainCores, secure, secureCores, ...perCore };
    };
    await measurePair(settings.warmUpSeconds);
    const pairs = [];
    while (pairs.length < pairsPerServer) pairs.push(await measurePair(settings.seconds));
    return pairs;
  });
}

/**
 * Returns the reads per second and the cores that the server used, including for connecting. If
 * Meerkat uses much less than one core, the generator is the bottleneck.
 * @param {ServerProcess} server
 * @param {number} port
 * @param {import('@meerkat/cli').Dial} dial
 * @param {BenchSettings} settings
 * @returns {Promise<[number, number]>}
 */
async function measureReads(server, port, dial, { connections, seconds }) {
  const load = { ...reads, connections, hosts: [{ host: '127.0.0.1', port }] };
  const beforeMs = cpuMs(server);
  const result = await runLoad({ ...load, durationMs: 1000 * seconds }, { dial });
  const failed = result.errorCount + result.requestsLost;
  if (failed > 0) throw new Error(`Cannot measure: ${failed} reads failed`);
  return [result.operationsPerSecond, (cpuMs(server) - beforeMs) / result.measuredMs];
}

/**
 * Makes full handshakes. The answer to `ruok` shows that the server accepted the certificate.
 * @param {number} port
 * @param {import('node:tls').ConnectionOptions} tls
 * @param {number} count
 */
async function shakeHands(port, tls, count) {
  let left = count;
  const work = async () => {
    while (left-- > 0) {
      const socket = connect({ port, host: '127.0.0.1', ...tls }).setNoDelay(true);
      socket.write('ruok');
      await once(socket, 'data', { signal: AbortSignal.timeout(30_000) });
      socket.destroy();
    }
  };
  await Promise.all(Array.from({ length: handshakesAtOnce }, work));
}

/**
 * @param {Figures[]} java
 * @param {Figures[]} ours
 * @param {BenchSettings} settings
 */
function report(java, ours, { connections, rounds, seconds }) {
  /** @type {(all: Figures[], name: string) => number} */
  const of = (all, name) => median(all.map((figures) => figures[name] ?? Number.NaN));
  /** @type {(name: string) => string[]} */
  const counts = (name) => [java, ours].map((all) => whole(of(all, name)));
  /** @type {(name: string) => string[]} */
  const cores = (name) => [java, ours].map((all) => fixed(of(all, name), 2));
  printTable(
    `TLS 1.2, P-256, client certificates: ${connections} connections with ${reads.depth} reads in ` +
      `flight, median of ${rounds * pairsPerServer} periods of ${seconds} s`,
    ['', 'Java (Netty)', 'Meerkat'],
    [
      ['TLS reads per second', ...counts('secure')],
      ['  cores used by the server', ...cores('secureCores')],
      ['plain reads per second', ...counts('plain')],
      ['  cores used by the server', ...cores('plainCores')],
      ['handshakes per processor second', ...counts('handshakes')],
    ],
  );
  /** @type {[string, number, number][]} */
  const ratios = [
    ['TLS reads to those of Java', of(ours, 'secure') / of(java, 'secure'), 4],
    ['TLS reads to plain reads', of(ours, 'secure') / of(ours, 'plain'), 0.5],
    ['  per processor second', of(ours, 'securePerCore') / of(ours, 'plainPerCore'), 0.5],
    ['handshakes to those of Java', of(ours, 'handshakes') / of(java, 'handshakes'), 3],
  ];
  printTable(
    'Ratios of Meerkat',
    ['', 'ratio', 'target', ''],
    ratios
      .filter(([, ratio]) => Number.isFinite(ratio))
      .map(([name, ratio, least]) => [name, fixed(ratio, 2), least, targetResult(ratio >= least)]),
  );
}
