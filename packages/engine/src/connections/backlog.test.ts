import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Backlog } from './backlog.ts';

const ping = [0, 0, 0, 8, 255, 255, 255, 254, 0, 0, 0, 11];

/** Its backlogs are searched every 100 ms. */
function newOwner(): { sessionTimeoutMs: number; pingSearchMs: number } {
  return { sessionTimeoutMs: 1600, pingSearchMs: Number.NEGATIVE_INFINITY };
}

test('a backlog gives up a ping, but not data that looks like one', () => {
  const request = [0, 0, 0, 20, 0, 0, 0, 1, 0, 0, 0, 5, ...ping];
  const malformed = [255, 255, 255, 252, ...ping];
  const backlog = new Backlog(newOwner(), 0);
  for (const byte of [...request, ...ping, ...request]) backlog.append(Uint8Array.of(byte));
  assert.deepEqual(backlog.takePing(100), Uint8Array.from(ping.slice(4)));
  backlog.append(Uint8Array.from(malformed));
  assert.equal(backlog.takePing(200), null);
  assert.deepEqual([...backlog.bytes], [...request, ...request, ...malformed]);
});

test('a series of short backlogs is searched as often as a long one', () => {
  const owner = newOwner();
  const searchesMs = [0, 50, 100, 150, 200, 1000].filter((nowMs) => {
    const backlog = new Backlog(owner, nowMs);
    backlog.takePing(nowMs);
    return backlog.mayGrow;
  });
  assert.deepEqual(searchesMs, [100, 200]);
});
