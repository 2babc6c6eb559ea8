import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import type { ChangesPage, ChildrenPage, DeletePreview } from '@meerkat/api';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { openRaw } from '../../support/admin/raw-connection.ts';
import { withClients } from '../../support/clients.ts';
import { until } from '../../support/until.ts';

const { server, url } = await startAdminServer({
  'admin.writes': 'open',
  'jute.maxbuffer': 40_000_000,
});
after(() => server.stop());
const api = new ApiUser(url);

const importHead = (type: string): string =>
  'POST /api/v1/import?path=/new HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n' +
  `Content-Type: ${type}\r\nContent-Length: ${2 ** 24}\r\n\r\n`;

test('an import in JSON, whose objects could fill the heap, is refused before its body', async () => {
  assert.match(await openRaw(url, importHead('application/json')).closed, /^HTTP\/1.1 415/);
});

test('unfinished large bodies keep out further large ones, but no small ones', async () => {
  const uploads = [1, 2, 3].map(() => openRaw(url, importHead('application/x-ndjson')));
  assert.match(await Promise.race(uploads.map(({ closed }) => closed)), /^HTTP\/1.1 429/);
  await accepted(api.create('/small'), 201);
  for (const { socket } of uploads) socket.destroy();
  await until('a large body is accepted', async () => {
    const response = await api.set('/small', 'x'.repeat(200_000)).catch(() => null);
    return response?.status === 200;
  });
});

test('pages and previews end early if their names are long', async () => {
  await withClients(server, 1, async (zk) => {
    await zk.create('/long');
    for (const letter of 'abc') await zk.create(`/long/${letter.repeat(600_000)}`);
  });
  const { children, total } = await api.get<ChildrenPage>('/znodes/long?children');
  assert.deepEqual([children.length, total], [2, 3]);
  const first = await api.get<ChangesPage>('/changes?path=/long');
  const second = await api.get<ChangesPage>(`/changes?path=/long&after=${first.next}`);
  assert.deepEqual([first.changes.length, second.changes.length], [2, 2]);
  const preview = await accepted<DeletePreview>(api.delete('/long?recursive&dryRun'));
  assert.deepEqual([preview.paths.length, preview.znodes], [3, 4]);
});

test('unread large responses keep out further large ones, but no small ones', async (t) => {
  // JSON doubles the quotes. The result is far more than the buffers of a socket take.
  const headers = { 'if-none-match': '*', 'content-type': 'application/octet-stream' };
  await accepted(api.send('PUT', '/znodes/huge', { headers, body: '"'.repeat(2 ** 24) }), 201);
  const { socket, closed } = openRaw(url, 'GET /api/v1/znodes/huge HTTP/1.0\r\n\r\n');
  t.after(() => socket.destroy());
  await Promise.race([once(socket, 'data'), closed]);
  socket.pause();
  await refused(api.send('GET', '/znodes/huge'), 429, 'THROTTLEDOP');
  await api.get('/znodes/');
});

test('an import refuses further fields in an ACL, which it would keep in memory', async () => {
  const acl = [{ scheme: 'world', id: 'anyone', permissions: 'r', other: [[]] }];
  await refused(api.import('path=/new', JSON.stringify({ path: '/', acl })), 400, 'BADARGUMENTS');
});
