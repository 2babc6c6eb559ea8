import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { dialPort } from './dial-port.ts';

const timeoutMs = 60_000;

async function listening() {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } };
}

test('an open port is found although the process pauses for longer than the timeout', async (t) => {
  const { server, address } = await listening();
  t.after(() => server.close());
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const dialled = dialPort(address, timeoutMs);
  t.mock.timers.tick(2 * timeoutMs);
  assert.equal(await dialled, null);
});

test('a closed port gives the code of the error', async () => {
  assert.equal(await dialPort({ host: '127.0.0.1', port: 1 }, timeoutMs), 'ECONNREFUSED');
});
