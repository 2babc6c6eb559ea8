// Compares write throughput and restart time with another build, in alternating rounds.
//
//   node bench/release.mjs <built checkout> [rounds]
import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { measure } from './load.mjs';
import { startEnsemble, startServer, withDirectory } from './servers.mjs';
import { fixed, median, printTable, whole } from './table.mjs';

const [checkout, rounds = '5'] = process.argv.slice(2);
if (checkout === undefined) throw new Error('Cannot compare: pass the path of a built checkout');
const builds = [meerkatPath, resolve(checkout, 'packages/cli/bin/meerkat.js')];
const load = { connections: 50, warmUpSeconds: 1, seconds: 2 };

/**
 * Returns the figures of one build, by name.
 * @param {string} executable
 * @param {string} directory
 * @param {string} stored a data directory to restart from
 */
async function figuresOf(executable, directory, stored) {
  /** @type {Map<string, number>} */
  const figures = new Map();
  /**
   * @param {string} name
   * @param {string} address
   * @param {{ kill(): Promise<void> }} servers
   */
  const measureWrites = async (name, address, servers) => {
    try {
      for (const depth of [1, 50]) {
        const { operationsPerSecond } = await measure({ ...load, mix: 'set', depth, address });
        figures.set(`${name}, setData, ${depth} at a time, 1/s`, operationsPerSecond);
      }
    } finally {
      await servers.kill();
    }
  };
  const options = { target: /** @type {const} */ ('meerkat'), executable };
  const server = await startServer({ ...options, dataDirectory: join(directory, 'alone') });
  await measureWrites('standalone', server.connectString, server);
  const ensemble = await startEnsemble('meerkat', directory, undefined, undefined, executable);
  await measureWrites('three members', ensemble.connectString, ensemble);
  const dataDirectory = join(directory, 'restart');
  cpSync(stored, dataDirectory, { recursive: true });
  const restarted = await startServer({ ...options, dataDirectory });
  await restarted.kill();
  return figures.set('restart, ms', restarted.startMs);
}

await withDirectory(tmpdir(), async (stored) => {
  // The other build writes the files, so that both can read them.
  const server = await startServer({
    target: 'meerkat',
    executable: builds[1],
    dataDirectory: stored,
  });
  await measure({ ...load, mix: 'create', depth: 50, address: server.connectString });
  const znodes = await server.monitored('zk_znode_count');
  await server.stop();
  /** @type {Map<string, number>[][]} */
  const results = [[], []];
  for (let round = 0; round < Number(rounds); round++) {
    for (const index of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const run = (/** @type {string} */ directory) =>
        figuresOf(builds[index] ?? '', directory, stored);
      results[index]?.push(await withDirectory(tmpdir(), run));
    }
  }
  const rows = [...(results[0]?.[0]?.keys() ?? [])].map((name) => {
    const [own = [], other = []] = results.map((runs) => runs.map((run) => run.get(name) ?? 0));
    const ratios = own.map((value, round) => value / (other[round] ?? 0));
    const range = `${fixed(Math.min(...ratios), 2)} to ${fixed(Math.max(...ratios), 2)}`;
    return [name, whole(median(own)), whole(median(other)), fixed(median(ratios), 2), range];
  });
  const title = `Median of ${rounds} rounds; a restart loads ${whole(znodes)} znodes`;
  printTable(title, ['work', 'this build', 'other build', 'ratio', 'range'], rows);
});
