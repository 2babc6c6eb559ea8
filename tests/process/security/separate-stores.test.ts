import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createServer, type TLSSocket } from 'node:tls';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { electionHello, LoneLeader, nextBytes } from '../../support/security/lone-leader.ts';
import { expired, storePassword, TestAuthority } from '../../support/security/pki.ts';
import { ask, pki, putFile, TlsServer } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';

/* The stores for one role: `server.trustStore` for accepting, `client.keyStore` for dialling. */

peerTest(
  'clients are checked against ssl.server.trustStore alone, which is reloaded',
  ['openssl'],
  async (t) => {
    const [first, second] = [new TestAuthority('First'), new TestAuthority('Second')];
    const store = putFile(first.cert);
    const server = await TlsServer.start(t, { 'ssl.server.trustStore.location': store });
    const app = first.issue('app').tls;
    await server.admits(app);
    await server.refuses(pki().alice.tls, /authority in ssl.server.trustStore.location/);
    putFile(second.cert, store);
    await server.untilLogged(/reloaded the certificates/);
    const next = second.issue('app').tls;
    await until(
      'the thread has the store',
      async () => (await ask(server.dial(next), 'ruok')) !== '',
    );
    await server.refuses(app, /client refused/);
    const { fingerprint256 } = new X509Certificate(second.cert);
    const settings = await ask(server.dialPlain(), 'conf');
    assert.ok(settings.includes(`\nssl.server.trustStore.fingerprints=${fingerprint256}\n`));
  },
);

peerTest('ssl.server.trustStore needs no common trust store', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, {
    'ssl.trustStore.location': null,
    'ssl.server.trustStore.location': pki().authority.certPath,
  });
  await server.admits();
});

peerTest(
  'a member accepts with one key and authority, and dials with another',
  ['openssl'],
  async (t) => {
    const [listening, dialling] = [new TestAuthority('Listening'), new TestAuthority('Dialling')];
    const asClient = (name: string, options = {}) =>
      dialling.issue(name, { usages: ['clientAuth'], ...options });
    const asServer = (name: string) => listening.issue(name, { usages: ['serverAuth'] });
    const keyStore = putFile(readFileSync(asClient('first').keyStore('PKCS12')));
    const settings = {
      sslQuorum: true,
      ...asServer('own').settings('ssl.quorum.'),
      'ssl.quorum.client.keyStore.location': keyStore,
      'ssl.quorum.server.trustStore.location': dialling.certPath,
    };
    await assert.rejects(
      LoneLeader.start(t, { ...settings, 'ssl.quorum.keyStore.password': storePassword }),
      /ssl.quorum.client.keyStore.password does not open/,
    );
    const leader = await LoneLeader.start(t, {
      ...settings,
      'ssl.quorum.client.keyStore.passwordPath': putFile(storePassword),
    });
    const hosts = ['zk3.example'];
    await leader.assertAdmits(3, asClient('third', { hosts }).tls);
    await leader.assertRefuses(
      3,
      listening.issue('third', { hosts }).tls,
      /authority in ssl.quorum.server.trustStore.location/,
    );

    const names: unknown[] = [];
    const peer = createServer({ ...dialling.issue('other').tls, requestCert: true });
    peer.on('secureConnection', (socket: TLSSocket) => {
      names.push(socket.on('error', () => {}).getPeerCertificate().subject.CN);
      socket.once('data', () => socket.destroy());
    });
    await leader.listenAsServer1(peer);
    // The hello of a lower id makes the leader dial it.
    const hello = asClient('other').tls;
    const dialUntil = (what: string, isDone: () => boolean) =>
      until(what, async () => {
        await nextBytes(leader.dial('election', electionHello(1), hello).end());
        return isDone();
      });
    await dialUntil('the dialled server is refused', () =>
      /cannot connect to server 1 .* ssl.quorum.trustStore.location/.test(leader.log),
    );
    peer.setSecureContext({ ...asServer('other').tls, ca: dialling.cert });
    await dialUntil('the link is made', () => /link with server 1: TLS.*dialled/.test(leader.log));
    await until('the first key has arrived', () => names.includes('first'));

    putFile(readFileSync(asClient('old', expired).keyStore('PKCS12')), keyStore);
    await leader.untilLogged(/certificate in ssl.quorum.client.keyStore.location is valid only/);
    const notAfter = new Date(Date.now() + 3_600_000);
    putFile(readFileSync(asClient('second', { notAfter }).keyStore('PKCS12')), keyStore);
    await dialUntil('the second key has arrived', () => names.includes('second'));
    const [, seconds] =
      /^zk_meerkat_certificate_expires_seconds\t(.*)$/m.exec(await leader.mntr()) ?? [];
    assert.ok(Number(seconds) <= 3600, seconds);
  },
);

peerTest(
  'tls.crt takes its key from tls.key, in a server and a command',
  ['openssl'],
  async (t) => {
    const folder = temporaryDirectory('secret');
    const store = join(folder, 'tls.crt');
    const issue = () => {
      const { cert, key } = pki().authority.issue('server').tls;
      putFile(cert, store);
      putFile(key, join(folder, 'tls.key'));
    };
    issue();
    const server = await TlsServer.start(t, { 'ssl.keyStore.location': store });
    await server.admits();
    issue();
    await server.untilLogged(/reloaded the certificates/);
    const keys = [
      'client.secure=true',
      `ssl.keyStore.location=${store}`,
      `ssl.trustStore.location=${pki().authority.certPath}`,
    ];
    const flags = keys.map((key) => `-Dzookeeper.${key}`);
    const { stdout } = await runMeerkatOk([
      'shell',
      '-server',
      `127.0.0.1:${server.tlsPort}`,
      ...flags,
      'whoami',
    ]);
    assert.match(stdout, /x509: CN=server/);
  },
);
