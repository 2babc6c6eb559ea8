import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';
import type {
  ChangesPage,
  EndedSession,
  EndedSessionList,
  SessionDetail,
  SessionList,
  WatchList,
} from '@meerkat/api';
import { creatorAllAcl } from '@meerkat/client';
import { OpCode } from '@meerkat/protocol';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import {
  deleteSession,
  getApi,
  openClient,
  openSilent,
  sessionKeys,
  superuser,
  untilEnded,
} from '../../support/admin/session-api.ts';
import { track } from '../../support/child-processes.ts';
import { encodeRequest } from '../../support/requests.ts';
import { until } from '../../support/until.ts';

const { server, url } = await startAdminServer(sessionKeys);
after(() => server.stop());

const ephemeral = { mode: 'ephemeral' } as const;

test('a stopped client ends by timeout, with its silence and its lock', async (t) => {
  const script = `
    import { connect } from '@meerkat/client';
    import { Mutex } from '@meerkat/client/recipes';
    const zk = await connect('${server.connectString}', { sessionTimeoutMs: 5000 });
    await new Mutex(zk, '/stopped').acquire();
    console.log('0x' + zk.sessionId.toString(16));`;
  const child = track(
    spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: import.meta.dirname }),
  );
  t.after(() => child.kill('SIGKILL'));
  const line = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next();
  assert.ok(line.done !== true);
  child.kill('SIGSTOP');
  const ended = await untilEnded(url, line.value);
  assert.equal(ended.endedBy, 'timeout');
  assert.ok((ended.silentMs ?? 0) >= ended.timeoutMs);
  assert.match(
    ended.explanation,
    /: it was silent for [\d.]+ s, and its timeout is 5 s\. Its connection was still open\. This member .* meanwhile\. Deleted: 1 ephemeral, including 1 lock node\.$/,
  );
  const { sessions } = await getApi<EndedSessionList>(url, '/sessions?ended&path=/stopped');
  assert.deepEqual(sessions, [ended]);
  await until('the expiry is counted', async () =>
    /^meerkat_sessions_ended_total\{by="timeout"\} [1-9]/m.test(
      (await request(`${url}/metrics`)).text,
    ),
  );
});

test('a client that closes its session is the cause, even with the cxid of an expiry', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  await zk.close();
  assert.match(
    (await untilEnded(url, id)).explanation,
    /its client closed it\. It had no ephemerals/,
  );
  const first = await openSilent(t, server.port);
  first.raw.send(encodeRequest(0, OpCode.closeSession));
  assert.equal((await untilEnded(url, first.id)).endedBy, 'client');
});

test('the record names the side that closed the connection', async (t) => {
  const gone = await openSilent(t, server.port);
  const refused = await openSilent(t, server.port);
  gone.raw.destroy();
  refused.raw.send(new Uint8Array(3));
  const sides = [];
  for (const { id } of [gone, refused]) {
    await until(
      'it is disconnected',
      async () => (await getApi<SessionDetail>(url, `/sessions/${id}`)).state === 'disconnected',
    );
    await deleteSession(url, id, superuser);
    const { disconnection, wasConnected } = await untilEnded(url, id);
    sides.push([wasConnected, disconnection?.by, disconnection?.reason]);
  }
  assert.deepEqual(sides, [
    [false, 'client', null],
    [false, 'member', 'a request of 3 bytes'],
  ]);
});

test('only an administrator of / by name can close a session', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  await zk.addAuth('digest', 'bob:secret');
  await zk.create('/bob', '', { ...ephemeral, acl: creatorAllAcl });
  assert.equal(await deleteSession(url, id), 401);
  assert.equal(await deleteSession(url, id, 'digest super:wrong'), 403);
  assert.equal(await deleteSession(url, id, 'digest bob:secret'), 403);
  assert.notEqual(await zk.exists('/bob'), null);
  assert.equal(await deleteSession(url, id, superuser), 204);
  const { explanation } = await getApi<EndedSession>(url, `/sessions/${id}`);
  assert.match(explanation, /the operator digest:super closed it\. Deleted: 1 ephemeral\./);
  await until('the client learns of it', () => zk.state.status === 'expired');
  assert.equal(await deleteSession(url, id, superuser), 404);
});

