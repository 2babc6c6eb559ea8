import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { runProgram, track } from '../../support/child-processes.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest, zooKeeperClassPath } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { expired, TestAuthority } from '../../support/security/pki.ts';
import { ask, pki, putFile, TlsServer } from '../../support/security/tls-server.ts';
import { withServer } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

/* Which clients the secure port admits, and with which identity. */

const versions = ['TLSv1.2', 'TLSv1.3'] as const;

const connectRequest = Buffer.alloc(33);
connectRequest.writeInt32BE(29);

function sClientArguments(server: TlsServer, ...flags: string[]): string[] {
  const { alice, authority } = pki();
  const files = ['-cert', alice.certPath, '-key', alice.keyPath, '-CAfile', authority.certPath];
  return [
    's_client',
    '-connect',
    `127.0.0.1:${server.tlsPort}`,
    '-verify_return_error',
    ...files,
    ...flags,
  ];
}

peerTest(
  'with JKS stores, s_client connects with TLS 1.2 and 1.3, but not 1.1',
  ['openssl', 'keytool'],
  async (t) => {
    const server = await TlsServer.start(t, pki().server.settings('ssl.', 'JKS'));
    const run = (...flags: string[]) =>
      runProgram('openssl', sClientArguments(server, '-quiet', ...flags), { input: 'ruok' });
    assert.equal((await run('-tls1_2')).stdout, 'imok');
    assert.equal((await run('-tls1_3')).stdout, 'imok');
    assert.match(
      (await run('-tls1_1', '-cipher', 'DEFAULT@SECLEVEL=0')).stderr,
      /alert protocol version/,
    );
    assert.match((await run('-tls1_3', '-groups', 'ffdhe8192')).stderr, /alert handshake failure/);
  },
);

peerTest(
  'zkCli with PKCS#12 stores has the same x509 identity as on Java',
  ['openssl', 'keytool', 'java', 'zookeeper.jar'],
  async () => {
    const subject =
      '/DC=lab/O=Lab, Inc./OU=a\\+b/serialNumber=42/CN=#bob "x"/emailAddress=b@lab.example';
    const properties = {
      ...pki().authority.issue('bob', { subject }).settings('zookeeper.ssl.', 'PKCS12'),
      'zookeeper.client.secure': true,
      'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
    };
    const flags = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
    const zkCli = [
      '-XX:TieredStopAtLevel=1',
      ...flags,
      '-cp',
      zooKeeperClassPath,
      'org.apache.zookeeper.ZooKeeperMain',
    ];
    const identityOn = async (target: 'java' | 'meerkat'): Promise<string> => {
      const config = {
        ...pki().server.settings('ssl.', 'PKCS12'),
        secureClientPort: await freePort(),
        secureClientPortAddress: '127.0.0.1',
        serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
        'ssl.handshakeDetectionTimeoutMillis': 60_000,
        'nio.sessionlessCnxnTimeout': 60_000,
      };
      return await withServer({ target, config }, async () => {
        const { stdout, stderr } = await runProgram('java', [
          ...zkCli,
          '-server',
          `127.0.0.1:${config.secureClientPort}`,
          'whoami',
        ]);
        return /^x509: .*bob.*$/m.exec(stdout)?.[0] ?? assert.fail(stdout + stderr);
      });
    };
    const [ours, javas] = await Promise.all([identityOn('meerkat'), identityOn('java')]);
    assert.equal(ours, javas);
  },
);

peerTest(
  'missing, expired, foreign and revoked certificates are refused before the first frame',
  ['openssl'],
  async (t) => {
    const { authority, alice } = pki();
    const cases = [
      [{}, /it has no certificate/],
      [authority.issue('old', expired).tls, /has expired.*CN=old/],
      [
        new TestAuthority('Other').issue('eve').tls,
        /not signed by an authority in ssl.trustStore.*CN=eve/,
      ],
      [authority.revoke(authority.issue('lost')).tls, /is revoked.*CN=lost/],
      [authority.issue('web', { usages: ['serverAuth'] }).tls, /key usage clientAuth.*CN=web/],
    ] as const;
    const server = await TlsServer.start(t, { 'ssl.crlFile': authority.revocationList() });
    const frames = t.mock.method(server.running.replica, 'onClientBytes');
    for (const maxVersion of versions) {
      for (const [options, reason] of cases) {
        assert.equal(await ask(server.dial({ ...options, maxVersion }), connectRequest), '');
        await server.untilLogged(reason);
      }
      await server.admits({ ...alice.tls, maxVersion });
    }
    assert.equal(frames.mock.callCount(), 0);
    assert.equal(await server.metric('unsuccessful_handshake'), 10);
    await server.session();
    assert.notEqual(frames.mock.callCount(), 0);
  },
);

peerTest(
  'clientAuth=want admits a client without a certificate, but not with a bad one',
  ['openssl'],
  async (t) => {
    const { authority } = pki();
    const server = await TlsServer.start(t, { 'ssl.clientAuth': 'want' });
    const old = authority.issue('old', expired).tls;
    const forged = new TestAuthority().issue('alice').tls;
    for (const maxVersion of versions) {
      await server.admits({ maxVersion });
      await server.refuses({ ...old, maxVersion }, /has expired/);
      await server.refuses({ ...forged, maxVersion }, /client refused/);
    }
    const alice = await server.session();
    await alice.create('/own', 'secret', {
      acl: [{ perms: 31, scheme: 'x509', id: 'CN=alice' }],
    });
    await alice.getData('/own');
    const anonymous = await server.session({ ca: authority.cert });
    await assert.rejects(anonymous.getData('/own'), { name: 'NoAuthError' });
  },
);

