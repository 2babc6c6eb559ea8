import assert from 'node:assert/strict';
import { startAdminEnsemble } from '../../../support/admin/admin-servers.ts';
import { openClient } from '../../../support/admin/session-api.ts';
import { superuserKey } from '../../../support/admin/superuser.ts';
import { button, openPage, see } from '../../../support/browser.ts';
import { signIn } from '../../../support/console/console-page.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest("a superuser changes the leader in a follower's console", ['chromium'], async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    config: { ...superuserKey, syncLimit: 240, electionHoldMs: 10_000 },
  });
  const [leader, follower] = [await ensemble.leader(), await ensemble.follower()];
  await openClient(t, follower.connectString);
  const page = await openPage(t, `${urlOf(follower.id)}/ui/`);
  await see(page, 'All 3 members serve.');
  assert.ok(await button(page, 'Step down').isDisabled());

  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  await button(page, 'Step down').click();
  const dialog = page.getByRole('dialog');
  await button(dialog, `server.${follower.id}`).click();
  await button(dialog, 'Step down').click();
  const result = (await dialog.getByRole('alert').textContent()) ?? '';
  const { id } = await ensemble.leader();
  assert.match(result, RegExp(`server.${id} leads now|have elected server.${id}`));
  await see(
    page.getByRole('list', { name: 'Last events' }),
    `leader server.${leader.id} stepped down, 1 connection kept`,
  );
});
