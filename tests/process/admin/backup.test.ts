import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parsePerms } from '@meerkat/client';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { namesOf, previousFilesIn, restore, snapshot } from '../../support/admin/snapshots.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { digestId, withClients } from '../../support/clients.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { until } from '../../support/until.ts';

async function start(t: TestContext, config = {}): Promise<AdminServer> {
  const started = await startAdminServer({ ...superuserKey, forceSync: 'no', ...config });
  t.after(() => started.server.stop());
  return started;
}

async function restoreAndWait({ server, url }: AdminServer, body: Uint8Array): Promise<void> {
  const { status, text } = await restore(url, body);
  assert.equal(status, 200, text);
  await until('the server has started again', () => /was replaced.*Console/s.test(server.log), {
    detail: () => server.logTail(),
  });
}

test('a restore brings back the data, ends all sessions, and survives a crash', async (t) => {
  const started = await start(t);
  const { server, url } = started;
  let laterZxid = 0;
  await withClients(server, 1, async (zk) => {
    await zk.create('/kept', 'old');
    await zk.create('/lock', '', { mode: 'ephemeral' });
    const { bytes, headers } = await snapshot(url);
    assert.deepEqual([headers.last_zxid, headers.snapshot_size], ['0x3', String(bytes.length)]);
    await zk.create('/later', '');
    laterZxid = Number((await zk.setData('/kept', 'new')).mzxid);
    await restoreAndWait(started, bytes);
    await until('the session has expired', () => zk.state.status === 'expired');
    assert.equal((await restore(url, bytes)).status, 429);
  });
  await withClients(server, 1, (zk) => zk.create('/next', ''));
  await server.kill();
  await server.restart();
  await withClients(server, 1, async (zk) => {
    assert.deepEqual(await namesOf(zk), ['kept', 'next', 'zookeeper']);
    assert.equal((await zk.getData('/kept')).stat.version, 0);
    assert.ok((await zk.getData('/next')).stat.czxid > laterZxid);
  });
  assert.equal((await request(`${url}/commands/mntr`)).json().digest_mismatches_count, 0);
  const previous = previousFilesIn(server.dataDirectory);
  assert.ok(readdirSync(join(server.dataDirectory, previous)).includes('log.1'));
});

test('a snapshot that is taken during writes has each multi completely or not at all', async (t) => {
  const started = await start(t, { 'snapshot.compression.method': 'gz' });
  const { server, url } = started;
  const backup = await withClients(server, 1, async (zk) => {
    await zk.create('/first', '');
    for (let i = 0; i < 20; i++) await zk.create(`/between-${i}`, new Uint8Array(500_000));
    await zk.create('/last', '');
    const both = ['/first', '/last'].map((path) => ({ op: 'setData', path, data: '' }) as const);
    await zk.multi(both);
    const progress = { isDone: false };
    const response = snapshot(url).finally(() => (progress.isDone = true));
    while (!progress.isDone) await zk.multi(both);
    return response;
  });
  await restoreAndWait(started, backup.bytes);
  await withClients(server, 1, async (zk) => {
    for (const path of ['/first', '/last']) {
      assert.equal(Number((await zk.getData(path)).stat.mzxid), Number(backup.headers.last_zxid));
    }
  });
});

test('a damaged snapshot changes nothing, and one that Java has written is restored', async (t) => {
  const started = await start(t);
  const folder = join(repositoryRoot, 'packages/engine/src/storage/testdata/java-3.8.0');
  const bytes = readFileSync(join(folder, 'no-digest/version-2/snapshot.3f'));
  await withClients(started.server, 1, async (zk) => {
    await zk.create('/own', '', { mode: 'ephemeral' });
    const changed = bytes.map((byte, at) => (at === bytes.length >> 1 ? ~byte : byte));
    for (const body of [new Uint8Array(), bytes.subarray(0, -20), changed]) {
      const { status, text } = await restore(started.url, body);
      assert.equal(status, 400, text);
    }
    assert.deepEqual(await namesOf(zk), ['own', 'zookeeper']);
  });
  await restoreAndWait(started, bytes);
  assert.deepEqual(await withClients(started.server, 1, namesOf), ['round-0', 'zookeeper']);
});

test('a backup needs all permissions on the root by name, and has a rate limit', async (t) => {
  const { server, url } = await start(t, { 'admin.restore.enabled': 'false' });
  const as = (user: string) => ({ authorization: `digest ${user}:pw` });
  await withClients(server, 1, (zk) =>
    zk.setAcl('/', [
      { scheme: 'world', id: 'anyone', perms: parsePerms('cdrwa') },
      { scheme: 'digest', id: digestId('ann:pw'), perms: parsePerms('cdrwa') },
      { scheme: 'digest', id: digestId('bob:pw'), perms: parsePerms('cdra') },
    ]),
  );
  const statuses = [];
  for (const headers of [{}, as('eve'), as('bob'), as('ann'), as('ann')]) {
    const taken = await snapshot(url, headers);
    statuses.push(`${taken.status} ${(await restore(url, taken.bytes, headers)).status}`);
  }
  assert.deepEqual(statuses, ['401 401', '403 403', '403 403', '200 503', '429 503']);
});

test("a wrong password is refused although the visitor's address has all permissions", async (t) => {
  const { server, url } = await start(t);
  const acl = [{ scheme: 'ip', id: '127.0.0.1', perms: parsePerms('cdrwa') }];
  await withClients(server, 1, (zk) => zk.setAcl('/', acl));
  const statuses = [];
  for (const authorization of ['digest super:wrong', 'Basic YTpi', 'ip']) {
    statuses.push((await snapshot(url, { authorization })).status);
  }
  assert.deepEqual(statuses, [403, 403, 200]);
});

test('mntr counts failed and rate-limited backups, also across a restore', async (t) => {
  const started = await start(t);
  const { url } = started;
  const { bytes } = await snapshot(url);
  await snapshot(url);
  await restore(url, bytes.subarray(0, -20));
  await restoreAndWait(started, bytes);
  await restore(url, bytes);
  const names = `snapshot_rate_limited_count restore_error_count restore_rate_limited_count
    cnt_restore_time`.split(/\s+/);
  const counts = async () => {
    const metrics = (await request(`${url}/commands/mntr`)).json();
    return names.map((name) => metrics[name]);
  };
  assert.deepEqual(await counts(), [1, 1, 1, 1]);
  await request(`${url}/commands/srst`);
  assert.deepEqual(await counts(), [0, 0, 0, 0]);
});
