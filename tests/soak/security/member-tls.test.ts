import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer as createPlainServer } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createServer } from 'node:tls';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import {
  electionHello,
  LoneLeader,
  leaderInfoType,
  nextBytes,
  observerInfo,
  type Settings,
} from '../../support/security/lone-leader.ts';
import { expired, TestAuthority, type TestCertificate } from '../../support/security/pki.ts';
import { until } from '../../support/until.ts';

let sharedAuthority: TestAuthority | undefined;
const issued = new Map<string, TestCertificate>();

function authority(): TestAuthority {
  sharedAuthority ??= new TestAuthority();
  return sharedAuthority;
}

function certificateOf(host: string): TestCertificate {
  const certificate = issued.get(host) ?? authority().issue(host, { hosts: [host] });
  issued.set(host, certificate);
  return certificate;
}

function as(host: string): TestCertificate['tls'] {
  return certificateOf(host).tls;
}

function start(t: TestContext, settings: Settings = {}): Promise<LoneLeader> {
  return LoneLeader.start(t, {
    sslQuorum: true,
    ...certificateOf('127.0.0.1').settings('ssl.quorum.'),
    ...settings,
  });
}

/** Sends the hello of server 1, which makes the leader dial it, until the log has a line. */
async function askForDialUntil(leader: LoneLeader, line: RegExp): Promise<void> {
  await until(
    `the log has ${line}`,
    async () => {
      await nextBytes(leader.dial('election', electionHello(1), as('localhost')).end());
      return line.test(leader.log);
    },
    { detail: () => leader.log },
  );
}

function test(name: string, run: (t: TestContext) => Promise<void>): void {
  peerTest(name, ['openssl'], run);
}

test("a client's certificate, another member's id and a missing certificate are refused", async (t) => {
  const leader = await start(t);
  const links = [
    leader.dial('quorum', observerInfo(3), as('zk3.example')),
    leader.dial('election', electionHello(3), as('zk3.example')),
  ];
  assert.ok((await Promise.all(links.map(nextBytes))).every((bytes) => bytes !== null));
  await leader.untilLogged(/election link with server 3: TLS/);
  await leader.assertRefuses(
    3,
    as('app.example'),
    /CN=app.example .* lacks zk3.example, the host of server.3/,
  );
  await leader.assertRefuses(3, as('localhost'), /CN=localhost .* lacks zk3.example/);
  await leader.assertRefuses(3, as('127.0.0.1'), /lacks zk3.example/);
  await leader.assertRefuses(3, {}, /DID_NOT_RETURN_A_CERTIFICATE/);
  await leader.assertRefuses(3, undefined, /does not use TLS.*portUnification/);
  assert.ok(
    links.every((link) => !link.destroyed),
    'the member keeps its links',
  );
});

test('an address that has sent a long invalid chain is refused on both ports', async (t) => {
  const leader = await start(t, { 'ssl.quorum.handshakeBytesMax': 131_072 });
  const { tls } = new TestAuthority('Other').issue('mallory');
  leader.dial('quorum', observerInfo(3), { ...tls, cert: tls.cert + tls.ca.repeat(200) });
  await leader.untilLogged(/refusing TLS handshakes from 127.0.0.1/);
  await leader.assertRefuses(3, as('zk3.example'), /its address has sent long certificate chains/);
});

test('a handshake above the limit is refused on both ports', async (t) => {
  const leader = await start(t);
  const tls = as('zk3.example');
  const long = { ...tls, cert: tls.cert + tls.ca.repeat(200) };
  await leader.assertRefuses(3, long, /raise ssl.quorum.handshakeBytesMax/);
});

test('the ninth unfinished handshake of an address closes an earlier one', async (t) => {
  const leader = await start(t);
  for (let count = 0; count < 9; count++) leader.dial('quorum', Buffer.of(0x16));
  await leader.untilLogged(/too many TLS handshakes in progress/);
});

test('an expired, a foreign and a revoked certificate with the right name are refused', async (t) => {
  const hosts = ['zk3.example'];
  const revoked = authority().revoke(authority().issue('stolen', { hosts }));
  const leader = await start(t, { 'ssl.quorum.crlFile': authority().revocationList() });
  await leader.assertRefuses(
    3,
    authority().issue('old', { hosts, ...expired }).tls,
    /CN=old.*expired/,
  );
  await leader.assertRefuses(
    3,
    new TestAuthority('Other').issue('other', { hosts }).tls,
    /CN=other.*trust/,
  );
  await leader.assertRefuses(3, revoked.tls, /CN=stolen.*revoked/);
  await leader.assertAdmits(3, as('zk3.example'));
});

