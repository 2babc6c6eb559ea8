import assert from 'node:assert/strict';
import { adminKeys } from '../../../support/admin/admin-servers.ts';
import { superuserKey } from '../../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { signIn, visit } from '../../../support/console/console-page.ts';
import { connectFrom, createTasks } from '../../../support/console/sample-data.ts';
import {
  closeDialog,
  confirmDeletion,
  dialogKeys,
  openAction,
  previewTransfer,
} from '../../../support/console/subtree-dialogs.ts';
import { runMeerkatOk } from '../../../support/meerkat.ts';
import { peerTest } from '../../../support/peers.ts';
import { freePort } from '../../../support/ports.ts';
import { ServerProcess } from '../../../support/server-process.ts';
import { SlowDisk } from '../../../support/slow-disk.ts';
import { until } from '../../../support/until.ts';

peerTest('the console follows and stops long jobs', ['chromium', 'gcc'], async (suite) => {
  const disk = new SlowDisk();
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const server = await ServerProcess.start({
    ...disk.of(1)(1),
    target: 'meerkat',
    config: { ...adminKeys(port), ...superuserKey, ...dialogKeys },
  });
  suite.after(() => server.stop());
  suite.afterEach(() => disk.delay(0));
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
  const page = await openPage(suite, `${url}/ui/`, { viewport: { width: 1100, height: 560 } });
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const count = 10_000;
  await createTasks(zk, '/tasks', count);
  const childCountOf = async (path: string) => (await zk.exists(path))?.numChildren ?? 0;

  /** Confirms a change of the children of `path`, and holds the disk once a part is written. */
  const holdHalfway = async (path: string, confirm: () => Promise<void>) => {
    const before = await childCountOf(path);
    disk.delay(400);
    await confirm();
    await until('a part is written', async () => (await childCountOf(path)) !== before);
    disk.hold();
  };
  /** Lets the disk go on once the server knows that the job is cancelled. */
  const cancelBy = async (act: () => Promise<unknown>, outcome = 'Only a part is written.') => {
    await Promise.all([
      page.waitForResponse((answer) => answer.url().includes('/jobs/') && answer.status() === 204),
      act(),
    ]);
    disk.delay(0);
    await see(dialog, outcome);
  };

  await suite.test('Cancel stops a deletion, and the command shown takes it back', async () => {
    await openAction(page, '/tasks', 'Delete');
    await holdHalfway('/tasks', () => confirmDeletion(dialog));
    await see(dialog.getByRole('status'), /Writing: [\d,]+ \/ 10,001/);
    assert.equal(await dialog.getByRole('progressbar').getAttribute('max'), '10001');
    await cancelBy(() => button(dialog, 'Cancel').click());
    const left = await childCountOf('/tasks');
    await see(dialog, `It has written ${(count - left).toLocaleString('en')} changes`);
    await see(dialog, `This deletes ${(left + 1).toLocaleString('en')} znodes`);
    const command = (await dialog.getByRole('alert').locator('code').textContent()) ?? '';
    await closeDialog(dialog);
    await runMeerkatOk([...command.split(' ').slice(1), '--apply', '--url', url], {
      env: { MEERKAT_AUTH: 'digest super:s3' },
    });
    assert.equal(await childCountOf('/tasks'), count);
  });

  for (const place of ['dialog', 'Changes']) {
    await suite.test(`Undo in ${place} brings back all of a cancelled deletion`, async () => {
      const root = await zk.create(`/nest-${place}`);
      const parents = ['a', 'b', 'c'].map((name) => `${root}/${name}`);
      for (const parent of parents) await createTasks(zk, parent, 2000);
      const childCounts = () => Promise.all(parents.map(childCountOf));
      await openAction(page, root, 'Delete');
      disk.delay(400);
      await confirmDeletion(dialog);
      const isInSecond = async () => (await childCounts()).filter((n) => n < 2000).length > 1;
      await until('the deletion has reached a second parent', isInSecond);
      disk.hold();
      await cancelBy(() => button(dialog, 'Cancel').click());
      if (place === 'Changes') {
        await closeDialog(dialog);
        await visit(page, 'changes');
        await button(row(page, root).first(), 'Undo').click();
      } else await button(dialog, 'Undo this part').click();
      await see(dialog, 'This brings back');
      await button(dialog, 'Undo').click();
      await dialog.waitFor({ state: 'detached' });
      assert.deepEqual(await childCounts(), [2000, 2000, 2000]);
    });
  }

  await suite.test('Esc stops a copy, and the dialog stays to say what is written', async () => {
    await previewTransfer(page, 'Copy', '/tasks', '/copy');
    await see(dialog, 'to create');
    await holdHalfway('/copy', () => button(dialog, 'Copy').click());
    await cancelBy(async () => {
      for (const _ of [1, 2, 3]) await page.keyboard.press('Escape');
      await see(dialog, 'Cancelling');
    });
    assert.ok((await childCountOf('/copy')) < count);
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  });

  await suite.test('a copy whose source changes behind it says so, with its undo', async () => {
    await createTasks(zk, '/source', 3000);
    await previewTransfer(page, 'Copy', '/source', '/stale');
    await see(dialog, 'to create');
    await holdHalfway('/stale', () => button(dialog, 'Copy').click());
    const written = zk.setData('/source/task-000000', 'later');
    disk.delay(400);
    await written;
    disk.delay(0);
    const notice = page.getByRole('alert').filter({ hasText: 'Copied /source to /stale.' });
    await see(notice, '/source/task-000000 has changed during the copy.');
    await button(notice, 'Undo').click();
    await see(dialog, 'This deletes 3,001 znodes.');
    await closeDialog(dialog);
  });

  await suite.test('leaving the screen stops a job, and the next one says so', async () => {
    await openAction(page, '/tasks', 'Delete');
    await holdHalfway('/tasks', () => confirmDeletion(dialog));
    await cancelBy(() => visit(page, 'locks'));
    assert.ok((await childCountOf('/tasks')) > 0);
    await closeDialog(dialog);
  });

  await suite.test('Cancel stops an undo, and its new preview has the rest', async () => {
    await zk.create('/heavy');
    for (let at = 0; at < 10; at++) await zk.create(`/heavy/${at}`, 'x'.repeat(700_000));
    await zk.deleteTree('/heavy');
    await visit(page, 'changes?path=/heavy');
    await button(row(page, 'below it'), 'Undo').click();
    await see(dialog, 'This brings back 11 znodes.');
    await holdHalfway('/heavy', () => button(dialog, 'Undo').click());
    await see(dialog.getByRole('status'), 'Writing');
    await cancelBy(() => button(dialog, 'Cancel').click());
    await see(dialog, `This brings back ${10 - (await childCountOf('/heavy'))} znode`);
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(await childCountOf('/heavy'), 10);
  });

  await suite.test('a job that is cancelled before its first write changes nothing', async () => {
    await previewTransfer(page, 'Move', await zk.create('/stays'), '/gone');
    await see(dialog, '1 to create');
    disk.hold();
    await button(dialog, 'Move').click();
    await cancelBy(() => button(dialog, 'Close').click(), 'Cancelled. Nothing is written.');
    assert.equal(await zk.exists('/gone'), null);
    await closeDialog(dialog);
  });

  await suite.test('a Cancel that comes too late says so', async () => {
    await previewTransfer(page, 'Copy', await zk.create('/small'), '/late');
    await see(dialog, '1 to create');
    await page.route('**/jobs/*', (route) => route.abort());
    disk.hold();
    await button(dialog, 'Copy').click();
    await button(dialog, 'Cancel').click();
    await see(dialog, 'Cancelling');
    disk.delay(0);
    await see(dialog, 'The whole change is written.');
    assert.notEqual(await zk.exists('/late'), null);
  });
});
