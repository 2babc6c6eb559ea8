import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { setData } from '../model/operations.ts';
import { requestFrame } from '../testing/request-corpus.ts';

const limits = { frameBytesMax: 10_000, unfinishedBytesMax: 50_000 };

/** Sends a write without its last byte, which is 0xff. */
function sendUnfinished(server: InProcessServer, address: string, bytes: number): ScriptedClient {
  const client = ScriptedClient.open(server, {}, address);
  client.take();
  client.sendBytes(requestFrame(1, ...setData('/', new Uint8Array(bytes))).subarray(0, -1));
  server.settle();
  return client;
}

test('too many unfinished frames close connections of the address that has the most', () => {
  const server = new InProcessServer({ limits }).start();
  const slow = sendUnfinished(server, '10.0.0.1', 9000);
  const hostile = Array.from({ length: 20 }, () => sendUnfinished(server, '10.0.0.2', 5000));
  assert.equal(hostile.filter(({ isClosed }) => !isClosed).length, 8);
  assert.equal(server.notices.at(-1)?.kind, 'unfinished-frames');
  slow.sendBytes(Uint8Array.of(0xff));
  server.settle();
  assert.deepEqual(slow.takeSummary(), ['#1']);
});

test('finished frames and those of closed connections do not count', () => {
  const server = new InProcessServer({ limits }).start();
  for (let i = 0; i < 10; i++) {
    sendUnfinished(server, '10.0.0.1', 9000).sendBytes(Uint8Array.of(0xff));
    sendUnfinished(server, '10.0.0.1', 9000).disconnect();
  }
  assert.deepEqual(server.notices, []);
});