test('a joiner and an observer without an id prove the address of their socket', async (t) => {
  const leader = await start(t);
  for (const id of [9, -1]) {
    // Neither the name in reverse DNS nor the address in the hello counts.
    for (const host of ['localhost', '127.0.0.9'])
      await leader.assertRefuses(id, as(host), /lacks its address 127.0.0.1/);
    await leader.assertAdmits(id, as('127.0.0.1'));
  }
});

test('allowedNames decides which servers outside the configuration are admitted', async (t) => {
  const leader = await start(t, { 'ssl.quorum.allowedNames': '*.ZK.example, app.example' });
  await leader.assertAdmits(9, as('new.zk.example'));
  await leader.assertAdmits(-1, as('app.example'));
  await leader.assertAdmits(3, as('zk3.example'));
  for (const host of ['a.b.zk.example', 'badzk.example', 'a.zk.example.org', '127.0.0.1']) {
    await leader.assertRefuses(9, as(host), /lacks a name of ssl.quorum.allowedNames/);
  }
  await leader.assertRefuses(3, as('new.zk.example'), /the host of server.3/);
});

test('a member with several addresses proves one of them', async (t) => {
  const leader = await start(t, {
    'multiAddress.enabled': true,
    'server.3': 'zk3.example:1:2:observer|new.zk.example:1:2:observer',
  });
  await leader.assertAdmits(3, as('new.zk.example'));
  await leader.assertRefuses(3, as('localhost'), /lacks zk3.example or new.zk.example/);
});

test('without host name verification, the authority and allowedNames still count', async (t) => {
  const open = await start(t, { 'ssl.quorum.hostnameVerification': false });
  await open.untilLogged(/every certificate of a trusted authority can join/);
  await open.assertAdmits(3, as('app.example'));
  await open.assertRefuses(3, new TestAuthority('Other').issue('other').tls, /CN=other/);
  const named = await start(t, {
    'ssl.quorum.clientHostnameVerification': false,
    'ssl.quorum.allowedNames': '*.zk.example',
  });
  await named.assertAdmits(3, as('new.zk.example'));
  await named.assertRefuses(3, as('app.example'), /lacks a name of/);
});

test('clientAuth alone admits no peer without a certificate', async (t) => {
  const leader = await start(t, { 'ssl.quorum.clientAuth': 'want' });
  await leader.assertRefuses(3, {}, /has presented no certificate/);
  await assert.rejects(
    start(t, { 'ssl.quorum.clientAuth': 'none' }),
    /members cannot prove their names/,
  );
});

