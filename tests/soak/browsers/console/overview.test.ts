import assert from 'node:assert/strict';
import type { Cluster } from '@meerkat/api';
import { watchedServer } from '../../../support/archive/supervised-backup.ts';
import { openPage, see } from '../../../support/browser.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest(
  'the overview offers the observers, and warns of certificates',
  ['chromium'],
  async (t) => {
    const { url } = await watchedServer(t, {});
    const page = await openPage(t, `${url}/ui/`);
    let [days, level] = [300.5, 'ok'];
    await page.route('**/api/v1/cluster', async (route) => {
      const cluster = (await (await route.fetch()).json()) as Cluster;
      const observers = cluster.members.map((member) => ({
        ...member,
        id: '4',
        name: 'zk4',
        address: 'zk4:2181',
        voter: false,
        self: false,
      }));
      const expiresMs = cluster.nowMs + days * 86_400_000;
      const certificates = [{ kind: 'member', level, member: 'zk4', subject: 'CN=zk4', expiresMs }];
      const members = [...cluster.members, ...observers];
      await route.fulfill({ json: { ...cluster, level, members, certificates } });
    });
    await see(page.locator('.connect-string'), /^zk4:2181$/);
    await see(page.locator('.notice.ok'), /The first certificate expires on .*, in 300 d\./);
    [days, level] = [5.5, 'warning'];
    await see(page.locator('.notice.warning'), /in 5 d\. Renew those of zk4/);
    [days, level] = [-1, 'critical'];
    await see(page.locator('.notice.critical'), /A certificate of zk4 expired/);
    await see(page.locator('.ensemble.critical h1'), /A certificate has expired/);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  },
);

peerTest('a critical limit has a banner on the other screens', ['chromium'], async (t) => {
  const { url } = await watchedServer(t, {});
  const page = await openPage(t, `${url}/ui/`);
  await page.route('**/api/v1/cluster', async (route) => {
    const cluster = (await (await route.fetch()).json()) as Cluster;
    const disk = { kind: 'disk', level: 'critical', used: 95, max: 100, path: '/', children: null };
    await route.fulfill({ json: { ...cluster, level: 'critical', limits: [disk] } });
  });
  await page.getByRole('link', { name: 'Clients' }).first().click();
  await see(page.locator('.notice.critical'), /The server serves\. A limit is near: disk space\./);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

peerTest('the commands in the texts of the health are set as code', ['chromium'], async (t) => {
  const { url } = await watchedServer(t, {});
  const page = await openPage(t, `${url}/ui/`);
  await page.route('**/api/v1/cluster', async (route) => {
    const cluster = (await (await route.fetch()).json()) as Cluster;
    const list = { kind: 'childList', level: 'warning', used: 80, max: 100, path: '/q' };
    const limits = [{ ...list, children: 5000 }];
    const members = cluster.members.map((member) => ({
      ...member,
      stop: { safe: false, reason: 'noEvidence', missing: ['zk2'] },
    }));
    const health = { ...cluster.health, level: 'critical', access: 'noUsers' };
    await route.fulfill({ json: { ...cluster, level: 'critical', health, limits, members } });
  });
  await see(page.locator('.health p code'), /^meerkat folder update$/);
  await see(page.locator('.notice.warning code'), /^meerkat shell setquota -n <limit> \/q$/);
  assert.doesNotMatch((await page.locator('body').textContent()) ?? '', /`/);
  await page.locator('.ensemble table a').first().click();
  await see(page.locator('code', { hasText: 'meerkat doctor' }), /^meerkat doctor$/);
  await see(page.locator('.notice.critical code'), /^meerkat folder update$/);
  assert.doesNotMatch((await page.locator('body').textContent()) ?? '', /`/);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});
