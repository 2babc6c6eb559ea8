import { checkPage } from '../../../support/accessibility.ts';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { openClient } from '../../../support/admin/session-api.ts';
import { superuserKey } from '../../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { signIn, visit } from '../../../support/console/console-page.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest('a superuser finds a client in the console, and limits it', ['chromium'], async (t) => {
  const { server, url } = await startAdminServer(superuserKey);
  t.after(() => server.kill());
  const { zk } = await openClient(t, server.connectString);
  await zk.addAuth('digest', '<b>ann:a');
  await zk.create('/orders', new Uint8Array(900_000));
  const page = await openPage(t, `${url}/ui/#/clients?tab=costs`);
  await row(page, 'digest:<b>ann').waitFor();
  await row(page, '/orders').waitFor();
  await checkPage(page);

  await visit(page, 'clients?tab=rules');
  await see(page, 'No rules.');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  await button(page, 'Add rule').click();
  const dialog = page.getByRole('dialog');
  await button(dialog, 'Limit').click();
  await dialog.getByLabel('Client').fill('digest:<b>ann');
  await button(dialog, 'Add rule').click();
  await see(dialog, 'needs a positive number');
  await dialog.getByLabel('Requests per second').fill('500');
  await button(dialog, 'Add rule').click();
  await see(row(page, 'digest:<b>ann'), '500 requests/s');
  await checkPage(page);

  await button(page, 'Remove rule').click();
  await button(dialog, 'Remove rule').click();
  await see(page, 'No rules.');
});
