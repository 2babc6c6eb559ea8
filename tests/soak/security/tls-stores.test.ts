import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { opensslNames } from '@meerkat/security/tls';
import { readKeyStore } from '@meerkat/security/tls/stores';
import { peerTest } from '../../support/peers.ts';
import { expired, storePassword, TestAuthority } from '../../support/security/pki.ts';
import { pki, putFile, TlsServer } from '../../support/security/tls-server.ts';

/* Key stores and trust stores: their formats, their mistakes, and their replacement. */

const keyStore = 'ssl.keyStore.location';
const trustStore = 'ssl.trustStore.location';

async function subjectOf(server: TlsServer): Promise<string | undefined> {
  const socket = server.dial();
  await once(socket, 'secureConnect');
  const subject = socket.getPeerX509Certificate()?.subject;
  socket.destroy();
  return subject;
}

function encryptedPem(): string {
  const { key, cert } = pki().server.tls;
  const format = {
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: storePassword,
  } as const;
  return putFile(cert + createPrivateKey(key).export(format).toString());
}

peerTest(
  'a setting that cannot take effect prevents the start, with key and remedy',
  ['openssl', 'keytool'],
  async (t) => {
    const { server, alice } = pki();
    const wrongPassword = [server.keyStore('PKCS12'), server.keyStore('JKS'), encryptedPem()].map(
      (path) =>
        [
          { [keyStore]: path, 'ssl.keyStore.password': 'hunter2' },
          /ssl.keyStore.password does not open \S+; correct the password$/,
        ] as const,
    );
    for (const [settings, message] of [
      ...wrongPassword,
      [
        { 'ssl.ciphersuites': 'TLS_A,TLS_RSA_WITH_NULL_SHA' },
        /ssl.ciphersuites has no supported suite.*use IANA names/,
      ],
      [
        { [keyStore]: putFile(alice.tls.key + server.tls.cert) },
        /ssl.keyStore.location.*belongs to its private key; set it to/,
      ],
      [{ 'ssl.keyStore.type': 'BCFKS' }, /ssl.keyStore.type is BCFKS.*keytool -importkeystore/],
      [{ [keyStore]: server.certPath }, /contains no private key/],
      [{ [keyStore]: '/no/such/file' }, /ssl.keyStore.location.*ENOENT/],
      [{ [keyStore]: null }, /ssl.keyStore.location is missing/],
      [{ [trustStore]: null }, /ssl.trustStore.location is missing/],
      [{ [trustStore]: server.keyPath }, /contains no trusted certificate/],
      [{ [trustStore]: putFile(server.tls.ca + server.tls.ca.slice(0, 200)) }, /is damaged/],
      [{ 'ssl.crlFile': server.certPath }, /ssl.crlFile.*contains no revocation list/],
      [{ 'ssl.enabledProtocols': 'TLSv1.1,TLSv1.3' }, /older versions are not secure/],
      [{ 'ssl.protocol': 'TLSv1' }, /older versions are not secure/],
      [{ 'ssl.clientAuth': 'required' }, /expected one of need, want, none/],
      [{ 'ssl.crl': 'yes' }, /expected true or false/],
      [{ 'ssl.context.supplier.class': 'a.B' }, /Java classes cannot be loaded/],
      [{ 'ssl.sslProvider': 'OPENSSL' }, /ssl.sslProvider.*remove the key/],
      [{ 'ssl.authProvider': 'mine' }, /ssl.authProvider is "mine"/],
      [{ 'ssl.allowReverseDnsLookup': true }, /reverse DNS can be forged/],
      [{ secureClientPort: null }, /secureClientPortAddress without secureClientPort/],
      [{ clientPort: 1, secureClientPort: 1 }, /both clientPort and secureClientPort/],
    ] as const) {
      await assert.rejects(TlsServer.start(t, settings), { name: 'ConfigurationError', message });
    }
  },
);

peerTest('passwordPath overrides the password, without its line end', ['openssl'], async (t) => {
  const rsa = pki().authority.issue('rsa', { keyType: 'rsa' });
  for (const path of [encryptedPem(), rsa.keyStore('PKCS12')]) {
    const server = await TlsServer.start(t, {
      [keyStore]: path,
      'ssl.keyStore.password': 'wrong',
      'ssl.keyStore.passwordPath': putFile(`${storePassword}\n`),
    });
    await server.admits();
  }
});

peerTest('the authority in a PKCS#12 key store is not trusted', ['openssl'], async (t) => {
  const path = pki().server.keyStore('PKCS12');
  const passwords = {
    'ssl.keyStore.password': storePassword,
    'ssl.trustStore.password': storePassword,
  };
  for (const trusted of [new TestAuthority('Clients').certPath, path]) {
    const server = await TlsServer.start(t, {
      ...passwords,
      [keyStore]: path,
      [trustStore]: trusted,
    });
    await server.refuses(pki().alice.tls, /not signed by an authority/);
  }
});

