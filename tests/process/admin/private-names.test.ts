import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ChangesPage, Cluster } from '@meerkat/api';
import { connect, openAcl } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, aclFor, refused } from '../../support/admin/api-user.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { fourLetterWord } from '../../support/four-letter-words.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { until } from '../../support/until.ts';

const asAnn = { authorization: 'digest ann:a' };
const lock = '/ann/secret/_c_0a1b2c3d-0000-4000-8000-000000000000-lock-';

/** Starts a server on which ann has open znodes below her private one. */
async function start(t: TestContext, config = {}) {
  const { server, url } = await startAdminServer({ ...superuserKey, ...config });
  t.after(() => server.stop());
  const clientOf = async (auth: string) => {
    const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth }] });
    t.after(() => zk.close());
    return zk;
  };
  const ann = await clientOf('ann:a');
  await ann.create('/ann', '', { acl: aclFor('ann:a') });
  await ann.create('/ann/secret');
  await ann.create('/ann/secret/value', new Uint8Array(100_000));
  await ann.create(lock, '', { mode: 'ephemeralSequential' });
  await ann.create('/public', '', { mode: 'ephemeral' });
  for (const path of ['/ann/secret/value', '/ann/secret/not/there', '/public', '/no/such/znode']) {
    await ann.exists(path, { watch: () => {} });
  }
  return { server, url, ann, clientOf };
}

test('no answer of the admin server has a name below a private znode', async (t) => {
  const { url, ann, clientOf } = await start(t);
  const session = `0x${BigInt(ann.sessionId ?? 0).toString(16)}`;
  const ended = await clientOf('ann:a');
  await ended.create('/ann/secret/gone', '', { mode: 'ephemeral' });
  await ended.close();
  await Promise.all(Array.from({ length: 1000 }, (_, i) => ann.create(`/ann/secret/${i}`)));
  const [change] = (await new ApiUser(url).as('ann:a').get<ChangesPage>('/changes')).changes;
  const routes = [
    '/locks',
    '/costs?by=subtree',
    '/cluster',
    '/sessions?ended',
    `/sessions/${session}`,
    `/watches?session=${session}`,
    '/changes',
    `/changes/${change?.zxid}/${change?.index}`,
    '/export?path=/',
    '/export?path=/&skipUnreadable',
    '/past/export?path=/&at=9999-01-02&skipUnreadable',
  ];
  const commands = ['dump', 'watches', 'watches_by_path'].map((name) => `/commands/${name}`);
  for (const path of [...commands, ...routes.map((route) => `/api/v1${route}`)]) {
    const textFor = async (headers = {}) => (await request(url + path, { headers })).text;
    for (const headers of [asAnn, asSuperuser]) {
      await until(`${path} has the name`, async () => (await textFor(headers)).includes('secret'));
    }
    assert.doesNotMatch(await textFor(), /secret/, path);
    assert.doesNotMatch(await textFor({ authorization: 'digest bob:b' }), /secret/, path);
  }
  assert.doesNotMatch((await request(`${url}/metrics`)).text, /secret/);

  await t.test('lists and limits keep their counts', async () => {
    const { limits } = await new ApiUser(url).get<Cluster>('/cluster');
    assert.equal(limits.find(({ kind }) => kind === 'childList')?.children, 1002);
    const { path_to_session_ids: paths } = (await request(`${url}/commands/wchp`)).json();
    const expected = ['(hidden 1)', '(hidden 2)', '/no/such/znode', '/public'];
    assert.deepEqual(Object.keys(paths as object).sort(), expected);
  });

  await t.test('a visitor that names an open znode gets what is below it', async () => {
    for (const route of ['/locks', '/changes', '/watches']) {
      const path = route === '/watches' ? '/ann/secret/value' : '/ann/secret';
      const { text } = await request(`${url}/api/v1${route}?path=${path}`);
      assert.match(text, /\/ann\/secret\/\w/, route);
    }
  });

  await t.test('commands say that something is hidden, unless a superuser runs them', async () => {
    for (const args of [['locks'], ['sessions', '--by', 'subtree'], ['sessions', '--path', '/']]) {
      const run = async (env = {}) => (await runMeerkat([...args, '--url', url], { env })).stdout;
      assert.match(await run(), /closed to you/);
      assert.doesNotMatch(await run({ MEERKAT_AUTH: asSuperuser.authorization }), /closed to you/);
    }
  });
});

test('four-letter words count the paths that a client without a password cannot find', async (t) => {
  const { server, ann } = await start(t);
  for (const [word, count] of Object.entries({ dump: 1, wchc: 2, wchp: 2 })) {
    const text = await fourLetterWord(server.port, word);
    assert.match(text, /\/public\n/);
    assert.doesNotMatch(text, /secret/);
    assert.equal(text.match(/\(hidden \d\)\n/g)?.length, count, text);
  }
  await ann.setAcl('/ann', openAcl);
  assert.doesNotMatch(await fourLetterWord(server.port, 'wchc'), /hidden/);
});

test('four-letter words show no path if clients have to sign in', async (t) => {
  const keys = { 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest' };
  const { server } = await start(t, keys);
  assert.doesNotMatch(await fourLetterWord(server.port, 'wchp'), /\//);
});

test('a client that adds itself to the ACL of / gets no snapshot with private znodes', async (t) => {
  const { url, clientOf } = await start(t);
  await (await clientOf('bob:b')).setAcl('/', [...openAcl, ...aclFor('bob:b')]);
  const headers = { authorization: 'digest bob:b' };
  for (const [name, method] of Object.entries({ snapshot: 'GET', restore: 'POST' })) {
    const { status, text } = await request(`${url}/commands/${name}`, { headers, method });
    assert.equal(status, 403);
    assert.match(text, /Sign in as a superuser/);
  }
  assert.match(
    (await request(`${url}/commands/snapshot`, { headers: asSuperuser })).text,
    /secret/,
  );
});

test('a server on loopback answers under a foreign name only if admin.hosts has it', async (t) => {
  const { url } = await start(t, { 'admin.serverAddress': '127.0.0.1', 'admin.hosts': 'zk.local' });
  const get = (path: string, host: string) => request(url + path, { headers: { host } });
  for (const path of ['/api/v1/znodes/public', '/metrics', '/health/live', '/commands/srvr']) {
    for (const host of ['page', 'page.local:8080'])
      await refused(get(path, host), 421, 'UNKNOWNHOST');
    for (const host of ['localhost:9999', 'zk.local'])
      assert.equal((await get(path, host)).status, 200);
  }
});
