// Compares the restart and the throughput with the fastest other build. Exits with 1 if this one
// has lost more than 10 %. Each round starts new servers of all builds, and loads them in short
// turns.
//
//   node bench/release/release.mjs [--rows <pattern>] [rounds] [built checkout...]
//
// Without a checkout, it takes the newest release. `--rows` measures only the rows whose
// names match a regular expression, such as 'standalone, getData'.
import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parseMix, runLoad } from '@meerkat/cli';
import { buildRelease, newestRelease, shippedCommandIn } from '../../tests/support/releases.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { createFolder, startMembers, untilServing } from '../secure/systems.mjs';
import { createZnodes } from '../shared/large-tree.mjs';
import { startEnsemble, startServer, withDirectory } from '../shared/servers.mjs';
import { fixed, median, printTable, whole } from '../shared/table.mjs';
import { turnsOf } from '../shared/turns.mjs';

/** @typedef {Awaited<ReturnType<typeof untilServing>>} Dial */
/** @typedef {number[]} Round a figure for each build */
/** @typedef {{ ports: number[], dial?: Dial, kill(): Promise<unknown> }} Servers */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rows: { type: 'string', default: '' } },
});
const chosenRows = new RegExp(values.rows);
const [rounds = '12', ...checkouts] = positionals;
if (!/^[1-9]\d*$/.test(rounds)) {
  throw new Error(`Cannot compare: the rounds are ${rounds}, expected a whole number from 1`);
}
const names = checkouts.length > 0 ? checkouts : [newestRelease];
/** The command of this build, and then those of `names`. */
const builds = [meerkatPath];
for (const name of names) {
  const path = checkouts.length > 0 ? shippedCommandIn(resolve(name)) : null;
  builds.push(path ?? (await buildRelease()).at(-1) ?? '');
}
const indexes = [...builds.keys()];
const znodes = 500_000;
const restartRow = `restart with ${whole(znodes)} znodes`;
const speedMin = 0.9;
const loads = [
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50 },
  { name: 'getData, one at a time', mix: 'get', depth: 1 },
  { name: 'setData, one at a time', mix: 'set', depth: 1 },
  { name: 'getData, one client', mix: 'get', depth: 1, connections: 1 },
  { name: 'setData, one client', mix: 'set', depth: 1, connections: 1 },
];
const warmUpTurns = 5;
const measuredTurns = 8;
const turnOptions = {
  payloadBytes: 100,
  keys: 1000,
  warmUpMs: 50,
  durationMs: 150,
  root: '/bench',
  multiOperations: 1,
  sessionTimeoutMs: 30_000,
  keep: true,
};
/** @type {string[][]} */
const rows = [];

/**
 * @param {string} name
 * @param {'ms' | '1/s'} unit
 * @param {Round[]} results
 */
function addRow(name, unit, results) {
  const speedsBeside = (/** @type {number} */ build) =>
    results.map(([own = 0, ...others]) => {
      const other = others[build - 1] ?? 0;
      return unit === 'ms' ? other / own : own / other;
    });
  const [fastest = 1] = indexes
    .slice(1)
    .sort((a, b) => median(speedsBeside(a)) - median(speedsBeside(b)));
  const speeds = speedsBeside(fastest);
  const range = `${fixed(Math.min(...speeds), 2)} to ${fixed(Math.max(...speeds), 2)}`;
  const isKept = median(speeds) >= speedMin;
  if (!isKept) process.exitCode = 1;
  const figures = [0, fastest].map((build) => whole(median(results.map((all) => all[build] ?? 0))));
  rows.push([
    `${name}, ${unit}`,
    ...figures,
    names[fastest - 1] ?? '',
    fixed(median(speeds), 2),
    range,
    isKept ? '' : 'lost',
  ]);
}

/**
 * Returns each build's mean rate in one round. The speed of a shared machine changes within a
 * second, so the turns are short. The load runs here: a new process would spend a turn compiling.
 * @param {Servers[]} started by build
 * @param {(typeof loads)[number]} load
 * @param {number} round
 */
