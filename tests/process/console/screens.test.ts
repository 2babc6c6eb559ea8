import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { aclFor } from '../../support/admin/api-user.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, visit } from '../../support/console/console-page.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  'the console edits ACLs, filters changes and enlarges charts',
  ['chromium'],
  async (suite) => {
    const { server, url } = await startAdminServer({ maxSessionTimeout: 60_000 });
    suite.after(() => server.stop());
    const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
    suite.after(() => zk.close());
    await zk.create('/app', '', { acl: [...aclFor('ann:a'), ...aclFor('bob:b', 'r')] });
    const page = await openPage(suite, `${url}/ui/#/tree?path=/app&tab=acl`);
    const dialog = page.getByRole('dialog');
    const lines = dialog.getByRole('textbox');

    await suite.test('an edit of an ACL keeps the hashes', async () => {
      await signIn(page, 'ann', 'a');
      assert.equal(await button(page, 'Edit the ACL').isDisabled(), true);
      await button(page, 'Allow changes').click();
      await button(page, 'Edit the ACL').click();
      assert.equal(await lines.inputValue(), 'digest:ann:x:cdrwa\ndigest:bob:x:r');
      await lines.fill('digest:ann:x:cdrwa\ndigest:bob:x');
      assert.equal(await button(dialog, 'Save').isDisabled(), true);
      await lines.fill('digest:ann:x:cdrwa\ndigest:bob:x:rw\n\nworld:anyone:r');
      await button(dialog, 'Save').click();
      await row(page, 'world:anyone').waitFor();
      assert.deepEqual((await zk.getAcl('/app')).acl, [
        ...aclFor('ann:a'),
        ...aclFor('bob:b', 'rw'),
        { scheme: 'world', id: 'anyone', perms: 1 },
      ]);
    });

    await suite.test('an ACL that has changed meanwhile is not replaced', async () => {
      await button(page, 'Edit the ACL').click();
      await zk.setAcl('/app', aclFor('ann:a'));
      await see(dialog, '/app has another ACL now.');
      assert.equal(await button(dialog, 'Save').isDisabled(), true);
      await button(dialog, 'Cancel').click();
      await row(page, 'digest:bob').waitFor({ state: 'detached' });
    });

    await suite.test('a user is warned before giving up the own permission', async () => {
      await button(page, 'Edit the ACL').click();
      await lines.fill('digest:ann:x:cdrw');
      await button(dialog, 'Save').click();
      await see(dialog, 'You would lose the right');
      assert.deepEqual((await zk.getAcl('/app')).acl, aclFor('ann:a'));
      await button(dialog, 'Lock me out').click();
      await dialog.waitFor({ state: 'detached' });
      assert.equal((await zk.getAcl('/app')).acl[0]?.perms, 15);
    });

    await suite.test('changes are filtered by operation and by user', async () => {
      await visit(page, 'changes');
      await row(page, 'set ACL').first().waitFor();
      await page.getByRole('combobox', { name: 'Operation' }).selectOption('create');
      await row(page, 'set ACL').first().waitFor({ state: 'detached' });
      await see(row(page, 'create'), 'digest:ann');
      await page.getByRole('searchbox', { name: 'User' }).fill('bob');
      await page.getByRole('table').waitFor({ state: 'detached' });
    });

    await suite.test('a chart opens in a dialog', async () => {
      await visit(page, 'overview');
      await button(page, 'Requests/s').click();
      assert.ok(((await dialog.locator('canvas').boundingBox())?.width ?? 0) > 900);
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
    });
  },
);
