import { createConnection, createServer, type Socket } from 'node:net';

import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { connect, creatorAllAcl, readAcl, type ZooKeeper } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { listenOnLoopback } from '../ports.ts';
import { until } from '../until.ts';

/** The data of `/orders/config`. */
export const sampleConfig = {
  database: { host: 'db1.internal', poolSize: 20, timeoutMs: 2500 },
  checkout: { currency: 'EUR', expressLane: true },
  maintenance: null,
};

/** A client whose password is `secret`. */
export interface SampleClient {
  readonly zk: ZooKeeper;
  readonly id: string;
  /** Makes the client silent, without closing its session or the server's connection. */
  readonly vanish: () => Promise<void>;
}

/** Connects as `user` from `address`, which is one of the loopback network. */
export async function connectFrom(
  t: TestContext,
  server: string,
  address: string,
  user: string,
  sessionTimeoutMs = 60_000,
): Promise<SampleClient> {
  const [host = '', port] = server.split(':');
  const sockets: Socket[] = [];
  const relay = createServer({ noDelay: true }, (socket) => {
    const onward = createConnection({
      host,
      port: Number(port),
      localAddress: address,
      noDelay: true,
    });
    for (const end of [socket, onward]) end.unref().on('error', () => {});
    socket.pipe(onward).pipe(socket);
    sockets.push(socket);
  });
  const relayPort = await listenOnLoopback(relay.unref());
  const auth = [{ scheme: 'digest', auth: `${user}:secret` }];
  const zk = await connect(`127.0.0.1:${relayPort}`, { sessionTimeoutMs, auth });
  const vanish = () => {
    relay.close();
    for (const socket of sockets) socket.unpipe().resume();
    return zk.close({ keepSession: true });
  };
  t.after(vanish);
  return { zk, id: `0x${zk.sessionId.toString(16)}`, vanish };
}

/** Creates the tree of a small shop. Only the user of `zk` may read `/orders/secrets`. */
export async function createSampleTree(zk: ZooKeeper): Promise<void> {
  const parents = 'persistent';
  const earlier = { ...sampleConfig, database: { ...sampleConfig.database, poolSize: 10 } };
  await zk.create('/orders');
  await zk.create('/orders/config', JSON.stringify(earlier), {
    acl: [...readAcl, ...creatorAllAcl],
  });
  await zk.create('/orders/secrets', 'hunter2', { acl: creatorAllAcl });
  await zk.create('/orders/routes', gzipSync('{"/cart":"checkout"}'));
  for (const path of [
    '/orders/flags/new-cart',
    '/orders/flags/gift-cards',
    '/orders/offset',
    '/orders/workers',
    '/kafka/brokers',
    '/kafka/config',
    '/clickhouse/tables',
    '/solr/collections',
  ]) {
    await zk.create(path, '', { parents });
  }
  await zk.setData('/orders/config', JSON.stringify(sampleConfig));
}

/** Creates `path` with the children `task-000000`, `task-000001` and so on. */
export async function createTasks(zk: ZooKeeper, path: string, count: number): Promise<void> {
  await zk.create(path);
  for (let first = 0; first < count; first += 1000) {
    const numbers = Array.from({ length: 1000 }, (_, n) => String(first + n).padStart(6, '0'));
    await zk.multi(numbers.map((number) => ({ op: 'create', path: `${path}/task-${number}` })));
  }
}

/** Joins the queue of a mutex, and stays in it until the client is closed. */
export async function joinQueue(
  zk: ZooKeeper,
  path: string,
  data: string,
  layout: 'curator' | 'kazoo' = 'curator',
): Promise<void> {
  const acquired = new Mutex(zk, path, { data, layout }).acquire();
  const queued = until(
    `${data} is in the queue`,
    async () => (await zk.getEphemerals(path)).length > 0,
  );
  await Promise.race([acquired, queued]);
  await queued;
}
