import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { untilOpen, visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console shows the tree of the past', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'deploy');
  await zk.create('/billing', 'accounts');
  await zk.create('/billing/rates', 'first rates');
  await zk.setData('/billing/rates', gzipSync('second rates'));
  await zk.delete('/billing/rates');
  const page = await openPage(suite, `${url}/ui/#/changes?live=true`);
  const slider = page.getByRole('slider');

  await suite.test('a deletion has its author, and leads to the tree before it', async () => {
    await see(row(page, 'delete'), 'digest:deploy');
    await row(page, 'delete').getByRole('button').click();
    await see(page, '− second rates');
    await page.getByRole('link', { name: 'The tree before' }).click();
    await see(page, 'Version 1');
    await see(page, 'second rates');
    assert.equal(await button(page, 'Edit').count(), 0);
    await button(page, 'One change back').click();
    await see(page, 'first rates');
  });

  await suite.test('an earlier state is exported', async () => {
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      button(page, 'Export').click(),
    ]);
    assert.match(await readFile(await file.path(), 'utf8'), /"data":"first rates"/);
    await see(page, 'Exported 1 znode.');
  });

  await suite.test('the time stays while the user browses, until the return to now', async () => {
    await row(page, 'billing').click();
    await see(page, '1 child');
    await row(page, 'rates').waitFor();
    await button(page, 'Back to now').click();
    await untilOpen(page, '/billing');
    await row(page, 'rates').waitFor({ state: 'detached' });
  });

  await suite.test('the slider reaches from the oldest snapshot to the present', async () => {
    await page.getByRole('slider', { disabled: false }).press('Home');
    await see(page, 'did not exist at that time');
    await row(page, 'billing').waitFor({ state: 'detached' });
    await slider.press('End');
    await untilOpen(page, '/billing');
    await row(page, 'billing').waitFor();
  });

  await suite.test('a time before the files has an explanation', async () => {
    await visit(page, 'tree?at=1000');
    await see(page, 'This member no longer has that state.');
    await zk.close();
  });
});
