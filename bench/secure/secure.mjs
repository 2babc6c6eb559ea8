// Compares the ensemble of `meerkat init` with ZooKeeper and etcd, and writes the figures into
// docs/internals/performance.md. Linux only.
import { buildEtcd } from '../shared/etcd.mjs';
import { describeMachine, writeBlocks } from '../shared/pages.mjs';
import { timesOf } from '../shared/process-times.mjs';
import { compile } from '../shared/programs.mjs';
import { withDirectory } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { fixed, formatTable, median, rounded, whole } from '../shared/table.mjs';
import { createFolder, systems } from './systems.mjs';

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */
/** @typedef {import('./systems.mjs').System} System */
/** @typedef {keyof typeof systems} Name */
/** @typedef {{ perSecond: number, us: number }} Speed */
/** @typedef {Record<'get' | 'set', Partial<Record<Name, Speed>>>} Speeds */

/** @type {Name[]} */
const compared = ['java', 'etcd', 'meerkat'];
/** @type {Name[]} */
const allNames = [...compared, 'plain', 'floor'];
const titles = ['Reads per second', 'Writes per second', 'µs per read', 'µs per write'];

/** The defaults. A round then spans one upload of the backup. */
export const secureTimes = { seconds: 10, warmUpSeconds: 20 };

/** @param {BenchSettings} settings */
export async function secure(settings) {
  const names = allNames.filter((name) => settings.systems?.includes(name) ?? true);
  const etcd = names.includes('etcd') ? `, etcd ${await buildEtcd()}` : '';
  const speeds = await withDirectory(settings.data, async (directory) => {
    compile('load', directory);
    return withSystems(names, await createFolder(directory), async (running) => ({
      get: await compare(running, 'get', settings),
      set: await compare(
        running.filter(([name]) => name !== 'floor'),
        'set',
        settings,
      ),
    }));
  });
  const machine = describeMachine() + etcd;
  const method = `Measured on ${new Date().toISOString().slice(0, 10)} with ${settings.connections} connections, on
${machine}:

\`\`\`sh
npm run bench -- ${process.argv.slice(2).join(' ')}
\`\`\``;
  console.log(`\n${method}\n\n${tableWithRatios(speeds)}\n\n${tableOfCosts(speeds)}\n`);
  if (names.length < allNames.length || settings.warmUpSeconds === 0) return;
  writeBlocks('docs/internals/performance.md', { secure: `${method}\n\n${summaryOf(speeds)}` });
}

/**
 * Starts the systems one after the other. Those that are not measured stay idle.
 * @template T
 * @param {Name[]} names
 * @param {string} folder
 * @param {(running: [Name, System][]) => Promise<T>} use
 * @returns {Promise<T>}
 */
function withSystems([name, ...others], folder, use) {
  if (name === undefined) return use([]);
  return systems[name](folder, (system) =>
    withSystems(others, folder, (rest) => use([[name, system], ...rest])),
  );
}

/**
 * @param {[Name, System][]} running
 * @param {keyof Speeds} mix
 * @param {BenchSettings} settings
 */
async function compare(running, mix, settings) {
  const results = await alternateRounds(running, settings, async ([name, system], round) => {
    /** @type {{ timeMs: number, usedMs: number }[]} */
    const samples = [];
    const { connections, seconds } = round;
    const perSecond = await system.measure({ mix, connections, seconds }, () => {
      const usedMs = system.members.reduce((sum, { pid }) => sum + usedMsOf(pid), 0);
      samples.push({ timeMs: performance.now(), usedMs });
    });
    const [first, last] = [samples[0], samples.slice(1).at(-1)];
    if (!first || !last)
      throw new Error('Cannot measure: the load has not reported its start and end');
    const us = (1e6 * (last.usedMs - first.usedMs)) / (last.timeMs - first.timeMs) / perSecond;
    console.error(`${mix}, ${name}: ${whole(perSecond)} per second, ${whole(us)} µs`);
    return { perSecond, us };
  });
  const medians = results.map((rounds) => ({
    perSecond: median(rounds.map(({ perSecond }) => perSecond)),
    us: median(rounds.map(({ us }) => us)),
  }));
  return Object.fromEntries(running.map(([name], index) => [name, medians[index]]));
}

/**
 * Java's compilers are left out, because a server that runs for days has finished compiling.
 * @param {number | undefined} pid
 */
function usedMsOf(pid) {
  const { allMs, compilersMs } = timesOf(pid);
  return allMs - compilersMs;
}

/** @param {Speeds} speeds */
function summaryOf(speeds) {
  const [read, write, floor] = [speeds.get.plain, speeds.set.plain, speeds.get.floor].map((speed) =>
    rounded(speed?.us ?? Number.NaN),
  );
  return `${roundedTable(speeds, titles)}

Without TLS, audit and backup, Meerkat needs ${read} µs for a read and ${write} µs for a write. A server in C with OpenSSL needs ${floor} µs for a fixed reply.`;
}

/**
 * @param {Speeds} speeds
 * @param {string[]} labels of the first rows of `figuresOf`; the others are left out
 */
function roundedTable(speeds, labels) {
  const figures = figuresOf(speeds);
  const rows = labels.map((label, index) => [label, ...(figures[index] ?? []).map(rounded)]);
  return formatTable(['', 'ZooKeeper', 'etcd', 'Meerkat'], rows);
}

/** @param {Speeds} speeds */
function tableWithRatios(speeds) {
  const rows = figuresOf(speeds).map(([java = 0, etcd = 0, meerkat = 0], index) => [
    titles[index] ?? '',
    ...[java, etcd, meerkat].map(whole),
    ...[java, etcd].map((other) => fixed(meerkat / other, 2)),
  ]);
  const head = ['', 'ZooKeeper', 'etcd', 'Meerkat', 'Meerkat / ZooKeeper', 'Meerkat / etcd'];
  return formatTable(head, rows);
}

/** @param {Speeds} speeds */
function tableOfCosts({ get, set }) {
  /** @type {[string, Speeds['get'], Name][]} */
  const others = [
    ['a read without TLS, audit and backup', get, 'plain'],
    ['a write without them', set, 'plain'],
    ['a fixed reply from C with OpenSSL', get, 'floor'],
  ];
  const rows = others.map(([label, speeds, name]) => {
    const [own = Number.NaN, other = Number.NaN] = [speeds.meerkat?.us, speeds[name]?.us];
    return [label, fixed(other, 1), fixed(own / other, 2)];
  });
  return formatTable(['Processor time of', 'µs', 'Secure Meerkat / that'], rows);
}

/**
 * Returns four rows: the rates of reads and writes, and then their processor times.
 * @param {Speeds} speeds
 */
function figuresOf({ get, set }) {
  return /** @type {const} */ (['perSecond', 'us']).flatMap((key) =>
    [get, set].map((speeds) => compared.map((name) => speeds[name]?.[key] ?? Number.NaN)),
  );
}
