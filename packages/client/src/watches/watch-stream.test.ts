import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode, WatcherType } from '@meerkat/protocol';
import type { ZooKeeper } from '../client/zookeeper.ts';
import { connectedClient, outcome } from '../testing/fake-client.ts';
import { turn, writeTestStat } from '../testing/fake-ports.ts';
import { type MemoryServer, serverAndClient } from '../testing/memory-server.ts';
import type { WatchStream, WatchStreamEvent, WatchStreamMode } from './watch-stream.ts';

/** Reads the waiting events of a stream, each as a short text. */
async function waiting(stream: WatchStream): Promise<string[]> {
  const events: string[] = [];
  while (stream.waiting > 0) {
    const { value } = await stream.next();
    if (value !== undefined) events.push(formatEvent(value));
  }
  return events;
}

function formatEvent(event: WatchStreamEvent): string {
  return event.type === 'gap' ? `gap: ${event.reason}` : `${event.type} ${event.path}`;
}

async function watched(
  mode: WatchStreamMode,
  lagMax?: number,
): Promise<{ server: MemoryServer; zk: ZooKeeper; stream: WatchStream }> {
  const [server, zk] = await serverAndClient({ reconnectJitterMs: 0 });
  await server.run(zk.create('/a'));
  const options = lagMax === undefined ? { mode } : { mode, lagMax };
  const stream = await server.run(zk.watch('/a', options));
  return { server, zk, stream };
}

test('a recursive stream yields all events below its path in order', async () => {
  const { server, zk, stream } = await watched('persistentRecursive');
  const done = Promise.all([zk.create('/a/b'), zk.setData('/a/b', 'x'), zk.delete('/a/b')]);
  await server.run(done);
  assert.deepEqual(await waiting(stream), [
    'nodeCreated /a/b',
    'nodeDataChanged /a/b',
    'nodeDeleted /a/b',
  ]);
});

test('for await yields later changes, and break removes the watch', async () => {
  const { server, zk, stream } = await watched('persistent');
  assert.equal(server.watches, 2);
  const next = (async () => {
    for await (const event of stream) return formatEvent(event);
    return 'nothing';
  })();
  await server.run(zk.setData('/a', 'x'));
  await server.pass(0);
  assert.equal(await next, 'nodeDataChanged /a');
  assert.equal(server.watches, 0);
  assert.deepEqual(await stream.next(), { done: true, value: undefined });
});

test('await using removes the watch at the end of its block', async () => {
  const { server, zk } = await watched('persistent');
  const other = await server.run(zk.watch('/b'));
  assert.equal(other.path, '/b');
  assert.equal(server.watches, 2 + 1);
  // `await using` calls this method.
  await server.run(other[Symbol.asyncDispose]());
  assert.equal(server.watches, 2);
});

test('return() ends a waiting reader', async () => {
  const { server, stream } = await watched('persistent');
  const first = stream.next();
  const second = stream.next();
  await server.run(stream.return());
  assert.deepEqual(await Promise.all([first, second]), [
    { done: true, value: undefined },
    { done: true, value: undefined },
  ]);
});

for (const mode of ['persistent', 'persistentRecursive'] as const) {
  test(`${mode}: a lost connection leaves a gap, ahead of what happens later`, async () => {
    const { server, zk, stream } = await watched(mode);
    await server.run(zk.setData('/a', '1'));
    await server.disconnect(zk);
    await server.disconnect(zk);
    await server.pass(100);
    await server.run(zk.setData('/a', '2'));
    assert.deepEqual(await waiting(stream), [
      'nodeDataChanged /a',
      'gap: reconnected',
      'nodeDataChanged /a',
    ]);
  });
}

test('with rearmWatches: false, the stream sets its watch again itself', async () => {
  const [server, zk] = await serverAndClient({ reconnectJitterMs: 0, rearmWatches: false });
  const stream = await server.run(zk.watch('/a', { mode: 'persistent' }));
  await server.disconnect(zk);
  await server.pass(100);
  await server.run(zk.create('/a'));
  assert.deepEqual(await waiting(stream), ['gap: reconnected', 'nodeCreated /a']);
});

test('data: the one-shot watch is set again before each event is delivered', async () => {
  const { server, zk, stream } = await watched('data');
  await server.run(zk.setData('/a', '1'));
  await server.run(zk.delete('/a'));
  await server.run(zk.create('/a'));
  assert.deepEqual(await waiting(stream), [
    'nodeDataChanged /a',
    'nodeDeleted /a',
    'nodeCreated /a',
  ]);
  await server.disconnect(zk);
  await server.pass(100);
  assert.deepEqual(await waiting(stream), [], 'the server sends the missed event');
  await server.run(stream.close());
  assert.equal(server.watches, 0);
});

test('data: a gap follows if the watch could not be set again at once', async () => {
  const { server, zk, stream } = await watched('data');
  server.loseNext(OpCode.exists, 'request');
  await server.run(zk.setData('/a', '1'));
  await server.pass(100);
  assert.deepEqual(await waiting(stream), ['nodeDataChanged /a', 'gap: reconnected']);
  await server.run(zk.setData('/a', '2'));
  assert.deepEqual(await waiting(stream), ['nodeDataChanged /a']);
});

