import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect as connectPlain } from 'node:net';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import type {
  ChangesPage,
  Cluster,
  ClusterSettings,
  History,
  LockList,
  SessionList,
} from '@meerkat/api';
import { encodeInquiryMessage } from '@meerkat/engine';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { safeToStop, untilCluster, untilStopAnswer } from '../../support/admin/cluster-answers.ts';
import { getApi, openClient, untilEnded } from '../../support/admin/session-api.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { freePort } from '../../support/ports.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import {
  configure,
  digestJaas,
  requiredSasl,
  writeJaas,
} from '../../support/security/secured-ensemble.ts';
import { until } from '../../support/until.ts';

test('a follower knows the whole ensemble over the authenticated ports', async (t) => {
  const ports = [0, await freePort(), await freePort(), await freePort()];
  // No member knows a client address of another, and the words for clients are refused.
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasOwnHosts: true,
    config: { sslQuorum: 'true', syncLimit: 240, '4lw.commands.whitelist': 'srvr' },
    memberOptions: (id) => ({ config: adminKeys(ports[id] ?? 0) }),
  });
  const authority = new TestAuthority();
  const certificateOf = (id: number) => authority.issue(`zk${id}`, { hosts: [`127.0.1.${id}`] });
  for (const member of ensemble.members) {
    configure(member, certificateOf(member.id).settings('ssl.quorum.'));
  }
  await ensemble.start();
  const leader = await ensemble.leader();
  const [asked, home] = ensemble.members.filter((member) => member !== leader);
  assert.ok(asked !== undefined && home !== undefined);
  const url = `http://127.0.0.1:${ports[asked.id]}`;

  await t.test('a leader logs its port as routine', () => {
    assert.match(leader.log, /INFO.* listening for learners/i);
  });

  await t.test('it has the states and settings of all members', async () => {
    await untilStopAnswer(url, /^200/);
    await untilCluster(url, ({ members }) => members.every(({ zxid }) => zxid !== null));
    await until('all members tell their settings', async () => {
      const { members } = await getApi<ClusterSettings>(url, '/cluster/settings');
      return members.every(({ answer }) => answer === 'settings');
    });
  });

  await t.test("its charts of the ensemble have another member's clients", async (t) => {
    const { zk } = await openClient(t, home.connectString);
    const peakOf = async (query: string) => {
      const history = await getApi<History>(url, `/history?series=writesPerSecond${query}`);
      assert.deepEqual(history.missingMembers ?? [], []);
      return Math.max(0, ...(history.series.writesPerSecond ?? []).map(Number));
    };
    await until('the writes are in the chart', async () => {
      await zk.setData('/', '');
      return (await peakOf('&ensemble')) > 0;
    });
    assert.equal(await peakOf(''), 0);
    const latencyOf = ({ members }: Cluster, id: number) =>
      members.find((member) => member.id === String(id))?.latencyMs;
    await untilCluster(url, (cluster) => typeof latencyOf(cluster, home.id) === 'number');
    assert.equal(latencyOf(await getApi<Cluster>(url, '/cluster'), asked.id), null);
    await zk.close();
  });

  await t.test(
    "it names the user of another member's lock, change and ended session",
    async (t) => {
      const { zk, id } = await openClient(t, home.connectString);
      await zk.addAuth('digest', 'ann:secret');
      await zk.create('/lock');
      await zk.create('/lock/_c_0a0a0a0a-0a0a-0a0a-0a0a-0a0a0a0a0a0a-lock-', '', {
        mode: 'ephemeralSequential',
      });
      await until('the session and the holder have a user', async () => {
        const { sessions } = await getApi<SessionList>(url, '/sessions');
        const { locks } = await getApi<LockList>(url, '/locks');
        const session = sessions.find((each) => each.id === id);
        const holder = JSON.stringify(locks[0]?.holders[0] ?? null);
        return session?.users[0] === 'digest:ann' && holder.includes('digest:ann');
      });
      await zk.close();
      await untilEnded(`http://127.0.0.1:${ports[home.id]}`, id);
      assert.deepEqual((await untilEnded(url, id)).users, ['digest:ann']);
      const other = await openClient(t, home.connectString);
      await other.zk.addAuth('digest', 'bob:secret');
      await other.zk.create('/changed');
      await until('the change has an author', async () => {
        const [change] = (await getApi<ChangesPage>(url, '/changes?path=/changed')).changes;
        return change?.users[0] === 'digest:bob' && change.address !== null;
      });
    },
  );

  await t.test('only the member that a certificate names gets an answer', async () => {
    const line = RegExp(`^server\\.${asked.id}=([^:]+):\\d+:(\\d+)`, 'm');
    const [, host, port] = line.exec(readFileSync(asked.configPath, 'utf8')) ?? [];
    const answerTo = async (sid: number, pem: Buffer | null): Promise<string> => {
      const target = { host, port: Number(port) };
      const socket = pem
        ? connectTls({ ...target, key: pem, cert: pem, ca: readFileSync(authority.trustStore()) })
        : connectPlain(target);
      socket.on('error', () => {}).write(encodeInquiryMessage(sid));
      socket.write('\0\0\0\x04conf');
      const closed = new Promise((resolve) => socket.once('close', () => resolve([''])));
      const bytes = await Promise.race([once(socket, 'data').catch(() => ['']), closed]);
      socket.destroy();
      return String(bytes);
    };
    const pem = readFileSync(certificateOf(home.id).keyStore());
    assert.match(await answerTo(home.id, pem), /tickTime=/);
    assert.equal(await answerTo(leader.id, pem), '');
    assert.equal(await answerTo(9, pem), '');
    assert.equal(await answerTo(home.id, null), '');
  });

  await t.test('a hung follower does not count, and counts again when it runs', async () => {
    await home.pause();
    assert.match(await safeToStop(url), /^409.*the quorum needs it/);
    await untilCluster(url, ({ health }) => health.state === 'degraded');
    home.resume();
    await untilStopAnswer(url, /^200/);
  });
});

test('members with SASL ask each other, also one without an admin server', async (t) => {
  const port = await freePort();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat'],
    config: { ...requiredSasl, syncLimit: 240 },
    memberOptions: (id) => ({ config: id === 1 ? adminKeys(port) : {} }),
  });
  for (const member of ensemble.members) writeJaas(member, digestJaas('secret'));
  await ensemble.start();
  await untilCluster(`http://127.0.0.1:${port}`, ({ health, members }) => {
    return health.state === 'healthy' && members.every(({ zxid }) => zxid !== null);
  });
});
