// Measures the time without writes, the lost sessions and the time with two holders of a lock after
// faults, beside the newest release, ZooKeeper and etcd. Each trial has new members, in namespaces
// from which no other network can be reached.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { situations } from './failures/situations.mjs';
import { sessionTimeoutMs, systems, timeoutMs } from './failures/systems.mjs';
import { writeIntervalMs } from './failures/writers.mjs';
import { withDirectory } from './servers.mjs';
import { fixed, median, printTable } from './table.mjs';
import { turnsOf } from './turns.mjs';

/** @import { Situation } from './failures/situations.mjs' */
/** @import { System } from './failures/systems.mjs' */

/**
 * The time without writes is Infinity if the system has not recovered. The others are NaN for etcd.
 * @typedef {{ longestMs: number, sessionsLost: number, twoHoldersMs: number }} Figures
 */
/** @typedef {Figures & { situation: Situation, system: System }} Trial */

/** A system that takes no write for this long counts as not recovering. */
const limitMs = 30_000;
const trialPath = fileURLToPath(new URL('./failures/trial.mjs', import.meta.url));
const namespaces = [
  ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
  '--net',
  '--mount',
  '--pid',
  '--mount-proc',
  '--kill-child',
];
/** Without the user's other variables: etcd obeys those for proxies and its own. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => name.startsWith('ZOOKEEPER')),
  ),
  PATH: `${process.env.PATH}:/usr/sbin:/sbin`,
};

/** @param {import('./run.mjs').BenchSettings} settings */
export async function failures(settings) {
  const { data, rounds, only, logs } = settings;
  if (!Number.isInteger(rounds) || rounds < 1) {
    throw new Error(`Cannot measure: --rounds is ${rounds}, expected a whole number from 1`);
  }
  const rows = choose('--rows', situations, settings.rows);
  const columns = choose('--systems', systems, settings.systems ?? (only && [only]));
  checkMachine(rows);
  const versions = await Promise.all(
    columns.map(async ({ title, version }) => `${title} ${/\d[\w.]+/.exec(await version())?.[0]}`),
  );
  if (logs !== undefined) mkdirSync(logs, { recursive: true });
  /** @type {Trial[]} */
  const trials = [];
  for (let round = 1; round <= rounds; round++) {
    for (const situation of rows) {
      console.error(`round ${round} of ${rounds}: ${situation.title}`);
      for (const { subject: system } of turnsOf(columns, round - 1, round)) {
        const logPrefix = logs && join(logs, `${situation.name}-${system.name}-round${round}`);
        const order = { situation: situation.name, system: system.name, limitMs, logPrefix };
        const figures = await withDirectory(data, (directory) => run({ ...order, directory }));
        console.error(`  ${system.title}: ${cellOf(figures)}`);
        trials.push({ situation, system, ...figures });
      }
    }
  }
  const hasRatio = ['meerkat', 'etcd'].every((name) => columns.some((s) => s.name === name));
  const head = ['', ...versions, ...(hasRatio ? ['Meerkat / etcd'] : [])];
  printTable(
    `Three members with a timeout of ${timeoutMs / 1000} s, a write every ${writeIntervalMs} ms, ` +
      `sessions of ${sessionTimeoutMs / 1000} s. Longest time without a write at a healthy ` +
      `member, s / sessions lost / time with two holders of a lock, s. Median of ${rounds}`,
    head,
    rows.map((situation) => rowOf(trials, situation, columns, median)),
  );
  if (rounds === 1) return;
  printTable(
    `Worst of ${rounds}`,
    head,
    rows.map((situation) => rowOf(trials, situation, columns, (values) => Math.max(...values))),
  );
}

/**
 * @template {{ name: string }} T
 * @param {string} option
 * @param {T[]} all
 * @param {string[] | undefined} names
 */
function choose(option, all, names) {
  const known = all.map(({ name }) => name);
  if (names?.some((name) => !known.includes(name))) {
    throw new Error(
      `Cannot measure: ${option} is ${names.join(',')}, expected some of ${known.join(', ')}`,
    );
  }
  return all.filter(({ name }) => names?.includes(name) ?? true);
}

/** @param {Situation[]} rows */
function checkMachine(rows) {
  if (process.platform !== 'linux') {
    throw new Error('Cannot measure failures: only Linux has network namespaces');
  }
  const needed = ['unshare', 'nsenter', 'ip', 'nft', ...rows.flatMap((row) => row.programs ?? [])];
  const missing = needed.filter((program) => spawnSync(program, ['-V'], { env }).error);
  if (missing.length > 0) {
    throw new Error(
      `Cannot measure failures without ${missing.join(', ')}: run .ci/install-peers bench`,
    );
  }
  const { status, stderr } = spawnSync('unshare', [...namespaces, 'true'], { env });
  if (status !== 0) {
    throw new Error(
      `Cannot create namespaces (${String(stderr).trim()}): run as root, or allow user namespaces`,
    );
  }
}

/**
 * @param {import('./failures/trial.mjs').Order} order
 * @returns {Promise<Figures>}
 */
async function run(order) {
  const args = [...namespaces, process.execPath, trialPath, JSON.stringify(order)];
  const child = spawn('unshare', args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  if (child.exitCode !== 0) {
    throw new Error(
      `Cannot measure: the trial of ${order.system} in ${order.situation} has failed`,
    );
  }
  const { longestMs, harm } = /** @type {import('./failures/trial.mjs').Result} */ (
    JSON.parse(output)
  );
  const { sessionsLost = Number.NaN, twoHoldersMs = Number.NaN } = harm ?? {};
  return { longestMs: longestMs ?? Number.POSITIVE_INFINITY, sessionsLost, twoHoldersMs };
}

/**
 * @param {Trial[]} trials
 * @param {Situation} situation
 * @param {System[]} columns
 * @param {(values: number[]) => number} summarize the rounds
 */
function rowOf(trials, situation, columns, summarize) {
  const figuresOf = (/** @type {string} */ name) => {
    const own = trials.filter((t) => t.situation === situation && t.system.name === name);
    return {
      longestMs: summarize(own.map((trial) => trial.longestMs)),
      sessionsLost: summarize(own.map((trial) => trial.sessionsLost)),
      twoHoldersMs: summarize(own.map((trial) => trial.twoHoldersMs)),
    };
  };
  const ratio = ratioOf(figuresOf('meerkat').longestMs, figuresOf('etcd').longestMs);
  return [situation.title, ...columns.map(({ name }) => cellOf(figuresOf(name))), ratio];
}

/** @param {Figures} figures */
function cellOf({ longestMs, sessionsLost, twoHoldersMs }) {
  const twoHolders = twoHoldersMs === 0 ? '0' : fixed(twoHoldersMs / 1000, 2);
  return `${seconds(longestMs)} / ${fixed(sessionsLost, 0)} / ${twoHolders}`;
}

/**
 * If one system has not recovered, the limit gives a bound.
 * @param {number} ms
 * @param {number} baseMs
 */
function ratioOf(ms, baseMs) {
  const hundredths = (Math.min(ms, limitMs) / Math.min(baseMs, limitMs)) * 100;
  if (ms > limitMs) return baseMs > limitMs ? '-' : `> ${fixed(Math.floor(hundredths) / 100, 2)}`;
  if (baseMs > limitMs) return `< ${fixed(Math.ceil(hundredths) / 100, 2)}`;
  return fixed(hundredths / 100, 2);
}

/** @param {number} ms */
function seconds(ms) {
  return Number.isFinite(ms) ? fixed(ms / 1000, 2) : `> ${limitMs / 1000}`;
}
