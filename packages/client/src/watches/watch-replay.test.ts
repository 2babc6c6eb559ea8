import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, EventType, readSetWatches, SpecialXid } from '@meerkat/protocol';
import type { ClientOptions } from '../client/options.ts';
import { connectedClient } from '../testing/fake-client.ts';

/** A client with a stream of /a since zxid 7, and a server that the test plays. */
async function watching(options: ClientOptions = {}) {
  const { zk, ports } = await connectedClient({
    reconnectJitterMs: 0,
    retryDelayMs: 0,
    ...options,
  });
  const answered = async <Result>(call: Promise<Result>, code = 0): Promise<Result> => {
    await ports.pass(0);
    ports.stream.reply(ports.stream.next().xid, code);
    return call;
  };
  const events = await answered(zk.watch('/a'));
  const reply = (zxid: number, xid: number = SpecialXid.setWatches, code = 0): void =>
    ports.stream.reply(xid, code, undefined, zxid);
  const notify = (...zxids: number[]): void => {
    for (const zxid of zxids) ports.stream.notify(EventType.nodeDataChanged, '/a/b', zxid);
  };
  /** Returns the zxids in the handshake and in each setWatches. */
  const reconnect = async (readOnly = false): Promise<number[]> => {
    if (!ports.stream.isClosed) await ports.stream.fail();
    await ports.pass(100);
    const { stream } = ports;
    const zxids = [(await stream.acceptHandshake({ readOnly })).lastZxidSeen];
    while (stream.unseen > 0) zxids.push(readSetWatches(stream.next().reader).relativeZxid);
    return zxids;
  };
  const delivered = async (): Promise<(number | 'gap')[]> => {
    await ports.pass(0);
    const items = await Promise.all(Array.from({ length: events.waiting }, () => events.next()));
    return items.map(({ value }) => (value?.type === 'gap' ? 'gap' : Number(value?.zxid)));
  };
  return { zk, answered, reply, notify, reconnect, delivered };
}

test('each event is delivered once when a connection ends within a transaction', async () => {
  const { notify, reply, reconnect, delivered } = await watching();
  notify(8, 10, 10);
  assert.deepEqual(await reconnect(), [10, 9]);
  notify(10, 10, 10, 11);
  reply(0);
  notify(12);
  assert.deepEqual(await delivered(), [8, 10, 10, 10, 11, 12]);
});

test('each event is delivered once when a connection ends within a replay', async () => {
  const { notify, reply, reconnect, delivered } = await watching();
  await reconnect();
  notify(8, 9);
  assert.deepEqual(await reconnect(), [9, 7]);
  notify(8, 9, 10);
  reply(0);
  assert.deepEqual(await delivered(), [8, 9, 10]);
});

test('watches that need two requests get a gap, because their replays would overlap', async () => {
  const { zk, answered, reply, reconnect, delivered } = await watching({ setWatchesBytesMax: 1 });
  await answered(zk.addWatch('/a/b', () => {}));
  assert.deepEqual(await reconnect(), [7, -1, -1]);
  reply(9);
  reply(9);
  assert.equal((await delivered())[0], 'gap');
});

test('an event without a zxid, as from ZooKeeper 3.8, is not asked for again', async () => {
  const { notify, reply, reconnect } = await watching();
  notify(-1);
  reply(8, SpecialXid.ping);
  assert.deepEqual(await reconnect(), [7, 8]);
  reply(8);
  notify(-1);
  assert.deepEqual(await reconnect(), [8, -1]);
});

test('a persistent watch does not get the event that makes up for a one-shot watch', async () => {
  const { zk, answered, notify, reply, reconnect, delivered } = await watching();
  let oneShotCalls = 0;
  await answered(zk.exists('/a/b', { watch: () => oneShotCalls++ }), ErrorCode.noNode);
  await reconnect();
  notify(8);
  reply(0);
  notify(-1);
  reply(8);
  assert.deepEqual([await delivered(), oneShotCalls], [[8], 1]);
});

test('replies move the watches forward only after all of them are set again', async () => {
  const { zk, answered, reply, reconnect } = await watching();
  await answered(zk.exists('/c', { watch: () => {} }), ErrorCode.noNode);
  reply(500, SpecialXid.ping);
  assert.deepEqual(await reconnect(), [7, 500, 7]);
  reply(600, SpecialXid.ping);
  reply(600);
  assert.deepEqual(await reconnect(), [600, 500, 7]);
  reply(0);
  reply(700);
  assert.deepEqual(await reconnect(), [700, 700, 700]);
});

test('a stream has a gap after a read-only server, whose changes may be rolled back', async () => {
  const { reply, reconnect, delivered } = await watching({ canBeReadOnly: true });
  const readOnly = true;
  await reconnect(readOnly);
  reply(20);
  assert.deepEqual(await delivered(), ['gap']);
  assert.deepEqual(await reconnect(), [20, -1]);
  assert.deepEqual(await reconnect(), [20, -1]);
  reply(30);
  assert.deepEqual(await delivered(), ['gap']);
  assert.deepEqual(await reconnect(), [30, 30]);
});

test('a stream has a gap unless the server confirms the replay', async () => {
  const { notify, reply, reconnect, delivered } = await watching();
  await reconnect();
  reply(20);
  notify(-1);
  await reconnect();
  reply(0, SpecialXid.setWatches, ErrorCode.systemError);
  await reconnect();
  reply(30);
  assert.deepEqual(await delivered(), ['gap', -1, 'gap']);
});

test('the client leaves a server that refuses watches, and misses no event', async () => {
  const { zk, answered, notify, reply, reconnect, delivered } = await watching();
  await answered(zk.exists('/c', { watch: () => {} }), ErrorCode.noNode);
  for (const acceptsPersistent of [false, true]) {
    assert.deepEqual((await reconnect()).slice(1), [7, 7]);
    if (acceptsPersistent) reply(0);
    reply(20, SpecialXid.setWatches, ErrorCode.systemError);
    const { state } = zk;
    assert.ok(state.status === 'disconnected');
    assert.match(state.cause.message, /^Cannot set the watches again/);
  }
  assert.deepEqual(await reconnect(), [20, 7, 7]);
  notify(8);
  reply(0);
  reply(20);
  assert.deepEqual([zk.state.status, await delivered()], ['connected', [8]]);
});

test('a watch is set again even if its path nearly fills a request', async () => {
  const { zk, answered, reconnect } = await watching({ requestBytesMax: 100 });
  await answered(zk.exists('/'.padEnd(85, 'c'), { watch: () => {} }), ErrorCode.noNode);
  assert.deepEqual(await reconnect(), [7, 7, 7]);
});