test('children: the stream survives the deletion of the znode', async () => {
  const { server, zk, stream } = await watched('children');
  await server.run(zk.create('/a/b'));
  await server.run(zk.delete('/a/b'));
  await server.run(zk.delete('/a'));
  await server.run(zk.create('/a'));
  await server.run(zk.setData('/a', 'not reported'));
  await server.run(zk.create('/a/c'));
  assert.deepEqual(await waiting(stream), [
    'nodeChildrenChanged /a',
    'nodeChildrenChanged /a',
    'nodeDeleted /a',
    'nodeCreated /a',
    'nodeChildrenChanged /a',
  ]);
});

test('a slow reader receives one gap for the dropped events', async () => {
  const { server, zk, stream } = await watched('persistent', 3);
  for (let i = 0; i < 4; i++) await server.run(zk.setData('/a', String(i)));
  assert.deepEqual(await waiting(stream), ['gap: lagged']);
  await server.run(zk.setData('/a', 'x'));
  assert.deepEqual(await waiting(stream), ['nodeDataChanged /a']);
});

test('a stream ends when the client is closed, and fails when the session expires', async () => {
  const { server, zk, stream } = await watched('persistent');
  const end = stream.next();
  await server.run(zk.close());
  assert.deepEqual(await end, { done: true, value: undefined });
  const other = await watched('persistent');
  await other.server.expire(other.zk);
  await other.server.pass(100);
  assert.equal(await outcome(other.stream.next()), 'SessionExpiredError');
  assert.deepEqual(await other.stream.next(), { done: true, value: undefined });
});

test('an aborted signal ends the stream and removes its watch', async () => {
  const [server, zk] = await serverAndClient();
  const controller = new AbortController();
  const { signal } = controller;
  const stream = await server.run(zk.watch('/a', { mode: 'persistent', signal }));
  const end = stream.next();
  controller.abort(new Error('enough'));
  await server.pass(0);
  assert.deepEqual(await end, { done: true, value: undefined });
  assert.equal(server.watches, 0);
});

test('two streams of one path share a watch, which the last one removes', async () => {
  const { server, zk, stream } = await watched('persistent');
  const other = await server.run(zk.watch('/a', { mode: 'persistent' }));
  await server.run(stream.close());
  await server.run(zk.setData('/a', 'x'));
  assert.deepEqual(await waiting(other), ['nodeDataChanged /a']);
  await server.run(other.close());
  assert.equal(server.watches, 0);
});

test('closing a stream keeps the watch of another one that is starting', async () => {
  const { server, zk, stream } = await watched('persistent');
  const beginning = zk.watch('/a', { mode: 'persistent' });
  const closing = stream.close();
  const other = await server.run(beginning);
  await closing;
  await server.run(zk.setData('/a', 'x'));
  assert.deepEqual(await waiting(other), ['nodeDataChanged /a']);
});

test('a stream closes at once without a connection', async () => {
  const { server, zk, stream } = await watched('persistent');
  server.isDown = true;
  await server.disconnect(zk);
  // The server's clock does not advance, so no timeout can end the wait.
  const closing = stream.close().then(() => 'closed');
  assert.equal(await Promise.race([closing, turn().then(() => 'waiting')]), 'closed');
  assert.deepEqual(await stream.next(), { done: true, value: undefined });
});

test('removeWatches() ends the streams of the path', async () => {
  const { server, zk, stream } = await watched('persistent');
  await server.run(zk.removeWatches('/a'));
  assert.deepEqual(await stream.next(), { done: true, value: undefined });
});

test('what no stream takes is refused before anything is sent', async () => {
  const { zk, stream } = await connectedClient();
  for (const options of [{ mode: 'all' as 'data' }, { lagMax: 0 }, { timeoutMs: -1 }]) {
    await assert.rejects(zk.watch('/a', options), { message: /^Cannot .+: .+ is .+, expected / });
  }
  assert.equal(await outcome(zk.watch('a/')), 'BadArgumentsError');
  await turn();
  assert.equal(stream.unseen, 0);
});

test('a persistent watch is removed with the type that servers before 3.9 support', async () => {
  const { zk, stream } = await connectedClient();
  const watching = zk.watch('/a', { mode: 'persistent' });
  await turn();
  stream.reply(stream.next().xid);
  const closing = (await watching).close();
  await turn();
  const removal = stream.next();
  assert.equal(removal.opcode, OpCode.removeWatches);
  assert.equal(removal.reader.readString(), '/a');
  assert.equal(removal.reader.readInt(), WatcherType.any);
  stream.reply(removal.xid);
  await closing;
});

test('... but not when that would remove another watch', async () => {
  const { zk, stream } = await connectedClient();
  const watching = zk.watch('/a', { mode: 'persistent' });
  const existing = zk.exists('/a', { watch: () => {} });
  await turn();
  stream.reply(stream.next().xid);
  stream.reply(stream.next().xid, 0, writeTestStat);
  await existing;
  const closing = (await watching).close();
  await turn();
  const removal = stream.next();
  removal.reader.readString();
  assert.equal(removal.reader.readInt(), WatcherType.persistent);
  stream.reply(removal.xid, ErrorCode.marshallingError);
  await closing;
  await turn();
  assert.equal(stream.unseen, 0);
});
