// Measures the limits of the machine, and one client's write beside them.
import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { measure } from '../shared/load.mjs';
import { bodyBytes, withCannedServer } from '../shared/programs.mjs';
import { withDirectory, withEmptyServer } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { median } from '../shared/table.mjs';

const syncs = 2000;

/**
 * Returns requests per second of a server that does no work, and median times in µs.
 * @param {import('../run.mjs').BenchSettings} settings
 */
export function measureFloor(settings) {
  return withDirectory(settings.data, (directory) =>
    withCannedServer(directory, '-', (port) =>
      withEmptyServer(directory, {}, (server) =>
        compare(settings, directory, `127.0.0.1:${port}`, server.connectString),
      ),
    ),
  );
}

/**
 * @param {import('../run.mjs').BenchSettings} settings
 * @param {string} directory
 * @param {string} canned the address of the server that does no work
 * @param {string} meerkat the address of a standalone server
 */
async function compare(settings, directory, canned, meerkat) {
  const { seconds, connections } = settings;
  /**
   * @type {(address: string, mix: string, clients: number, depth?: number) => ReturnType<typeof
   * measure>}
   */
  const load = (address, mix, clients, depth = 1) =>
    measure({ address, mix, connections: clients, depth, seconds, warmUpSeconds: 1, keys: 10 });
  const subjects = [
    async () => (await load(canned, 'get', connections)).operationsPerSecond,
    async () => (await load(canned, 'get', connections, 50)).operationsPerSecond,
    () => Promise.resolve(syncUs(join(directory, 'log'))),
    async () => (await load(meerkat, 'get', 1)).p50Us,
    async () => (await load(meerkat, 'set', 1)).p50Us,
  ];
  const rounds = await alternateRounds(subjects, settings, (subject) => subject());
  const [single = 0, pipelined = 0, sync = 0, read = 0, write = 0] = rounds.map(median);
  return { perSecond: { single, pipelined }, us: { sync, read, write } };
}

/**
 * Returns the median time to add a record to a file whose blocks exist, and to sync it.
 * @param {string} path
 */
function syncUs(path) {
  const file = openSync(path, 'w');
  writeSync(file, new Uint8Array(syncs * bodyBytes));
  fdatasyncSync(file);
  const record = new Uint8Array(bodyBytes).fill(1);
  const times = Array.from({ length: syncs }, (_, i) => {
    const startMs = performance.now();
    writeSync(file, record, 0, bodyBytes, i * bodyBytes);
    fdatasyncSync(file);
    return (performance.now() - startMs) * 1000;
  });
  closeSync(file);
  return median(times);
}
