import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { BroadcastChannel } from 'node:worker_threads';
import { serverLimits } from '#packages/server/src/base/limits.ts';
import { IoThread } from '#packages/server/src/threads/io-thread.ts';
import type { ProgramTypes } from '#packages/server/src/threads/records.ts';
import { peerTest } from '../../support/peers.ts';
import { pki, putFile, TlsServer } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';
import { ConnectionClosedError, type HandshakeOptions, RawConnection } from '../../support/wire.ts';

/* The limits of connections while I/O threads are stuck, before they are replaced. */

/** Runs in each thread. A message stops the thread, which counts itself in the message. */
const stopper = `
  const channel = new BroadcastChannel('stop');
  channel.unref();
  channel.onmessage = ({ data }) => {
    Atomics.add(data, 0, 1);
    Atomics.wait(data, 1, 0);
  };`;
process.env.NODE_OPTIONS = `--require ${JSON.stringify(putFile(stopper))}`;
process.env.MEERKAT_PLACEMENT = 'threads';

/** Takes the checks of the threads from the clock, so that none is replaced during a test. */
function controlThreads(t: TestContext) {
  const check = Reflect.get(IoThread.prototype, 'onTimer');
  const { mock } = t.mock.method(IoThread.prototype, 'onTimer', () => {});
  const threads = () => [...new Set(mock.calls.map((call) => call.this as IoThread<ProgramTypes>))];
  const stop = async (): Promise<void> => {
    const stopped = new Int32Array(new SharedArrayBuffer(8));
    const channel = new BroadcastChannel('stop');
    channel.postMessage(stopped);
    channel.close();
    await until('the threads are stuck', () => Atomics.load(stopped, 0) === threads().length);
    for (const thread of threads())
      for (let count = 0; count <= serverLimits.ioSuspectChecks; count++) check.call(thread);
  };
  return { stop, streamCount: () => threads().reduce((sum, one) => sum + one.streamCount, 0) };
}

for (const [kind, limit] of [
  ['lent', 'maxClientCnxns'],
  ['TLS', 'maxClientCnxns'],
  ['lent', 'maxCnxns'],
] as const) {
  peerTest(
    `${kind} clients of a stuck thread reconnect within ${limit}`,
    ['openssl'],
    async (t) => {
      const threads = controlThreads(t);
      const server = await TlsServer.start(t, {
        'admin.enableServer': false,
        maxSessionTimeout: 600_000,
        [limit]: 3,
      });
      const connect = async (options: HandshakeOptions = {}): Promise<RawConnection> => {
        const connection = await (kind === 'TLS'
          ? RawConnection.open(server.tlsPort, { ...pki().alice.tls, ca: pki().authority.cert })
          : RawConnection.open(server.running.port));
        t.after(() => connection.destroy());
        await connection.handshake({ timeoutMs: 600_000, ...options });
        return connection;
      };
      const old = [await connect(), await connect(), await connect()];
      await until('the clients are in a thread', () => threads.streamCount() === 3);
      await assert.rejects(connect(), ConnectionClosedError);
      await threads.stop();
      for (const connection of old) {
        connection.destroy();
        const { response } = await connect({ session: connection.credentials });
        assert.deepEqual(response, connection.response);
      }
      await assert.rejects(connect(), ConnectionClosedError);
      assert.equal(threads.streamCount(), 3);
    },
  );
}
