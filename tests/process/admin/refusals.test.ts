import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as dial } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { connect, QuotaExceededError } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { untilCluster } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';

async function start(t: TestContext, config: Record<string, string | number>) {
  const { server, url } = await startAdminServer(config);
  t.after(() => server.stop());
  const open = async () => {
    const socket = dial(server.port, '127.0.0.1').on('error', () => {});
    t.after(() => socket.destroy());
    await once(socket, 'connect');
    return socket.resume();
  };
  return { server, url, open };
}

test('status names a request above jute.maxbuffer, but not another protocol', async (t) => {
  const { server, url, open } = await start(t, { 'jute.maxbuffer': 10_000 });
  const scan = await open();
  scan.write('GET / HTTP/1.0\r\n\r\n');
  await new Promise((resolve) => scan.on('close', resolve));
  const fresh = await request(`${url}/api/v1/cluster?fresh`);
  assert.equal(fresh.json<Cluster>().refusals, undefined);

  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  await assert.rejects(zk.setData('/', new Uint8Array(50_000)));
  const { code, stdout } = await runMeerkat(['status', '--url', url]);
  assert.notEqual(code, 0);
  assert.match(
    stdout,
    /^Clients were disconnected: 127.0.0.1 has sent a request of 50 kB, above jute.maxbuffer=10000\./,
  );
});

test('only a visitor that may list sessions sees the address that has reached a limit', async (t) => {
  const { url, open } = await start(t, {
    ...superuserKey,
    maxClientCnxns: 3,
    'enforce.auth.enabled': 'true',
    'enforce.auth.schemes': 'digest',
  });
  for (let i = 0; i < 4; i++) await open();
  const { refusals, health } = await untilCluster(url, (cluster) => 'refusals' in cluster);
  const { reason, address, max, level } = refusals?.[0] ?? assert.fail();
  assert.deepEqual([reason, address, max, level], ['maxClientCnxns', null, 3, 'warning']);
  assert.equal(health.level, 'ok');
  const answer = await request(`${url}/api/v1/cluster`, { headers: asSuperuser });
  assert.equal(answer.json<Cluster>().refusals?.[0]?.address, '127.0.0.1');
});

test('status begins with the subtree whose hard quota refuses writes; a soft one is no warning', async (t) => {
  const { server, url } = await start(t, { enforceQuota: 'true' });
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  for (const [path, option] of Object.entries({ '/soft': '-n', '/hard': '-N' })) {
    await zk.create(path);
    await runMeerkat(['shell', '--server', server.connectString, 'setquota', option, '1', path]);
  }
  await zk.create('/soft/a');
  const fresh = await request(`${url}/api/v1/cluster?fresh`);
  assert.equal(fresh.json<Cluster>().refusals, undefined);

  await assert.rejects(zk.create('/hard/a'), QuotaExceededError);
  const { code, stdout } = await runMeerkat(['status', '--url', url]);
  assert.equal(code, 1);
  assert.match(
    stdout,
    /^Writes were refused: \/hard would exceed its hard quota, countHardLimit=1\./,
  );
  assert.match(stdout, /refused a write .* raise the quota with setquota/s);
});

test('status names the limits of ephemerals and of watches that a client has reached', async (t) => {
  const { server, url } = await start(t, { maxEphemeralsPerSession: 1, maxWatchesPerCnxn: 2 });
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  await zk.create('/a', '', { mode: 'ephemeral' });
  await assert.rejects(zk.create('/b', '', { mode: 'ephemeral' }), QuotaExceededError);
  await zk.exists('/a', { watch() {} });
  await assert.rejects(zk.exists('/b', { watch() {} }));
  const { stdout } = await runMeerkat(['status', '--url', url]);
  assert.match(stdout, /refused a write .*: a session has reached maxEphemeralsPerSession=1\./);
  assert.match(stdout, /refused a watch .*: 127.0.0.1 has no room for more .*--sort watches/s);
});

test('only a visitor that may read a subtree sees it beside its hard quota', async (t) => {
  const { server, url } = await start(t, {
    ...superuserKey,
    enforceQuota: 'true',
    'enforce.auth.enabled': 'true',
    'enforce.auth.schemes': 'digest',
  });
  const input =
    'addauth digest super:s3\ncreate /secret x auth::cdrwa\nsetquota -B 1 /secret\nset /secret long\n';
  await runMeerkat(['shell', '--server', server.connectString], { input });
  const { refusals } = await untilCluster(url, (cluster) => 'refusals' in cluster);
  assert.equal(refusals?.[0]?.reason, 'byteHardLimit');
  assert.doesNotMatch(JSON.stringify(refusals), /secret/);
  const ofUser = await request(`${url}/api/v1/cluster`, {
    headers: { authorization: 'digest bob:b' },
  });
  assert.equal(ofUser.json<Cluster>().refusals?.length, 1);
  assert.doesNotMatch(JSON.stringify(ofUser.json()), /secret/);
  const answer = await request(`${url}/api/v1/cluster`, { headers: asSuperuser });
  assert.equal(answer.json<Cluster>().refusals?.[0]?.path, '/secret');
});

test('status shows the clients that a rule blocks, which is no warning', async (t) => {
  const { server, url } = await start(t, superuserKey);
  const env = { MEERKAT_AUTH: asSuperuser.authorization };
  const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth: 'bob:b' }] });
  t.after(() => zk.close());
  await runMeerkatOk(['rules', '--url', url, 'block', 'digest:bob'], { env });
  await untilCluster(url, (cluster) => 'refusals' in cluster);
  const { code, stdout } = await runMeerkat(['status', '--url', url]);
  assert.equal(code, 0);
  assert.match(stdout, /refused .*: a rule blocks 127.0.0.1 or its user.*meerkat rules/);
});
