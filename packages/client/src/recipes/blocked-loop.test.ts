import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { connectedClient, fakeClient } from '../testing/fake-client.ts';
import { turn } from '../testing/fake-ports.ts';
import { serverAndClient } from '../testing/memory-server.ts';
import { LeaderLatch, MultiLock, Mutex, WorkerId } from './index.ts';
import { isInContact } from './primitives/lease-state.ts';

// The session timeout is 9 s. `skipTo` moves the clock and fires no timer, like a blocked loop.

test('a holder whose event loop is blocked stops claiming before its session can expire', async () => {
  const [server, zk] = await serverAndClient();
  const lock = await new Mutex(zk, '/m').acquire();
  const group = await new MultiLock(zk, [new Mutex(zk, '/n')]).acquire();
  const worker = await WorkerId.claim(zk, '/w', { lostWhen: 'expired' });
  const latch = new LeaderLatch(zk, '/e');
  await latch.whenLeader();
  const claimsAfter = (ms: number): boolean[] => {
    server.clock.skipTo(server.clock.nowMs() + ms);
    return [lock.isHeld, !group.lost.aborted, latch.isLeader, worker.isHeld];
  };
  assert.deepEqual(claimsAfter(5999), [true, true, true, true]);
  assert.deepEqual(claimsAfter(1), [false, false, false, true]);
  assert.deepEqual(claimsAfter(3000), [false, false, false, false]);
  assert.match(String(lock.lost.reason), /event loop/);
  await server.pass(2000);
  assert.equal(latch.isLeader, true, 'the session has survived, so the latch leads again');
});

test('a reply that has waited in the socket does not confirm the session', async () => {
  const { zk, ports, stream } = await connectedClient();
  const old = zk.exists('/a');
  await turn();
  ports.clock.skipTo(ports.clock.nowMs() + 6500);
  const between = zk.exists('/a');
  await turn();
  ports.clock.skipTo(ports.clock.nowMs() + 3000);
  const recent = zk.exists('/a');
  await turn();
  stream.reply(1, ErrorCode.noNode);
  await old;
  assert.equal(isInContact(zk), false);
  stream.reply(2, ErrorCode.noNode);
  stream.reply(3, ErrorCode.noNode);
  await Promise.all([between, recent]);
  assert.equal(isInContact(zk), true);
});

test('a server that works through a backlog for minutes confirms the session', async () => {
  const { zk, ports, stream } = await connectedClient();
  const reads = Array.from({ length: 60 }, () => zk.exists('/a'));
  await turn();
  for (const [index, read] of reads.entries()) {
    await ports.pass(2250);
    assert.equal(isInContact(zk), true);
    stream.reply(index + 1, ErrorCode.noNode);
    await read;
  }
});

test('short blocks and slow answers cost an idle holder nothing', async () => {
  const [server, zk] = await serverAndClient();
  const lock = await new Mutex(zk, '/m').acquire();
  server.answerDelayMs = 500;
  for (let round = 0; round < 20; round++) {
    await server.pass(600 + 170 * round);
    server.clock.skipTo(server.clock.nowMs() + 2500);
    assert.equal(lock.isHeld, true);
  }
});

test('a lease is not claimed while its client waits for the answer to close()', async () => {
  const [server, zk] = await serverAndClient();
  const worker = await WorkerId.claim(zk, '/w');
  const closing = zk.close();
  assert.equal(worker.isHeld, false);
  await server.run(closing);
});

test('after a block of most of the timeout, only a handshake confirms the session, and no call fails', async () => {
  const { zk, ports, stream } = await connectedClient();
  ports.clock.skipTo(ports.clock.nowMs() + 0.8 * zk.sessionTimeoutMs);
  const first = zk.create('/a');
  await turn();
  const second = zk.exists('/a');
  stream.reply(stream.next().xid, ErrorCode.nodeExists);
  await assert.rejects(first, { name: 'NodeExistsError' });
  assert.equal(isInContact(zk), false);
  await ports.pass(1000);
  await ports.stream.acceptHandshake();
  assert.notEqual(ports.stream, stream);
  assert.equal(isInContact(zk), true);
  ports.stream.reply(ports.stream.next().xid, ErrorCode.noNode);
  assert.equal(await second, null);
});