peerTest(
  'a certificate with an RSA-PSS signature is read unchanged from PKCS#12',
  ['openssl'],
  async () => {
    const request =
      'req -x509 -newkey rsa:2048 -noenc -keyout - -subj /CN=pss -sigopt rsa_padding_mode:pss';
    const pem = execFileSync('openssl', request.split(' '), { stdio: 'pipe' });
    const store = execFileSync('openssl', [
      'pkcs12',
      '-export',
      '-passout',
      'pass:',
      '-in',
      putFile(pem),
    ]);
    const { chain } = await readKeyStore(store, '');
    assert.equal(chain[0].fingerprint256, new X509Certificate(pem).fingerprint256);
  },
);

peerTest('the password of a PKCS#12 store does not have to be ASCII', ['openssl'], async () => {
  const store = readFileSync(pki().server.keyStore('PKCS12', 'grün€'));
  assert.equal((await readKeyStore(store, 'grün€')).chain[0].subject, 'CN=server');
  await assert.rejects(readKeyStore(store, 'grön€'), /password is wrong/);
});

peerTest(
  'a reload that cannot read a file is repeated without a change',
  ['openssl'],
  async (t) => {
    const path = putFile(pki().authority.cert);
    const server = await TlsServer.start(t, { [trustStore]: path });
    rmSync(path);
    for (let attempt = 0; attempt < 3; attempt++)
      await server.untilLogged(/Cannot reload.*cannot be read/);
  },
);

peerTest('a trusted certificate does not have to be a root', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, { [trustStore]: pki().alice.certPath });
  await server.admits();
  await server.refuses(pki().server.tls, /not signed by an authority/);
});

peerTest(
  'under load, a bad key store leaves the old certificate and a good one replaces it',
  ['openssl'],
  async (t) => {
    const { authority, server: old } = pki();
    const next = authority.issue('next', { notAfter: new Date('2098-01-01') });
    const bad = [
      [old.tls.key + next.tls.cert, /Cannot reload.*belongs to its private key/],
      [readFileSync(authority.issue('old', expired).keyStore()), /Cannot reload.*valid only from/],
    ] as const;
    const path = putFile(old.tls.key + old.tls.cert);
    const server = await TlsServer.start(t, { [keyStore]: path });
    const remainingSeconds = await server.metric('meerkat_certificate_expires_seconds');
    const client = await server.session();
    const closed = t.mock.method(server.running.replica, 'onClientClosed');
    const end = new AbortController();
    const load = (async () => {
      while (!end.signal.aborted) await client.setData('/', 'load');
    })();
    for (const [content, message] of bad) {
      putFile(content, path);
      await server.untilLogged(message);
      assert.equal(await subjectOf(server), 'CN=server');
      assert.equal(await server.metric('meerkat_tls_reload_failed'), 1);
    }
    putFile(next.tls.key + next.tls.cert, path);
    await server.untilLogged(/reloaded the certificates/);
    assert.equal(await subjectOf(server), 'CN=next');
    assert.equal(await server.metric('meerkat_tls_reload_failed'), 0);
    assert.ok(
      (await server.metric('meerkat_certificate_expires_seconds')) <
        remainingSeconds - 364 * 86_400,
    );
    end.abort();
    await load;
    assert.equal(closed.mock.callCount(), 0);
  },
);

peerTest(
  'a changed trust store takes effect, unless client.certReload is false',
  ['openssl'],
  async (t) => {
    const { authority, alice } = pki();
    const [path, list] = [putFile(authority.cert), authority.revocationList()];
    const fixed = await TlsServer.start(t, {
      [trustStore]: path,
      'client.certReload': false,
      'ssl.crlFile': list,
    });
    const reloading = await TlsServer.start(t, { [trustStore]: path });
    putFile(new TestAuthority('Next').cert, path);
    await reloading.untilLogged(/reloaded the certificates/);
    await reloading.refuses(alice.tls, /not signed by an authority/);
    // The reload of the list shows that the other server has compared its files.
    putFile(readFileSync(list), list);
    await fixed.untilLogged(/reloaded the revocation lists/);
    await fixed.admits();
  },
);

peerTest(
  'a readable key and an expired certificate are logged at the start',
  ['openssl'],
  async (t) => {
    const path = pki().authority.issue('old', expired).keyStore();
    chmodSync(path, 0o644);
    const server = await TlsServer.start(t, { [keyStore]: path });
    await server.untilLogged(/all users of this machine can read/);
    await server.untilLogged(/has expired, so peers cannot connect/);
  },
);

peerTest('the names of cipher suites are those of OpenSSL', ['openssl'], () => {
  const table = execFileSync(
    'openssl',
    ['ciphers', '-stdname', 'AES:CHACHA20:!aNULL:!PSK:!SRP:!DSS:!AESCCM'],
    { encoding: 'utf8' },
  );
  const pairs = Array.from(
    table.matchAll(/^(\w+) +- (\S+)/gm),
    ([, iana, own]) => [iana, own] as const,
  );
  assert.deepEqual(opensslNames, new Map(pairs));
});
