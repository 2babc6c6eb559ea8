import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { LockList } from '@meerkat/api';
import { AdminClient } from './admin-client.ts';

async function clientOf(t: TestContext, listener: RequestListener, timeoutMs = 60_000) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return new AdminClient({ url: `http://127.0.0.1:${port}`, timeoutMs });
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
