import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import {
  type ConnectionOptions,
  connect,
  createServer as createTlsServer,
  type TLSSocket,
} from 'node:tls';
import { tlsDialerOf } from '@meerkat/client';
import { errorText, Secret } from '@meerkat/protocol';
import { Revocation, TlsContext, type TlsSettings } from '@meerkat/security/tls';
import { defaultTlsSettings } from '#packages/server/src/configuration/settings/tls-defaults.ts';
import { peerTest } from '../../support/peers.ts';
import { chainRows } from '../../support/security/certificates/chain-rows.ts';
import {
  clientOptionsOf,
  dialAsPeer,
  listenAsPeer,
} from '../../support/security/certificates/parties.ts';
import { opensslStoreRows } from '../../support/security/certificates/store-rows.ts';
import { outcomeOf, type SetUp, setUpOf } from '../../support/security/certificates/table.ts';
import { openssl, storePassword, TestAuthority } from '../../support/security/pki.ts';
import { pki } from '../../support/security/tls-server.ts';

/* The table of certificates against the TLS code alone. The soak adds Java and whole programs. */

function loadContext(
  setUp: Pick<SetUp, 'keyStore' | 'keyPassword' | 'trustStore' | 'trustPassword'>,
): Promise<TlsContext> {
  const store = (location: string, password: string): TlsSettings['keyStore'] => ({
    location,
    password: new Secret(password),
    passwordPath: null,
  });
  const settings = {
    ...defaultTlsSettings('ssl.quorum.'),
    keyStore: store(setUp.keyStore, setUp.keyPassword),
    trustStore: store(setUp.trustStore, setUp.trustPassword),
  };
  return TlsContext.load(settings, new Revocation(settings, Date.now), () => {});
}

async function verify(t: TestContext, context: TlsContext, socket: TLSSocket): Promise<string> {
  t.after(() => socket.destroy());
  await once(socket, 'secure');
  const { refusal } = await context.verify(socket);
  return refusal?.reason ?? 'accepted';
}

async function accept(t: TestContext, setUp: SetUp): Promise<string> {
  const context = await loadContext(setUp);
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  dialAsPeer((server.address() as AddressInfo).port, setUp.peer).resume();
  const [plain] = (await once(server, 'connection')) as [Socket];
  const socket = context.accept(plain);
  const outcome = await verify(t, context, socket);
  assert.equal(context.hasInvalidChain(socket), outcome !== 'accepted', 'only refusals count');
  return outcome;
}

async function dialAsMember(t: TestContext, setUp: SetUp, port: number): Promise<string> {
  const context = await loadContext(setUp);
  return await verify(t, context, context.connect({ host: '127.0.0.1', port }));
}

async function dialAsClient(setUp: SetUp, port: number, name?: string): Promise<string> {
  const dial = await tlsDialerOf(clientOptionsOf(setUp, name));
  return String(await once(dial({ host: '127.0.0.1', port }), 'data'));
}

for (const row of [...chainRows, ...opensslStoreRows]) {
  const verb = row.refusal === undefined ? 'accept' : 'refuse';
  peerTest(`servers, members and clients ${verb} ${row.name}`, ['openssl'], async (t) => {
    const setUp = setUpOf(row);
    const port = await listenAsPeer(t, setUp.peer, (socket) => socket.end('accepted'));
    const ofServer = outcomeOf(row, 'server');
    assert.match(await accept(t, setUp).catch(errorText), outcomeOf(row, 'client'));
    assert.match(await dialAsClient(setUp, port, row.host).catch(errorText), ofServer);
    if (row.host === undefined)
      assert.match(await dialAsMember(t, setUp, port).catch(errorText), ofServer);
  });
}

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
  peerTest(
    `a refused server of ${maxVersion} gets no byte of the client`,
    ['openssl'],
    async (t) => {
      const { authority, server: own, alice } = pki();
      let received = '';
      const server = createTlsServer({ ...own.tls, maxVersion }, (socket) => {
        socket.on('error', () => {}).on('data', (bytes) => (received += bytes));
      });
      t.after(() => server.close());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
      for (const tls of [{}, { ca: alice.certPath }, { ca: authority.cert, servername: 'other' }]) {
        const socket = (await tlsDialerOf(tls))(target);
        socket.write('secret');
        const failed = once(socket, 'error');
        const [plain] = (await once(server, 'connection')) as [Socket];
        await once(plain, 'close');
        assert.match(String(await failed), /the server is refused/);
      }
      assert.equal(received, '');
    },
  );
}

