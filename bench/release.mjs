// Compares the restart and the throughput with another build, in alternating rounds. Exits with 1
// if this one has lost more than 10 %.
//
//   node bench/release.mjs [rounds] [built checkout]     default: the newest release
import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { buildRelease, releases } from '../tests/dist/support/releases.js';
import { createZnodes } from './large-tree.mjs';
import { measure } from './load.mjs';
import { startEnsemble, startServer, withDirectory } from './servers.mjs';
import { fixed, median, printTable, whole } from './table.mjs';

const [rounds = '12', checkout] = process.argv.slice(2);
if (!/^[1-9]\d*$/.test(rounds)) {
  throw new Error(`Cannot compare: the rounds are ${rounds}, expected a whole number from 1`);
}
const builds = [
  meerkatPath,
  checkout === undefined ? await newestRelease() : resolve(checkout, 'packages/cli/bin/meerkat.js'),
];
const znodes = 500_000;
const speedMin = 0.9;
const loads = [
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50 },
  { name: 'setData, one at a time', mix: 'set', depth: 1 },
];
/** @type {string[][]} */
const rows = [];

async function newestRelease() {
  const newest = releases.at(-1) ?? '';
  console.log(`The other build is the release ${newest}.`);
  return (await buildRelease(newest)).at(-1);
}

/**
 * Adds a row. The first two rounds warm up, and do not count.
 * @param {string} name
 * @param {'ms' | '1/s'} unit
 * @param {(build: number) => Promise<number>} run
 */
async function compare(name, unit, run) {
  /** @type {[number[], number[]]} */
  const [own, other] = [[], []];
  for (let round = -2; round < Number(rounds); round++) {
    for (const build of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const value = await run(build);
      if (round >= 0) (build === 0 ? own : other).push(value);
    }
  }
  const speeds = own.map((value, i) => (value / (other[i] ?? 0)) ** (unit === 'ms' ? -1 : 1));
  const range = `${fixed(Math.min(...speeds), 2)} to ${fixed(Math.max(...speeds), 2)}`;
  const isKept = median(speeds) >= speedMin;
  if (!isKept) process.exitCode = 1;
  const figures = [whole(median(own)), whole(median(other)), fixed(median(speeds), 2), range];
  rows.push([`${name}, ${unit}`, ...figures, isKept ? '' : 'lost']);
}

/**
 * @param {string} subject
 * @param {{ connectString: string, kill(): Promise<void> }[]} servers one of each build
 */
async function compareThroughput(subject, servers) {
  try {
    for (const { name, mix, depth } of loads) {
      const load = { mix, connections: 50, depth, warmUpSeconds: 0.3, seconds: 1 };
      await compare(`${subject}, ${name}`, '1/s', async (build) => {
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
  await compare(`restart with ${whole(znodes)} znodes`, 'ms', async (build) => {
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
printTable(`Median of ${rounds} rounds`, ['work', 'this', 'other', 'speed', 'range', ''], rows);
