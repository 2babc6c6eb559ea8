import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import type { Cluster, ClusterMember } from '@meerkat/api';
import { adminKeys, startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { untilCluster, untilStopAnswer } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import { getApi } from '../../support/admin/session-api.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { expired, TestAuthority, type Validity } from '../../support/security/pki.ts';
import { configure } from '../../support/security/secured-ensemble.ts';
import { pki, putFile, type Settings, TlsServer } from '../../support/security/tls-server.ts';

/* The health and the restart permit, with certificates that expire. */

const dayMs = 86_400_000;
const inDays = (days: number): Date => new Date(Date.now() + days * dayMs);
const soon = (): Validity => ({ notAfter: inDays(5) });

/** Starts a server whose admin server needs no certificate. */
async function startServer(t: TestContext, settings: Settings = {}) {
  const port = await freePort();
  const server = await TlsServer.start(t, { ...adminKeys(port), ...settings });
  const url = `http://127.0.0.1:${port}`;
  const cluster = () => getApi<Cluster>(url, '/cluster?fresh');
  return { server, url, due: async () => dueIn(await cluster()) };
}

function dueIn({ certificates = [] }: Cluster): string[] {
  return certificates.flatMap(({ level, kind, subject }) =>
    level === 'ok' ? [] : `${level} ${kind} ${subject}`,
  );
}

for (const ioThreads of [0, 1]) {
  peerTest(
    `with ioThreads=${ioThreads}, a user whose certificate is due is named while it is connected`,
    ['openssl'],
    async (t) => {
      const { server, due } = await startServer(t, { ioThreads });
      const { authority } = pki();
      await server.session();
      await server.session(
        authority.issue('pod', { notBefore: inDays(-0.6), notAfter: inDays(0.4) }).tls,
      );
      assert.deepEqual(await due(), []);
      const client = await server.session(authority.issue('orders', soon()).tls);
      await server.session(authority.issue('orders').tls);
      assert.deepEqual(await due(), ['warning client CN=orders']);
      await client.close();
      assert.deepEqual(await due(), []);
    },
  );
}

peerTest(
  'a user is due with its intermediate authority, but not if it is trusted itself',
  ['openssl'],
  async (t) => {
    const { authority } = pki();
    const { tls } = new TestAuthority('Team CA', { issuer: authority, ...soon() }).issue('team');
    const pinned = new TestAuthority('Other CA').issue('pinned', soon());
    const { server, due } = await startServer(t, {
      'ssl.trustStore.location': putFile(authority.cert + pinned.tls.cert),
    });
    await server.session({ ...pinned.tls, ca: authority.cert });
    await server.session({ key: tls.key, cert: tls.cert + tls.ca, ca: authority.cert });
    assert.deepEqual(await due(), ['warning client CN=team']);
  },
);

peerTest('an authority counts only while the server depends on it', ['openssl'], async (t) => {
  const old = new TestAuthority('Old CA', soon());
  const { tls } = old.issue('server');
  const trustStore = putFile(old.cert + new TestAuthority('Unused CA', expired).cert);
  const { server, due } = await startServer(t, {
    'ssl.keyStore.location': putFile(tls.key + tls.cert),
    'ssl.trustStore.location': trustStore,
  });
  assert.deepEqual(await due(), ['warning authority CN=Old CA']);
  const renewed = new TestAuthority('Old CA', { key: readFileSync(old.keyPath, 'utf8') });
  putFile(old.cert + renewed.cert, trustStore);
  await server.untilLogged(/reloaded the certificates/);
  assert.deepEqual(await due(), []);
});

peerTest(
  'an expired certificate that peers trust directly is only a warning',
  ['openssl'],
  async (t) => {
    const { tls } = pki().authority.issue('server', expired);
    const { due } = await startServer(t, {
      'ssl.keyStore.location': putFile(tls.key + tls.cert),
      'ssl.trustStore.location': putFile(tls.cert),
    });
    assert.deepEqual(await due(), ['warning member CN=server']);
  },
);

peerTest(
  'status and the doctor show the same assessment, and a subject stays text',
  ['openssl'],
  async (t) => {
    const { server, url } = await startServer(t);
    await server.session(pki().authority.issue('a\u001b[2J\nok', soon()).tls);
    const status = await runMeerkat(['status', '--url', url]);
    const doctor = await runMeerkat(['doctor', `127.0.0.1:${server.running.port}`]);
    const finding = String.raw`Connected with a certificate that expires .*: CN=a\\u001b\[2J\\u000aok`;
    assert.match(status.stdout, new RegExp(`^${finding}`, 'm'));
    assert.match(doctor.stdout, new RegExp(`^warning +health +${finding}`, 'm'));
    assert.ok(status.code !== 0 && doctor.code !== 0);
  },
);

peerTest('a visitor that may not list sessions learns no user', ['openssl'], async (t) => {
  const { server, due } = await startServer(t, { clientPort: null, clientPortAddress: null });
  await server.session(pki().authority.issue('orders', soon()).tls);
  assert.deepEqual(await due(), ['warning client null']);
});

peerTest('an expired server is critical, and stays ready', ['openssl'], async (t) => {
  const { url, due } = await startServer(
    t,
    pki().authority.issue('server', expired).settings('ssl.'),
  );
  assert.deepEqual(await due(), ['critical member CN=server']);
  assert.equal((await runMeerkat(['status', '--url', url])).code, 2);
  assert.equal((await request(`${url}/health/ready`)).status, 200);
});

/** Starts three members with TLS between them. `install` gives one a new key store. */
async function startEnsemble(t: TestContext, reloads: boolean) {
  const ports = [0, await freePort(), await freePort(), await freePort()];
  const urlOf = (id: number): string => `http://127.0.0.1:${ports[id]}`;
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasOwnHosts: true,
    config: {
      ...superuserKey,
      sslQuorum: 'true',
      syncLimit: 240,
      'security.reloadIntervalMs': 20,
      sslQuorumReloadCertFiles: String(reloads),
    },
    memberOptions: (id) => ({ config: adminKeys(ports[id] ?? 0) }),
  });
  const authority = new TestAuthority();
  const stores = new Map<number, string>();
  const install = (id: number, validity: Validity = {}): string => {
    const { tls } = authority.issue(`zk${id}`, { hosts: [`127.0.1.${id}`], ...validity });
    stores.set(id, putFile(tls.key + tls.cert, stores.get(id)));
    return stores.get(id) ?? '';
  };
  for (const member of ensemble.members) {
    configure(member, {
      'ssl.quorum.keyStore.location': install(member.id),
      'ssl.quorum.trustStore.location': authority.certPath,
    });
  }
  await ensemble.start();
  return { ensemble, urlOf, install };
}

