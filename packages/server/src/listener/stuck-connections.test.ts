import assert from 'node:assert/strict';
import test from 'node:test';
import { StuckConnections } from './stuck-connections.ts';

test('stuck connections raise the limit of their own address, at most to its double', () => {
  const stuck = new StuckConnections();
  const connections = ['a', 'a', 'a', 'b'].map((address) => ({ address }));
  const limits = () => [stuck.raise(10), ...['a', 'b', 'c'].map((one) => stuck.raise(2, one))];
  for (const connection of [...connections, ...connections]) stuck.set(connection, true);
  assert.deepEqual(limits(), [14, 4, 3, 2]);
  for (const connection of [...connections, ...connections]) stuck.set(connection, false);
  assert.deepEqual(limits(), [10, 2, 2, 2]);
});
