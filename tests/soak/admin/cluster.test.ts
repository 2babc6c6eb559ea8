import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import type { ClusterSettings, MemberStorage } from '@meerkat/api';
import { connect } from '@meerkat/client';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { safeToStop, untilCluster, untilStopAnswer } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

peerTest('the cluster is described while its members stop one by one', [], async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config: { syncLimit: 600 } });
  const leader = await ensemble.leader();
  const [follower, other] = ensemble.members.filter((member) => member !== leader);
  assert.ok(follower && other);
  const url = urlOf(follower.id);

  await t.test('each of three serving members can be stopped', async () => {
    await untilStopAnswer(url, /^200 .* the other voters are a quorum/);
    await untilStopAnswer(urlOf(leader.id), /^200 .* another voter takes over/);
    const sentence = 'All 3 members serve. One member can be stopped.';
    const cluster = await untilCluster(url, ({ explanation }) => explanation === sentence);
    assert.equal(cluster.health.state, 'healthy');
    assert.equal(cluster.leaderId, String(leader.id));
    assert.equal(cluster.connectString, ensemble.connectString);
    assert.deepEqual(
      cluster.members.map(({ adminUrl }) => adminUrl),
      [1, 2, 3].map(urlOf),
    );
  });

  await t.test('the settings of all members are side by side', async () => {
    const { settings } = await until('all members tell their settings', async () => {
      const answer = (await request(`${url}/api/v1/cluster/settings`)).json<ClusterSettings>();
      return answer.members.every((member) => member.answer === 'settings') && answer;
    });
    assert.deepEqual(settings.find(({ key }) => key === 'serverId')?.values, ['1', '2', '3']);
    assert.deepEqual(
      settings.filter(({ differs }) => differs),
      [],
    );
  });

  await t.test('the first answer after a member was paused is no', async () => {
    await other.pause();
    assert.match(await safeToStop(url), /^409/);
    other.resume();
    await untilStopAnswer(url, /^200/);
  });

  await t.test('the first answer after a member was stopped is no on both others', async () => {
    await other.stop();
    for (const { id } of [leader, follower]) assert.match(await safeToStop(urlOf(id)), /^409/);
    await untilStopAnswer(url, new RegExp(`^409 .* Bring server.${other.id} back first`));
    await untilCluster(
      urlOf(leader.id),
      ({ events, explanation }) =>
        explanation.startsWith(`2 of 3 members serve. server.${other.id} is not running`) &&
        events.some(({ kind, member }) => kind === 'memberLost' && member === String(other.id)),
    );
  });

  await t.test('the last member says which members to start', async () => {
    await leader.kill();
    const cluster = await untilCluster(url, ({ explanation }) =>
      /Start server \d or server/.test(explanation),
    );
    assert.match(
      cluster.explanation,
      /^No leader for .* 1 of 3 voters answers, 2 are needed\. Server \d needs .* refuses the connection/,
    );
    assert.ok(cluster.events.some(({ kind }) => kind === 'leaderLost'));
    assert.match(await safeToStop(url), /^409 .* a quorum needs it to form/);
  });
});

peerTest(
  'Java members that allow only srvr count for safe-to-stop',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, urlOf } = await startAdminEnsemble(t, {
      voters: ['meerkat', 'java', 'java'],
      config: { '4lw.commands.whitelist': 'srvr', syncLimit: 60 },
    });
    const url = urlOf(1);
    await untilStopAnswer(url, /^200/);
    const zk = await connect(ensemble.connectString, { sessionTimeoutMs: 60_000 });
    await zk.close();
    await untilStopAnswer(url, /^200/);
    const { members } = await untilCluster(url, ({ health }) => health.state === 'healthy');
    assert.deepEqual(
      members.map(({ product }) => product),
      ['Meerkat', 'ZooKeeper', 'ZooKeeper'],
    );
    assert.match(members[1]?.version ?? '', /^3\.\d+\.\d+$/);

    await ensemble.member((await ensemble.leader()).id === 2 ? 3 : 2).kill();
    assert.match(await safeToStop(url), /^409/);
  },
);

