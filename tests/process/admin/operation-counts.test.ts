import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { withClients } from '../../support/clients.ts';

test('mntr counts all reads, the writes that succeed, and TTL znodes', async (t) => {
  const { server, url } = await startAdminServer({ extendedTypesEnabled: 'true' });
  t.after(() => server.stop());
  await withClients(server, 1, async (zk) => {
    for (const path of ['/a', '/b'])
      await zk.create(path, '', { mode: 'persistentWithTtl', ttlMs: 600_000 });
    await zk.create('/c');
    await assert.rejects(zk.create('/c'));
    await assert.rejects(zk.getData('/missing'));
    await zk.multi([{ op: 'delete', path: '/a' }]);
    await zk.delete('/c');
  });
  const counts = async () => {
    const all = Object.entries((await request(`${url}/commands/mntr`)).json());
    return Object.fromEntries(all.filter(([name, n]) => /^(op_count|ttl_node)_/.test(name) && n));
  };
  const { op_count_total: total, op_count_ping: pings = 0, ...others } = await counts();
  assert.deepEqual(others, {
    op_count_create_session: 1,
    op_count_create: 3,
    op_count_get_data: 1,
    op_count_multi: 1,
    op_count_delete: 1,
    op_count_close_session: 1,
    ttl_node_created_count: 2,
    ttl_node_deleted_count: 1,
  });
  assert.equal(total, 8 + Number(pings));
  await request(`${url}/commands/srst`);
  assert.deepEqual(await counts(), {});
});
