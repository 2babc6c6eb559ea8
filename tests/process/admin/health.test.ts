import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { until } from '../../support/until.ts';

test('a member without a quorum is live but not ready, and its console is open', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t);
  const get = (path: string) => request(urlOf(3) + path);
  assert.equal((await get('/health/ready')).status, 200);
  await Promise.all([1, 2].map((id) => ensemble.member(id).kill()));
  await until('it has no leader', async () => (await get('/health/ready')).status === 503);
  for (const path of ['/health/live', '/health/started', '/ui/', '/api/v1/cluster']) {
    assert.equal((await get(path)).status, 200, path);
  }
  const ruok = await get('/commands/ruok');
  assert.equal(ruok.status, 200);
  assert.equal(ruok.json().error, 'This ZooKeeper instance is not currently serving requests');
  assert.equal((await get('/commands/zabstate')).json().is_leader, false);
  ensemble.member(1).start();
  await until('it is ready again', async () => (await get('/health/ready')).status === 200);
});
