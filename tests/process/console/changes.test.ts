import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, creatorAllAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { ownServer } from '../../support/admin/own-server.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, signOut, untilOpen, visit } from '../../support/console/console-page.ts';
import { connectFrom, createTasks } from '../../support/console/sample-data.ts';
import {
  closeDialog,
  confirmDeletion,
  dialogKeys,
  openAction,
  previewTransfer,
} from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console takes back exactly one change', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, ...dialogKeys });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const createLeaf = (path: string, data = '') => zk.create(path, data, { parents: 'persistent' });
  const undoLast = (text: string) =>
    button(page.locator('.notice', { hasText: text }), 'Undo').click();
  const confirmUndo = async (plan: string) => {
    await see(dialog, plan);
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
  };

  await suite.test('a change in several transactions is one row with its message', async () => {
    await createTasks(zk, '/queue', 2000);
    const query = `from=/queue&to=/spare&message=${encodeURIComponent('<b>before the upgrade')}`;
    await request(`${url}/api/v1/copy?${query}`, {
      method: 'POST',
      headers: asSuperuser,
      json: {},
    });
    await visit(page, 'changes?path=/spare');
    const copy = row(page, 'create /spare and 2,000 below it');
    for (const text of ['copy', '<b>before the upgrade', 'digest:super']) await see(copy, text);
    assert.equal(await row(page, '/spare').count(), 1);
    await button(copy, 'Undo').click();
    await confirmUndo('This deletes 2,001 znodes.');
    await untilOpen(page, '/');
    assert.equal(await zk.exists('/spare'), null);
  });

  await suite.test('the undo after a deletion revives nothing that went before', async () => {
    for (const name of ['kept', 'revoked']) await createLeaf(`/keys/${name}`);
    for (const path of ['/keys/revoked', '/keys']) {
      await confirmDeletion(await openAction(page, path, 'Delete'));
      await see(page, `Deleted ${path}:`);
    }
    await undoLast('Deleted /keys: 2 znodes.');
    await confirmUndo('This brings back 2 znodes.');
    assert.deepEqual(await zk.getChildren('/keys'), ['kept']);
  });

  await suite.test('a copy, an import and an undo offer their undo too', async () => {
    await previewTransfer(page, 'Copy', '/keys', '/keys-2');
    await button(dialog, 'Copy').click();
    await undoLast('Copied /keys to /keys-2.');
    await confirmUndo('This deletes 2 znodes.');
    await undoLast('The change is undone.');
    await confirmUndo('This brings back 2 znodes.');
    await openAction(page, '/keys-2', 'Import');
    const buffer = Buffer.from('{"path":"/","data":""}\n{"path":"/new","data":""}\n');
    await dialog.getByLabel('Exported file').setInputFiles({ name: 'a', mimeType: '', buffer });
    await button(dialog, 'Preview').click();
    await button(dialog, 'Import').click();
    await undoLast('Imported the file into /keys-2.');
    await confirmUndo('This deletes 1 znode.');
    assert.deepEqual(await zk.getChildren('/keys-2'), ['kept']);
  });

  await suite.test('a move is not undone over an ACL that was set since', async () => {
    await createLeaf('/old/k', 'secret');
    await previewTransfer(page, 'Move', '/old', '/new');
    await button(dialog, 'Move').click();
    await untilOpen(page, '/new');
    await zk.setAcl('/new/k', creatorAllAcl);
    await undoLast('Moved /old to /new.');
    await see(dialog, 'These znodes are in the way.');
    await see(dialog, /\/new\/k .*ACL/);
    assert.equal(await button(dialog, 'Undo').isDisabled(), true);
    await closeDialog(dialog);
  });

  await suite.test('a deletion with two readings waits for the choice of one', async () => {
    for (const root of ['/f', '/g']) {
      for (const name of ['a', 'b', 'obsolete']) await createLeaf(`${root}/${name}`);
      await zk.delete(`${root}/obsolete`);
    }
    // The log shows a pause between deletions that are over two seconds apart.
    await delay(2100);
    for (const root of ['/f', '/g']) {
      for (const path of [`${root}/a`, `${root}/b`, root]) await zk.delete(path);
    }
    for (const [root, count, children] of [
      ['/f', 3, ['a', 'b']],
      ['/g', 4, ['a', 'b', 'obsolete']],
    ] as const) {
      await visit(page, `changes?path=${root}`);
      await button(row(page, `${root} and 2 below it`), 'Undo').click();
      await see(dialog, 'Choose what returns.');
      assert.equal(await button(dialog, 'Undo').isDisabled(), true);
      await dialog.getByRole('button', { name: `${count} znodes since` }).click();
      await confirmUndo(`This brings back ${count} znodes.`);
      assert.deepEqual((await zk.getChildren(root)).sort(), children);
    }
  });
});

peerTest('an owner learns that a restart has hidden rows', ['chromium'], async (t) => {
  const { server, start } = await ownServer(t);
  const first = await start();
  const zk = await connect(server, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  for (const path of ['/shop', '/shop/a', '/shop/b'])
    await zk.create(path, '', { acl: creatorAllAcl });
  await zk.deleteTree('/shop');
  await zk.close();
  await first.program.close();
  const { link } = await start();
  const page = await openPage(t, link);
  await see(page, 'Local user');
  await visit(page, 'changes');
  await see(page, '/shop and 2 below it');
  assert.equal(await page.getByText('are hidden').count(), 0);
  await signOut(page);
  await signIn(page, 'ann', 'a');
  await row(page, '/shop').first().waitFor();
  await see(page, 'So are those whose ACL this member no longer knows, as after its restart.');
});
