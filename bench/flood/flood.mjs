// Measures how much one flooding client delays 20 others, on a single server and on a follower.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import { residentBytes, startEnsemble, startServer, withDirectory } from '../shared/servers.mjs';
import {
  median,
  megabytes,
  milliseconds,
  printTable,
  targetResult,
  whole,
} from '../shared/table.mjs';
import { floods } from './floods.mjs';

/** @import { Ensemble } from '../../tests/support/ensemble.ts' */
/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/** @typedef {import('@meerkat/client').ZooKeeper} ZooKeeper */

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */

/** @typedef {{ readUs: number, writeUs: number }} Latency */

/** @typedef {Latency & { perSecond: number, resident: number[] }} Round */

/** Time in which the server finishes the requests of the previous flood. */
const settleSeconds = 0.5;

/** @param {BenchSettings} settings */
export async function flood(settings) {
  const config = settings.quota === undefined ? {} : { fairServiceQuota: settings.quota };
  await withDirectory(settings.data, async (directory) => {
    /** @param {string} name */
    const start = (name) =>
      startServer({ target: 'meerkat', dataDirectory: join(directory, name), config });
    const [server, other] = await Promise.all([start('single'), start('other')]);
    /** @type {Ensemble | undefined} */
    let ensemble;
    try {
      await createZnodes(other);
      await measureAll('a single server', { server, other }, settings);
      await server.stop();
      ensemble = await startEnsemble('meerkat', directory, () => config);
      const follower = await ensemble.follower();
      await measureAll('a follower', { server: follower, other }, settings);
    } finally {
      await Promise.all([server.stop(), other.stop(), ensemble?.stop()]);
    }
  });
}

/**
 * Each flood is also sent to an unrelated server. The delay during that control comes from sharing
 * processors and the disk, and no rule of the measured server can prevent it.
 * @param {string} title
 * @param {{ server: ServerProcess, other: ServerProcess }} servers
 * @param {BenchSettings} settings
 */
async function measureAll(title, { server, other }, settings) {
  await createZnodes(server);
  const clients = await Promise.all(
    Array.from({ length: 20 }, () => connect(server.connectString)),
  );
  const names = settings.floods ?? floods.map((each) => each.name);
  const results = names.flatMap((name) =>
    [server, other].map((target) => ({ name, target, rounds: /** @type {Round[]} */ ([]) })),
  );
  // A light client that asks every millisecond makes the other server slow the flood down in the
  // same way.
  const bystander = await connect(other.connectString);
  const quietRounds = [];
  // While servers and clients are being compiled, the base is up to ten times too high.
  for (const { name, target } of results)
    await measureFlood(name, target, clients, { ...settings, seconds: 1 });
  for (let round = 0; round < settings.rounds; round++) {
    for (const { name, target, rounds } of results) {
      await measureLatency(clients, settleSeconds);
      quietRounds.push(await measureLatency(clients, settings.seconds / 2));
      const timer = target === other ? setInterval(() => void bystander.exists('/'), 1) : undefined;
      rounds.push(await measureFlood(name, target, clients, settings));
      clearInterval(timer);
    }
  }
  const quiet = medianLatency(quietRounds);
  const rows = [
    ['none', '', milliseconds(quiet.readUs), '', milliseconds(quiet.writeUs), '', '', ''],
    ...results.map(({ name, target, rounds }) => [
      target === server ? name : '  to another server',
      ...cellsOf(rounds, quiet),
    ]),
  ];
  await Promise.all([...clients, bystander].map((client) => client.close()));
  printTable(
    `Latency of 20 clients of ${title} during ${settings.seconds} s of a flood, median of ${settings.rounds} rounds`,
    ['flood', 'its requests/s', 'p99 reads', '', 'p99 writes', '', 'under 2 x', 'resident memory'],
    rows,
  );
}

/**
 * @param {readonly Round[]} rounds
 * @param {Latency} quiet
 */
function cellsOf(rounds, quiet) {
  const { readUs, writeUs } = medianLatency(rounds);
  const perSecond = median(rounds.map((round) => round.perSecond));
  const [reads, writes] = [readUs / quiet.readUs, writeUs / quiet.writeUs];
  return [
    perSecond < 100 ? perSecond.toFixed(1) : whole(perSecond),
    milliseconds(readUs),
    `${reads.toFixed(1)} x`,
    milliseconds(writeUs),
    `${writes.toFixed(1)} x`,
    targetResult(reads <= 2 && writes <= 2),
    rounds.at(-1)?.resident.map(megabytes).join(' to ') ?? '',
  ];
}

/** @param {readonly Latency[]} rounds */
function medianLatency(rounds) {
  return {
    readUs: median(rounds.map(({ readUs }) => readUs)),
    writeUs: median(rounds.map(({ writeUs }) => writeUs)),
  };
}

/**
 * @param {string} name
 * @param {ServerProcess} server
 * @param {readonly ZooKeeper[]} clients
 * @param {BenchSettings} settings
 */
async function measureFlood(name, server, clients, { seconds, warmUpSeconds }) {
  const flooder = fork(new URL('./flooder.mjs', import.meta.url), [`${server.port}`, name]);
  const countAnswers = async () => {
    flooder.send('count');
    return Number((await once(flooder, 'message'))[0]);
  };
  await measureLatency(clients, warmUpSeconds);
  const bytesBefore = residentBytes(server);
  const answersBefore = await countAnswers();
  const latency = await measureLatency(clients, seconds);
  const perSecond = ((await countAnswers()) - answersBefore) / seconds;
  const resident = [bytesBefore, residentBytes(server)];
  flooder.disconnect();
  await once(flooder, 'exit');
  return { ...latency, perSecond, resident };
}

/**
 * Returns the p99 of reads and writes. Five clients write and the others read, each every 10 ms.
 * They do not wait for answers, so a pause of the server counts for all requests that it delays.
 *
 * @param {readonly ZooKeeper[]} clients
 * @param {number} seconds
 */
async function measureLatency(clients, seconds) {
  const endMs = performance.now() + seconds * 1000;
  const data = new Uint8Array(100);
  /** @param {() => Promise<unknown>} call */
  const repeat = async (call) => {
    const latencies = [];
    while (performance.now() < endMs) {
      await delay(5 + Math.random() * 10);
      const startMs = performance.now();
      latencies.push(call().then(() => (performance.now() - startMs) * 1000));
    }
    return Promise.all(latencies);
  };
  const [writes, reads] = await Promise.all([
    Promise.all(clients.slice(0, 5).map((zk) => repeat(() => zk.setData('/normal', data)))),
    Promise.all(clients.slice(5).map((zk) => repeat(() => zk.getData('/normal')))),
  ]);
  return { readUs: p99(reads.flat()), writeUs: p99(writes.flat()) };
}

/** @param {number[]} values */
function p99(values) {
  return values.sort((a, b) => a - b)[Math.floor(values.length * 0.99)] ?? Number.NaN;
}

/** `/list` gets 50,000 children. @param {ServerProcess} server */
async function createZnodes(server) {
  const zk = await connect(server.connectString);
  for (const path of ['/normal', '/flood', '/list']) await zk.create(path);
  for (let first = 0; first < 50_000; first += 1000) {
    await zk.multi(
      Array.from({ length: 1000 }, (_, i) => ({ op: 'create', path: `/list/child-${first + i}` })),
    );
  }
  await zk.close();
}
