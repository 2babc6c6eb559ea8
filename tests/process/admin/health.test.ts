import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../harness/until.ts';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { withClients } from '../../support/clients.ts';

test('a server is live during the whole recovery of a million znodes', async (t) => {
  const { server, url } = await startAdminServer({ forceSync: 'no' });
  t.after(() => server.kill());
  await withClients(server, 1, async (zk) => {
    for (let parent = 0; parent < 200; parent++) {
      const children = Array.from({ length: 5000 }, (_, n) => `/${parent}/${n}`);
      await zk.multi([`/${parent}`, ...children].map((path) => ({ op: 'create', path, data: '' })));
    }
  });
  await server.kill();
  const restarted = server.restart();
  const live = () => request(`${url}/health/live`);
  await until('the port is open', () => live().catch(() => false));
  const progress = new Set<unknown>();
  await until('the server has started', async () => {
    assert.equal((await live()).status, 200);
    const started = await request(`${url}/health/started`);
    if (started.status === 503) progress.add(started.json().reason);
    return started.status === 200;
  });
  await restarted;
  assert.match([...progress].join(), /has read [1-9][\d.]* MB/);
  assert.equal((await request(`${url}/health/ready`)).status, 200);
});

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
