import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BadVersionError, openAcl, type ZooKeeper } from '@meerkat/client';
import { createExpected, setExpected } from '#packages/server/src/admin/writes/expected-znode.ts';
import { replaceAcl } from '#packages/server/src/admin/writes/replace-acl.ts';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { connectFrom } from '../../support/console/sample-data.ts';

test('Meerkat-Expect binds a write to one znode', async (suite) => {
  const { server, url } = await startAdminServer({ 'admin.writes': 'open' });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const czxidOf = async (path: string) => Number((await zk.exists(path))?.czxid);
  const put = (path: string, data: string, expected: string) =>
    request(`${url}/api/v1/znodes${path}`, {
      method: 'PUT',
      headers: { 'if-match': '*', 'meerkat-expect': expected },
      json: { data },
    });

  await suite.test('each field is compared, and a malformed header writes nothing', async () => {
    const czxid = `czxid=0x${(await czxidOf(await zk.create('/a'))).toString(16)}`;
    for (const [expected, status] of [
      ['czxid=0x1', 412],
      [`${czxid}, aversion=1`, 412],
      [`${czxid}, version=1`, 412],
      [`${czxid}, mzxid=0x1`, 400],
      ['', 400],
      [`version=0,${czxid}, aversion=0`, 200],
    ] as const) {
      assert.equal((await put('/a', 'new', expected)).status, status, expected);
    }
    assert.equal((await zk.exists('/a'))?.version, 1);
  });

  await suite.test('a change of a subtree expects its root', async () => {
    const path = await zk.create('/root');
    for (const [method, route] of [
      ['POST', 'import?path=/root&overwrite'],
      ['POST', 'copy?from=/root&to=/copy'],
      ['POST', 'move?from=/copy&to=/moved'],
      ['DELETE', 'znodes/moved'],
      ['DELETE', 'znodes/root?recursive'],
    ] as const) {
      for (const [aversion, status] of [
        [1, 412],
        [0, 200],
      ]) {
        const headers = { 'if-match': '*', 'meerkat-expect': `aversion=${aversion}` };
        const body = {
          body: '{"path":"/","data":"x"}',
          headers: { ...headers, 'content-type': 'application/x-ndjson' },
        };
        const answer = await request(`${url}/api/v1/${route}`, {
          method,
          ...(method === 'POST' ? body : { headers }),
        });
        assert.equal(answer.status, status, `${route}: ${answer.text}`);
      }
    }
    assert.equal(await zk.exists(path), null);
  });

  await suite.test('a value that fills a plain request can be created', async () => {
    const { status } = await request(`${url}/api/v1/znodes/new`, {
      method: 'PUT',
      headers: { 'if-none-match': '*', 'meerkat-expect': 'aversion=0' },
      json: { data: 'x'.repeat(zk.requestBytesMax - 55) },
    });
    assert.equal(status, 201);
  });

  await suite.test('a value that fills a plain request can be saved', async () => {
    await zk.create('/full');
    for (const [version, spareBytes] of [0, 41, 42].entries()) {
      const data = 'x'.repeat(0xfffff - '/full'.length - 20 - spareBytes);
      const { status, text } = await put('/full', data, `version=${version}, aversion=0`);
      assert.equal(status, 200, text);
    }
  });

  await suite.test('the leader refuses a znode that is replaced after the check', async () => {
    const path = await zk.create('/raced');
    const racing = {
      sync: () => zk.sync(),
      multi: zk.multi.bind(zk),
      setAcl: zk.setAcl.bind(zk),
      async getAcl() {
        const answer = await zk.getAcl(path);
        await zk.create(await zk.delete(path).then(() => path));
        return answer;
      },
    } as unknown as ZooKeeper;
    const acl = [{ scheme: 'world', id: 'anyone', permissions: 'cdrwa' }];
    for (const write of [
      (czxid: number) => setExpected(racing, { path, data: 'x', version: -1, expect: { czxid } }),
      (czxid: number) =>
        createExpected(racing, { path: `${path}/a`, acl: openAcl, expect: { czxid } }),
      () => replaceAcl(racing, path, { acl, version: 0, expect: undefined }, async () => 31),
    ]) {
      await assert.rejects(write(await czxidOf(path)), BadVersionError);
    }
  });

  await suite.test('a request for another visitor is refused', async () => {
    const { headers } = await request(`${url}/api/v1/sign-in`);
    const read = async (more: object) => {
      const all = { 'meerkat-visitor': headers['meerkat-visitor'], ...more };
      return (await request(`${url}/api/v1/znodes/`, { headers: all })).status;
    };
    assert.equal(await read({}), 200);
    assert.equal(await read({ authorization: 'digest ann:secret' }), 409);
  });
});
