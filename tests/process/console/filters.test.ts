import assert from 'node:assert/strict';
import { connect as connectSocket } from 'node:net';
import type { LockList } from '@meerkat/api';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { getApi } from '../../support/admin/session-api.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, visit } from '../../support/console/console-page.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire.ts';

peerTest('filters, links and forms take what the page shows', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 600_000 });
  suite.after(() => server.stop());
  const connectAs = async (auth: string) => {
    const options = { sessionTimeoutMs: 60_000, auth: [{ scheme: 'digest', auth }] };
    const client = await connect(server.connectString, options);
    suite.after(() => client.close());
    return client;
  };
  const [app, app2] = [await connectAs('app:a'), await connectAs('app2:a')];
  await app.create('/of-app');
  await app2.create('/pay-test');
  for (const localAddress of ['127.0.0.2', '127.0.0.20']) {
    const raw = new RawConnection(
      connectSocket({ host: '127.0.0.1', port: server.port, localAddress }),
    );
    suite.after(() => raw.destroy());
    await raw.handshake({ timeoutMs: 600_000 });
  }
  const page = await openPage(suite, `${url}/ui/`, { timezoneId: 'UTC' });
  const dialog = page.getByRole('dialog');
  const search = async (text: string, loaded: string) => {
    await page.locator('button.search').click();
    await dialog.getByRole('combobox').fill(text);
    await see(dialog, loaded);
    await page.keyboard.press('Enter');
  };

  await suite.test('a search opens the typed path, and not a longer one', async () => {
    await search('/pay', '/pay-test');
    await see(page, '/pay does not exist.');
  });

  for (const name of ['127.0.0.2', 'digest:app']) {
    await suite.test(`${name} in the costs and in the search leads to one session`, async () => {
      await visit(page, 'clients?tab=costs');
      await page.getByRole('link', { name, exact: true }).click();
      await see(page, '1 open session.');
      await visit(page, 'overview');
      await search(name, name);
      await see(page, '1 open session.');
    });
  }

  await suite.test('a part of a name still matches all that contain it', async () => {
    await visit(page, 'clients?user=app');
    await see(page, '2 open sessions.');
    await visit(page, 'clients?address=0.0.20');
    await see(page, '1 open session.');
  });

  await suite.test('the changes of a whole user are not those of a longer one', async () => {
    await visit(page, 'changes?user=digest:app');
    await see(page, '/of-app');
    assert.equal(await row(page, '/pay-test').count(), 0);
  });

  await suite.test('changes take an address with its port, and wait for a whole id', async () => {
    await visit(page, 'changes');
    await page.getByLabel('Session id or address').fill('0x');
    await see(page, 'Type a whole session id or address');
    await page.getByLabel('Session id or address').fill('127.0.0.1:52110');
    await see(page, '/pay-test');
  });

  await suite.test('from a minute to the same minute has the changes of that minute', async () => {
    const minute = new Date((await app.exists('/of-app'))?.ctimeMs ?? 0).toISOString().slice(0, 16);
    await visit(page, 'changes?path=/of-app');
    await page.getByLabel('From', { exact: true }).fill(minute);
    await page.getByLabel('To', { exact: true }).fill('2001-01-01T00:00');
    await see(page, 'Nothing matches.');
    await page.getByLabel('To', { exact: true }).fill(minute);
    await row(page, '/of-app').waitFor();
    assert.equal(await page.getByLabel('To', { exact: true }).inputValue(), minute);
  });

  await suite.test('the kind of a lock is found beyond the first page', async () => {
    const take = async (path: string, name: string) => {
      await app.create(path);
      await app.create(`${path}/_c_3f0c1d9e-8a53-4c1b-9d57-0e6f1b2a7c44-${name}`, '', {
        mode: 'ephemeralSequential',
      });
    };
    await Promise.all(Array.from({ length: 210 }, (_, at) => take(`/a${at}`, 'lock-')));
    await Promise.all([0, 1, 2].map((at) => take(`/z${at}`, 'latch-')));
    await visit(page, 'locks');
    await see(page, '213 locks');
    await button(page, 'Next page').click();
    await page.getByLabel('Kind').selectOption('mutex');
    await see(page, '210 locks');
    await row(page, '/a0').waitFor();
    await page.getByLabel('Kind').selectOption('election');
    await until('three rows', async () => (await row(page, '/z').count()) === 3);
    assert.equal(await row(page, '/a').count(), 0);
    const heldFor = (heldMs: number) => getApi<LockList>(url, `/locks?heldMs=${heldMs}&limit=1`);
    assert.deepEqual([(await heldFor(0)).total, (await heldFor(3_600_000)).total], [213, 0]);
  });

  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const begin = async (kind: string, client: string) => {
    await visit(page, 'clients?tab=rules');
    await button(page, 'Add rule').click();
    await button(dialog, kind).click();
    await dialog.getByLabel('Client').fill(client);
  };
  const submit = async (label: string, text: string) => {
    await dialog.getByLabel(label).fill(text);
    await button(dialog, 'Add rule').click();
  };

  await suite.test('a rule takes a plain address and units, and explains a 0', async () => {
    await begin('Limit', '127.0.0.20');
    await submit('Bytes per second', '0');
    await see(dialog, '“0” is no size of 1 B or more.');
    await submit('Bytes per second', '1.5 MB');
    await see(row(page, 'ip:127.0.0.20'), '1.5 MB/s');
    await begin('Block', '127.0.0.7');
    await submit('Duration', '10m');
    await button(dialog, 'Block and end its sessions').click();
    await see(row(page, 'ip:127.0.0.7'), /for another (9|10) min/);
  });

  await suite.test('a limit that matches no connection says so first', async () => {
    await begin('Limit', 'digest:apq');
    await submit('Requests per second', '1,000');
    await see(dialog, 'digest:apq has no connected session.');
    await button(dialog, 'Add it anyway').click();
    await see(row(page, 'digest:apq'), '1,000 requests/s');
  });

  await suite.test('a confined user finds its subtrees, and their children', async () => {
    for (const path of ['/teams', '/teams/billing', '/teams/billing/invoices', '/teams/other'])
      await app.create(path);
    await begin('Confine', 'digest:app2');
    await submit('may write', '/teams/billing/ /pay-test');
    await see(row(page, 'digest:app2'), 'writes /teams/billing /pay-test');
    await signIn(page, 'app2', 'a');
    await visit(page, 'tree');
    await row(page, 'pay-test').waitFor();
    await page.getByRole('link', { name: '/teams/billing' }).click();
    await row(page, 'invoices').click();
    await page.getByRole('heading', { name: '/teams/billing/invoices' }).waitFor();
    assert.equal(await row(page, 'other').count(), 0);
  });
});
