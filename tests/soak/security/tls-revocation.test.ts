import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { peerTest } from '../../support/peers.ts';
import { JavaVerifier } from '../../support/security/certificates/java-verifier.ts';
import { LoneLeader } from '../../support/security/lone-leader.ts';
import { expired, TestAuthority, type TestCertificate } from '../../support/security/pki.ts';
import {
  respond,
  serve,
  withList,
  withResponder,
} from '../../support/security/revocation-sources.ts';
import { ask, pki, putFile, TlsServer } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';

/* Revocation lists and OCSP responses that OpenSSL has made. */

function openssl(args: readonly string[], input?: Buffer): Buffer {
  return execFileSync('openssl', args, { input, stdio: 'pipe' });
}

peerTest(
  'a changed crlFile takes effect, and a damaged one leaves the old lists',
  ['openssl'],
  async (t) => {
    const { authority } = pki();
    const bob = authority.issue('bob');
    const path = authority.revocationList();
    const server = await TlsServer.start(t, { 'ssl.crlFile': path });
    await server.admits(bob.tls);
    authority.revoke(bob);
    putFile(readFileSync(authority.revocationList()), path);
    await server.untilLogged(/reloaded the revocation lists/);
    putFile('', path);
    await server.untilLogged(/Cannot reload the revocation lists/);
    await server.refuses(bob.tls, /is revoked/);
    await server.admits();
  },
);

peerTest(
  'an expired list refuses all clients, and with crlSoftFail only revoked ones',
  ['openssl'],
  async (t) => {
    const { authority, alice } = pki();
    const lost = authority.revoke(authority.issue('lost'));
    const settings = { 'ssl.crlFile': authority.revocationList(expired) };
    await (await TlsServer.start(t, settings)).refuses(
      alice.tls,
      /the list of CN=Test CA has expired/,
    );
    const soft = await TlsServer.start(t, { ...settings, 'ssl.crlSoftFail': true });
    await soft.admits();
    await soft.refuses(lost.tls, /is revoked/);
  },
);

peerTest('a revoked intermediate authority refuses its clients', ['openssl'], async (t) => {
  const { authority, alice } = pki();
  const middle = authority.issue('middle', { extensions: ['basicConstraints=critical,CA:true'] });
  const request = openssl(['req', '-new', '-key', alice.keyPath, '-subj', '/CN=below']);
  const leaf = openssl(
    ['x509', '-req', '-CA', middle.certPath, '-CAkey', middle.keyPath, '-set_serial', '7'],
    request,
  );
  const client = { key: alice.tls.key, cert: String(leaf) + middle.tls.cert };
  const start = (isSoft: boolean) =>
    TlsServer.start(t, { 'ssl.crlFile': authority.revocationList(), 'ssl.crlSoftFail': isSoft });
  await (await start(false)).refuses(client, /no list that CN=middle has signed/);
  await (await start(true)).admits(client);
  authority.revoke(middle);
  await (await start(true)).refuses(client, /is revoked/);
});

peerTest(
  'a list for one distribution point does not cover other certificates',
  ['openssl'],
  async (t) => {
    const authority = new TestAuthority('Partitioned');
    appendFileSync(
      join(dirname(authority.certPath), 'ca.cnf'),
      '[authority]\ncrl_extensions=list\n[list]\nissuingDistributionPoint=critical,@point\n[point]\nfullname=URI:http://127.0.0.1/a\n',
    );
    const server = await TlsServer.start(t, {
      'ssl.trustStore.location': authority.certPath,
      'ssl.crlFile': authority.revocationList(),
    });
    await server.admits(withList('http://127.0.0.1/a', authority).tls);
    await server.refuses(
      withList('http://127.0.0.1/b', authority).tls,
      /is for other certificates/,
    );
  },
);

peerTest(
  'ssl.crl downloads a list once, and only for certificates of a trusted authority',
  ['openssl'],
  async (t) => {
    const { authority, alice } = pki();
    const download = t.mock.fn(() =>
      openssl(['crl', '-in', authority.revocationList(), '-outform', 'DER']),
    );
    const url = await serve(t, download);
    const [good, lost] = [withList(url), authority.revoke(withList(url))];
    const forger = new TestAuthority();
    const server = await TlsServer.start(t, { 'ssl.crl': true });
    await server.refuses(withList(url, forger).tls, /client refused/);
    assert.equal(download.mock.callCount(), 0);
    await Promise.all([
      server.admits(good.tls),
      server.session(good.tls),
      server.refuses(lost.tls, /is revoked/),
    ]);
    assert.equal(download.mock.callCount(), 1);
    await server.refuses(alice.tls, /names no revocation list/);
    const forged = await serve(t, () => readFileSync(forger.revocationList()));
    await server.refuses(withList(forged).tls, /the list is not signed by CN=Test CA/);
  },
);

