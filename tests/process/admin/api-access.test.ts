import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type {
  ChangeDetail,
  ChangesPage,
  ChildrenPage,
  ImportReport,
  SignInState,
  ZnodeAcl,
} from '@meerkat/api';
import {
  type Acl,
  connect,
  NoAuthError,
  openAcl,
  Perms,
  readAcl,
  type ZooKeeper,
} from '@meerkat/client';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, aclFor, refused } from '../../support/admin/api-user.ts';
import { EventReader } from '../../support/admin/event-reader.ts';
import { digestId } from '../../support/clients.ts';
import { withLoopbackRange } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

const [ann, bob, root] = ['ann:sécret word', 'bob:bobs-password', 'root:roots-password'];

describe('the rights of visitors', () => {
  let admin: AdminServer;
  let api: ApiUser;
  let zk: ZooKeeper;
  const clientOf = (auth: string): Promise<ZooKeeper> =>
    connect(admin.server.connectString, { auth: [{ scheme: 'digest', auth }] });
  before(async () => {
    admin = await startAdminServer({
      'DigestAuthenticationProvider.superDigest': digestId(root),
      'audit.enable': 'true',
      'audit.format': 'json',
    });
    api = new ApiUser(admin.url);
    zk = await clientOf(root);
    await zk.create('/bob', '', { acl: aclFor(bob) });
    await zk.create('/app', 'first', { acl: aclFor(ann) });
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  async function signIn(auth: string): Promise<{ user: ApiUser; state: SignInState }> {
    const response = await api.send('POST', '/sign-in', { json: { scheme: 'digest', auth } });
    const [cookie = '', ...attributes] = response.headers['set-cookie']?.[0]?.split('; ') ?? [];
    assert.ok(cookie.startsWith(`meerkat-${new URL(admin.url).port}=`), response.text);
    assert.deepEqual(attributes, ['HttpOnly', 'SameSite=Strict']);
    return { user: api.with({ headers: { cookie } }), state: response.json() };
  }

  test('a wrong password is named by no ACL, and cannot write even to open znodes', async () => {
    const { user, state } = await signIn('ann:wrong');
    assert.equal(state.notice, 'No ACL names ann. Check the password.');
    assert.deepEqual([state.proved, state.mayWrite], [false, false]);
    await user.get('/znodes/');
    const error = await refused(user.send('GET', '/znodes/app'), 403, 'NOAUTH');
    assert.doesNotMatch(JSON.stringify(error), /\bann\b/);
    for (const [visitor, status, code] of [
      [user, 403, 'NOAUTH'],
      [api, 401, 'NOTSIGNEDIN'],
    ] as const) {
      await refused(visitor.set('/app', 'x'), status, code);
      await refused(visitor.create('/new'), status, code);
      await refused(visitor.delete('/app'), status, code);
      await refused(visitor.import('path=/new', '{"path":"/"}'), status, code);
      await refused(
        visitor.send('POST', '/multi', { json: [{ op: 'create', path: '/new' }] }),
        status,
        code,
      );
    }
    assert.equal(await zk.exists('/new'), null);
  });

  test(
    'a cookie reads and writes from its own address until the sign-out',
    withLoopbackRange,
    async () => {
      const { user, state } = await signIn(ann);
      assert.deepEqual([state.identity, state.mayWrite], [{ scheme: 'digest', user: 'ann' }, true]);
      await accepted(user.set('/app', 'second'));
      await user.with({ auth: 'proxy:password' }).get('/znodes/app');
      await api.as(Buffer.from(ann).toString('latin1')).get('/znodes/app');
      await refused(user.send('GET', '/znodes/app', { localAddress: '127.0.0.2' }), 403, 'NOAUTH');
      await accepted(user.send('DELETE', '/sign-in'));
      await refused(user.send('GET', '/znodes/app'), 403, 'NOAUTH');
    },
  );

  test(
    'an identity cannot be claimed, and attempts to sign in are limited',
    withLoopbackRange,
    async () => {
      const user = api.with({ localAddress: '127.0.0.3' });
      const attempt = (scheme: string) =>
        user.send('POST', '/sign-in', { json: { scheme, auth: 'root' } });
      const schemes = ['super', 'world', 'auth', 'sasl', 'x509'];
      for (const scheme of [...schemes, ...schemes])
        await refused(attempt(scheme), 401, 'AUTHFAILED');
      await refused(attempt('digest'), 429, 'THROTTLEDOP');
      assert.equal((await api.as(digestId(root)).get<SignInState>('/sign-in')).superuser, false);
      assert.equal((await api.as(root).get<SignInState>('/sign-in')).superuser, true);
    },
  );

  test('each permission allows the same as on the client port', async (t) => {
    const [client, user] = [await clientOf(bob), api.as(bob)];
    t.after(() => client.close());
    const acls = [
      openAcl,
      readAcl,
      aclFor(ann),
      ...Array.from('cdrwa', (each) => aclFor(bob, each)),
    ];
    for (const [index, acl] of acls.entries()) {
      const path = `/table${index}`;
      await zk.create(path, '', { acl });
      await zk.multi(['a', 'b'].map((name) => ({ op: 'create', path: `${path}/${name}` })));
      const pairs = [
        [client.getData(path), user.send('GET', `/znodes${path}`)],
        [client.getData(path), user.send('GET', `/export?path=${path}`)],
        [client.getData(path), user.send('GET', `/changes?path=${path}`)],
        [client.getChildren(path), user.send('GET', `/znodes${path}?children`)],
        [client.getChildren(path), user.delete(`${path}?recursive&dryRun`)],
        [client.getAcl(path), user.send('GET', `/znodes${path}?acl`)],
        [client.setData(path, ''), user.set(path, '')],
        [client.create(`${path}/c`), user.create(`${path}/d`)],
        [client.delete(`${path}/a`), user.delete(`${path}/b`)],
      ] as const;
      const outcomes = await Promise.all(
        pairs.map(([call]) => call.catch((error: unknown) => error)),
      );
      const responses = await Promise.all(pairs.map(([, sent]) => sent));
      assert.deepEqual(
        responses.map(({ status }) => (status === 201 ? 200 : status)),
        outcomes.map((outcome) => (outcome instanceof NoAuthError ? 403 : 200)),
        JSON.stringify(acl),
      );
    }
  });

  test(
    'reads, writes and the audit log have the address of the visitor',
    withLoopbackRange,
    async () => {
      const only = (id: string): Acl => [{ scheme: 'ip', id, perms: Perms.all }];
      await zk.create('/near', '', { acl: only('127.0.0.1') });
      await zk.create('/far', '', { acl: only('127.0.0.9') });
      const far = api.with({ localAddress: '127.0.0.9' });
      await refused(far.send('GET', '/znodes/near'), 403, 'NOAUTH');
      await refused(far.as(bob).set('/near', 'x'), 403, 'NOAUTH');
      await refused(far.as('bob:wrong').set('/far', 'x'), 403, 'NOAUTH');
      await accepted(far.as(bob).set('/far', 'x'));
      const file = join(admin.server.dataDirectory, 'audit/zookeeper_audit.log');
      const lines = (): string[] => readFileSync(file, 'utf8').split('\n');
      for (const words of [
        ['setData', '/far', 'success'],
        ['httpWrite', 'PUT', 'invoked'],
      ]) {
        const isIt = (line: string) =>
          [...words, 'bob', '127.0.0.9'].every((word) => line.includes(word));
        await until(`the line of ${words.join()}`, () => lines().some(isIt));
      }
      assert.doesNotMatch(lines().join() + admin.server.log, /bobs-password/);
    },
  );

  test('hashes and unreadable children stay hidden, and a copy is never more open', async () => {
    await zk.create('/mixed', '', { acl: [...aclFor(bob), ...readAcl] });
    await zk.create('/mixed/secret', 'hidden', { acl: aclFor(bob) });
    assert.equal((await api.as(bob).get<ZnodeAcl>('/znodes/mixed?acl')).acl[0]?.id, 'bob:x');
    assert.deepEqual((await api.get<ChildrenPage>('/znodes/mixed?children&stat')).stats, [null]);
    const masked = (await api.send('GET', '/export?path=/mixed&skipUnreadable')).text;
    assert.match(masked, /"bob:x".*\n.*"znodes":1,.*"unreadable":1/);
    const report = await accepted<ImportReport>(api.as(bob).import('path=/copy', masked), 409);
    assert.deepEqual([report.applied, report.entries[0]?.reason], [false, 'maskedAcl']);
    const whole = (await api.as(bob).send('GET', '/export?path=/mixed')).text;
    await accepted(api.as(bob).import('path=/copy', whole));
    assert.deepEqual((await zk.getAcl('/copy/secret')).acl, aclFor(bob));
    // Bob's export has left this list in the cache.
    await zk.setAcl('/mixed', aclFor(bob));
    await refused(api.send('GET', '/znodes/mixed?children'), 403, 'NOAUTH');
  });

  test('deleted, replaced and opened znodes keep their past from other visitors', async () => {
    const stream = await EventReader.open(api, 'path=/past');
    await writeProtectedPast(zk);
    const open = ['create /past', 'create /past/replaced', 'set /past/opened'];
    assert.deepEqual(await stream.take(3), [`${open[0]} 0`, `${open[1]} 0`, `${open[2]} 2`]);
    stream.close();
    assert.deepEqual(await pastOf(api), open);
    assert.deepEqual(await readableSecrets(api), []);
    assert.equal((await readableSecrets(api.as(bob))).length, 6);
    await refused(api.send('GET', '/events?path=/bob'), 403, 'NOAUTH');
  });
});

test('after a restart, the log reveals no data whose ACL is no longer known', async (t) => {
  const { server, url } = await startAdminServer({
    'DigestAuthenticationProvider.superDigest': digestId(root),
  });
  t.after(() => server.stop());
  const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth: bob }] });
  await writeProtectedPast(zk);
  await zk.close();
  await server.stop();
  await server.restart();
  const api = new ApiUser(url);
  assert.deepEqual(await readableSecrets(api), []);
  assert.equal((await readableSecrets(api.as(root))).length, 6);
  const past = await pastOf(api);
  assert.ok(past.includes('delete /past/deleted'));
  assert.doesNotMatch(past.join(), /child/);
});

