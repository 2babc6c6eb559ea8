import assert from 'node:assert/strict';
import { creatorAllAcl } from '@meerkat/client';
import type { Page } from 'playwright-core';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { answerDialog, button, openPage, see } from '../../support/browser.ts';
import { signIn, signOut, untilOpen, visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { openAction } from '../../support/console/subtree-dialogs.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('nothing of one user stays for the next', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({
    'admin.writes': 'open',
    maxSessionTimeout: 60_000,
  });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ann');
  await zk.create('/ann', '', { acl: creatorAllAcl });
  const page = await openPage(suite, `${url}/ui/`);
  /** Signs in as the owner of a new private znode, and begins to edit that. */
  const beginEdit = async (name: string) => {
    const path = await zk.create(`/ann/${name}`, 'hunter2', { acl: creatorAllAcl });
    await signIn(page, 'ann', 'secret');
    await button(page, 'Allow changes').click();
    await openAction(page, path, 'Edit');
    return path;
  };
  const assertNoTrace = async (window: Page, trace: RegExp) => {
    await see(window, 'Read only');
    assert.doesNotMatch(`${window.url()} ${await window.content()}`, trace);
    assert.equal(await window.locator('textarea').count(), 0);
  };

  for (const [user, password] of [
    ['bob', 'secret'],
    ['ann', 'guessed'],
  ] as const) {
    await suite.test(`a draft ends when ${user}:${password} signs in over it`, async () => {
      const path = await beginEdit(user);
      await signIn(page, user, password);
      await zk.delete(path);
      await zk.setAcl('/ann', [{ scheme: 'world', id: 'anyone', perms: 31 }]);
      await visit(page, `tree?path=${path}`);
      await see(page, `${path} does not exist.`);
      await assertNoTrace(page, /hunter2|Yours/);
      await zk.setAcl('/ann', creatorAllAcl);
    });
  }

  await suite.test('a sign-out empties a second window that sends no requests', async () => {
    const path = await beginEdit('merger');
    await page.getByRole('textbox').fill('hunter3');
    await page.evaluate(`{
      Object.defineProperty(document, 'hidden', { value: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }`);
    const second = await page.context().newPage();
    await second.goto(`${url}/ui/#/tree?path=${path}`);
    await see(second, 'hunter2');
    await Promise.all([page.waitForEvent('load'), signOut(second)]);
    for (const window of [page, second]) await assertNoTrace(window, /hunter|merger/);
    await second.close();
  });

  await suite.test('a page whose sign-in has ended is emptied, and writes nothing', async () => {
    await signIn(page, 'ann', 'secret');
    await button(page, 'Allow changes').click();
    await openAction(page, await zk.create('/open', 'old'), 'Edit');
    await page.getByRole('textbox').fill('hunter4');
    // The cookie goes between the press and the request, so no earlier answer can tell the page.
    await page.route('**/znodes/open', async (route) => {
      if (route.request().method() !== 'PUT') return route.continue();
      await page.context().clearCookies();
      const headers = { ...route.request().headers(), cookie: '' };
      await route.fulfill({ response: await route.fetch({ headers }) }).catch(() => {});
    });
    await Promise.all([page.waitForEvent('load'), button(page, 'Save').click()]);
    await page.unrouteAll({ behavior: 'wait' });
    await assertNoTrace(page, /hunter4/);
    assert.equal((await zk.exists('/open'))?.version, 0);
  });

  await suite.test('a user who wants to keep a draft stays signed in', async () => {
    const path = await beginEdit('kept');
    await page.getByRole('textbox').fill('hunter5');
    await button(page, 'ann').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('User').fill('bob');
    await answerDialog(page, 'dismiss', () => button(dialog, 'Sign in').click());
    await button(dialog, 'Cancel').click();
    await button(page, 'Save').click();
    await untilOpen(page, path);
    await see(page.getByRole('figure'), 'hunter5');
  });
});
