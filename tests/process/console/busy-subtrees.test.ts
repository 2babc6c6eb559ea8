import assert from 'node:assert/strict';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { button, openPage, see } from '../../support/browser.ts';
import { untilOpen } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import {
  confirmDeletion,
  dialogKeys,
  openAction,
  previewTransfer,
} from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console changes a subtree that is in use', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ 'admin.writes': 'open', ...dialogKeys });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  for (const name of ['beat', 'quiet'])
    await zk.create(`/busy/${name}`, '', { parents: 'persistent' });
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await button(page, 'Allow changes').click();
  const dataOf = async (path: string) => String(Buffer.from((await zk.getData(path)).data ?? []));
  // A write between each preview and its confirmation, as by a client that beats every second.
  await page.route(/digest=/, (route) =>
    zk.setData('/busy/beat', 'x').then(() => route.continue()),
  );

  await suite.test('a copy names the znode that changes, and can accept that', async () => {
    await previewTransfer(page, 'Copy', '/busy', '/copy');
    assert.equal(await dialog.getByRole('switch').count(), 0);
    await button(dialog, 'Copy').click();
    await see(dialog, 'The change is in /busy/beat.');
    assert.equal(await zk.exists('/copy'), null);
    await dialog.getByRole('switch', { name: 'Copy each znode as it is' }).click();
    await button(dialog, 'Copy').click();
    await untilOpen(page, '/copy');
    assert.equal(await dataOf('/copy/beat'), 'x');
  });

  await suite.test('a deletion names the znode that changes, and can accept that', async () => {
    await confirmDeletion(await openAction(page, '/busy', 'Delete'));
    await see(dialog, 'The change is in /busy/beat.');
    await dialog.getByRole('switch', { name: 'Also delete what other clients write' }).click();
    await confirmDeletion(dialog);
    await see(page, 'Deleted /busy: 3 znodes.');
    await page.unrouteAll({ behavior: 'wait' });
  });

  await suite.test('a refused import shows the whole value that it would replace', async () => {
    await openAction(page, '/copy', 'Import');
    const buffer = Buffer.from('{"path":"/","data":""}\n{"path":"/beat","data":"from the file"}\n');
    await dialog.getByLabel('Exported file').setInputFiles({ name: 'a', mimeType: '', buffer });
    await dialog.getByRole('switch', { name: 'Replace the data' }).click();
    await button(dialog, 'Preview').click();
    await see(dialog.getByRole('deletion'), '− x');
    await see(dialog.getByRole('insertion'), '+ from the file');
    const theirs = `their start ${'.'.repeat(300)} their end`;
    await zk.setData('/copy/beat', theirs);
    await button(dialog, 'Import').click();
    await see(dialog.getByRole('deletion'), 'their start');
    await see(dialog.getByRole('figure', { name: 'Present data of /copy/beat' }), 'their end');
    assert.equal(await dataOf('/copy/beat'), theirs);
    await button(dialog, 'Import').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(await dataOf('/copy/beat'), 'from the file');
  });
});
