import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import type { SignInState } from '@meerkat/api';
import { connect, creatorAllAcl } from '@meerkat/client';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser } from '../../support/admin/api-user.ts';
import { getApi, openSilent, untilEnded } from '../../support/admin/session-api.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { button, openPage, row, see } from '../../support/browser.ts';
import { signIn, signOut, untilOpen, visit } from '../../support/console/console-page.ts';
import { peerTest } from '../../support/peers.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import { until } from '../../support/until.ts';

const shortSessions = { tickTime: 500, maxSessionTimeout: 60_000 };

peerTest('the console shows what a change did', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ ...superuserKey, ...shortSessions });
  suite.after(() => server.stop());
  const auth = [{ scheme: 'digest', auth: 'ann:a' }];
  const zk = await connect(server.connectString, { sessionTimeoutMs: 60_000, auth });
  suite.after(() => zk.close());
  const page = await openPage(suite, `${url}/ui/`);
  const dialog = page.getByRole('dialog');
  await signIn(page, 'super', 's3');
  await button(page, 'Allow changes').click();
  const openNewest = async (path: string, type: string) => {
    await visit(page, 'overview');
    await visit(page, `changes?path=${path}&only=${type}`);
    await row(page, path).first().getByRole('button').first().click();
  };
  const change = async (path: string, from: string | Uint8Array, to: string | Uint8Array) => {
    await zk.setData(await zk.create(path, from), to);
    await openNewest(path, 'set');
  };

  await suite.test('a byte far into a binary value', async () => {
    const bytes = new Uint8Array(500_000).fill(0xfe);
    await change('/binary', bytes, bytes.with(400_000, 0x41));
    await see(page.locator('ins'), /^\+ 061a80 +41 fe /);
    await see(page.locator('del'), /^− 061a80 +fe fe /);
  });

  await suite.test('the white space of JSON, and the packing of gzip', async () => {
    await change('/json', '{"a":1}', '{"a": 1}');
    await see(page, 'Only white space differs.');
    await see(page.locator('ins'), '{"a":·1}');
    const text = 'same text '.repeat(20);
    await change('/packed', gzipSync(text, { level: 0 }), gzipSync(text, { level: 9 }));
    await see(page.locator('ins'), /1f 8b/);
  });

  await suite.test('the old and the new ACL, without hashes', async () => {
    await zk.setAcl(await zk.create('/closed', 'private'), creatorAllAcl);
    await openNewest('/closed', 'setAcl');
    await see(page.locator('del'), 'world:anyone:cdrwa');
    await see(page.locator('ins'), 'digest:ann:x:cdrwa');
  });

  await suite.test('Undo below a deleted znode takes back its whole deletion', async () => {
    for (const path of ['/u', '/u/a', '/u/a/b']) await zk.create(path);
    await zk.setData('/u/a/b', 'kept');
    for (const path of ['/u/a/b', '/u/a', '/u']) await zk.delete(path);
    await openNewest('/u/a/b', 'set');
    await button(page, 'Undo').click();
    await see(dialog, '/u was deleted later.');
    await dialog.getByRole('link', { name: 'Changes of /u' }).click();
    await see(page, 'and 2 below it');
    await openNewest('/u/a/b', 'delete');
    await button(page, 'Undo').click();
    await see(dialog, '/u/a/b was deleted with /u');
    await see(dialog, 'This brings back 3 znodes.');
    await button(dialog, 'Undo').click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(Buffer.from((await zk.getData('/u/a/b')).data ?? []).toString(), 'kept');
  });

  await suite.test('the sign-out ends an open edit', async () => {
    await visit(page, 'tree?path=/closed');
    await untilOpen(page, '/closed');
    await button(page, 'Edit').click();
    await signOut(page);
    await visit(page, 'tree?path=/closed');
    await see(page, 'You cannot read');
    await signIn(page, 'ann', 'a');
    await untilOpen(page, '/closed');
    assert.equal(await page.locator('textarea').count(), 0);
  });

  await suite.test('a session that a block has ended names the rule', async () => {
    const operator = new ApiUser(url, { headers: asSuperuser });
    const id = `0x${zk.sessionId.toString(16)}`;
    await operator.send('POST', '/rules', { json: { kind: 'block', client: 'digest:ann' } });
    await signIn(page, 'super', 's3');
    await visit(page, `clients?session=${id}`);
    await see(page, 'a rule blocked digest:ann.');
    const silent = await openSilent(suite, server.port, 4000);
    await operator.send('POST', '/rules', { json: { kind: 'block', client: 'ip:127.0.0.0/24' } });
    await visit(page, `clients?session=${silent.id}`);
    await see(page, 'a rule blocked ip:127.0.0.0/24.');
  });
});

