import assert from 'node:assert/strict';
import { Mutex } from '@meerkat/client/recipes';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { openClient } from '../../../support/admin/session-api.ts';
import { superuserKey } from '../../../support/admin/superuser.ts';
import { button, openPage, see } from '../../../support/browser.ts';
import { signIn, visit } from '../../../support/console/console-page.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest('a page says what it lacks or has lost', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const { zk: other } = await openClient(suite, server.connectString);
  const page = await openPage(suite, `${url}/ui/`);
  await signIn(page, 'super', 's3');

  await suite.test('the page of a session counts the locks that it leaves out', async () => {
    const { zk, id } = await openClient(suite, server.connectString);
    await Promise.all(Array.from({ length: 203 }, (_, at) => new Mutex(zk, `/l${at}`).acquire()));
    await visit(page, `clients?session=${id}`);
    await see(page, /^and 3 more$/);
    await new Mutex(other, '/first').acquire();
    await visit(page, 'locks');
    await button(page, 'Next page').click();
    await zk.close();
    await see(page, 'This page is empty now.');
  });

  await suite.test('the page says that a restart has ended the sign-in', async () => {
    await server.stop();
    await server.restart();
    await see(page, 'Your sign-in has ended');
    await signIn(page, 'super', 's3');
    assert.equal(await page.getByText('Your sign-in has ended').count(), 0);
  });
});
