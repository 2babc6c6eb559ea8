import assert from 'node:assert/strict';
import { connect, creatorAllAcl } from '@meerkat/client';
import { ownServer } from '../../support/admin/own-server.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signOut, visit } from '../../support/console/console-page.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the link of npm start signs its account in', ['chromium'], async (suite) => {
  const { server, url, start } = await ownServer(suite);
  const first = await start();
  const before = await connect(server, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  await before.create('/secret', 'hidden', { acl: creatorAllAcl });
  await before.delete(await before.create('/app', 'db1'));
  await before.close();
  await first.program.close();
  const { link } = await start();
  const zk = await connect(server, { sessionTimeoutMs: 40_000 });
  suite.after(() => zk.close());
  const page = await openPage(suite, url);
  const dialog = page.getByRole('dialog');
  const user = 'Local user (superuser)';

  await suite.test('the plain address is anonymous, and names the link', async () => {
    await button(page, 'Sign in').click();
    await see(dialog, link);
  });

  await suite.test(
    'the key is in neither the address nor a cookie, and outlasts a reload',
    async () => {
      await page.goto(link);
      await see(page, user);
      assert.equal(page.url(), `${url}/ui/#/overview`);
      assert.deepEqual(await page.context().cookies(), []);
      await page.reload();
      await see(page, user);
      await button(page, 'Allow changes').click();
    },
  );

  await suite.test('a deletion before the restart is undone beside a private znode', async () => {
    await visit(page, 'changes');
    await row(page, '/app').filter({ hasText: 'delete' }).getByRole('button').first().click();
    await button(page, 'Undo').click();
    await see(dialog, 'This brings back 1 znode.');
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(Buffer.from((await zk.getData('/app')).data ?? []).toString(), 'db1');
  });

  await suite.test('the tree follows the changes of other clients', async () => {
    await visit(page, 'tree?path=/app');
    await see(page, 'db1');
    await zk.setData('/app', 'db2');
    await see(page, 'db2');
  });

  await suite.test('a session is closed', async () => {
    await visit(page, `clients?session=0x${BigInt.asUintN(64, zk.sessionId).toString(16)}`);
    await button(page, 'Close session').click();
    await button(dialog, 'Close session').click();
    await dialog.waitFor({ state: 'detached' });
    await assert.rejects(zk.sync('/'));
  });

  await suite.test('the sign-out forgets the key, in each window', async () => {
    const second = await page.context().newPage();
    await second.goto(`${url}/ui/#/tree?path=/secret`);
    await see(second, 'hidden');
    await Promise.all([second.waitForEvent('load'), signOut(page)]);
    await see(second, 'Sign in');
    assert.doesNotMatch(await second.content(), /hidden<|Local user/);
    await page.reload();
    await visit(page, 'tree?path=/secret');
    await see(page, 'You cannot read');
  });
});
