import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { SignInState } from '@meerkat/api';
import { adminKeys, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { digestId } from '../../support/clients.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { pki, TlsServer } from '../../support/security/tls-server.ts';

test('enforce.auth admits only visitors with an identity of the required provider', async (t) => {
  const provider = `export default {
    scheme: 'team',
    authenticate: (token) => (Buffer.from(token).toString() === 'right' ? ['shop'] : null),
    matches: (id, aclId) => id === aclId,
    isValid: () => true,
  };`;
  const api = await start(t, {
    'authProvider.1': fileWith('team.mjs', provider),
    'enforce.auth.enabled': 'true',
    'enforce.auth.schemes': 'team',
    'admin.writes': 'off',
  });
  await assertShutOut(api);
  await assertShutOut(api.as(root));
  const team = (token: string) => api.with({ headers: { authorization: `team ${token}` } });
  await refused(team('wrong').send('GET', '/znodes/'), 401, 'AUTHFAILED');
  await team('right').get('/znodes/');
  await refused(team('right').create('/new'), 403, 'FORBIDDEN');
});

test('a server that requires SASL shows no znode over HTTP, not even to a superuser', async (t) => {
  const jaas =
    'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a="b"; };';
  const api = await start(t, {
    'java.security.auth.login.config': fileWith('jaas.conf', jaas),
    sessionRequireClientSASLAuth: 'true',
  });
  await assertShutOut(api.as(root));
  const headers = { authorization: 'sasl a:b' };
  await refused(api.send('GET', '/znodes/', { headers }), 401, 'AUTHFAILED');
});

peerTest(
  'a server with only a TLS port needs a certificate over HTTP too',
  ['openssl'],
  async (t) => {
    const port = await freePort();
    await TlsServer.start(t, {
      ...permissive,
      ...adminKeys(port),
      clientPort: null,
      clientPortAddress: null,
      'admin.portUnification': true,
      'admin.stores': 'client',
      'admin.needClientAuth': true,
    });
    await assertShutOut(new ApiUser(`http://127.0.0.1:${port}`).as(root));
    const alice = new ApiUser(`https://127.0.0.1:${port}`, pki().alice.tls);
    const acl = [{ scheme: 'auth', id: '', permissions: 'rw' }];
    await accepted(alice.create('/own', { data: '', acl }), 201);
    await alice.get('/znodes/own');
    const other = alice.with(pki().authority.issue('other').tls);
    await refused(other.send('GET', '/znodes/own'), 403, 'NOAUTH');
    await refused(other.set('/own', 'x'), 403, 'NOAUTH');
  },
);

peerTest(
  'a plain client port on loopback does not spare remote visitors the certificate',
  ['openssl'],
  async (t) => {
    const port = await freePort();
    await TlsServer.start(t, {
      ...permissive,
      ...adminKeys(port),
      'admin.openTo': 'all',
      'IPAuthenticationProvider.usexforwardedfor': true,
    });
    const local = new ApiUser(`http://127.0.0.1:${port}`).as(root);
    await local.get('/znodes/');
    await assertShutOut(local.with({ headers: { 'x-forwarded-for': '10.0.0.7' } }));
  },
);

const root = 'root:password';
const permissive = {
  'admin.writes': 'open',
  'DigestAuthenticationProvider.superDigest': digestId(root),
};

async function start(t: TestContext, config: Record<string, string>): Promise<ApiUser> {
  const { server, url } = await startAdminServer({ ...permissive, ...config });
  t.after(() => server.stop());
  return new ApiUser(url);
}

function fileWith(name: string, text: string): string {
  const path = join(temporaryDirectory('admission'), name);
  writeFileSync(path, text);
  return path;
}

async function assertShutOut(user: ApiUser): Promise<void> {
  const { mayRead, mayWrite, proved, superuser } = await user.get<SignInState>('/sign-in');
  assert.deepEqual([mayRead, mayWrite, proved, superuser], [false, false, false, false]);
  const znodes = ['', '?children', '?acl', 'missing'].map((rest) => `/znodes/${rest}`);
  const past = [
    '/past',
    '/past/point?at=0x0',
    '/past/znodes/?at=0x0',
    '/past/export?at=0x0&path=/',
  ];
  for (const path of [
    ...znodes,
    ...past,
    '/export?path=/',
    '/events',
    '/changes',
    '/changes/0x1/0',
  ]) {
    await refused(user.send('GET', path), 401, 'NOTSIGNEDIN');
  }
  await refused(user.delete('/missing?dryRun'), 401, 'NOTSIGNEDIN');
  await refused(user.create('/new'), 401, 'NOTSIGNEDIN');
}
