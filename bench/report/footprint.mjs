// Measures the restart of both servers with the same large tree, and their resident memory.
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createZnodes } from '../shared/large-tree.mjs';
import { residentBytes, withDirectory, withServer } from '../shared/servers.mjs';
import { median, whole } from '../shared/table.mjs';

/** @typedef {import('../shared/servers.mjs').Target} Target */
/** @typedef {{ idleBytes: number, loadedBytes: number, restartMs: number }} Footprint */

/**
 * @param {import('../run.mjs').BenchSettings} settings
 * @returns {Promise<Record<Target, Footprint>>}
 */
export function measureFootprint({ data, znodes, rounds }) {
  return withDirectory(data, async (directory) => {
    const dataDirectory = join(directory, 'data');
    await withServer({ target: 'meerkat', dataDirectory }, (server) =>
      createZnodes(server, znodes),
    );
    const restarts = await measureRestarts(dataDirectory, ['meerkat', 'java'], rounds);
    const footprintOf = async (/** @type {Target} */ target) => {
      const idle = await startOnce(target, join(directory, target));
      return { idleBytes: idle.residentBytes, ...restarts[target] };
    };
    return { java: await footprintOf('java'), meerkat: await footprintOf('meerkat') };
  });
}

/**
 * Starts the servers in turn from copies of one directory. Returns medians.
 * @param {string} dataDirectory
 * @param {readonly Target[]} targets
 * @param {number} rounds
 */
async function measureRestarts(dataDirectory, targets, rounds) {
  /** @type {Record<Target, Awaited<ReturnType<typeof startOnce>>[]>} */
  const starts = { java: [], meerkat: [] };
  const copy = `${dataDirectory}-copy`;
  for (let round = 0; round < rounds; round++) {
    for (const target of targets) {
      // The socket of the directory lock cannot be copied.
      cpSync(dataDirectory, copy, {
        recursive: true,
        filter: (path) => !path.includes('meerkat.lock'),
      });
      // Otherwise the server's first write would wait for the copy.
      execFileSync('sync');
      const start = await startOnce(target, copy);
      console.error(`restart of ${target}: ${whole(start.startMs)} ms`);
      starts[target].push(start);
      rmSync(copy, { recursive: true });
    }
  }
  const mediansOf = (/** @type {Target} */ target) => ({
    restartMs: median(starts[target].map((start) => start.startMs)),
    loadedBytes: median(starts[target].map((start) => start.residentBytes)),
  });
  return { java: mediansOf('java'), meerkat: mediansOf('meerkat') };
}

/**
 * @param {Target} target
 * @param {string} dataDirectory
 */
function startOnce(target, dataDirectory) {
  return withServer({ target, dataDirectory, heap: '4g' }, (server) => ({
    startMs: server.startMs,
    residentBytes: residentBytes(server),
  }));
}