peerTest(
  'ssl.ocsp admits a client only with a current, authentic and good response',
  ['openssl'],
  async (t) => {
    const { authority, alice } = pki();
    const server = await TlsServer.start(t, { 'ssl.ocsp': true, 'ssl.crlSoftFail': true });
    const clientOf = async (answer: (request: Buffer) => Uint8Array | null) =>
      withResponder(await serve(t, answer));
    const timedOut = server.refuses((await clientOf(() => null)).tls, /no answer in time/);
    const responder = t.mock.fn(respond);
    const good = await clientOf(responder);
    await server.admits(good.tls);
    await server.admits(good.tls);
    assert.equal(responder.mock.callCount(), 1);
    await server.refuses(authority.revoke(await clientOf(respond)).tls, /is revoked/);
    await server.refuses(alice.tls, /no HTTP address/);
    const delegation = { extensions: ['extendedKeyUsage=OCSPSigning'] };
    const delegate = authority.issue('responder', { ...delegation, keyType: 'rsa' });
    for (const padding of ['pkcs1', 'pss'])
      await server.admits(
        (
          await clientOf((request) =>
            respond(request, delegate, '-rsigopt', `rsa_padding_mode:${padding}`),
          )
        ).tls,
      );
    const forgers = [
      alice,
      new TestAuthority().issue('responder', delegation),
      authority.issue('responder', { ...delegation, ...expired }),
    ];
    for (const signer of forgers)
      await server.refuses(
        (await clientOf((request) => respond(request, signer))).tls,
        /not signed by the authority or its responder/,
      );
    for (const [bytes, reason] of [
      [responder.mock.calls[0]?.result ?? null, /about another certificate/],
      [Buffer.from('30030a0103', 'hex'), /reports the error 3/],
      [Buffer.from('<html>'), /cannot be read/],
      [Buffer.alloc(100_000), /has more than \d+ bytes/],
    ] as const) {
      await server.refuses((await clientOf(() => bytes)).tls, reason);
    }
    await timedOut;
    // The clock can be replaced only in this thread.
    const local = await TlsServer.start(t, { 'ssl.ocsp': true, ioThreads: 0 });
    await local.admits(good.tls);
    t.mock.method(Date, 'now', () => Date.parse('2090-01-01'));
    await local.refuses(good.tls, /out of date/);
  },
);

peerTest('a list in a file must be a regular file that exists', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, { 'ssl.crl': true });
  const folder = pathToFileURL(dirname(putFile(''))).href;
  await server.refuses(withList(folder).tls, /it is not a regular file/);
  await server.refuses(withList(`${folder}/missing`).tls, /ENOENT/);
  await server.refuses(withList(pathToFileURL(putFile(Buffer.alloc(9e6))).href).tls, /more than/);
});

peerTest(
  "members check the lists and responses of ZooKeeper's QuorumSSLTest as Java does",
  ['openssl', 'java', 'zookeeper.jar'],
  async (t) => {
    const { authority, server } = pki();
    const member = (extension: string): TestCertificate =>
      authority.issue('member', { hosts: ['zk3.example', '127.0.0.1'], extensions: [extension] });
    const list = putFile('');
    const inFile = `crlDistributionPoints=URI:${pathToFileURL(list).href}`;
    const url = await serve(t, (request) => respond(request, authority, '-rmd', 'sha1'));
    const bySha1 = `authorityInfoAccess=OCSP;URI:${url}`;
    const cases = [
      { keys: { crl: true }, good: member(inFile), lost: authority.revoke(member(inFile)) },
      {
        keys: { crl: true, ocsp: true },
        good: member(bySha1),
        lost: authority.revoke(member(bySha1)),
      },
    ];
    putFile(readFileSync(authority.revocationList()), list);
    const java = await JavaVerifier.start(t);
    for (const { keys, good, lost } of cases) {
      const settings = { ...server.settings(''), ...keys };
      assert.equal(await java.asMember(settings, good.tls), 'accepted');
      assert.match(await java.asMember(settings, lost.tls), /revoked/);
      const own = Object.entries(settings).map(
        ([key, value]) => [`ssl.quorum.${key}`, value] as const,
      );
      const leader = await LoneLeader.start(t, { sslQuorum: true, ...Object.fromEntries(own) });
      await leader.assertAdmits(3, good.tls);
      await leader.assertRefuses(3, lost.tls, /is revoked/);
    }
  },
);

peerTest(
  "with stapling, a client receives the response for the server's certificate",
  ['openssl'],
  async (t) => {
    const own = withResponder(await serve(t, respond));
    const server = await TlsServer.start(t, {
      ...own.settings('ssl.'),
      'ssl.tcnative.ocsp.stapling': true,
    });
    const options = { ...pki().alice.tls, requestOCSP: true };
    const response = await until('a response is stapled', async () => {
      const socket = server.dial(options);
      const [[stapled], answer] = await Promise.all([
        once(socket, 'OCSPResponse') as Promise<(Buffer | null)[]>,
        ask(socket, 'ruok'),
      ]);
      assert.equal(answer, 'imok');
      return stapled ?? false;
    });
    assert.ok(
      response.includes(Buffer.from(new X509Certificate(own.tls.cert).serialNumber, 'hex')),
    );
  },
);