peerTest('an expiry names the member that was down', ['chromium'], async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config: shortSessions });
  const leader = await ensemble.leader();
  const ids = [1, 2, 3].filter((id) => ensemble.member(id) !== leader);
  const [lost = 0, other = 0] = ids;
  const zk = await connect(ensemble.member(lost).connectString, { sessionTimeoutMs: 6000 });
  t.after(() => zk.close());
  const id = `0x${zk.sessionId.toString(16)}`;
  // The list makes the member write the client into its file.
  const page = await openPage(t, `${urlOf(lost)}/ui/#/clients?session=${id}`);
  await see(page, 'is connected');
  await ensemble.member(lost).kill();
  const down = `Its last known member, ${lost}, was down, paused or cut off from the leader.`;
  // A follower can commit the end before the leader has its record.
  await until(down, async () => (await untilEnded(urlOf(other), id)).explanation.includes(down));
  await ensemble.member(lost).restart();
  await see(page, down);
  await see(page, `member ${lost} has lost its records by a later restart`);
  await see(page, '127.0.0.1:');
  assert.equal(await page.getByText(/did not stall|know more/).count(), 0);
});

peerTest('an expiry after a restart of the only server says so', ['chromium'], async (t) => {
  const { server, url } = await startAdminServer(shortSessions);
  t.after(() => server.stop());
  const { id } = await openSilent(t, server.port, 4000);
  await server.kill();
  await server.restart();
  await see(await openPage(t, `${url}/ui/#/clients?session=${id}`), 'The server started again at');
});

peerTest('a refusal leads to the sign-in, which names what is missing', ['chromium'], async (t) => {
  const { server, url } = await startAdminServer({ 'admin.writes': 'open' });
  t.after(() => server.stop());
  const { id } = await openSilent(t, server.port);
  const page = await openPage(t, `${url}/ui/#/clients?session=${id}`);
  const dialog = page.getByRole('dialog');
  await button(page, 'Allow changes').click();
  await button(page, 'Close session').click();
  await button(dialog, 'Close session').click();
  await button(dialog, 'Sign in').click();
  await see(dialog, 'This server has no superuser.');
  // Only a server with a local superuser has a link, which names its dataDir.
  assert.equal((await getApi<SignInState>(url, '/sign-in')).signInLink, undefined);
});

peerTest('a certificate confirms no password beside it', ['chromium', 'openssl'], async (t) => {
  const authority = new TestAuthority();
  const { server, url } = await startAdminServer({
    ...authority.issue('server').settings('ssl.', 'PKCS12'),
    ...superuserKey,
    'X509AuthenticationProvider.superUser': 'CN=ann',
    'admin.forceHttps': 'true',
    'admin.needClientAuth': 'true',
    'admin.stores': 'client',
  });
  t.after(() => server.stop());
  const origin = url.replace('http', 'https');
  const { cert, key } = authority.issue('ann').tls;
  const page = await openPage(t, `${origin}/ui/`, {
    ignoreHTTPSErrors: true,
    clientCertificates: [{ origin, cert: Buffer.from(cert), key: Buffer.from(key) }],
  });
  const dialog = page.getByRole('dialog');
  await button(page, 'CN=ann (superuser)').click();
  await see(dialog, 'Its rights apply until you close the browser.');
  assert.equal(await button(dialog, 'Sign out').count(), 0);
  await dialog.getByLabel('User').fill('admin');
  await dialog.getByLabel('Password').fill('wrong');
  await button(dialog, 'Sign in').click();
  await see(page, 'No ACL names admin. Check the password.');
  await button(page, 'CN=ann (superuser)').waitFor();
  await signIn(page, 'super', 's3');
  await button(page, 'super (superuser)').waitFor();
  assert.equal(await page.getByText('No ACL names').count(), 0);
});
