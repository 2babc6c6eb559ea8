import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { peerTest } from '../../support/peers.ts';
import { LoneLeader } from '../../support/security/lone-leader.ts';
import { expired, TestAuthority } from '../../support/security/pki.ts';
import { respond, serve, withList } from '../../support/security/revocation-sources.ts';
import { ask, pki, TlsServer } from '../../support/security/tls-server.ts';

/* The time that a revocation takes. The servers run in this thread, where the clock is replaced. */

/** Returns a function that puts the wall clock forward. */
function takeClock(t: TestContext): (ms: number) => void {
  const now = Date.now;
  let aheadMs = 0;
  t.mock.method(Date, 'now', () => now() + aheadMs);
  return (ms) => {
    aheadMs += ms;
  };
}

const sources = [
  {
    key: 'crl',
    extension: 'crlDistributionPoints=URI:',
    answer: () => readFileSync(pki().authority.revocationList()),
  },
  { key: 'ocsp', extension: 'authorityInfoAccess=OCSP;URI:', answer: respond },
];

for (const { key, extension, answer } of sources) {
  peerTest(
    `with ssl.${key}, clients and members are refused 45 s after their revocation, also if they try to resume`,
    ['openssl'],
    async (t) => {
      const { authority, server: own } = pki();
      const extensions = [extension + (await serve(t, answer))];
      const peer = authority.issue('peer', { hosts: ['zk3.example'], extensions });
      const advance = takeClock(t);
      const server = await TlsServer.start(t, { [`ssl.${key}`]: true, ioThreads: 0 });
      const leader = await LoneLeader.start(t, {
        sslQuorum: true,
        ...own.settings('ssl.quorum.'),
        [`ssl.quorum.${key}`]: true,
      });
      const resumptions = [];
      for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
        const socket = server.dial({ ...peer.tls, maxVersion });
        const [[session], word] = await Promise.all([
          once(socket, 'session') as Promise<[Buffer]>,
          ask(socket, 'ruok'),
        ]);
        assert.equal(word, 'imok');
        resumptions.push({ ...peer.tls, maxVersion, session });
      }
      await leader.assertAdmits(3, peer.tls);
      authority.revoke(peer);
      advance(45_000);
      for (const options of [peer.tls, ...resumptions]) await server.refuses(options, /is revoked/);
      await leader.assertRefuses(3, peer.tls, /is revoked/);
    },
  );
}

peerTest('a list that is late admits clients for 15 minutes', ['openssl'], async (t) => {
  const list = pki().authority.revocationList({ notAfter: new Date(Date.now() - 60_000) });
  const client = withList(await serve(t, () => readFileSync(list)));
  const advance = takeClock(t);
  const server = await TlsServer.start(t, { 'ssl.crl': true, ioThreads: 0 });
  await server.admits(client.tls);
  advance(14 * 60_000 + 1000);
  await server.refuses(client.tls, /the list of CN=Test CA has expired/);
});

peerTest(
  'a chain that was admitted is refused after its issuer expires',
  ['openssl'],
  async (t) => {
    const { authority } = pki();
    const notAfter = new Date(Date.now() + 3_600_000);
    const issuer = new TestAuthority('Issuer', { issuer: authority, notAfter });
    const lists = authority.revocationList();
    appendFileSync(lists, readFileSync(issuer.revocationList()));
    const chainFrom = (signer: TestAuthority) => {
      const { tls } = signer.issue('bob');
      return { ...tls, cert: tls.cert + issuer.cert };
    };
    const bob = chainFrom(issuer);
    const advance = takeClock(t);
    const server = await TlsServer.start(t, { 'ssl.crlFile': lists, ioThreads: 0 });
    await server.admits(bob);
    await server.refuses(chainFrom(new TestAuthority('Issuer')), /signed by an authority/);
    await server.admits(bob);
    advance(3_601_000);
    await server.refuses(bob, /a valid issuer is missing/);
  },
);

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
  peerTest(
    `no session of ${maxVersion} is resumed, so an expired certificate cannot hide behind one`,
    ['openssl'],
    async (t) => {
      const { authority, alice } = pki();
      const server = await TlsServer.start(t);
      const first = server.dial({ ...alice.tls, maxVersion });
      const [[session]] = await Promise.all([
        once(first, 'session') as Promise<[Buffer]>,
        ask(first, 'ruok'),
      ]);
      const { tls } = authority.issue('alice', expired);
      await server.refuses({ ...tls, maxVersion, session }, /expired/);
    },
  );
}
