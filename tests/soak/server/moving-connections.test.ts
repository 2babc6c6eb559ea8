import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import { connect, type ZooKeeper } from '@meerkat/client';
import { SocketStream } from '#packages/server/src/listener/socket-stream.ts';
import { peerTest } from '../../support/peers.ts';
import { type Settings, TlsServer, watchWorkers } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';

/* Plain connections in I/O threads. The server also has TLS, whose threads are separate. */

function start(t: TestContext, placement: string, settings: Settings = {}): Promise<TlsServer> {
  process.env.MEERKAT_PLACEMENT = placement;
  return TlsServer.start(t, { 'admin.enableServer': false, forceSync: 'no', ...settings });
}

async function session(t: TestContext, server: TlsServer): Promise<ZooKeeper> {
  const client = await connect(`127.0.0.1:${server.running.port}`, { sessionTimeoutMs: 40_000 });
  t.after(() => client.close());
  return client;
}

/** Counts how often a client loses its connection. */
function countLosses(client: ZooKeeper): () => number {
  let count = 0;
  client.onState(({ status }) => {
    if (status === 'disconnected') count += 1;
  });
  return () => count;
}

peerTest(
  'pipelined requests of all sizes are answered in order during 200 moves',
  ['openssl'],
  async (t) => {
    const server = await start(t, 'random', {
      ioThreads: 2,
      'client.portUnification': true,
      globalOutstandingLimit: 20,
    });
    const work = async (path: string): Promise<void> => {
      const client = await session(t, server);
      const losses = countLosses(client);
      await client.create(path, '');
      let writes = 0;
      const writeAndRead = async (length: number): Promise<void> => {
        const version = ++writes;
        const data = Buffer.alloc(length, `${path}:${version}`);
        const [, read] = await Promise.all([client.setData(path, data), client.getData(path)]);
        assert.equal(read.stat.version, version);
        assert.ok(data.equals(read.data ?? assert.fail()));
      };
      await until('enough connections have moved', async () => {
        await Promise.all([1, 100, 150_000, 7, 5000, 30].map(writeAndRead));
        return (await server.metric('meerkat_io_thread_moves')) >= 200;
      });
      assert.equal(losses(), 0);
    };
    await Promise.all(Array.from({ length: 16 }, (_, at) => work(`/${at}`)));
    assert.equal(await server.metric('meerkat_io_thread_failures'), 0);
  },
);

peerTest(
  'a killed thread costs its clients one reconnect, and other clients none',
  ['openssl'],
  async (t) => {
    const workers = watchWorkers(t);
    const server = await start(t, 'threads');
    const [plain, secure] = [await session(t, server), await server.session()];
    const losses = [plain, secure].map(countLosses);
    const untilMoves = (count: number) =>
      until(
        'the client has moved',
        async () => (await server.metric('meerkat_io_thread_moves')) === count,
      );
    await untilMoves(1);
    await plain.create('/mine', '', { mode: 'ephemeral' });
    // This plain client stays in the main thread.
    const lend = t.mock.getter(SocketStream.prototype, 'idleSocket', () => null);
    const bystander = await session(t, server);
    losses.push(countLosses(bystander));
    const read = (client: ZooKeeper) => Array.from({ length: 100 }, () => client.getData('/mine'));
    const interrupted = Promise.allSettled(read(plain));
    await Promise.all([workers.at(-1)?.terminate(), ...read(secure), ...read(bystander)]);
    await interrupted;
    lend.mock.restore();
    await untilMoves(3);
    for (const client of [plain, secure, bystander]) await client.getData('/mine');
    assert.deepEqual(
      losses.map((count) => count()),
      [1, 0, 0],
    );
    assert.equal(await server.metric('meerkat_io_thread_failures'), 1);
  },
);

peerTest('replies of a megabyte arrive intact during 20 moves', ['openssl'], async (t) => {
  const server = await start(t, 'random');
  const data = randomBytes(1_000_000);
  const clients = await Promise.all(Array.from({ length: 4 }, () => session(t, server)));
  const losses = clients.map(countLosses);
  await clients[0]?.create('/long', data);
  await until('enough connections have moved', async () => {
    const reads = [...clients, ...clients].map((client) => client.getData('/long'));
    for (const read of await Promise.all(reads)) assert.ok(data.equals(read.data ?? assert.fail()));
    return (await server.metric('meerkat_io_thread_moves')) >= 20;
  });
  assert.ok(losses.every((count) => count() === 0));
});
