// The loads of the benchmark of zones. Each client is in the zone of its member.
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import { connect } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { timesOf } from '../shared/process-times.mjs';
import { runSteadyLoad } from '../shared/programs.mjs';

/** @import { ZooKeeper } from '@meerkat/client' */
/** @import { AddressInfo, Socket } from 'node:net' */
/** @import { ZonedEnsemble, Zones } from './ensembles.mjs' */

/**
 * @typedef {object} Turn
 * @property {Zones} zones
 * @property {ZonedEnsemble} ensemble
 * @property {number} seconds
 */

const warmUpMs = 300;
/** The clients of each member that contend for the lock. */
const contendersPerMember = 2;

/**
 * Lets each connection send one write at a time. The first connection goes to a follower.
 * @param {Turn} turn
 * @param {number} connections
 */
export async function measureWrites({ zones, ensemble, seconds }, connections) {
  const { ports, members, tls } = ensemble;
  const load = { identity: tls?.cert ?? '-', connections, warmUpMs, seconds, ports };
  /** @type {number[]} */
  const usedMs = [];
  const speed = await runSteadyLoad(zones.directory, { ...load, mix: 'set' }, () => {
    const times = members.map(({ pid }) => timesOf(pid));
    usedMs.push(times.reduce((sum, { allMs, compilersMs }) => sum + allMs - compilersMs, 0));
  });
  const [firstMs = Number.NaN, lastMs = Number.NaN] = usedMs;
  return { ...speed, processorUs: (1000 * (lastMs - firstMs)) / seconds / speed.perSecond };
}

/**
 * Returns how often per second a lock changes hands, if each holder releases it at once.
 * @param {Turn} turn
 */
export function measureHandovers({ ensemble, seconds }) {
  return withClients(ensemble, contendersPerMember, async (clients) => {
    const startMs = performance.now() + warmUpMs;
    const endMs = startMs + 1000 * seconds;
    let count = 0;
    const contend = async (/** @type {ZooKeeper} */ zk) => {
      const mutex = new Mutex(zk, '/bench-lock');
      while (performance.now() < endMs) {
        const lock = await mutex.acquire();
        const nowMs = performance.now();
        if (nowMs >= startMs && nowMs < endMs) count++;
        await lock.release();
      }
    };
    await Promise.all(clients.map(contend));
    return count / seconds;
  });
}

/**
 * Lets a client write, and then tell a client of another member, which reads without a sync. All
 * pairs of members take turns. Returns how many reads there were, and how many missed the write.
 * @param {Turn} turn
 */
export function measureMisses({ zones, ensemble, seconds }) {
  const path = '/bench-told';
  return withClients(ensemble, 1, async (clients) => {
    const pairs = clients.flatMap((writer) =>
      clients.filter((other) => other !== writer).map((reader) => ({ writer, reader })),
    );
    const [sender, receiver] = await openLink(zones);
    await clients[0]?.create(path);
    await Promise.all(clients.map((zk) => zk.sync('/')));
    const counts = { reads: 0, misses: 0 };
    for (const endMs = performance.now() + 1000 * seconds; performance.now() < endMs;) {
      for (const { writer, reader } of pairs) {
        const { version } = await writer.setData(path, 'told');
        sender.write('!');
        await once(receiver, 'data');
        const { stat } = await reader.getData(path);
        counts.reads++;
        if (stat.version < version) counts.misses++;
      }
    }
    await clients[0]?.delete(path);
    sender.destroy();
    receiver.destroy();
    return counts;
  });
}

/**
 * Returns both ends of a connection between two zones.
 * @param {Zones} zones
 * @returns {Promise<[Socket, Socket]>}
 */
async function openLink(zones) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = /** @type {AddressInfo} */ (server.address());
  const sender = createConnection({ ...zones.across(port), noDelay: true });
  const [receiver] = /** @type {[Socket]} */ (await once(server, 'connection'));
  server.close();
  return [sender, receiver];
}

/**
 * @template T
 * @param {ZonedEnsemble} ensemble
 * @param {number} perMember
 * @param {(clients: ZooKeeper[]) => Promise<T>} use
 */
async function withClients({ ports, tls }, perMember, use) {
  const all = Array.from({ length: perMember }, () => ports).flat();
  const clients = await Promise.all(
    all.map((port) => connect(`127.0.0.1:${port}`, tls === undefined ? {} : { tls })),
  );
  try {
    return await use(clients);
  } finally {
    await Promise.all(clients.map((zk) => zk.close()));
  }
}
