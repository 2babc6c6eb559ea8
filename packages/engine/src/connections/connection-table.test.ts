import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultLimits } from '../base/limits.ts';
import { WatchTable } from '../watches/watch-table.ts';
import { ConnectionTable } from './connection-table.ts';

test('a stop finds the connections of the shortest sessions first', () => {
  const table = new ConnectionTable(new WatchTable(), defaultLimits);
  for (const [id, timeoutMs] of [10_000, 30_000, 4000, 10_000].entries()) {
    const connection = table.add({ id, address: '10.0.0.1', port: id, secure: false, openedMs: 0 });
    connection.sessionTimeoutMs = timeoutMs;
  }
  table.sortByTimeout();
  assert.deepEqual(
    Array.from(table.all(), ({ id }) => id),
    [2, 0, 3, 1],
  );
  assert.equal(table.get(1)?.sessionTimeoutMs, 30_000);
});