peerTest('clientAuth=none needs no trust store and gives no identity', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, {
    'ssl.clientAuth': 'none',
    'ssl.trustStore.location': null,
  });
  assert.doesNotMatch(JSON.stringify(await (await server.session()).whoAmI()), /x509/);
});

peerTest(
  "clientHostnameVerification requires the client's address in its certificate",
  ['openssl'],
  async (t) => {
    const named = pki().authority.issue('127.0.0.1', { hosts: ['localhost', '10.0.0.1'] }).tls;
    const settings = { 'ssl.clientHostnameVerification': true };
    const server = await TlsServer.start(t, settings);
    await server.admits();
    await server.refuses(named, /does not contain its IP address/);
    await (await TlsServer.start(t, { ...settings, 'ssl.hostnameVerification': false })).admits(
      named,
    );
    await (await TlsServer.start(t)).admits(named);
  },
);

peerTest('only the configured versions and cipher suites are accepted', ['openssl'], async (t) => {
  const only12 = { maxVersion: 'TLSv1.2' } as const;
  const only13 = { minVersion: 'TLSv1.3' } as const;
  const aes256 = { 'ssl.ciphersuites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_MISSPELT' };
  for (const [settings, options] of [
    [{ 'ssl.protocol': 'TLSv1.2' }, only13],
    [{ 'ssl.protocol': 'TLSv1.2', 'ssl.enabledProtocols': 'TLSv1.3' }, only12],
    [aes256, only13],
    [aes256, { ...only12, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' }],
    [{ 'ssl.ciphersuites': 'TLS_AES_256_GCM_SHA384' }, only12],
    [{ 'ssl.ciphersuites': 'TLS_AES_256_GCM_SHA384' }, { ciphers: 'TLS_AES_128_GCM_SHA256' }],
  ] as const) {
    const server = await TlsServer.start(t, settings);
    await server.admits();
    await server.refuses({ ...pki().alice.tls, ...options }, /it offers no/);
    if (settings === aes256) await server.untilLogged(/not used: TLS_MISSPELT/);
  }
});

peerTest(
  'a saved TLS session does not admit a client whose certificate has expired',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t);
    // OpenSSL uses the real clock. On a slow machine, the next attempt gets a longer lifetime.
    let lifetimeMs = 750;
    const saved = await until('a short-lived certificate is admitted', async () => {
      lifetimeMs *= 2;
      const { tls } = pki().authority.issue('brief', {
        notAfter: new Date(Date.now() + lifetimeMs),
      });
      const sessions = [];
      for (const maxVersion of versions) {
        const socket = server.dial({ ...tls, maxVersion });
        const session = new Promise<Buffer>((resolve) => socket.once('session', resolve));
        if ((await ask(socket, 'ruok')) === '') return false;
        sessions.push({ ...tls, maxVersion, session: await session });
      }
      return sessions;
    });
    for (const options of saved) {
      await until(
        'it has expired',
        async () => (await ask(server.dial({ ...options, session: undefined }), 'ruok')) === '',
      );
      await server.refuses(options, /has expired/);
      await server.admits({ ...options, ...pki().alice.tls });
    }
  },
);

peerTest('a request for renegotiation causes no second handshake', ['openssl'], async (t) => {
  const server = await TlsServer.start(t);
  const client = track(spawn('openssl', sClientArguments(server, '-tls1_2', '-msg')));
  let output = '';
  client.stdout.on('data', (bytes) => {
    output += String(bytes);
  });
  client.stdin.write('R\n');
  await once(client, 'close');
  assert.equal(output.match(/ClientHello$/gm)?.length, 2);
  assert.equal(output.match(/ServerHello$/gm)?.length, 1);
  assert.match(output, /no_renegotiation/);
});

peerTest(
  'the module of ssl.authProvider maps subjects to ids, or refuses them',
  ['openssl'],
  async (t) => {
    const source = `export default {
    scheme: 'team',
    authenticate: (_, { authIds }) =>
      authIds.some(({ scheme, id }) => scheme === 'x509' && id === 'CN=alice') ? ['admins'] : null,
    matches: (id, aclId) => id === aclId,
    isValid: () => true,
  };`;
    const module = putFile(source, join(temporaryDirectory('provider'), 'team.mjs'));
    const server = await TlsServer.start(t, {
      'authProvider.1': module,
      'ssl.authProvider': 'team',
    });
    assert.match(JSON.stringify(await (await server.session()).whoAmI()), /team.*admins/);
    assert.equal(await ask(server.dial(pki().server.tls), connectRequest), '');
  },
);

peerTest("the JVM's property for revocation enables ssl.crl", ['openssl'], async (t) => {
  const server = await TlsServer.start(t, { 'com.sun.net.ssl.checkRevocation': true });
  await server.refuses(pki().alice.tls, /names no revocation list/);
});
