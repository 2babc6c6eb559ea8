// Measures the cost of history for writes: authors, the changes for watches, and the archiver.
import { execFileSync, spawn } from 'node:child_process';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { measure } from './load.mjs';
import { withEmptyServer } from './servers.mjs';
import { fixed, median, printTable } from './table.mjs';
import { compareWrites } from './write-cost.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

const off = { watchReplay: 'off', 'history.authors': 'off' };

const variants = [
  { name: 'none', config: off, isBase: true },
  { name: 'authors, replay', config: {} },
  { name: 'authors, replay, archiver', config: {}, startCompanion: startArchiver },
  { name: 'none (control)', config: off, isBase: true },
];

/** @param {import('./run.mjs').BenchSettings} settings */
export async function writePath(settings) {
  for (const mix of /** @type {const} */ (['set', 'create'])) {
    await compareWrites(
      { feature: 'history', variants, mix, depth: 50, lossPercentMax: 2 },
      settings,
    );
  }
}

/**
 * Measures the tail of the latency in alternating rounds, because stopped servers would distort it.
 * @param {import('./run.mjs').BenchSettings} settings
 */
export async function writeTail({ data, rounds, connections, warmUpSeconds, seconds, generator }) {
  const load = { mix: 'set', depth: 50, connections, warmUpSeconds, seconds };
  const results = variants.map((variant) => ({
    ...variant,
    tailsUs: /** @type {number[]} */ ([]),
  }));
  for (let round = 0; round < rounds; round++) {
    for (const { config, startCompanion, tailsUs } of results) {
      await withEmptyServer(data, { config }, async (server) => {
        const archiver = startCompanion?.(server);
        try {
          tailsUs.push(
            (await measure({ ...load, address: server.connectString }, generator)).p999Us,
          );
        } finally {
          archiver?.kill('SIGKILL');
        }
      });
    }
  }
  printTable(
    `p99.9 of pipelined set, median of ${rounds} rounds; target: within the noise of the controls`,
    ['history', 'ms'],
    results.map(({ name, tailsUs }) => [name, fixed(median(tailsUs) / 1000, 1)]),
  );
}

/** @param {ServerProcess} server */
function startArchiver({ dataDirectory, connectString: address }) {
  const init = ['init', dataDirectory, '--server', address, '--store', `${dataDirectory}-store`];
  execFileSync(process.execPath, [meerkatPath, 'backup', ...init]);
  // A short interval spreads its work over all windows.
  const run = ['run', dataDirectory, '--interval', '1s'];
  return spawn(process.execPath, [meerkatPath, 'backup', ...run], { stdio: 'ignore' });
}
