import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { connect, TLSSocket } from 'node:tls';
import { serverLimits } from '#packages/server/src/base/limits.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { ask, pki, putFile, TlsServer, watchWorkers } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';

/* TLS with no I/O thread, with several, and with failing ones. The other files use one. */

for (const ioThreads of [0, 2]) {
  peerTest(
    `with ioThreads=${ioThreads}, every new connection sees a reload`,
    ['openssl'],
    async (t) => {
      const { authority } = pki();
      const bob = authority.issue('bob');
      const path = authority.revocationList();
      const server = await TlsServer.start(t, { ioThreads, 'ssl.crlFile': path });
      assert.equal(await server.metric('meerkat_io_threads'), ioThreads);
      await server.admits(bob.tls);
      authority.revoke(bob);
      putFile(readFileSync(authority.revocationList()), path);
      await server.untilLogged(/reloaded the revocation lists/);
      for (let count = 0; count < 3; count++) {
        await server.refuses(bob.tls, /is revoked/);
        // The session stays open, so the next client goes to another thread.
        assert.match(JSON.stringify(await (await server.session()).whoAmI()), /CN=alice/);
      }
      assert.equal(await server.metric('unsuccessful_handshake'), 3);
    },
  );

  peerTest(
    `with ioThreads=${ioThreads}, a unified port checks certificates ${ioThreads === 0 ? 'in' : 'outside'} the main thread`,
    ['openssl'],
    async (t) => {
      const server = await TlsServer.start(t, { ioThreads, 'client.portUnification': true });
      const reads = t.mock.method(TLSSocket.prototype, 'getPeerCertificate');
      const client = server.dial({ ...pki().alice.tls, port: server.running.port });
      client.once('secureConnect', () => client.end('ruok'));
      assert.equal(await text(client), 'imok');
      assert.equal(
        reads.mock.calls.some((call) => call.this !== client),
        ioThreads === 0,
      );
      assert.equal(await ask(server.dialPlain(), 'ruok'), 'imok');
    },
  );
}

/** Starts a server with `ioThreads=auto`, which takes the machine for a small or a large one. */
async function startAuto(t: TestContext, ioTlsCoresMin: number, keys = {}) {
  const before = { ...serverLimits };
  Object.assign(serverLimits, { ioTlsCoresMin });
  t.after(() => Object.assign(serverLimits, before));
  const server = await TlsServer.start(t, { ioThreads: 'auto', ...keys });
  return { server, inThreads: () => server.metric('meerkat_io_thread_connections') };
}

peerTest('with spare cores, each TLS connection goes to an I/O thread', ['openssl'], async (t) => {
  const { server, inThreads } = await startAuto(t, 1);
  await server.session();
  assert.equal(await inThreads(), 1);
});

peerTest('without a spare core, a thread gets TLS only after a failure', ['openssl'], async (t) => {
  const { server, inThreads } = await startAuto(t, Number.POSITIVE_INFINITY);
  // A health check costs no handshake.
  assert.equal(await ask(server.dialPlain(server.tlsPort), 'ruok'), '');
  for (let count = 0; count <= serverLimits.tlsQuiet.unfinishedMax; count++) await server.session();
  assert.equal(await inThreads(), 0);
  await server.refuses({}, /certificate/);
  await server.session();
  assert.equal(await inThreads(), 1);
});

peerTest('a port that admits anonymous clients always uses a thread', ['openssl'], async (t) => {
  const keys = { 'ssl.clientAuth': 'want' };
  const { server, inThreads } = await startAuto(t, Number.POSITIVE_INFINITY, keys);
  await server.session();
  assert.equal(await inThreads(), 1);
});

peerTest('without a spare core, a thread gets a storm of handshakes', ['openssl'], async (t) => {
  const { server, inThreads } = await startAuto(t, Number.POSITIVE_INFINITY);
  const silent = Array.from({ length: serverLimits.tlsQuiet.unfinishedMax + 5 }, () =>
    server.dialPlain(server.tlsPort),
  );
  t.after(() => silent.map((socket) => socket.destroy()));
  await until('the thread has the surplus', async () => (await inThreads()) === 5);
  await server.session();
  assert.equal(await inThreads(), 6);
});

peerTest('a client that comes while the I/O thread starts is served', ['openssl'], async (t) => {
  const port = await freePort();
  const answer = once(process, 'worker').then(() => {
    const options = { ...pki().alice.tls, ca: pki().authority.cert, host: '127.0.0.1', port };
    return ask(
      connect(options).on('error', () => {}),
      'ruok',
    );
  });
  await TlsServer.start(t, { 'admin.enableServer': false, secureClientPort: port });
  assert.equal(await answer, 'imok');
});

peerTest('a session outlives the I/O thread of its connection', ['openssl'], async (t) => {
  const workers = watchWorkers(t);
  const server = await TlsServer.start(t, { 'admin.enableServer': false });
  const client = await server.session();
  await client.create('/mine', 'kept', { mode: 'ephemeral' });
  await Promise.all(workers.map((worker) => worker.terminate()));
  await server.untilLogged(/an I\/O thread has failed and is replaced/);
  await until('the znode is read again', () => client.getData('/mine').catch(() => false));
  await until('a thread runs', async () => (await server.metric('meerkat_io_threads')) === 1);
  assert.equal(await server.metric('meerkat_io_thread_failures'), 1);
  await server.admits();
});

peerTest('TLS runs in the main thread if sockets cannot be passed', ['openssl'], async (t) => {
  t.mock.method(process as unknown as { binding(): never }, 'binding', () => {
    throw new Error('no such binding');
  });
  const server = await TlsServer.start(t);
  await server.untilLogged(/Cannot start an I\/O thread: no such binding/);
  assert.equal(await server.metric('meerkat_io_threads'), 0);
  await server.admits();
});

peerTest('an idle server without TLS starts no I/O thread', ['openssl'], async (t) => {
  const workers = watchWorkers(t);
  const server = await TlsServer.start(t, {
    'admin.enableServer': false,
    secureClientPort: null,
    secureClientPortAddress: null,
  });
  assert.equal(await ask(server.dialPlain(), 'ruok'), 'imok');
  assert.equal(workers.length, 0);
});
