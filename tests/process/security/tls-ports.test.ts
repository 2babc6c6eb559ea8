import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { ask, pki, TlsServer } from '../../support/security/tls-server.ts';

/* Secure and unified ports, with clients that are slow or on the wrong port. */

const noSecurePort = { secureClientPort: null, secureClientPortAddress: null };
const noPlainPort = { clientPort: null, clientPortAddress: null };

/** Wraps a socket so that each byte is sent in its own turn of the event loop. */
function byteByByte(socket: Socket): Duplex {
  const write = (bytes: Buffer, _encoding: string, done: () => void): void => {
    socket.write(bytes.subarray(0, 1));
    setImmediate(() => (bytes.length > 1 ? write(bytes.subarray(1), '', done) : done()));
  };
  const wrapper = new Duplex({ read() {}, write });
  socket.on('data', (bytes) => wrapper.push(bytes)).on('close', () => wrapper.destroy());
  return wrapper;
}

async function memberAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}:${await freePort()}`;
}

peerTest(
  'a unified port answers plain words, and TLS that arrives byte by byte',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t, { ...noSecurePort, 'client.portUnification': true });
    await server.admits({ ...pki().alice.tls, socket: byteByByte(server.dialPlain()) });
    assert.equal(await ask(server.dialPlain(), 'ruok'), 'imok');
    await server.refuses({}, /it has no certificate/);
    assert.match(JSON.stringify(await (await server.session()).whoAmI()), /CN=alice/);
  },
);

peerTest(
  'a client on the wrong port is disconnected at once, and the log names the remedy',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t);
    for (const bytes of ['ruok', 'r', '\0']) {
      assert.equal(await ask(server.dialPlain(server.tlsPort), bytes), '');
      await server.untilLogged(/does not use TLS.*client\.portUnification/);
    }
    await server.refuses(
      { port: server.running.port },
      /uses TLS on clientPort.*client\.portUnification/,
    );
  },
);

peerTest('garbage before and after the handshake closes the connection', ['openssl'], async (t) => {
  const server = await TlsServer.start(t);
  await ask(server.dialPlain(server.tlsPort), Buffer.from('160301000563000001ff', 'hex'));
  await server.untilLogged(/its handshake has failed/);
  await ask(server.dialPlain(server.tlsPort), Buffer.alloc(20_000, '160301ffff', 'hex'));
  await server.untilLogged(/first message is too long/);
  const plain = server.dialPlain(server.tlsPort);
  await once(
    server.dial({ ...pki().alice.tls, maxVersion: 'TLSv1.2', socket: byteByByte(plain) }),
    'secureConnect',
  );
  await ask(plain.removeAllListeners('data'), Buffer.alloc(100, '1703030020', 'hex'));
});

peerTest(
  "a client's certificate is read without the method of Node that leaks its issuers",
  ['openssl'],
  async (t) => {
    const leaking = t.mock.method(TLSSocket.prototype, 'getPeerX509Certificate');
    await (await TlsServer.start(t, { ioThreads: 0 })).admits();
    assert.equal(leaking.mock.callCount(), 0);
  },
);

peerTest(
  'pipelined requests and replies of all sizes stay intact while reading pauses',
  ['openssl'],
  async (t) => {
    const client = await (await TlsServer.start(t, { globalOutstandingLimit: 2 })).session();
    const values = Array.from({ length: 200 }, (_, at) => Buffer.alloc(2 ** (at % 20), `${at},`));
    await Promise.all(values.map((value, at) => client.create(`/${at}`, value)));
    const replies = await Promise.all(values.map((_, at) => client.getData(`/${at}`)));
    assert.ok(replies.every(({ data }, at) => values[at]?.equals(data ?? Uint8Array.of())));
  },
);

peerTest(
  'conf shows both ports, and cons and stat the connections of their own port',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t);
    await server.session();
    assert.match(
      await ask(server.dial(), 'conf'),
      new RegExp(`^clientPort=${server.running.port}\nsecureClientPort=${server.tlsPort}\n`),
    );
    assert.match(await ask(server.dial(), 'cons'), /sid=0x/);
    assert.doesNotMatch(await ask(server.dialPlain(), 'cons'), /sid=0x/);
    assert.match(await ask(server.dial(), 'stat'), /\[1\]\(queued/);
    assert.doesNotMatch(await ask(server.dialPlain(), 'stat'), /\[1\]\(queued/);
    assert.match(
      await ask((await TlsServer.start(t, noPlainPort)).dial(), 'conf'),
      /^clientPort=-1\n/,
    );
  },
);

peerTest(
  'reconfigurations move, add and remove the client ports of a member',
  ['openssl'],
  async (t) => {
    const member = await memberAddress();
    const [first, second, plain] = [await freePort(), await freePort(), await freePort()];
    const server = await TlsServer.start(t, {
      ...noPlainPort,
      ...noSecurePort,
      initLimit: 10,
      syncLimit: 5,
      standaloneEnabled: false,
      reconfigEnabled: true,
      'X509AuthenticationProvider.superUser': 'CN=alice',
      'server.1': `${member};;127.0.0.1:${first}`,
    });
    const client = await server.session();
    await client.reconfig({ joining: `server.1=${member};127.0.0.1:${plain};127.0.0.1:${second}` });
    await server.untilLogged(new RegExp(`now listening.*:${second}`));
    await server.admits({ ...pki().alice.tls, port: second });
    await assert.rejects(once(server.dialPlain(first), 'connect'), { code: 'ECONNREFUSED' });
    const disconnected = ask(server.dialPlain(plain), 'r');
    assert.equal(await ask(server.dialPlain(plain), 'ruok'), 'imok');
    await client.reconfig({ joining: `server.1=${member};;127.0.0.1:${second}` });
    await disconnected;
    await assert.rejects(once(server.dialPlain(plain), 'connect'), { code: 'ECONNREFUSED' });
  },
);

peerTest(
  'with early drop, a member without a quorum starts no handshake',
  ['openssl'],
  async (t) => {
    const key = 'netty.server.earlyDropSecureConnectionHandshakes';
    for (const drops of [false, true]) {
      const members = { 'server.1': await memberAddress(), 'server.2': await memberAddress() };
      const server = await TlsServer.start(t, {
        ...members,
        initLimit: 10,
        syncLimit: 5,
        [key]: drops,
      });
      assert.equal(await ask(server.dial(), 'ruok'), drops ? '' : 'imok');
    }
    await (await TlsServer.start(t, { [key]: true })).admits();
  },
);