test('open sessions can be filtered, sorted and paged', async (t) => {
  const ids = [];
  for (const count of [1, 3, 2]) {
    const { zk, id } = await openClient(t, server.connectString);
    await zk.addAuth('digest', 'pages:secret');
    for (let i = 0; i < count; i++) await zk.create(`/page-${count}-${i}`, '', ephemeral);
    ids.push(id);
  }
  const list = (query: string) => getApi<SessionList>(url, `/sessions?user=pages&${query}`);
  const idsOf = async (query: string) => (await list(query)).sessions.map(({ id }) => id);
  assert.deepEqual(await idsOf(''), ids);
  assert.deepEqual(await idsOf('sort=ephemerals&limit=2'), [ids[1], ids[2]]);
  const { next, sessions } = await list('sort=ephemerals&limit=2');
  assert.deepEqual(await idsOf(`sort=ephemerals&after=${next}`), [ids[0]]);
  assert.deepEqual(await idsOf('path=/page-2-1'), [ids[2]]);
  assert.deepEqual(await idsOf(`address=127.0.0.1:${sessions[0]?.port}`), [ids[1]]);
});

test('paths that a visitor cannot read are neither shown nor found', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  await zk.addAuth('digest', 'ann:secret');
  await zk.create('/ann', '', { acl: creatorAllAcl });
  await zk.create('/ann/hidden', '', { ...ephemeral, acl: creatorAllAcl });
  await zk.exists('/ann/hidden', { watch: () => {} });
  const check = async (...paths: [path: string, sign: string][]) => {
    for (const [path, sign] of paths) {
      const shows = async (auth?: string) =>
        JSON.stringify(await getApi(url, path, auth)).includes(sign);
      assert.deepEqual([await shows(), await shows('digest ann:secret')], [false, true], path);
    }
  };
  await check([`/sessions/${id}`, 'hidden'], ['/sessions?path=/ann', id]);
  await check([`/watches?session=${id}`, 'hidden'], ['/watches?path=/ann/hidden', id]);
  await zk.close();
  await check([`/sessions/${id}`, 'hidden'], ['/sessions?ended&path=/ann', id]);
});

test('watches of every kind are listed once, by session and by path', async (t) => {
  const { zk, id } = await openClient(t, server.connectString);
  for (const path of ['/w', '/w/a']) await zk.create(path, '');
  for (const path of ['/w', '/w/a']) await zk.getChildren(path, { watch: () => {} });
  await zk.exists('/w/a', { watch: () => {} });
  await zk.watch('/w/a', { mode: 'persistent' });
  await zk.watch('/w');
  const listed = async (query: string) =>
    (await getApi<WatchList>(url, `/watches?${query}`)).watches.map(
      ({ path, kind }) => `${path} ${kind}`,
    );
  const fired = ['/w/a data', '/w/a persistent', '/w/a children', '/w recursive'];
  assert.deepEqual(await listed('path=/w/a'), fired);
  assert.deepEqual((await listed(`session=${id}`)).sort(), [...fired, '/w children'].sort());
  const { next } = await getApi<WatchList>(url, '/watches?path=/w/a&limit=3');
  assert.deepEqual(await listed(`path=/w/a&after=${next}`), fired.slice(3));
});

test('invalid parameters are answered with 400', async () => {
  const paths = [
    'sessions/12',
    'sessions?limit=0',
    'sessions?path=/a/',
    'locks?path=//',
    'watches',
    'watches?path=/&after=x',
  ];
  for (const path of paths)
    assert.equal((await request(`${url}/api/v1/${path}`)).status, 400, path);
});

test('sessions.log names the client of a change after a restart, and has no secret', async (t) => {
  const own = await startAdminServer(sessionKeys);
  t.after(() => own.server.stop());
  const { zk } = await openClient(t, own.server.connectString);
  await zk.addAuth('digest', 'ann:secret');
  await zk.addAuth('digest', 'secret-without-a-user');
  await zk.create('/logged', '');
  await zk.close();
  await own.server.stop();
  const log = readFileSync(join(own.server.dataDirectory, 'sessions.log'), 'utf8');
  assert.ok(log.endsWith('"users":["digest:ann","digest:***"],"format":1}\n'), log);
  await own.server.restart();
  const { changes } = await getApi<ChangesPage>(own.url, '/changes?path=/logged');
  assert.equal(changes[0]?.address, '127.0.0.1');
});
