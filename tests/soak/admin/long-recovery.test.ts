import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { withClients } from '../../support/clients.ts';
import { until } from '../../support/until.ts';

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
