import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { peerTest } from '../../support/peers.ts';
import { pki, TlsServer } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';
import { WireClient } from '../../support/wire-client.ts';

/* A client that does not read, in each place where its socket can be. */

const settings = {
  'admin.enableServer': false,
  forceSync: 'no',
  // The client sends no pings.
  minSessionTimeout: 600_000,
  maxSessionTimeout: 600_000,
};
const path = `/${'x'.repeat(50_000)}`;
const addPersistentWatch: operations.Operation = [
  OpCode.addWatch,
  (writer) => {
    writer.writeString(path);
    writer.writeInt(0);
  },
];

for (const kind of ['local', 'lent', 'TLS'] as const) {
  peerTest(`a ${kind} client that does not read its events is cut`, ['openssl'], async (t) => {
    const { server, writer, untilInThreads } = await startPausedWatcher(t, kind, 2_000_000);
    // 30 MB, because the buffers of the kernel take some megabytes first.
    await change(writer, 600);
    await server.untilLogged(/it has not read \d+ bytes/);
    await writer.close();
    await untilInThreads(0);
  });

  peerTest(`a stopping server sends a ${kind} client its unsent bytes`, ['openssl'], async (t) => {
    const { server, writer, watcher } = await startPausedWatcher(t, kind, 20_000_000);
    await change(writer, 120);
    const closed = server.running.close();
    await writer.connection.untilClosed();
    watcher.connection.resume();
    for (let i = 0; i < 120; i++) assert.equal((await watcher.connection.next()).kind, 'event');
    await closed;
  });
}

/** Causes events of 50 KB each. */
async function change(writer: WireClient, count: number): Promise<void> {
  for (let done = 0; done < count; done += 10)
    await writer.succeed(...Array.from({ length: 10 }, () => operations.setData(path, '')));
}

async function startPausedWatcher(
  t: TestContext,
  kind: 'local' | 'lent' | 'TLS',
  unsentBytesMax: number,
) {
  process.env.MEERKAT_PLACEMENT = 'threads';
  const server = await TlsServer.start(
    t,
    { ...settings, ioThreads: kind === 'local' ? 0 : 1 },
    { unsentBytesMax },
  );
  const untilInThreads = (count: number) =>
    until(
      `the threads have ${count} connections`,
      async () => (await server.metric('meerkat_io_thread_connections')) === count,
    );
  const writer = await WireClient.open(server.running.port);
  const watcher = await (kind === 'TLS'
    ? WireClient.open(server.tlsPort, [], { ...pki().alice.tls, ca: pki().authority.cert })
    : WireClient.open(server.running.port));
  t.after(() => watcher.connection.destroy());
  await writer.succeed(operations.create(path));
  await watcher.succeed(addPersistentWatch);
  await untilInThreads(kind === 'local' ? 0 : 2);
  watcher.connection.pause();
  return { server, writer, watcher, untilInThreads };
}
