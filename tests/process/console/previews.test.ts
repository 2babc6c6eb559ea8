import assert from 'node:assert/strict';
import { creatorAllAcl, readAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, untilOpen, visit } from '../../support/console/console-page.ts';
import { connectFrom, createTasks } from '../../support/console/sample-data.ts';
import {
  closeDialog,
  confirmDeletion,
  dialogKeys,
  openAction,
  previewTransfer,
} from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('a change in the console does what its preview said', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, ...dialogKeys });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const ann = await connectFrom(suite, server.connectString, '127.0.0.1', 'ann');
  await ann.zk.create('/ann', '', { acl: creatorAllAcl });
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await signIn(page, 'ann', 'secret');
  await button(page, 'Allow changes').click();
  const dataOf = async (path: string) =>
    Buffer.from((await zk.getData(path)).data ?? []).toString();
  const childCountOf = async (path: string) => (await zk.exists(path))?.numChildren;
  const createLeaf = (path: string, data = '') => zk.create(path, data, { parents: 'persistent' });
  const outdated = 'The znodes have changed since the preview, so nothing is written.';

  await suite.test('a deletion whose last write is forbidden deletes nothing', async () => {
    await zk.create('/prod');
    await createTasks(zk, '/prod/q', 3000);
    await see(await openAction(page, '/prod/q', 'Delete'), 'This deletes 3,001 znodes');
    await zk.setAcl('/prod', [...readAcl, ...creatorAllAcl]);
    await confirmDeletion(dialog);
    await see(dialog, /You have no permission.*Nothing is written/);
    assert.equal(await childCountOf('/prod/q'), 3000);
    await closeDialog(dialog);
  });

  await suite.test('a copy whose last write is forbidden is refused in its preview', async () => {
    await createTasks(zk, '/big', 2000);
    await createLeaf('/big/z/leaf');
    await zk.setAcl('/big/z', readAcl);
    await previewTransfer(page, 'Copy', '/big', '/big-copy');
    await see(dialog, 'needs the permission CREATE on /big-copy/z');
    assert.equal(await button(dialog, 'Copy').count(), 0);
    assert.equal(await zk.exists('/big-copy'), null);
    await closeDialog(dialog);
  });

  await suite.test('children that were created since the preview need a new one', async () => {
    await createLeaf('/grown/a');
    await openAction(page, '/grown', 'Delete');
    await see(dialog, 'This deletes 2 znodes');
    await Promise.all(Array.from({ length: 40 }, (_, at) => zk.create(`/grown/a/${at}`)));
    await confirmDeletion(dialog);
    await see(dialog, outdated);
    await see(dialog, 'This deletes 42 znodes');
    assert.equal(await childCountOf('/grown/a'), 40);
    assert.equal(await button(dialog, 'Delete').isDisabled(), true);
    await confirmDeletion(dialog);
    await untilOpen(page, '/');
    assert.equal(await zk.exists('/grown'), null);
    assert.equal(await dialog.count(), 0);
  });

  await suite.test('an import does not overwrite a write since its preview', async () => {
    for (const name of ['a', 'b']) await createLeaf(`/imported/${name}`, 'exported');
    const { text } = await request(`${url}/api/v1/export?path=/imported`, { headers: asSuperuser });
    await zk.setData('/imported/a', 'earlier');
    await openAction(page, '/imported', 'Import');
    const file = { name: 'export.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) };
    await dialog.getByLabel('Exported file').setInputFiles(file);
    await dialog.getByRole('switch', { name: 'Replace the data' }).click();
    await button(dialog, 'Preview').click();
    await see(dialog, '1 to change, 2 unchanged');
    await zk.setData('/imported/b', 'theirs');
    await button(dialog, 'Import').click();
    await see(dialog, outdated);
    await see(dialog, '2 to change, 1 unchanged');
    assert.equal(await dataOf('/imported/a'), 'earlier');
    assert.equal(await dataOf('/imported/b'), 'theirs');
    await button(dialog, 'Import').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(await dataOf('/imported/b'), 'exported');
  });

  await suite.test('a copy whose source has changed needs a new preview', async () => {
    await createLeaf('/source/a', 'old');
    await previewTransfer(page, 'Copy', '/source', '/target');
    await see(dialog, '2 to create');
    await zk.setData('/source/a', 'new');
    await button(dialog, 'Copy').click();
    await see(dialog, outdated);
    assert.equal(await zk.exists('/target'), null);
    await button(dialog, 'Copy').click();
    await untilOpen(page, '/target');
    assert.equal(await dataOf('/target/a'), 'new');
  });

  await suite.test('the second click on Preview does not confirm', async () => {
    await previewTransfer(page, 'Move', await zk.create('/clicked'), '/clicked-twice');
    await button(dialog, 'Move').hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    // A job would keep the dialog open.
    await closeDialog(dialog);
    assert.equal(await zk.exists('/clicked-twice'), null);
  });

  await suite.test('a moved queue goes on counting', async () => {
    const enqueue = (path: string) =>
      zk.create(`${path}/item-`, '', { mode: 'persistentSequential' });
    await zk.create('/queue');
    for (const at of [0, 1, 2, 3, 4]) {
      const item = await enqueue('/queue');
      if (at < 3) await zk.delete(item);
    }
    await previewTransfer(page, 'Move', '/queue', '/moved');
    await button(dialog, 'Move').click();
    await untilOpen(page, '/moved');
    assert.equal(await dialog.count(), 0);
    for (const at of [5, 6, 7]) assert.equal(await enqueue('/moved'), `/moved/item-000000000${at}`);
  });

  await suite.test('the preview of an impossible move has its conflict', async () => {
    for (const name of ['a', 'b']) await createLeaf(`/heavy/${name}`, 'x'.repeat(600_000));
    await createLeaf('/light/a');
    for (const [from, to, reason] of [
      ['/light', '/heavy', 'exists already'],
      ['/light', '/light/a/b', 'cannot be moved into itself'],
      ['/heavy', '/elsewhere', 'is too large for one transaction'],
    ] as const) {
      await previewTransfer(page, 'Move', from, to);
      await see(dialog, reason);
      assert.equal(await button(dialog, 'Move').count(), 0);
      await closeDialog(dialog);
    }
  });

  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const undoMove = async (from: string, to: string) => {
    await see(dialog, 'This brings back 2 znodes. This deletes 2 znodes.');
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(await dataOf(`${from}/a`), 'value');
    assert.equal(await zk.exists(to), null);
  };

  for (const side of ['source', 'target']) {
    await suite.test(`Undo at the ${side} of a move takes all of it back`, async () => {
      const [from, to] = [`/from-${side}`, `/to-${side}`];
      await createLeaf(`${from}/a`, 'value');
      await previewTransfer(page, 'Move', from, to);
      await button(dialog, 'Move').click();
      await untilOpen(page, to);
      await visit(page, `changes?path=${side === 'source' ? from : to}`);
      await button(row(page, 'move'), 'Undo').click();
      await undoMove(from, to);
    });
  }

  await suite.test('so does Undo in a row that has earlier deletions too', async () => {
    for (const name of ['a', 'b']) await createLeaf(`/tidied/${name}`, 'value');
    await zk.delete('/tidied/b');
    await zk.multi([
      { op: 'create', path: '/tidy' },
      { op: 'create', path: '/tidy/a', data: 'value' },
      { op: 'delete', path: '/tidied/a' },
      { op: 'delete', path: '/tidied' },
    ]);
    await visit(page, 'changes?path=/tidied');
    await button(row(page, '/tidied and 2 below it'), 'Undo').click();
    await undoMove('/tidied', '/tidy');
  });
});
