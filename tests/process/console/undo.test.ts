import assert from 'node:assert/strict';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console undoes changes', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'deploy');
  const root = '/<b>billing';
  await zk.create(root, 'accounts');
  await Promise.all(Array.from({ length: 150 }, (_, at) => zk.create(`${root}/${at}`, 'x')));
  await zk.deleteTree(root);
  const page = await openPage(suite, `${url}/ui/#/changes`);
  const deletion = row(page, `${root} and 150 below it`);
  const dialog = page.getByRole('dialog');

  await suite.test('a recursive delete is one row, which only a superuser can undo', async () => {
    await see(deletion, 'digest:deploy');
    assert.equal(await row(page, 'delete').count(), 1);
    assert.equal(await button(deletion, 'Undo').isDisabled(), true);
    assert.match((await button(deletion, 'Undo').getAttribute('title')) ?? '', /superuser/);
    await signIn(page, 'super', 's3');
    await button(page, 'Allow changes').click();
  });

  await suite.test('a znode in the way is named, and nothing can be confirmed', async () => {
    await zk.create(root, 'new');
    await button(deletion, 'Undo').click();
    await see(dialog, `${root} exists again`);
    assert.equal(await button(dialog, 'Undo').isDisabled(), true);
    await button(dialog, 'Cancel').click();
    await zk.delete(root);
  });

  await suite.test('the preview writes nothing, and its confirmation brings all back', async () => {
    await button(deletion, 'Undo').click();
    await see(dialog, 'This brings back 151 znodes. It is one transaction: all or nothing.');
    assert.equal(await zk.exists(root), null);
    await button(dialog, 'Undo').click();
    await page.getByRole('heading', { name: root, exact: true }).waitFor();
    assert.equal((await zk.getChildren(root)).length, 150);
    await visit(page, 'changes');
    await see(row(page, `create ${root} and 150 below it`), 'digest:super (superuser)');
  });

  await suite.test('a value that has changed since the preview is kept', async () => {
    await zk.create('/config', '{"max":40,"level":1}');
    await zk.setData('/config', '{"max":4000,"level":1}');
    await visit(page, 'changes?path=/config');
    await row(page, '/config').filter({ hasText: 'set' }).getByRole('button').click();
    await button(page.getByRole('table'), 'Undo').click();
    await see(dialog, 'This restores the earlier data or ACL of 1 znode.');
    await zk.setData('/config', '{"max":4000,"level":2}');
    await button(dialog, 'Undo').click();
    await see(dialog, 'have changed since the preview');
    await see(dialog, 'Later changes of other JSON keys stay.');
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
    const { data } = await zk.getData('/config');
    assert.equal(Buffer.from(data ?? []).toString(), '{"max":40,"level":2}');
  });

  await suite.test('the undo of an undo warns that the wrong value returns', async () => {
    await visit(page, 'changes?path=/config');
    await row(page, 'digest:super').getByRole('button').click();
    await button(page.getByRole('table'), 'Undo').click();
    await see(dialog, /This change has already taken back 0x/);
    await button(dialog, 'Cancel').click();
  });
});
