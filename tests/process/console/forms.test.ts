import assert from 'node:assert/strict';
import { apiLimits } from '@meerkat/api';
import { creatorAllAcl, readAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { answerDialog, button, openPage, see } from '../../support/browser.ts';
import { visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import {
  closeDialog,
  confirmDeletion,
  dialogKeys,
  openAction,
  previewTransfer,
} from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the forms of the tree speak to their user', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ 'admin.writes': 'open', ...dialogKeys });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  await zk.create('/app/config', Uint8Array.of(0, 1, 2), { parents: 'persistent' });
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await button(page, 'Allow changes').click();

  await suite.test('a taken path and an emoji in a name are explained', async () => {
    await openAction(page, '/app', 'New child');
    for (const [name, text] of [
      ['config', '/app/config exists already. Choose another name.'],
      ['a😀', 'A name cannot contain “😀” (U+1F600).'],
    ] as const) {
      await dialog.getByLabel('Name').fill(name);
      await button(dialog, 'Create').click();
      await see(dialog, text);
    }
    await closeDialog(dialog);
    await previewTransfer(page, 'Copy', '/app/config', '/app');
    await see(dialog, '/app exists already. Choose another name.');
    await closeDialog(dialog);
  });

  await suite.test('a file that cannot be imported is explained before its upload', async () => {
    await openAction(page, '/app', 'Import');
    for (const [buffer, text] of [
      [Buffer.from('\n'), 'The file is empty.'],
      [Buffer.alloc(apiLimits.importBytesMax + 1), 'use meerkat shell import <path> <file>'],
    ] as const) {
      await dialog.getByLabel('Exported file').setInputFiles({ name: 'a', mimeType: '', buffer });
      await button(dialog, 'Preview').click();
      await see(dialog, text);
    }
    await closeDialog(dialog);
  });

  await suite.test('a certificate without its subject gets an example', async () => {
    await visit(page, 'tree?path=/app&tab=acl');
    await button(page, 'Edit the ACL').click();
    await dialog.getByRole('textbox').fill('world:anyone:cdrwa\nx509:billing:r');
    await button(dialog, 'Save').click();
    await see(dialog, 'as in x509:CN=billing:r');
    await closeDialog(dialog);
  });

  await suite.test('bad base64 is explained, and can be corrected', async () => {
    await openAction(page, '/app/config', 'Edit');
    await page.getByRole('textbox').fill('no base64!');
    await button(page, 'Save').click();
    await see(page, 'This is not base64. Use letters');
    await page.getByRole('textbox').fill(Buffer.from('\ufeffport=1').toString('base64'));
    await button(page, 'Save').click();
    await see(page, 'Version 1');
  });

  await suite.test('the text view shows a byte order mark', async () => {
    await see(page.getByRole('figure'), '\\ufeffport=1');
  });

  await suite.test('One change back leads from now to the state before', async () => {
    await button(page, 'One change back').click();
    await see(page, '00 01 02');
    await button(page, 'Back to now').click();
  });

  await suite.test('the search keeps a blank at the end of a path', async () => {
    await zk.create('/app ', 'with a blank');
    await page.keyboard.press('/');
    await dialog.getByRole('combobox').fill('/app ');
    await page.keyboard.press('Enter');
    await see(page, 'with a blank');
  });

  await suite.test('a user who may only read is refused before the confirmation', async () => {
    await zk.create('/library/shelf/book', '', { parents: 'persistent' });
    await zk.setAcl('/library/shelf', [...readAcl, ...creatorAllAcl]);
    for (const path of ['/library', '/library/shelf/book']) {
      await openAction(page, path, 'Delete');
      await see(dialog, 'You have no permission.');
      assert.equal(await dialog.getByRole('textbox').count(), 0);
      await closeDialog(dialog);
    }
  });

  await suite.test('an export with an unreadable subtree is saved only on request', async () => {
    await zk.create('/app/private', '', { acl: creatorAllAcl });
    await openAction(page, '/app', 'Export');
    await see(page, 'Nothing is saved: you cannot read 1 subtree.');
    await Promise.all([page.waitForEvent('download'), button(page, 'Save the rest').click()]);
    await see(page, 'Exported 2 znodes. Left out: 0 ephemerals, 1 unreadable subtree.');
  });

  await suite.test('the browser asks before a reload during a deletion', async () => {
    await openAction(page, await zk.create('/slow'), 'Delete');
    const answered = Promise.withResolvers<void>();
    await page.route(/digest=/, (route) => answered.promise.then(() => route.continue()));
    await Promise.all([page.waitForRequest(/digest=/), confirmDeletion(dialog)]);
    const reload = () => page.evaluate('setTimeout(() => location.reload())');
    assert.match(await answerDialog(page, 'dismiss', reload), /^beforeunload/);
    answered.resolve();
    await see(page, 'Deleted /slow: 1 znode.');
    await page.reload();
  });
});
