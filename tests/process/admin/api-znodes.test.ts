import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { after, before, describe, test } from 'node:test';
import {
  ChildrenPage,
  type Deleted,
  type DeletePreview,
  type ImportReport,
  type MultiResults,
  type Written,
  Znode,
} from '@meerkat/api';
import { connect, readAcl, type ZooKeeper } from '@meerkat/client';
import { Check } from 'typebox/value';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { until } from '../../support/until.ts';

describe('znodes over HTTP', () => {
  let admin: AdminServer;
  let api: ApiUser;
  let zk: ZooKeeper;
  before(async () => {
    admin = await startAdminServer({ 'admin.writes': 'open', enforceQuota: 'true' });
    api = new ApiUser(admin.url);
    zk = await connect(admin.server.connectString);
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  async function createChildren(parent: string, count: number): Promise<string[]> {
    await zk.create(parent);
    const names = Array.from({ length: count }, (_, index) => `n${index}`);
    for (let at = 0; at < count; at += 5000) {
      const part = names.slice(at, at + 5000);
      await zk.multi(part.map((name) => ({ op: 'create', path: `${parent}/${name}` })));
    }
    return names.sort();
  }

  test('a read returns the text and the stat that a client sees', async () => {
    const { stat } = await zk.createWithStat('/a b?%#é', 'grüße', { mode: 'ephemeral' });
    const response = await api.send('GET', `/znodes/${encodeURIComponent('a b?%#é')}`);
    const znode = response.json<Znode>();
    assert.ok(Check(Znode, znode));
    assert.equal(response.headers.etag, '"0"');
    assert.deepEqual([znode.data, znode.kind, znode.permissions], ['grüße', 'ephemeral', 'cdrwa']);
    assert.equal(BigInt(znode.stat.czxid), stat.czxid);
    assert.equal(BigInt(znode.stat.ephemeralOwner ?? 0), zk.sessionId);
    assert.equal((await api.get<Znode>('/znodes/')).path, '/');
    await refused(api.send('GET', '/znodes/missing'), 404, 'NONODE');
    await refused(api.send('GET', '/znodes/a//b'), 400, 'BADARGUMENTS');
  });

  test('binary data keeps its bytes, and is always a download', async () => {
    const body = Buffer.from([0, 255, 60, 10]);
    const type = 'application/octet-stream';
    const headers = { 'content-type': type, 'if-none-match': '*' };
    await accepted(api.send('PUT', '/znodes/binary', { body, headers }), 201);
    const { data, encoding } = await api.get<Znode>('/znodes/binary');
    assert.deepEqual([data, encoding], [body.toString('base64'), 'base64']);
    const raw = await api.send('GET', '/znodes/binary', { headers: { accept: type } });
    assert.deepEqual(raw.bytes, body);
    assert.match(raw.headers['content-disposition'] ?? '', /^attachment/);
  });

  test('a write needs the current version', async () => {
    await accepted(api.create('/config', { data: null }), 201);
    assert.equal((await zk.getData('/config')).data, null);
    await refused(api.create('/config'), 409, 'NODEEXISTS');
    await refused(
      api.send('PUT', '/znodes/config', { json: { data: 'x' } }),
      428,
      'VERSIONREQUIRED',
    );
    assert.equal((await accepted<Written>(api.set('/config', 'one', '"0"'))).stat.version, 1);
    await refused(api.set('/config', 'two', '"0"'), 412, 'BADVERSION');
    await refused(api.set('/config', 'two', '"4294967297"'), 400, 'BADARGUMENTS');
    await refused(api.send('DELETE', '/znodes/config'), 428, 'VERSIONREQUIRED');
    await refused(api.delete('/config', '"0"'), 412, 'BADVERSION');
    assert.equal((await api.get<Znode>('/znodes/config')).data, 'one');
    assert.deepEqual(await accepted(api.delete('/config', '"1"')), { deleted: 1 });
  });

  test('a write with a mistake is refused, and changes nothing', async () => {
    const ephemeral = api.create('/bad', { data: '', mode: 'ephemeral' });
    assert.match((await refused(ephemeral, 400, 'BADARGUMENTS')).hint, /Ephemeral/);
    await refused(api.create('/bad', { data: '*', encoding: 'base64' }), 400, 'BADARGUMENTS');
    await refused(api.create('/bad', { data: '', acls: [] }), 400, 'BADARGUMENTS');
    await refused(api.create('/bad', { data: '', acl: [] }), 400, 'INVALIDACL');
    await refused(api.create('/bad', { data: 'x'.repeat(2 ** 20) }), 413, 'TOOLARGE');
    await refused(api.create('/bad/child'), 404, 'NONODE');
    await accepted(api.create('/bad', { data: 'x'.repeat(1_000_000) }), 201);
    const headers = { 'if-match': '*' };
    await refused(api.send('PUT', '/znodes/bad', { headers }), 415, 'BADCONTENTTYPE');
    await refused(api.delete('/bad?dryrun'), 400, 'BADARGUMENTS');
    await refused(api.delete('/?recursive'), 400, 'BADARGUMENTS');
    assert.notEqual(await zk.exists('/bad'), null);
  });

  test('a multi applies all operations, or names the failed one', async () => {
    const json = [
      { op: 'create', path: '/multi' },
      { op: 'create', path: '/multi/job-', mode: 'sequential' },
      { op: 'set', path: '/multi', data: 'x', version: 0 },
    ];
    const failing = [...json, { op: 'check', path: '/multi', version: 0 }];
    const error = await refused(api.send('POST', '/multi', { json: failing }), 412, 'BADVERSION');
    assert.deepEqual([error.index, error.path], [3, '/multi']);
    const { results } = await accepted<MultiResults>(api.send('POST', '/multi', { json }));
    assert.deepEqual([results[1]?.path, results[2]?.stat?.version], ['/multi/job-0000000000', 1]);
    const blind = [{ op: 'delete', path: '/multi/job-0000000000' }];
    await refused(api.send('POST', '/multi', { json: blind }), 428, 'VERSIONREQUIRED');
  });

  test('pages of children are sorted and complete, and follow changes', async () => {
    const names = await createChildren('/list', 25_000);
    const listed: string[] = [];
    for (let next: string | null = ''; next !== null;) {
      const page: ChildrenPage = await api.get(`/znodes/list?children&limit=10000&after=${next}`);
      listed.push(...page.children);
      next = page.next;
    }
    assert.deepEqual(listed, names);
    await zk.multi([
      { op: 'delete', path: '/list/n24990' },
      { op: 'create', path: '/list/n2499x', data: 'abc' },
    ]);
    const page = await api.get<ChildrenPage>('/znodes/list?children&prefix=n2499&offset=9&stat');
    assert.ok(Check(ChildrenPage, page));
    assert.deepEqual([page.children, page.total, page.offset], [['n24999', 'n2499x'], 11, 9]);
    assert.equal(page.stats?.[1]?.dataLength, 3);
  });

  test('a recursive delete has a preview, and checks the version first', async () => {
    await createChildren('/old', 2500);
    await zk.create('/old/n1/owner', 'abc', { mode: 'ephemeral' });
    const {
      paths,
      digest: _,
      ...counts
    } = await accepted<DeletePreview>(api.delete('/old?recursive&dryRun'));
    assert.deepEqual([paths.length, counts], [100, { znodes: 2502, ephemerals: 1, dataBytes: 3 }]);
    await refused(api.delete('/old'), 409, 'NOTEMPTY');
    await refused(api.delete('/old?recursive', '"5"'), 412, 'BADVERSION');
    assert.equal((await accepted<Deleted>(api.delete('/old?recursive', '"0"'))).deleted, 2502);
    assert.equal(await zk.exists('/old'), null);
  });

  test('a recursive delete that lacks a permission deletes nothing, and names the znode', async () => {
    await zk.create('/fixed');
    await createChildren('/fixed/many', 1500);
    await zk.setAcl('/fixed', readAcl);
    const error = await refused(api.delete('/fixed?recursive'), 403, 'NOAUTH');
    assert.deepEqual([error.path, error.deleted], ['/fixed/many', 0]);
    assert.equal(await zk.getAllChildrenNumber('/fixed/many'), 1500);
  });

  test('a subtree of over 100,000 znodes is not deleted at all', async () => {
    await createChildren('/huge', 100_000);
    await refused(api.delete('/huge?recursive'), 413, 'TOOLARGE');
    assert.equal(await zk.getAllChildrenNumber('/huge'), 100_000);
  });

  test('a delete in parts takes any shape, and checks the version and the permissions', async () => {
    const inParts = (path: string, version?: string) =>
      api.delete(`${path}?recursive&inParts`, version);
    await createChildren('/parts', 1200);
    await createChildren('/parts/n7/inner', 1200);
    await refused(inParts('/parts', '"5"'), 412, 'BADVERSION');
    assert.equal((await accepted<Deleted>(inParts('/parts', '"0"'))).deleted, 2402);
    await refused(inParts('/parts'), 404, 'NONODE');
    await refused(inParts('/'), 400, 'BADARGUMENTS');

    await createChildren('/parts', 2);
    await zk.create('/parts/n1/secret');
    await zk.setAcl('/parts/n1', [{ scheme: 'ip', id: '192.0.2.1', perms: 31 }]);
    assert.equal((await refused(inParts('/parts'), 403, 'NOAUTH')).path, '/parts/n1');
    assert.equal(await zk.getAllChildrenNumber('/parts'), 3);
  });

  test('a quota is shown, and holds for writes', async () => {
    await zk.create('/limited');
    await zk.create('/zookeeper/quota/limited');
    await zk.create('/zookeeper/quota/limited/zookeeper_limits', 'countHardLimit=2');
    await zk.create('/zookeeper/quota/limited/zookeeper_stats');
    await accepted(api.create('/limited/a'), 201);
    await refused(api.create('/limited/b'), 409, 'QUOTAEXCEEDED');
    const { quota } = await api.get<Znode>('/znodes/limited/a');
    assert.deepEqual([quota?.path, quota?.count, quota?.countHardLimit], ['/limited', 2, 2]);
  });

  test('an abandoned export makes room for the next one', async () => {
    await createChildren('/long', 5000);
    for (let count = 0; count < 6; count++) {
      await until('room for an export', async () => {
        const sent = get(`${admin.url}/api/v1/export?path=/long`, { agent: false });
        const [response] = (await once(sent, 'response')) as [IncomingMessage];
        return response.destroy().statusCode === 200;
      });
    }
    await until('a preview', async () => (await api.delete('/long/n0?dryRun')).status === 200);
    assert.doesNotMatch(admin.server.log, /internal error/);
  });

  test('an export is imported elsewhere after a dry run', async () => {
    await createChildren('/from', 50);
    await zk.setData('/from/n1', 'x'.repeat(600_000));
    await zk.setData('/from/n2', new Uint8Array(600_000));
    await zk.create('/from/owner', '', { mode: 'ephemeral' });
    const { text } = await api.send('GET', '/export?path=/from');
    assert.ok(text.endsWith('{"end":{"znodes":51,"ephemerals":1,"unreadable":0}}\n'));
    const plan = await accepted<ImportReport>(api.import('path=/to&dryRun', text));
    for (const body of [text.slice(0, -60), '', '\r\n']) {
      await refused(api.import('path=/to', body), 400, 'BADARGUMENTS');
    }
    await refused(api.send('GET', '/export?path=/to'), 404, 'NONODE');
    const { change, ...report } = await accepted<ImportReport>(api.import('path=/to', text));
    assert.deepEqual([report, typeof change], [{ ...plan, applied: true }, 'string']);
    await zk.setData('/to/n3', 'other');
    assert.equal((await accepted<ImportReport>(api.import('path=/to', text), 409)).conflicts, 1);
    assert.equal((await accepted<ImportReport>(api.import('path=/to&overwrite', text))).changed, 1);
    const copy = await api.send('GET', '/export?path=/to');
    assert.deepEqual(copy.text.split('\n').slice(2, -2), text.split('\n').slice(2, -2));
    // The first transaction raises the root's counter, and the children of later ones advance it.
    const counter = /^{"path":"\/","data":"","counter":(\d+)}$/m.exec(copy.text)?.[1];
    assert.ok(Number(counter) >= 51, counter);
  });
});
