import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { SocketWindow } from './socket-window.ts';

const { least, most, periodMs } = serverLimits.tlsArrivals.perThread;

test('a thread that starts one handshake in each period gets few sockets', () => {
  const window = new SocketWindow();
  const sizes = Array.from({ length: 20 }, (_, count) => window.sizeAt(count * periodMs, count));
  assert.deepEqual(new Set(sizes), new Set([least]));
});

test('a fast thread gets more sockets with each start, without waiting for a period', () => {
  const window = new SocketWindow();
  const sizes = [0, least + 1, most, 100].map((count, nowMs) => window.sizeAt(nowMs, count));
  assert.deepEqual(sizes, [least, least + 1, most, most]);
});

test('a thread that has become slow gets few sockets after two periods', () => {
  const window = new SocketWindow();
  window.sizeAt(0, 0);
  assert.equal(window.sizeAt(periodMs, 100), most);
  assert.equal(window.sizeAt(2 * periodMs, 101), least);
});

test('the number of starts may wrap', () => {
  const window = new SocketWindow();
  window.sizeAt(0, 2 ** 31 - 1);
  assert.equal(window.sizeAt(periodMs, (2 ** 31 + most) | 0), most);
});
