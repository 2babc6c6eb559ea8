// Compares the restart and the throughput with another build, in alternating rounds.
//
//   node bench/release.mjs <built checkout> [rounds]
import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { createZnodes } from './large-tree.mjs';
import { measure } from './load.mjs';
import { startEnsemble, startServer, withDirectory } from './servers.mjs';
import { fixed, median, printTable, whole } from './table.mjs';

const [checkout, rounds = '12'] = process.argv.slice(2);
if (checkout === undefined) throw new Error('Cannot compare: pass the path of a built checkout');
const builds = [meerkatPath, resolve(checkout, 'packages/cli/bin/meerkat.js')];
const znodes = 500_000;
/** @type {string[][]} */
const rows = [];

/**
 * Adds a row. The first round warms up, and does not count.
 * @param {string} name
 * @param {(build: number) => Promise<number>} run
 */
async function compare(name, run) {
  /** @type {[number[], number[]]} */
  const [own, other] = [[], []];
  for (let round = 0; round <= Number(rounds); round++) {
    for (const build of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const value = await run(build);
      if (round > 0) (build === 0 ? own : other).push(value);
    }
  }
  const ratios = own.map((value, round) => value / (other[round] ?? 0));
  const range = `${fixed(Math.min(...ratios), 2)} to ${fixed(Math.max(...ratios), 2)}`;
  rows.push([name, whole(median(own)), whole(median(other)), fixed(median(ratios), 2), range]);
}

/**
 * @param {string} name
 * @param {{ connectString: string, kill(): Promise<void> }[]} servers one of each build
 */
async function compareThroughput(name, servers) {
  try {
    for (const mix of ['get', 'set']) {
      const load = { mix, connections: 50, depth: 50, warmUpSeconds: 0.3, seconds: 1 };
      await compare(`${name}, pipelined ${mix}Data, 1/s`, async (build) => {
        const address = servers[build]?.connectString ?? '';
        return (await measure({ ...load, address })).operationsPerSecond;
      });
    }
  } finally {
    for (const server of servers) await server.kill();
  }
}

await withDirectory(tmpdir(), async (directory) => {
  /** @type {(name: string, build: number) => ReturnType<typeof startServer>} */
  const start = (name, build) => {
    const dataDirectory = join(directory, `${name}-${build}`);
    return startServer({ target: 'meerkat', executable: builds[build], dataDirectory });
  };
  // The other build writes the files, so that both can read them.
  const writer = await start('restart', 1);
  await createZnodes(writer, znodes);
  await writer.stop();
  cpSync(join(directory, 'restart-1'), join(directory, 'restart-0'), { recursive: true });
  await compare(`restart with ${whole(znodes)} znodes, ms`, async (build) => {
    const server = await start('restart', build);
    await server.kill();
    return server.startMs;
  });
  await compareThroughput('standalone', [await start('alone', 0), await start('alone', 1)]);
  const ensembles = [];
  for (const [build, executable] of builds.entries()) {
    const folder = join(directory, `ensemble-${build}`);
    ensembles.push(await startEnsemble('meerkat', folder, undefined, undefined, executable));
  }
  await compareThroughput('three members', ensembles);
});
printTable(`Median of ${rounds} rounds`, ['work', 'this', 'other', 'ratio', 'range'], rows);