/** Writes three secrets that only Bob could ever read, and leaves no ACL of them in the tree. */
async function writeProtectedPast(zk: ZooKeeper): Promise<void> {
  const options = { acl: aclFor(bob) };
  await zk.create('/past');
  await zk.create('/past/deleted', '', options);
  await zk.create('/past/deleted/child', 'secret', options);
  await zk.deleteTree('/past/deleted');
  await zk.create('/past/replaced', 'secret', options);
  await zk.delete('/past/replaced');
  await zk.create('/past/replaced');
  await zk.create('/past/opened', 'secret', options);
  await zk.setData('/past/opened', 'harmless');
  await zk.setAcl('/past/opened', openAcl);
  await zk.setData('/past/opened', 'public');
}

async function pastOf(user: ApiUser): Promise<string[]> {
  const { changes } = await user.get<ChangesPage>('/changes?path=/past');
  return changes.map(({ type, path }) => `${type} ${path}`).reverse();
}

/** Asks for every change, also for those that the user's own list leaves out. */
async function readableSecrets(user: ApiUser): Promise<ChangeDetail[]> {
  const { changes } = await user.as(root).get<ChangesPage>('/changes?path=/past');
  const details: ChangeDetail[] = [];
  for (const { zxid, index } of changes) {
    const response = await user.send('GET', `/changes/${zxid}/${index}`);
    assert.ok([200, 404].includes(response.status), response.text);
    if (response.text.includes('secret')) details.push(response.json());
  }
  return details;
}
