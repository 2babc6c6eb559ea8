import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Backlog } from './backlog.ts';

const ping = [0, 0, 0, 8, 255, 255, 255, 254, 0, 0, 0, 11];

/** A backlog of such a session is searched every 100 ms. */
const timeoutMs = 1600;

function append(backlog: Backlog, bytes: readonly number[]): void {
  for (const byte of bytes) backlog.append(Uint8Array.of(0, byte, 0), 1, 2);
}

test('a backlog gives up a ping, but not data that looks like one', () => {
  const request = [0, 0, 0, 20, 0, 0, 0, 1, 0, 0, 0, 5, ...ping];
  const malformed = [255, 255, 255, 252, ...ping];
  const backlog = new Backlog();
  append(backlog, [...request, ...ping, ...request]);
  assert.equal(backlog.takePing(0, timeoutMs), null);
  assert.deepEqual(backlog.takePing(100, timeoutMs), Uint8Array.from(ping.slice(4)));
  append(backlog, malformed);
  assert.equal(backlog.takePing(200, timeoutMs), null);
  const left = backlog.bytes.subarray(backlog.start, backlog.end);
  assert.deepEqual([...left], [...request, ...request, ...malformed]);
});

test('a series of short backlogs is searched as often as a long one', () => {
  const backlog = new Backlog();
  const searchesMs = [0, 50, 100, 150, 200, 1000].filter((nowMs) => {
    backlog.dropUpTo(backlog.end, 0);
    append(backlog, ping);
    return backlog.takePing(nowMs, timeoutMs) !== null;
  });
  assert.deepEqual(searchesMs, [100, 200]);
});

test('a backlog that has waited for long is searched at once', () => {
  const backlog = new Backlog();
  append(backlog, ping);
  assert.equal(backlog.takePing(0, timeoutMs), null);
  assert.notEqual(backlog.takePing(1000, timeoutMs), null);
});
