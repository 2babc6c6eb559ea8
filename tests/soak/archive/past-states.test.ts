import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type {
  ChangeDetail,
  ChangesPage,
  FormerChildrenPage,
  FormerZnode,
  PastPoint,
  Znode,
} from '@meerkat/api';
import { connect, openAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, aclFor, refused } from '../../support/admin/api-user.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { until } from '../../support/until.ts';

test('the HTTP API shows the tree as it was', async (suite) => {
  const config = { ...superuserKey, snapCount: 60, maxSessionTimeout: 60_000 };
  const { server, url } = await startAdminServer(config);
  suite.after(() => server.stop());
  const api = new ApiUser(url);
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const acl = aclFor('ops:secret');
  for (const path of ['/a', '/a/closed', '/a/public', '/a/public/x']) await zk.create(path, 'old');
  for (const path of ['/a/deleted', '/a/opened']) await zk.create(path, 'old', { acl });
  await zk.create('/a/session', '', { mode: 'ephemeral' });
  const { zxid, stat } = await api.get<Znode>('/znodes/a');
  await zk.setData('/a', 'new');
  await zk.setData('/a/opened', 'new');
  await zk.setAcl('/a/opened', openAcl);
  await zk.setAcl('/a/closed', acl);
  await zk.delete('/a/deleted');
  await zk.create('/a/later');
  const past = (path: string) => `/past/znodes${path}?at=${zxid}`;
  const assertProtected = async (reader: ApiUser) => {
    for (const path of ['/a/closed', '/a/deleted', '/a/opened'].map(past)) {
      // The reader comes first, so that the state is in memory.
      const znode = await reader.get<FormerZnode>(path);
      assert.equal(znode.data, 'old');
      assert.match(znode.acl[0]?.id ?? '', /^(ops:x|anyone)$/);
      await refused(api.send('GET', path), 403, 'NOAUTH');
      await refused(api.send('GET', `${path}&children`), 403, 'NOAUTH');
    }
  };

  await suite.test('a znode has the data, the stat and the children of that time', async () => {
    const znode = await api.get<FormerZnode>(past('/a'));
    assert.deepEqual([znode.data, znode.stat], ['old', stat]);
    const page = await api.get<FormerChildrenPage>(`${past('/a')}&children&stat&after=closed`);
    assert.deepEqual(page.children, ['deleted', 'opened', 'public', 'session']);
    assert.deepEqual(page.stats, [
      null,
      null,
      { isEphemeral: false, hasHadChildren: true },
      { isEphemeral: true, hasHadChildren: false },
    ]);
    await refused(api.send('GET', past('/a/later')), 404, 'NONODE');
  });

  await suite.test('a time stands for its last transaction', async () => {
    const { czxid, ctime } = (await api.get<Znode>('/znodes/a/later')).stat;
    assert.deepEqual(await api.get<PastPoint>(`/past/point?at=${ctime}`), {
      zxid: czxid,
      time: ctime,
    });
    await refused(api.send('GET', '/past/point?at=2001-01-01'), 410, 'TOOOLD');
    await refused(api.send('GET', '/past/point?at=0xffffffffffffffff'), 404, 'NOTFOUND');
    await refused(api.send('GET', '/past/point?at=noon'), 400, 'BADARGUMENTS');
  });

  await suite.test('a visitor needs READ then and ever since, also after a restart', async () => {
    await assertProtected(api.as('ops:secret'));
    await zk.close();
    await server.stop();
    await server.restart();
    await assertProtected(api.with({ headers: asSuperuser }));
  });

  const writer = await connect(server.connectString, { sessionTimeoutMs: 60_000 });
  suite.after(() => writer.close());

  await suite.test('a change has the users of its moment, and no password', async () => {
    await writer.create('/b');
    await writer.addAuth('digest', 'ann:secret');
    await writer.addAuth('digest', 'password-without-a-user');
    await writer.delete('/b');
    await until('the changes have their authors', async () => {
      const { changes } = await api.get<ChangesPage>('/changes?path=/b');
      return (
        JSON.stringify(changes.map(({ users }) => users)) === '[["digest:ann","digest:***"],[]]'
      );
    });
  });

  await suite.test('after a purge, old data comes from a snapshot', async () => {
    const folder = join(server.dataDirectory, 'version-2');
    const logged = Number((await writer.setData('/a', '')).mzxid);
    const isNewSnapshot = (name: string) => Number(name.replace('snapshot.', '0x')) >= logged;
    // A snapshot that is due during another one is skipped, so no number of writes is enough.
    await until('a snapshot is written', async () => {
      for (let count = 0; count < 10; count++) await writer.setData('/a', '');
      return readdirSync(folder).some(isNewSnapshot);
    });
    const { mzxid } = await writer.setData('/a/public', 'new');
    for (const name of ['log.1', 'snapshot.0']) rmSync(join(folder, name));
    const { before } = await api.get<ChangeDetail>(`/changes/0x${mzxid.toString(16)}/0`);
    assert.equal(before.data, 'old');
    await refused(api.send('GET', past('/a')), 410, 'TOOOLD');
    await writer.close();
  });
});