async function measureRound(started, { name, mix, depth, connections = 50 }, round) {
  const rates = builds.map(() => 0);
  // The turns are numbered from the round, so that the build which begins changes with it.
  const turns = turnsOf(indexes, round - warmUpTurns, round + measuredTurns);
  for (const { subject: build, round: turn } of turns) {
    const hosts = (started[build]?.ports ?? []).map((port) => ({ host: '127.0.0.1', port }));
    const { dial } = started[build] ?? {};
    const options = { ...turnOptions, hosts, mix: parseMix(mix), depth, connections };
    const result = await runLoad(options, dial ? { dial } : {});
    if (result.errorCount + result.connectionsLost > 0) {
      const cause = result.lastLoss || JSON.stringify(result.errors);
      throw new Error(`Cannot measure ${name} of ${builds[build]}: requests failed: ${cause}`);
    }
    if (turn >= round)
      rates[build] = (rates[build] ?? 0) + result.operationsPerSecond / measuredTurns;
  }
  if (!rates.includes(0)) return rates;
  throw new Error(`Cannot measure ${name} of ${builds[rates.indexOf(0)]}: no reply has arrived`);
}

/**
 * Two processes of one build differ by several percent for as long as they run, so each round
 * starts its own.
 * @param {string} subject
 * @param {(directory: string, executable: string | undefined) => Promise<Servers>} start
 */
async function compareThroughput(subject, start) {
  const series = loads
    .filter(({ name }) => chosenRows.test(`${subject}, ${name}`))
    .map((load) => ({ load, results: /** @type {Round[]} */ ([]) }));
  if (series.length === 0) return;
  for (let round = 0; round < Number(rounds); round++) {
    await withDirectory(tmpdir(), async (directory) => {
      /** @type {Servers[]} */
      const started = [];
      try {
        for (const { subject: build } of turnsOf(indexes, round, round + 1)) {
          started[build] = await start(join(directory, `${build}`), builds[build]);
        }
        for (const { load, results } of series)
          results.push(await measureRound(started, load, round));
      } finally {
        for (const servers of Object.values(started)) await servers.kill();
      }
    });
  }
  for (const { load, results } of series) addRow(`${subject}, ${load.name}`, '1/s', results);
}

/** @param {string} directory */
async function compareRestart(directory) {
  const start = (/** @type {number} */ build) => {
    const dataDirectory = join(directory, `${build}`);
    return startServer({ target: 'meerkat', executable: builds[build], dataDirectory });
  };
  // The first other build writes the files, so that all can read them.
  const writer = await start(1);
  await createZnodes(writer, znodes);
  await writer.stop();
  for (const build of indexes.filter((index) => index !== 1)) {
    cpSync(join(directory, '1'), join(directory, `${build}`), { recursive: true });
  }
  /** @type {Round[]} */
  const results = [];
  // The first two rounds warm up, and do not count.
  for (const { subject: build, round } of turnsOf(indexes, -2, Number(rounds))) {
    const server = await start(build);
    await server.kill();
    if (round < 0) continue;
    results[round] ??= [];
    results[round][build] = server.startMs;
  }
  addRow(restartRow, 'ms', results);
}

if (chosenRows.test(restartRow)) await withDirectory(tmpdir(), compareRestart);
await compareThroughput('standalone', async (dataDirectory, executable) => {
  const server = await startServer({ target: 'meerkat', executable, dataDirectory });
  return { ports: [server.port], kill: () => server.kill() };
});
await compareThroughput('three members', async (directory, executable) => {
  const ensemble = await startEnsemble('meerkat', directory, undefined, { executable });
  return { ports: ensemble.members.map(({ port }) => port), kill: () => ensemble.kill() };
});
await compareThroughput('secure ensemble', async (directory, executable = meerkatPath) => {
  const folder = await createFolder(directory, executable);
  const { members, ports } = startMembers(folder, executable);
  const kill = () => Promise.all(members.map((member) => member.close()));
  try {
    return { ports, dial: await untilServing(members, { folder, ports }), kill };
  } catch (error) {
    await kill();
    throw error;
  }
});
if (rows.length === 0) throw new Error(`Cannot compare: no row matches --rows ${values.rows}`);
const head = ['work', 'this', 'fastest other', 'which is', 'speed', 'range', ''];
printTable(`Median of ${rounds} rounds`, head, rows);
