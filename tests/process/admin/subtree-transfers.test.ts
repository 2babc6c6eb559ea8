import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { DeletePreview, ImportReport, UndoReport } from '@meerkat/api';
import { connect, readAcl, type ZooKeeper } from '@meerkat/client';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, aclFor, refused } from '../../support/admin/api-user.ts';
import { superuserKey } from '../../support/admin/superuser.ts';

describe('a copy, an export and an import over HTTP are whole, or say why not', () => {
  let admin: AdminServer;
  let api: ApiUser;
  let zk: ZooKeeper;
  before(async () => {
    const config = { ...superuserKey, extendedTypesEnabled: 'true', forceSync: 'no' };
    admin = await startAdminServer(config);
    api = new ApiUser(admin.url).as('super:s3');
    zk = await connect(admin.server.connectString, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  const post = (query: string) => api.send('POST', query, { json: {} });
  const create = async (...paths: string[]) => {
    for (const path of paths) await zk.create(path, 'old');
  };
  const outdated = async (sent: ReturnType<typeof post>) => {
    const { changedPath, canAccept } = await refused(sent, 412, 'BADVERSION');
    return { changedPath, canAccept };
  };

  test('a subtree in use is named, and then copied and deleted on request', async () => {
    await create('/busy', '/busy/beat', '/busy/calm');
    const copy = await accepted<ImportReport>(post('/copy?from=/busy&to=/saved&dryRun'));
    const deletion = await accepted<DeletePreview>(api.delete('/busy?recursive&dryRun'));
    await zk.setData('/busy/beat', 'new');
    const copying = `/copy?from=/busy&to=/saved&digest=${copy.digest}`;
    const deleting = `/busy?recursive&digest=${deletion.digest}`;
    const named = { changedPath: '/busy/beat', canAccept: true };
    assert.deepEqual(await outdated(post(copying)), named);
    assert.deepEqual(await outdated(api.delete(deleting)), named);
    await accepted(post(`${copying}&acceptChanges`));
    await accepted(api.delete(`${deleting}&acceptChanges`));
    assert.deepEqual(
      [(await zk.getData('/saved/beat')).text, await zk.exists('/busy')],
      ['new', null],
    );
  });

  test('accepted changes do not include another root', async () => {
    await create('/swap');
    const copy = await accepted<ImportReport>(post('/copy?from=/swap&to=/swapped&dryRun'));
    const deletion = await accepted<DeletePreview>(api.delete('/swap?recursive&dryRun'));
    await zk.delete('/swap');
    await create('/swap');
    const named = { changedPath: '/swap', canAccept: undefined };
    const copying = post(`/copy?from=/swap&to=/swapped&acceptChanges&digest=${copy.digest}`);
    assert.deepEqual(await outdated(copying), named);
    const deleting = api.delete(`/swap?recursive&acceptChanges&digest=${deletion.digest}`);
    assert.deepEqual(await outdated(deleting), named);
  });

  test('an import with a digest replaces only the values that its preview has shown', async () => {
    await create('/pool');
    const line = JSON.stringify({ path: '/', data: '猫'.repeat(100) });
    const preview = () => accepted<ImportReport>(api.import('path=/pool&overwrite&dryRun', line));
    const { digest, entries } = await preview();
    assert.deepEqual(entries[0]?.imported, { data: '猫'.repeat(85), encoding: 'utf8', bytes: 300 });
    await zk.setData('/pool', 'newer');
    const named = await outdated(api.import(`path=/pool&overwrite&digest=${digest}`, line));
    assert.equal(named.changedPath, '/pool');
    const shown = [entries, (await preview()).entries].map(([entry]) => entry?.present?.data);
    assert.deepEqual(shown, ['old', 'newer']);
  });

  test('an export keeps a TTL, and fails at an unreadable znode unless told', async () => {
    await create('/shop');
    await zk.create('/shop/lease', '', { mode: 'persistentWithTtl', ttlMs: 3_600_000 });
    await zk.create('/shop/secret', '', { acl: aclFor('ann:a') });
    const visitor = new ApiUser(admin.url);
    const { path } = await refused(visitor.send('GET', '/export?path=/shop'), 403, 'NOAUTH');
    assert.equal(path, '/shop/secret');
    const { text } = await visitor.send('GET', '/export?path=/shop&skipUnreadable');
    const { notes } = await accepted<ImportReport>(api.import('path=/shop2', text));
    assert.match(notes.join(), /lacks the subtrees that its author could not read/);
    await accepted(post('/copy?from=/shop2&to=/shop3'));
    assert.equal((await zk.getAclAndKind('/shop3/lease')).ttlMs, 3_600_000);
  });

  test('a long export breaks its connection at an unreadable znode', async () => {
    await create('/long', '/long/z');
    for (const name of 'abc') await zk.create(`/long/${name}`, 'x'.repeat(600_000));
    await zk.create('/long/z/secret', '', { acl: aclFor('ann:a') });
    const response = await fetch(`${admin.url}/api/v1/export?path=/long`);
    assert.equal(response.status, 200);
    await assert.rejects(response.text());
  });

  test('the undo of a move is refused after a moved znode got another ACL', async () => {
    await create('/from', '/from/key');
    await accepted(post('/move?from=/from&to=/to'));
    const zxid = `0x${(await zk.exists('/to'))?.czxid.toString(16)}`;
    await zk.setAcl('/to/key', readAcl);
    const undoing = await api.send('POST', '/undo', { json: { from: zxid, apply: true } });
    assert.match(undoing.text, /\/to\/key.*has another ACL now/);
    assert.equal(await zk.exists('/from'), null);
  });

  test('an undo returns a value that filled its setData, with no lower version', async () => {
    await create('/full');
    await zk.setData('/full', 'x');
    const { version, dataLength } = await zk.setData('/full', new Uint8Array(1_048_575 - 25));
    await zk.delete('/full');
    const zxid = `0x${zk.lastZxid.toString(16)}`;
    await accepted<UndoReport>(api.send('POST', '/undo', { json: { from: zxid, apply: true } }));
    const stat = await zk.exists('/full');
    assert.ok(stat !== null && stat.version >= version && stat.dataLength === dataLength);
  });
});
