import assert from 'node:assert/strict';
import { test } from 'node:test';
import { creatorAllAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { connectFrom, createTasks } from '../../support/console/sample-data.ts';

test('a past state is exported like the present one', async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ann');
  await zk.create('/app', Uint8Array.of(0, 255));
  await createTasks(zk, '/app/queue', 2000);
  await zk.delete('/app/queue/task-000000');
  await zk.create('/app/lock', '', { mode: 'container' });
  await zk.create('/app/lock/owner', '', { mode: 'ephemeral' });
  await zk.create('/app/private', 'hunter2', { acl: creatorAllAcl });
  await zk.create('/app/private/hidden-name');
  await zk.create('/app/closed-later', 'hunter3');
  const at = `0x${zk.lastZxid.toString(16)}`;
  const get = (route: string, headers = {}) => request(`${url}/api/v1/${route}`, { headers });
  const present = (await get('export?path=/app', asSuperuser)).text;
  await zk.setAcl('/app/closed-later', creatorAllAcl);
  await zk.deleteTree('/app/queue');
  await zk.setData('/app', 'later');

  await suite.test('a superuser gets the file of that time', async () => {
    assert.equal((await get(`past/export?path=/app&at=${at}`, asSuperuser)).text, present);
    assert.equal((await get('past/export?path=/app&at=0x1', asSuperuser)).status, 404);
  });

  await suite.test('others get only what they could read ever since, and on request', async () => {
    assert.equal((await get(`past/export?path=/app&at=${at}`)).status, 403);
    assert.equal((await get(`past/export?path=/app/private&at=${at}&skipUnreadable`)).status, 403);
    const { text } = await get(`past/export?path=/app&at=${at}&skipUnreadable`);
    assert.match(text, /task-001999.*"unreadable":2/s);
    assert.doesNotMatch(text, /hunter|hidden-name/);
  });

  await suite.test('the owner gets the values, but no hash of a password', async () => {
    const { text } = await get(`past/export?path=/app&at=${at}`, {
      authorization: 'digest ann:secret',
    });
    assert.match(text, /hunter2/);
    assert.deepEqual([...new Set(text.match(/ann:[^:"]*/g))], ['ann:x']);
  });
});