peerTest(
  'members without a plain client address are asked at their admin ports',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const port = await freePort();
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'java', 'meerkat'],
      hasOwnHosts: true,
      config: { 'admin.enableServer': 'true', 'admin.serverPort': port, syncLimit: 60 },
    });
    for (const { id, configPath: file } of ensemble.members) {
      const text = `${readFileSync(file, 'utf8')}admin.serverAddress=127.0.1.${id}\n`;
      writeFileSync(file, id === 1 ? text.replace(/^server\.[23]=.*/gm, '$&;;2281') : text);
    }
    await ensemble.start();
    const url = `http://127.0.1.1:${port}`;
    await untilStopAnswer(url, /^200/);
    await untilCluster(
      url,
      ({ members }) => members.map(({ product }) => product).join() === 'Meerkat,ZooKeeper,Meerkat',
    );
    await ensemble.member(2).kill();
    assert.match(await safeToStop(url), /^409/);
  },
);

peerTest('a standalone server is described with its limits and files', [], async (t) => {
  const { server, url } = await startAdminServer({ 'jute.maxbuffer': 100_000 });
  const zk = await connect(server.connectString, { sessionTimeoutMs: 40_000 });
  t.after(async () => {
    await zk.close();
    await server.stop();
  });
  await zk.create('/tasks');
  const names = Array.from({ length: 1000 }, (_, i) => String(i).padStart(70, '0'));
  await Promise.all(names.map((name) => zk.create(`/tasks/${name}`)));
  assert.match(await safeToStop(url), /^409 .* no other member/);

  const cluster = await untilCluster(url, ({ limits }) =>
    limits.some(({ path }) => path === '/tasks'),
  );
  const list = { kind: 'childList', level: 'warning', used: 74_000, max: 100_000, children: 1000 };
  assert.deepEqual(
    cluster.limits.find(({ kind }) => kind === 'childList'),
    { ...list, path: '/tasks' },
  );

  await t.test('a wide parent is never critical, and its own quota accepts it', async () => {
    const listOf = async () =>
      (await untilCluster(url, () => true)).limits.find(({ kind }) => kind === 'childList');
    const setQuota = (count: number) =>
      zk.setData('/zookeeper/quota/wide/zookeeper_limits', `count=${count},bytes=-1`);
    for (const path of ['/wide', '/zookeeper/quota/wide']) await zk.create(path);
    await Promise.all(names.map((name) => zk.create(`/wide/${name}${name}`)));
    await zk.create('/zookeeper/quota/wide/zookeeper_limits', 'count=500,bytes=-1');
    const wide = { ...list, path: '/wide', used: 144_000 };
    const untilAlertSees = (bytes: number) =>
      until(`the figure of the alert is ${bytes}`, async () => {
        const text = await (await fetch(`${url}/metrics`)).text();
        return text.includes(`\nmeerkat_largest_unaccepted_child_list_bytes ${bytes}\n`);
      });
    assert.deepEqual(await listOf(), wide);
    await untilAlertSees(wide.used);
    await setQuota(5000);
    assert.equal((await listOf())?.path, '/tasks', 'the accepted list hides no other');
    await untilAlertSees(list.used);
    await zk.delete(`/tasks/${names[0]}`);
    assert.deepEqual(await listOf(), { ...wide, level: 'ok' });
    await untilAlertSees(0);
    await zk.create(`/tasks/${names[0]}`);
  });

  await zk.setAcl('/tasks', [{ perms: 31, scheme: 'ip', id: '192.0.2.1' }]);
  const { limits } = await untilCluster(url, () => true);
  assert.deepEqual(
    limits.find(({ kind }) => kind === 'childList'),
    { ...list, path: null },
  );

  const { logs, snapshots } = (
    await request(`${url}/api/v1/cluster/storage`)
  ).json<MemberStorage>();
  assert.deepEqual(
    [...logs.files, ...snapshots.files].map(({ name }) => name),
    ['log.1', 'snapshot.0'],
  );
});