test('a call right after a block of 2/3 of the timeout has time for its reply', async () => {
  const { zk, ports, stream } = await connectedClient();
  ports.clock.skipTo(ports.clock.nowMs() + 6500);
  const exists = zk.exists('/a');
  await turn();
  await ports.pass(100);
  stream.reply(stream.next().xid, ErrorCode.noNode);
  assert.equal(await exists, null);
  assert.equal(zk.state.status, 'connected');
});

test('calls between repeated blocks do not keep the connection to a silent server', async () => {
  const { zk, ports } = await connectedClient();
  const calls = [];
  for (let round = 0; round < 2; round++) {
    ports.clock.skipTo(ports.clock.nowMs() + 3200);
    calls.push(assert.rejects(zk.create('/a'), { name: 'ConnectionLossError' }));
    await turn();
    await ports.pass(10);
  }
  assert.equal(zk.state.status, 'disconnected');
  await Promise.all(calls);
});

/** Returns a client that has left its connection after a long block, and has not dialed yet. */
async function reconnectingClient(connectString?: string) {
  const client = await connectedClient({ reconnectJitterMs: 1000 }, connectString);
  const { zk, ports, stream } = client;
  ports.clock.skipTo(ports.clock.nowMs() + 0.8 * zk.sessionTimeoutMs);
  const exists = zk.exists('/a');
  await turn();
  stream.reply(stream.next().xid, ErrorCode.noNode);
  await exists;
  await turn();
  assert.equal(zk.state.status, 'disconnected');
  return client;
}

test('after a long block, the client dials the same server again at once', async () => {
  const { ports, stream } = await reconnectingClient('one:1,two:2,three:3');
  await ports.pass(0);
  assert.notEqual(ports.stream, stream);
  assert.deepEqual(ports.stream.server, stream.server);
});

test('ping() after a long block is answered over the next connection', async () => {
  const { zk, ports } = await connectedClient();
  ports.clock.skipTo(ports.clock.nowMs() + 0.8 * zk.sessionTimeoutMs);
  const first = zk.ping();
  await turn();
  assert.equal(zk.state.status, 'disconnected');
  const pings = [first, zk.ping()];
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  await ports.pass(5);
  for (const _ of pings) ports.stream.reply(ports.stream.next().xid);
  assert.deepEqual(await Promise.all(pings), [5, 5]);
});

test('ping() fails if the client cannot connect again after a long block', async () => {
  const { zk, ports } = await reconnectingClient();
  const failed = assert.rejects(zk.ping(), { name: 'ConnectionLossError' });
  await ports.pass(0);
  await ports.stream.fail();
  await failed;
});

test('a ping whose connection is lost counts as sent', async () => {
  const { zk, stream } = await connectedClient();
  const failed = assert.rejects(zk.ping(), /CONNECTIONLOSS, the connection was lost/);
  await turn();
  await stream.fail();
  await failed;
});

test('close() while the client connects again sends the earlier calls, and ends the session', async () => {
  const { zk, ports } = await reconnectingClient();
  const deleted = zk.delete('/a');
  const closed = zk.close();
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  const requests = [ports.stream.next(), ports.stream.next()];
  assert.deepEqual(
    requests.map(({ opcode }) => opcode),
    [OpCode.delete, OpCode.closeSession],
  );
  for (const { xid } of requests) ports.stream.reply(xid);
  await Promise.all([deleted, closed]);
});

test('close() while the client connects again waits for only one attempt', async () => {
  const { zk, ports } = await reconnectingClient('one:1,two:2,three:3');
  const closed = zk.close();
  await ports.pass(0);
  await ports.stream.fail();
  await closed;
  assert.equal(zk.state.status, 'closed');
});

test('a slow handshake is not taken for a block', async () => {
  const { zk, ports } = fakeClient();
  await ports.pass(0);
  const { stream } = ports;
  stream.open();
  await ports.pass(5000);
  await stream.answerHandshake();
  for (let second = 0; second < 10; second++) {
    while (stream.unseen > 0) stream.reply(stream.next().xid);
    await ports.pass(1000);
  }
  assert.equal(stream.isClosed, false);
  assert.equal(isInContact(zk), true);
});
