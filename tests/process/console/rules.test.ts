import assert from 'node:assert/strict';
import type { EndedSessionList, RuleList } from '@meerkat/api';
import { connect } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser } from '../../support/admin/api-user.ts';
import { openClient } from '../../support/admin/session-api.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, visit } from '../../support/console/console-page.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

peerTest('a rule does what the console says of it', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  const operator = new ApiUser(url, { headers: asSuperuser });
  const connectAs = async (auth: string) => {
    const options = { sessionTimeoutMs: 60_000, auth: [{ scheme: 'digest', auth }] };
    const zk = await connect(server.connectString, options);
    suite.after(() => zk.close());
    return zk;
  };
  const superuser = await connectAs('super:s3');
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const beginRule = async (kind: string, client: string) => {
    await visit(page, 'clients?tab=rules');
    await button(page, 'Add rule').click();
    await button(dialog, kind).click();
    await dialog.getByLabel('Client, as in').fill(client);
  };

  await suite.test('a confinement without a subtree is refused', async () => {
    await beginRule('Confine', '127.0.0.1');
    await button(dialog, 'Add rule').click();
    await see(dialog, 'Name a subtree.');
    await button(dialog, 'Cancel').click();
    assert.deepEqual((await operator.get<RuleList>('/rules')).rules, []);
  });

  await suite.test('the row of a limited client shows the limit and the wait', async () => {
    const zk = await connectAs('ann:a');
    const json = { kind: 'limit', client: 'digest:ann', requestsPerSecond: 300 };
    await operator.send('POST', '/rules', { json });
    await Promise.all(Array.from({ length: 90 }, () => zk.exists('/')));
    await visit(page, 'clients');
    await see(row(page, 'digest:ann'), /Limit: 300 requests\/s, waits [\d.]+ % of the time/);
    assert.equal(await row(page, 'digest:super').getByText('Limit').count(), 0);
    await zk.close();
  });

  await suite.test('the attempts of a blocked user are no ended sessions', async () => {
    await operator.send('POST', '/rules', { json: { kind: 'block', client: 'digest:bob' } });
    const { zk } = await openClient(suite, server.connectString);
    await zk.addAuth('digest', 'bob:b');
    await until('its session has ended', () => zk.state.status === 'expired');
    const { sessions } = await operator.get<EndedSessionList>('/sessions?ended');
    const users = new Set(sessions.flatMap((each) => each.users));
    assert.deepEqual([users.has('digest:ann'), users.has('digest:bob')], [true, false]);
  });

  await suite.test('a block of an address gives the lock of its client to the waiter', async () => {
    const { zk, id } = await openClient(suite, server.connectString);
    await new Mutex(zk, '/lock').acquire();
    const waiting = new Mutex(superuser, '/lock').acquire();
    await beginRule('Block', '127.0.0.1');
    // The block ends before the first ping of the client.
    await dialog.getByLabel('Duration').fill('15 seconds');
    await button(dialog, 'Add rule').click();
    await button(dialog, 'Block and end its sessions').click();
    await visit(page, `clients?session=${id}`);
    await see(page, 'a rule blocked ip:127.0.0.1.');
    assert.ok((await waiting).isHeld);
    await operator.send('POST', '/rules/remove', { json: { client: 'ip:127.0.0.1' } });
  });
});