test('only the configured versions and cipher suites are accepted', async (t) => {
  const leader = await start(t, {
    'ssl.quorum.enabledProtocols': 'TLSv1.2',
    'ssl.quorum.ciphersuites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  });
  const member = as('zk3.example');
  await leader.assertRefuses(3, { ...member, minVersion: 'TLSv1.3' }, /UNSUPPORTED_PROTOCOL/);
  await leader.assertRefuses(
    3,
    { ...member, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' },
    /NO_SHARED_CIPHER/,
  );
  await leader.assertAdmits(3, member);
});

test('a dialled server gets no hello unless its certificate is trusted and has its host', async (t) => {
  const leader = await start(t);
  const received: Buffer[] = [];
  const server = createServer((socket) =>
    socket.on('error', () => {}).on('data', (bytes: Buffer) => received.push(bytes)),
  );
  await leader.listenAsServer1(server);
  const cases = [
    [as('127.0.0.1'), /cannot connect to server 1 .* lacks localhost/],
    [new TestAuthority('Other').issue('other').tls, /cannot connect to server 1 .*CN=other/],
    [as('localhost'), /link with server 1: TLS.*dialled/],
  ] as const;
  for (const [tls, line] of cases) {
    assert.equal(received.length, 0);
    server.setSecureContext(tls);
    await askForDialUntil(leader, line);
  }
  const hello = await until('the hello arrives', () => received[0]);
  assert.equal(hello.readBigInt64BE(8), 2n);
});

test('a dialled server that is silent in the handshake is given up', async (t) => {
  const leader = await start(t, { cnxTimeout: 500 });
  await leader.listenAsServer1(
    createPlainServer((socket) => socket.on('error', () => {}).resume()),
  );
  await askForDialUntil(leader, /cannot connect to server 1 .* handshake failed: ETIMEDOUT/);
});

test('peers that close at any point of the handshake do no harm', async (t) => {
  const leader = await start(t);
  for (const event of ['connect', 'keylog', 'secureConnect']) {
    const sockets = Array.from({ length: 5 }, () => {
      const socket = leader.dial('election', electionHello(3), as('zk3.example'));
      return socket.once(event, () => setImmediate(() => socket.destroy()));
    });
    sockets.push(leader.dial('quorum', Buffer.from([0x16, 3, 1])).end());
    await Promise.all(sockets.map(nextBytes));
  }
  await leader.assertAdmits(3, as('zk3.example'));
});

test('a damaged record closes a dialled link', async (t) => {
  const leader = await start(t);
  const server = createServer(as('localhost'), (socket) => socket.on('error', () => {}).resume());
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  let isClosed = false;
  const proxy = createPlainServer((front) => {
    const back = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
    front
      .on('error', () => {})
      .pipe(back)
      .pipe(front);
    front.on('close', () => {
      isClosed = true;
      back.destroy();
    });
    server.once('secureConnection', (socket) =>
      socket.once('data', () => {
        // The leader's alert is lost, so only the leader can close the link.
        front
          .unpipe(back)
          .resume()
          .write(Buffer.alloc(100, '1703030020', 'hex'));
      }),
    );
  });
  await leader.listenAsServer1(proxy);
  await askForDialUntil(leader, /link with server 1: TLS.*dialled/);
  await until('the leader closes the link', () => isClosed, { detail: () => leader.log });
});

test('a wildcard stands for one label, also before a single one', async (t) => {
  const leader = await start(t, {
    'server.3': 'ZK-2.zk-headless:1:2:observer',
    'server.4': 'a.b.zk-headless:1:2:observer',
  });
  await leader.assertAdmits(3, as('*.zk-headless'));
  await leader.assertRefuses(4, as('*.zk-headless'), /lacks a.b.zk-headless/);
  await leader.assertRefuses(1, as('*.localhost'), /lacks localhost/);
});

test('a unified port admits plain members, counts their links, and still checks certificates', async (t) => {
  const leader = await start(t, { portUnification: true });
  await leader.assertAdmits(3, as('zk3.example'));
  assert.match(await leader.mntr(), /^zk_meerkat_plain_peer_links\t0$/m);
  await leader.assertAdmits(1);
  await leader.untilLogged(/quorum link with server 1: plain/);
  assert.match(await leader.mntr(), /^zk_meerkat_plain_peer_links\t1$/m);
  await leader.assertRefuses(3, as('app.example'), /lacks zk3.example/);
});

test('a changed trust store applies to new links and closes no old one', async (t) => {
  const trustStore = join(temporaryDirectory('trust'), 'ca.pem');
  copyFileSync(authority().certPath, trustStore);
  const settings = { 'ssl.quorum.trustStore.location': trustStore };
  const fixed = await start(t, { ...settings, sslQuorumReloadCertFiles: false });
  const leader = await start(t, settings);
  const link = leader.dial('election', electionHello(3), as('zk3.example'));
  await nextBytes(link);
  const next = new TestAuthority('Next').issue('next', { hosts: ['zk3.example'] });
  copyFileSync(next.authority.certPath, trustStore);
  await leader.untilLogged(/reloaded the certificates/);
  await leader.assertAdmits(3, next.tls);
  await leader.assertRefuses(3, as('zk3.example'), /CN=zk3.example.*trust/);
  await fixed.assertRefuses(3, next.tls, /CN=next.*trust/);
  assert.equal(link.destroyed, false);
});

test('a flood of unfinished handshakes does not displace a slow member', async (t) => {
  const leader = await start(t, { 'ssl.quorum.handshakeDetectionTimeoutMillis': 100_000 });
  const member = leader.dial('quorum', Buffer.alloc(0), as('zk3.example'));
  const flood = Array.from({ length: 300 }, () =>
    leader.dial('quorum', Buffer.from([0x16]), undefined, '127.0.0.2'),
  );
  await until(
    'the excess is closed',
    () => flood.filter(({ destroyed }) => destroyed).length > 200,
  );
  member.write(observerInfo(3));
  assert.equal((await nextBytes(member))?.readInt32BE(0), leaderInfoType);
  await leader.assertAdmits(1, as('localhost'));
});

test('a peer that is silent before or during the handshake is closed', async (t) => {
  const leader = await start(t, { 'ssl.quorum.handshakeDetectionTimeoutMillis': 50 });
  for (const bytes of [[], [0x16]]) {
    assert.equal(await nextBytes(leader.dial('election', Buffer.from(bytes))), null);
    await leader.untilLogged(/within ssl.quorum.handshakeDetectionTimeoutMillis/);
  }
});

test('settings that cannot take effect prevent the start', async (t) => {
  const cases = [
    [{ 'ssl.quorum.keyStore.location': '' }, /ssl.quorum.keyStore.location/],
    [{ 'ssl.quorum.trustStore.location': '' }, /ssl.quorum.trustStore.location/],
    [{ 'ssl.quorum.allowedNames': '*' }, /expected host names/],
    [{ 'ssl.quorum.allowReverseDnsLookup': true }, /reverse DNS/],
    [{ sslQuorum: 'yes' }, /sslQuorum is "yes"/],
  ] as const;
  for (const [settings, message] of cases) await assert.rejects(start(t, settings), message);
});
