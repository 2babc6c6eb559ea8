import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AddWatchMode, ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { create, multi, onPathWith, setData } from '../model/operations.ts';

function watch(server: InProcessServer, path: string): ScriptedClient {
  const client = ScriptedClient.open(server);
  client.call(...onPathWith(OpCode.addWatch, path, AddWatchMode.persistentRecursive));
  return client;
}

test('a multi that sets one znode again and again stops repeating the event', () => {
  const server = new InProcessServer({ limits: { quotaUnits: 0 } }).start();
  const writer = ScriptedClient.open(server);
  writer.call(...multi([create('/a'), create('/b')]));
  const watchers = Array.from({ length: 100 }, () => watch(server, '/'));
  const sets = Array.from({ length: 1000 }, () => setData('/a', ''));
  writer.call(...multi([...sets, setData('/b', '')]));
  writer.call(...multi(sets.slice(0, 2)));
  const expected = [...Array.from({ length: 101 }, () => '/a'), '/b', '/a', '/a'];
  for (const watcher of watchers) {
    assert.deepEqual(
      watcher.takeEvents().map(({ path }) => path),
      expected,
    );
  }
});

test('a watcher that cannot get all events of a transaction loses its connection, not its session', () => {
  const server = new InProcessServer({ limits: { transactionEventsMax: 100 } }).start();
  const [wide, narrow] = [watch(server, '/'), watch(server, '/n199')];
  const writer = ScriptedClient.open(server);
  const creates = Array.from({ length: 200 }, (_, i) => create(`/n${i}`));
  assert.equal(writer.call(...multi(creates)).err, ErrorCode.ok);
  assert.deepEqual([wide.isClosed, wide.takeEvents().length], [true, 116]);
  assert.deepEqual([narrow.isClosed, narrow.takeEvents().length], [false, 1]);
  assert.equal(server.notices.at(-1)?.kind, 'too-many-events');
  assert.equal(server.replica.state.watches.watchCount, 1);
  assert.equal(ScriptedClient.open(server, { session: wide.session }).isClosed, false);
});
