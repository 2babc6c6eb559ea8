// Measures the slowest reads while a server does long work, beside the Java server.
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { copyData, createParent, createZnodes, withSession } from '../shared/large-tree.mjs';
import { measure } from '../shared/load.mjs';
import { RawSession } from '../shared/raw-session.mjs';
import { startEnsemble, startServer, untilAnswering, withDirectory } from '../shared/servers.mjs';
import { readUntil } from '../shared/steady-reads.mjs';
import { median, milliseconds, printTable, targetResult, whole } from '../shared/table.mjs';
import { alternate } from '../shared/targets.mjs';
import * as disturbances from './disturbances.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */
/** @typedef {import('../shared/servers.mjs').Target} Target */
/** @typedef {{ p99Us: number, p999Us: number, maxUs: number, durationMs: number }} Tail */
/** @typedef {{ name: string } & Record<Target, Tail>} TailRow */

/**
 * One round for one kind of server.
 * @typedef {object} Round
 * @property {Target} target
 * @property {BenchSettings} settings
 * @property {string} original a data directory with the large tree
 * @property {(name: string, tail: Tail) => void} record
 */

export const emptyFollower = 'the return of an empty follower';
const p999UsMax = 10_000;
const heap = '4g';
const frequentPurges = { 'autopurge.purgeInterval': '2s' };

/** @param {BenchSettings} settings */
export async function tail(settings) {
  const { head, rows } = tailTable(await measureTail(settings));
  const title = `1,000 reads per second, ${whole(settings.znodes)} znodes, median of ${settings.rounds} rounds`;
  printTable(title, head, rows);
}

/** @param {TailRow[]} measured */
function tailTable(measured) {
  return {
    head: [
      'reads during',
      'Java p99',
      'p99.9',
      'max',
      'Meerkat p99',
      'p99.9',
      'max',
      'p99.9 ≤ 10 ms',
    ],
    rows: measured.map(({ name, java, meerkat }) => [
      name,
      ...[java, meerkat].flatMap(({ p99Us, p999Us, maxUs }) =>
        [p99Us, p999Us, maxUs].map(milliseconds),
      ),
      Number.isNaN(meerkat.p999Us) ? '-' : targetResult(meerkat.p999Us <= p999UsMax),
    ]),
  };
}

/**
 * @param {BenchSettings} settings
 * @returns {Promise<TailRow[]>}
 */
export function measureTail(settings) {
  return withDirectory(settings.data, async (original) => {
    await fill(original, settings.znodes);
    /** @type {Record<string, Record<Target, Tail[]>>} */
    const tails = {};
    for (const target of alternate(settings)) {
      /** @type {Round['record']} */
      const record = (name, measured) => {
        console.error(
          `  ${name}: p99.9 ${milliseconds(measured.p999Us)} in ${whole(measured.durationMs)} ms`,
        );
        tails[name] ??= { java: [], meerkat: [] };
        tails[name][target].push(measured);
      };
      for (const part of [withLargeTree, withManySessions, withFollower]) {
        await withDirectory(settings.data, (directory) =>
          part(directory, { target, settings, original, record }),
        );
      }
    }
    return Object.entries(tails).map(([name, { java, meerkat }]) => ({
      name,
      java: medianOf(java),
      meerkat: medianOf(meerkat),
    }));
  });
}

/**
 * @param {string} dataDirectory
 * @param {number} znodes
 */
async function fill(dataDirectory, znodes) {
  const { path, children } = disturbances.wideParent;
  const server = await startServer({
    target: 'meerkat',
    dataDirectory,
    config: frequentPurges,
  });
  await withSession(server, (send) => createParent(send, path, children));
  await createZnodes(server, Math.max(1, znodes - children));
  await server.stop();
}

/**
 * @param {string} dataDirectory
 * @param {Round} round
 */
async function withLargeTree(dataDirectory, round) {
  const { target } = round;
  copyData(round.original, dataDirectory);
  const config = { snapCount: 500, ...(target === 'meerkat' && frequentPurges) };
  const nodeArguments = disturbances.collectOnSignal;
  const server = await startServer({ target, dataDirectory, config, heap, nodeArguments });
  await runTrials(server, round, {
    'no other work': disturbances.nothing,
    [`lists of ${whole(disturbances.wideParent.children)} children`]: disturbances.longLists,
    'a full collection': disturbances.fullCollection,
    'a purge of 1 GB': disturbances.purge,
    snapshots: disturbances.snapshots,
  });
  await server.stop();
}

/**
 * @param {string} dataDirectory
 * @param {Round} round
 */
async function withManySessions(dataDirectory, round) {
  const config = { maxSessionsPerAddress: 0 };
  const server = await startServer({ target: round.target, dataDirectory, config, heap });
  const name = `the expiry of ${whole(round.settings.sessions)} sessions`;
  await runTrials(server, round, { [name]: disturbances.expiry });
  await server.stop();
}

/**
 * Reads from a leader while it sends the whole tree to a follower.
 * @param {string} directory
 * @param {Round} round
 */
async function withFollower(directory, round) {
  for (const id of ['1', '2', '3']) copyData(round.original, join(directory, id));
  const members = await startEnsemble(round.target, directory, () => ({ initLimit: 60 }), { heap });
  const leader = await members.leader();
  const follower = await members.follower();
  await follower.kill();
  follower.wipe();
  await runTrials(leader, round, {
    [emptyFollower]: ({ readDuring }) => {
      follower.start();
      return readDuring(untilAnswering(follower, 100));
    },
  });
  await members.stop();
}

/**
 * @param {ServerProcess} server
 * @param {Round} round
 * @param {Record<string, (trial: import('./disturbances.mjs').Trial) => Promise<void>>} trials
 */
async function runTrials(server, { settings, record }, trials) {
  const warmUp = { mix: 'exists', connections: 5, depth: 1, keys: 10, warmUpSeconds: 0 };
  await measure({ ...warmUp, address: server.connectString, seconds: settings.warmUpSeconds });
  const sessions = Array.from({ length: 20 }, () => new RawSession(server.port, 40_000));
  await Promise.all(sessions.map((session) => session.connect()));
  const pings = setInterval(() => {
    for (const session of sessions) session.ping();
  }, 10_000);
  await readUntil(sessions, delay(1000 * settings.warmUpSeconds));
  for (const [name, trial] of Object.entries(trials)) {
    const readDuring = async (/** @type {Promise<unknown>} */ work) => {
      const startMs = performance.now();
      const latencies = await readUntil(sessions, work);
      record(name, {
        p99Us: latencies.percentileUs(99),
        p999Us: latencies.percentileUs(99.9),
        maxUs: latencies.maxUs,
        durationMs: performance.now() - startMs,
      });
    };
    await trial({ server, settings, readDuring });
  }
  clearInterval(pings);
  for (const session of sessions) session.close();
}

/** @param {Tail[]} tails */
function medianOf(tails) {
  const of = (/** @type {keyof Tail} */ key) => median(tails.map((measured) => measured[key]));
  return {
    p99Us: of('p99Us'),
    p999Us: of('p999Us'),
    maxUs: of('maxUs'),
    durationMs: of('durationMs'),
  };
}
