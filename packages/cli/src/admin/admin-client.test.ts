import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { LockList } from '@meerkat/api';
import { Type } from 'typebox';
import { AdminClient } from './admin-client.ts';

async function urlOf(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return `http://127.0.0.1:${port}`;
}

async function clientOf(t: TestContext, listener: RequestListener, timeoutMs = 60_000) {
  return new AdminClient({ urls: [await urlOf(t, listener)], timeoutMs });
}

test('the answers of another program are not taken for those of the API', async (t) => {
  for (const [status, body] of [
    [404, '<html>'],
    [200, '{"locks":1}'],
  ] as const) {
    const client = await clientOf(t, (_, response) => response.writeHead(status).end(body));
    await assert.rejects(client.get('/locks', LockList), /does not answer like Meerkat's API/);
    await assert.rejects(client.delete('/sessions/0x1'), /does not answer like Meerkat's API/);
  }
});

test('an answer that never ends runs into the time limit', async (t) => {
  const client = await clientOf(t, (_, response) => response.write('{'), 50);
  await assert.rejects(client.get('/locks', LockList), /no answer in 0\.05 s/);
});

test('the next member is asked if one is absent, but not after a refusal', async (t) => {
  const failing = (status: number, code: string) =>
    urlOf(t, (_, response) => {
      response.writeHead(status).end(JSON.stringify({ code, message: code, hint: '' }));
    });
  const broken = await urlOf(t, ({ socket }) => socket.destroy());
  const serving = await urlOf(t, (_, response) => response.writeHead(204).end());
  const absent = [broken, await failing(503, 'NOTSERVING')];
  const client = new AdminClient({ urls: [...absent, serving] });
  await client.delete('/sessions/0x1');
  assert.equal(client.url, serving);
  const deleteAt = (urls: string[]) => new AdminClient({ urls }).delete('/sessions/0x1');
  await assert.rejects(deleteAt(absent), /ECONNRESET.*NOTSERVING/);
  await assert.rejects(deleteAt([await failing(403, 'NOAUTH'), serving]), { code: 'NOAUTH' });
});

test('the next member is asked for an answer that one lacks, which is the failure without one', async (t) => {
  const body = JSON.stringify({ code: 'TOOOLD', message: 'purged', hint: '' });
  const purged = await urlOf(t, (_, response) => response.writeHead(410).end(body));
  const broken = await urlOf(t, ({ socket }) => socket.destroy());
  const complete = await urlOf(t, (_, response) => response.end('1'));
  const ask = (urls: string[]) => new AdminClient({ urls }).get('/past/point', Type.Unknown());
  assert.equal(await ask([purged, broken, complete]), 1);
  await assert.rejects(ask([broken, purged]), { code: 'TOOOLD' });
});

test('a POST goes on to HTTP if the port has no TLS, since it cannot have arrived', async (t) => {
  const url = await urlOf(t, (_, response) => response.end('{"a":1}'));
  const client = new AdminClient({ urls: [url.replace('http', 'https'), url] });
  assert.deepEqual(await client.post('/cluster/restart-permit', Type.Unknown(), {}), { a: 1 });
});