peerTest(
  'clients with one name each get the fields of their own certificate',
  ['openssl'],
  async (t) => {
    const { authority, server } = pki();
    const context = await contextOf(server.keyStore(), authority.trustStore());
    const ends = [new Date('2040-01-01'), new Date('2041-01-01')];
    const twins = ends.map((notAfter) => authority.issue('twin', { notAfter }));
    for (const index of [0, 1, 0]) {
      const { socket } = await shakeHands(t, context, twins[index]?.tls);
      const { certificate } = await context.verify(socket);
      assert.equal(certificate?.lifetime?.endMs, ends[index]?.getTime());
      assert.deepEqual(certificate?.x509.validToDate, ends[index]);
    }
  },
);

peerTest('the fields of a long certificate are not kept', ['openssl'], async (t) => {
  const { authority, server } = pki();
  const context = await contextOf(server.keyStore(), authority.trustStore());
  const isDecodedOnce = async (nameCount: number) => {
    const hosts = Array.from({ length: nameCount }, (_, i) => `host-${i}.example`);
    const { tls } = authority.issue('names', { hosts });
    const decode = async () =>
      (await context.verify((await shakeHands(t, context, tls)).socket)).certificate?.x509;
    const first = await decode();
    return first === (await decode());
  };
  assert.deepEqual([await isDecodedOnce(2), await isDecodedOnce(300)], [true, false]);
});

peerTest('a server finds a missing issuer in its trust store', ['openssl'], async (t) => {
  const { authority, server, alice } = pki();
  const withoutIssuer = `${server.keyPath}.alone.pem`;
  writeFileSync(withoutIssuer, server.tls.key + server.tls.cert, { mode: 0o600 });
  const issuerWith = async (trusted: TestAuthority) => {
    const context = await contextOf(withoutIssuer, trusted.trustStore());
    const { client } = await shakeHands(t, context, { ...alice.tls, ca: [] });
    return client.getPeerCertificate(true).issuerCertificate?.subject.CN;
  };
  assert.equal(await issuerWith(authority), 'Test CA');
  assert.equal(await issuerWith(new TestAuthority('Other')), undefined);
});

function contextOf(keyStore: string, trustStore: string): Promise<TlsContext> {
  const passwords = { keyPassword: storePassword, trustPassword: storePassword };
  return loadContext({ keyStore, trustStore, ...passwords });
}

async function shakeHands(t: TestContext, context: TlsContext, options?: ConnectionOptions) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ ...options, host: '127.0.0.1', port, rejectUnauthorized: false });
  const [plain] = (await once(server, 'connection')) as [Socket];
  const socket = context.accept(plain);
  t.after(() => {
    for (const end of [client, socket]) end.on('error', () => {}).destroy();
    server.close();
  });
  await Promise.all([once(socket, 'secure'), once(client, 'secureConnect')]);
  return { client, socket };
}

peerTest('a client trusts no authority that is marked for clients only', ['openssl'], async (t) => {
  const { authority, server } = pki();
  const port = await listenAsPeer(t, server.tls, (socket) => socket.end('accepted'));
  const marked = openssl(['x509', '-in', authority.certPath, '-addtrust', 'clientAuth']);
  const dial = await tlsDialerOf({ ca: marked.toString() + new TestAuthority('Other').cert });
  const [error] = (await once(dial({ host: '127.0.0.1', port }), 'error')) as [Error];
  assert.match(error.message, /is not signed by an authority in/);
});
