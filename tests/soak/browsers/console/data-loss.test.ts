import assert from 'node:assert/strict';
import { readAcl } from '@meerkat/client';
import type { Page, Route } from 'playwright-core';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { answerDialog, button, openPage, see } from '../../../support/browser.ts';
import { untilOpen, visit } from '../../../support/console/console-page.ts';
import { connectFrom } from '../../../support/console/sample-data.ts';
import { peerTest } from '../../../support/peers.ts';
import { until } from '../../../support/until.ts';

peerTest(
  'the console loses no data',
  ['chromium'],
  async (suite) => {
    const { server, url } = await startAdminServer({ 'admin.writes': 'open' });
    suite.after(() => server.stop());
    const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
    const page = await openPage(suite, url);
    const dialog = page.getByRole('dialog');
    const begin = async (action: string, path: string) => {
      await visit(page, `tree?path=${path}`);
      await untilOpen(page, path);
      await button(page, action).click();
    };
    await button(page, 'Allow changes').click();

    await suite.test('a move loses no change that follows its preview', async () => {
      const leaf = await zk.create('/old/leaf', 'early', { parents: 'persistent' });
      await begin('Move', '/old');
      await dialog.getByLabel('New path').fill('/new');
      const move = () => button(dialog, 'Move').click();
      const attempts = [
        () =>
          zk
            .delete(leaf)
            .then(() => zk.create(leaf, 'same version'))
            .then(move),
        async () => {
          const transaction = await hold(page, 'POST', move);
          await zk.setData(leaf, 'late');
          await transaction.continue();
        },
        () => zk.setAcl(leaf, readAcl).then(move),
      ];
      await button(dialog, 'Preview').click();
      for (const attempt of attempts) {
        await see(dialog, '2 to create');
        await Promise.all([page.waitForResponse((response) => !response.ok()), attempt()]);
        await see(dialog, 'have changed since the preview, so nothing is written');
        assert.equal(await zk.exists('/new'), null);
      }
      await move();
      await untilOpen(page, '/new');
      assert.equal(Buffer.from((await zk.getData('/new/leaf')).data ?? []).toString(), 'late');
      assert.deepEqual((await zk.getAcl('/new/leaf')).acl, readAcl);
      assert.equal(await zk.exists('/old'), null);
    });

    await suite.test('a late refusal of a cancelled edit keeps the next edit', async () => {
      await begin('Edit', await zk.create('/first'));
      await zk.setData('/first', 'theirs');
      const save = await hold(page, 'PUT', () => button(page, 'Save').click());
      await button(page, 'Cancel').click();
      await begin('Edit', await zk.create('/second'));
      await page.getByRole('textbox').fill('unsaved');
      await Promise.all([page.waitForRequest('**/znodes/first'), save.continue()]);
      await zk.setData('/second', 'later');
      await see(page, 'Version 1');
      assert.equal(await page.getByRole('textbox').inputValue(), 'unsaved');
      await answerDialog(page, 'accept', () => button(page, 'Cancel').click());
    });

    await suite.test('a file that is not UTF-8 is refused instead of being altered', async () => {
      await begin('Import', await zk.create('/imported'));
      const buffer = Buffer.from('{"path":"/","data":"grüße"}\n', 'latin1');
      const file = { name: 'latin1.jsonl', mimeType: 'text/plain', buffer };
      await dialog.getByLabel('Exported file').setInputFiles(file);
      await button(dialog, 'Preview').click();
      await see(dialog, 'The file is not text in UTF-8.');
    });
  },
  { timeoutMs: 400_000 },
);

/** Returns the first request with this method that `act` causes. It waits until it is continued. */
async function hold(page: Page, method: string, act: () => Promise<void>): Promise<Route> {
  let held: Route | undefined;
  await page.route(/\/(move|znodes\/\w+)(\?.*)?$/, async (route) => {
    if (held === undefined && route.request().method() === method) held = route;
    else await route.fallback();
  });
  await act();
  return until(`the page sends ${method}`, () => held);
}
