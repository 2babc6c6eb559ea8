import assert from 'node:assert/strict';
import { connect, openAcl } from '@meerkat/client';
import type { Locator } from 'playwright-core';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { digestId } from '../../support/clients.ts';
import { signIn, untilOpen, visit } from '../../support/console/console-page.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console does only what the user has confirmed', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const connectAs = async (auth: string) => {
    const options = { sessionTimeoutMs: 60_000, auth: [{ scheme: 'digest', auth }] };
    const client = await connect(server.connectString, options);
    suite.after(() => client.close());
    return client;
  };
  const zk = await connectAs('super:s3');
  const page = await openPage(suite, `${url}/ui/`, { viewport: { width: 1100, height: 560 } });
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const dataOf = async (path: string) =>
    Buffer.from((await zk.getData(path)).data ?? []).toString();
  /** Returns the number of requests that the page begins during `act`. */
  const requestsOf = async (act: () => Promise<unknown>): Promise<unknown> => {
    await page.evaluate(`{
      const form = (globalThis.plainFetch ??= fetch.bind(globalThis));
      globalThis.sent = 0;
      globalThis.fetch = (url, options) => (options.method && sent++, form(url, options));
    }`);
    await act();
    // A request that the page has begun is counted before these two have ended.
    for (const _ of [1, 2])
      await page.evaluate('plainFetch("../api/v1/znodes/").then((r) => r.text())');
    return page.evaluate('sent');
  };
  const secondClick = async (target: Locator): Promise<void> => {
    await target.hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
  };
  const editBesideOther = async (path: string): Promise<void> => {
    await visit(page, `tree?path=${await zk.create(path, 'first')}`);
    await untilOpen(page, path);
    await button(page, 'Edit').click();
    await page.getByRole('textbox').fill('mine');
    await zk.setData(path, 'theirs');
  };

  await suite.test('Enter held on Save does not replace the write of another client', async () => {
    await editBesideOther('/held');
    await button(page, 'Save').focus();
    await page.keyboard.down('Enter');
    await see(page, 'you edited version 0');
    assert.equal(await requestsOf(() => page.keyboard.down('Enter')), 0);
    await button(page, 'Replace version 1').focus();
    assert.equal(await requestsOf(() => page.keyboard.down('Enter')), 0);
    await page.keyboard.up('Enter');
    assert.equal(await dataOf('/held'), 'theirs');
    await page.keyboard.press('Enter');
    await see(page, 'Version 2');
    assert.equal(await dataOf('/held'), 'mine');
  });

  await suite.test('a second click replaces neither that write nor a later one', async () => {
    await editBesideOther('/clicked');
    await button(page, 'Save').click();
    await see(page, 'you edited version 0');
    assert.equal(await button(page, 'Save').isDisabled(), true);
    await zk.setData('/clicked', 'later');
    await button(page, 'Replace version 1').click();
    // The requests of that click must not count for the next one.
    await button(page, 'Replace version 2').waitFor();
    assert.equal(await requestsOf(() => secondClick(button(page, 'Replace version 2'))), 0);
    assert.equal(await dataOf('/clicked'), 'later');
    await button(page, 'Replace version 2').click();
    await see(page, 'Version 3');
  });

  const addRule = async (kind: string, client: string, label: string, value: string) => {
    await button(page, 'Add rule').click();
    await button(dialog, kind).click();
    await dialog.getByLabel('Client').fill(client);
    await dialog.getByLabel(label).fill(value);
    await button(dialog, 'Add rule').click();
  };

  await suite.test('a second limit keeps the first, also from the command', async () => {
    await connectAs('app:a');
    await visit(page, 'clients?tab=rules');
    await addRule('Limit', 'digest:app', 'Requests per second', '50');
    await see(row(page, 'digest:app'), '50 requests/s');
    await addRule('Limit', 'digest:app', 'Bytes per second', '1000000');
    await see(row(page, 'digest:app'), /50 requests\/s, .*B\/s/);
    const limit = async (client: string) => {
      const args = ['rules', 'limit', client, '--requests', '70', '--url', url, '--json'];
      const { stdout } = await runMeerkatOk(args, { env: { MEERKAT_AUTH: 'digest super:s3' } });
      return (JSON.parse(stdout) as { rules: unknown[] }).rules;
    };
    await limit('digest:app');
    assert.deepEqual(await limit('digest:other'), [
      { kind: 'limit', client: 'digest:app', requestsPerSecond: 70, bytesPerSecond: 1_000_000 },
      { kind: 'limit', client: 'digest:other', requestsPerSecond: 70 },
    ]);
  });

  await suite.test('a second confinement names the one that it replaces', async () => {
    await connectAs('shop:s');
    await addRule('Confine', 'digest:shop', 'may write', '/a');
    await see(row(page, 'digest:shop'), 'writes /a');
    await addRule('Confine', 'digest:shop', 'may write', '/b');
    await see(dialog, 'This replaces the present rule of digest:shop: writes /a.');
    await button(dialog, 'Replace the rule').click();
    await see(row(page, 'digest:shop'), 'writes /b');
  });

  await suite.test('a block first names the number of sessions that it ends', async () => {
    const [hog] = [await connectAs('hog:h'), await connectAs('hog:h')];
    await hog.create('/lock', '', { mode: 'ephemeral' });
    await button(page, 'Add rule').click();
    await dialog.getByLabel('Client').fill('digest:hgo');
    await page.keyboard.press('Enter');
    await see(dialog, 'digest:hgo has no connected session.');
    await dialog.getByLabel('Client').fill('digest:hog');
    await page.keyboard.down('Enter');
    await see(dialog, 'digest:hog has 2 connected sessions.');
    assert.equal(await requestsOf(() => page.keyboard.down('Enter')), 0);
    await page.keyboard.up('Enter');
    const confirm = button(dialog, 'Block and end its sessions');
    assert.equal(await requestsOf(() => secondClick(confirm)), 0);
    assert.notEqual(await zk.exists('/lock'), null);
    await confirm.click();
    await see(row(page, 'digest:hog'), 'until the rule is removed');
    await assert.rejects(hog.sync('/'));
  });

  await suite.test('a password in place of a hash is refused, also for a new znode', async () => {
    const odd = { scheme: 'digest', id: 'old:plain', perms: 1 };
    await visit(
      page,
      `tree?path=${await zk.create('/acl', '', { acl: [...openAcl, odd] })}&tab=acl`,
    );
    await button(page, 'Edit the ACL').click();
    await dialog.getByRole('textbox').fill('digest:bob:secret:cdrwa');
    await button(dialog, 'Save').click();
    await see(dialog, 'The entry of bob has no hash.');
    assert.equal((await zk.getAcl('/acl')).stat.aversion, 0);
    const acl = [{ scheme: 'digest', id: 'bob:secret', permissions: 'r' }];
    const headers = { ...asSuperuser, 'if-none-match': '*' };
    const multi = [{ op: 'create', path: '/new', acl }];
    for (const { text } of [
      await request(`${url}/api/v1/znodes/new`, {
        method: 'PUT',
        headers,
        json: { data: '', acl },
      }),
      await request(`${url}/api/v1/multi`, { method: 'POST', headers: asSuperuser, json: multi }),
    ]) {
      assert.match(text, /has no hash/);
      assert.doesNotMatch(text, /secret/);
    }
    await dialog
      .getByRole('textbox')
      .fill(`digest:${digestId('bob:secret')}:cdrwa\ndigest:old:x:r`);
    await button(dialog, 'Save').click();
    await dialog.waitFor({ state: 'detached' });
    const bob = await connectAs('bob:secret');
    assert.deepEqual((await bob.getAcl('/acl')).acl[1], odd);
  });
});