peerTest('a member gets no permit while it could not join again', ['openssl'], async (t) => {
  const { ensemble, urlOf, install } = await startEnsemble(t, true);
  const leader = await ensemble.leader();
  const follower = ensemble.members.find((member) => member !== leader) ?? assert.fail();
  const url = urlOf(follower.id);
  const post = (path: string, json = {}) =>
    request(`${url}/api/v1/cluster/${path}`, { method: 'POST', headers: asSuperuser, json });

  await t.test(
    "the leader's certificate stops a follower and a handover, until it is renewed",
    async () => {
      install(leader.id, { notAfter: new Date(Date.now() + 110_000) });
      await untilStopAnswer(
        url,
        /^409 .* could not join again, because a certificate of .* is about to/,
      );
      assert.equal((await post('restart-permit')).json<ClusterMember>().stop.hasExpired, true);
      assert.match((await post('step-down')).text, /NOHANDOVER.*certificate/);
      install(leader.id);
      await untilStopAnswer(url, /^200/);
    },
  );

  await t.test('an expired file counts, although the member does not use it yet', async () => {
    install(follower.id, expired);
    await untilStopAnswer(url, /^409 .* could not join again/);
  });

  await t.test('the others name a member that they refuse as expired', async () => {
    await follower.stop();
    follower.start();
    await untilCluster(urlOf(leader.id), (cluster) => dueIn(cluster)[0] === 'critical member null');
    install(follower.id);
    await untilCluster(urlOf(leader.id), ({ health }) => health.level === 'ok');
  });
});

peerTest(
  'without reloads, the permit follows the files that a restart would use',
  ['openssl'],
  async (t) => {
    const { urlOf, install } = await startEnsemble(t, false);
    install(1, expired);
    await untilStopAnswer(urlOf(1), /^409 .* could not join again/);
    install(1);
    await untilStopAnswer(urlOf(1), /^200/);
  },
);

for (const reloads of [true, false]) {
  peerTest(
    `${reloads ? 'with' : 'without'} reloads, an unusable store holds the permit back until it is replaced`,
    ['openssl'],
    async (t) => {
      const { urlOf, install } = await startEnsemble(t, reloads);
      for (const spoil of [
        () => putFile('damaged', install(1)),
        () => install(1, { notBefore: inDays(1) }),
      ]) {
        spoil();
        await untilStopAnswer(urlOf(1), /^409 .* TLS files of .* are damaged/);
        await untilCluster(urlOf(2), ({ health }) => health.level === 'warning');
        install(1);
        await untilStopAnswer(urlOf(1), /^200/);
      }
    },
  );
}

peerTest('the key store of the admin port counts like the others', ['openssl'], async (t) => {
  const authority = new TestAuthority();
  const stores = authority.issue('admin', soon()).settings('ssl.quorum.');
  const { urlOf } = await startAdminEnsemble(t, {
    config: { ...stores, 'admin.portUnification': 'true', 'security.reloadIntervalMs': 20 },
  });
  await untilCluster(urlOf(2), (cluster) => dueIn(cluster).includes('warning member CN=admin'));
  await untilStopAnswer(urlOf(1), /^200/);
  const path = stores['ssl.quorum.keyStore.location'] ?? assert.fail();
  writeFileSync(path, 'damaged');
  await untilStopAnswer(urlOf(1), /^409 .* TLS files of .* are damaged/);
  copyFileSync(authority.issue('admin').keyStore(), path);
  await untilStopAnswer(urlOf(1), /^200/);
  await untilCluster(urlOf(2), (cluster) => dueIn(cluster).length === 0);
});

peerTest('expired certificates forbid a handover while a voter is down', ['openssl'], async (t) => {
  const { ensemble, urlOf, install } = await startEnsemble(t, true);
  const leader = await ensemble.leader();
  const url = urlOf(leader.id);
  await ensemble.members.find((member) => member !== leader)?.stop();
  install(leader.id, { notAfter: new Date(Date.now() + 110_000) });
  await untilCluster(url, ({ members }) => members.some(({ usesExpired }) => usesExpired));
  const env = { ...process.env, MEERKAT_AUTH: asSuperuser.authorization };
  for (const more of [['--dry-run'], []]) {
    const args = ['member', 'step-down', '--url', url, ...more];
    const { stderr } = await runMeerkat(args, { env });
    assert.match(stderr, /Cannot step down: a certificate of/);
  }
});
