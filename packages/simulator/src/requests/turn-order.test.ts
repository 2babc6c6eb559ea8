import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Limits } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { create, ephemeral, exists, getData } from '../model/operations.ts';

/* The order and the budget of a turn (`engine/requests/turn-order.ts`). */

const megabyte = 1024 * 1024;

/** A server with so many clients, on which each request takes a millisecond. */
function slowServer(t: TestContext, clientCount: number, limits: Partial<Limits> = {}) {
  const server = new InProcessServer({ limits }).start();
  const clients = Array.from({ length: clientCount }, () =>
    ScriptedClient.open(server, { timeOut: 40_000 }),
  );
  const [first] = clients as [ScriptedClient];
  first.call(...create('/large', { data: new Uint8Array(100_000) }));
  for (const client of clients) client.take();
  const { clock, replica } = server;
  const idleMs = clock.monotonicMs.bind(clock);
  const { counters } = replica.intake;
  const before = counters.received;
  t.mock.method(clock, 'monotonicMs', () => idleMs() + counters.received - before);
  const answered = (): number => clients.filter(({ received }) => received.length > 0).length;
  const stepUntil = (isDone: () => boolean): void => {
    while (!isDone()) assert.ok(clock.step());
  };
  return { server, first, clients, answered, stepUntil };
}

test('a timer does not wait for the requests of a crowd, which run in their order', (t) => {
  const { server, clients, answered, stepUntil } = slowServer(t, 200);
  for (const client of clients) client.send(...exists('/'));
  stepUntil(() => answered() > 0);
  let answeredAtTimer = Number.NaN;
  server.clock.startTimer(0, { onTimer: () => (answeredAtTimer = answered()) }, 0);
  stepUntil(() => answered() >= 100);
  assert.ok(answeredAtTimer < 10, `${answeredAtTimer} answers`);
  assert.ok(clients.slice(0, 100).every(({ received }) => received.length === 1));
  server.settle();
  assert.equal(answered(), 200);
});

test('a handshake and a ping do not wait for the requests of a crowd', (t) => {
  const { server, first, clients, answered, stepUntil } = slowServer(t, 200);
  for (const client of clients.slice(1)) client.send(...exists('/'));
  first.send(OpCode.ping, undefined, -2);
  const newcomer = new ScriptedClient(server);
  newcomer.sendHandshake();
  stepUntil(() => first.received.length > 0 && newcomer.session !== null);
  assert.ok(answered() < 30, `${answered()} answers`);
});

test('a short request does not wait for the long ones of a crowd', () => {
  const server = new InProcessServer().start();
  const light = ScriptedClient.open(server);
  light.call(...create('/large', { data: new Uint8Array(500_000) }));
  const crowd = Array.from({ length: 100 }, () => ScriptedClient.open(server));
  const answered = (): number => crowd.filter(({ received }) => received.length > 1).length;
  for (const client of crowd) client.send(...getData('/large'));
  light.take();
  light.send(...exists('/'));
  while (light.received.length === 0) server.clock.step();
  assert.ok(answered() < 10, `${answered()} answers`);
  server.advance(100);
  assert.equal(answered(), 100);
});

test('a client that floods the server gets one budget, and then the others their turn', (t) => {
  const { first, clients, stepUntil } = slowServer(t, 2, { quotaUnits: 0 });
  const light = clients[1] as ScriptedClient;
  for (let i = 0; i < 1000; i++) first.send(...exists('/'));
  light.send(...exists('/'));
  stepUntil(() => light.received.length > 0);
  assert.ok(first.received.length < 100, `${first.received.length} answers`);
  stepUntil(() => first.received.length === 1000);
});

test('the waiting requests of a connection take a bounded amount of memory', (t) => {
  const { server, first, stepUntil } = slowServer(t, 1, { backlogBytesMax: 2000 });
  const [connection] = server.replica.intake.connections.all();
  let mostBytes = 0;
  for (let sent = 0; sent < 5000; sent += 100) {
    for (let i = 0; i < 100; i++) first.send(...exists('/'));
    server.clock.step();
    // The simulated network hands over all that waits as one read.
    if (connection?.isPaused === true) break;
    mostBytes = Math.max(mostBytes, connection?.backlog?.length ?? 0);
  }
  assert.equal(connection?.isPaused, true);
  assert.ok(mostBytes < 2000, `${mostBytes} bytes`);
  stepUntil(() => connection?.isPaused === false);
});

test('a session ends if its client leaves while the request for that waits', (t) => {
  const { server, first, clients } = slowServer(t, 50);
  first.call(...ephemeral('/lock'));
  for (const client of clients.slice(1)) client.send(...exists('/'));
  first.send(OpCode.closeSession);
  first.disconnect();
  server.advance(100);
  assert.equal((clients[1] as ScriptedClient).call(...exists('/lock')).err, ErrorCode.noNode);
});

/** A server whose room for replies takes eight of `/large`, or four for one address. */
function serverWithLittleRoom() {
  const limits = { unsentTotalBytesMax: 8 * megabyte };
  const server = new InProcessServer({ limits, network: { systemBytesMax: 1000 } }).start();
  const light = ScriptedClient.open(server, { timeOut: 40_000 });
  light.call(...create('/large', { data: new Uint8Array(megabyte / 2) }));
  const askWithoutReading = (address?: string): ScriptedClient => {
    const client = ScriptedClient.open(server, { timeOut: 40_000 }, address);
    client.take();
    client.connection.setReading(false);
    client.send(...getData('/large'));
    return client;
  };
  return { server, light, askWithoutReading };
}

test('readers that exceed the memory for replies wait, and none is closed', () => {
  const { server, light, askWithoutReading } = serverWithLittleRoom();
  const crowd = Array.from({ length: 60 }, (_, i) => askWithoutReading(`10.0.0.${i}`));
  for (const client of crowd) {
    server.advance(300);
    const unsentBytes = crowd.reduce((sum, each) => sum + each.connection.unsentBytes, 0);
    assert.ok(unsentBytes <= 5 * megabyte, `${unsentBytes} bytes`);
    assert.equal(light.call(...exists('/')).err, ErrorCode.ok);
    client.connection.setReading(true);
  }
  server.advance(300);
  for (const client of crowd) assert.deepEqual(client.takeSummary(), ['#1']);
  assert.equal(server.replica.intake.counters.slowClientsCut, 0);
});

test('clients that take no byte are closed after five seconds, if they leave no room', () => {
  const { server, light, askWithoutReading } = serverWithLittleRoom();
  const stuck = Array.from({ length: 9 }, (_, i) => askWithoutReading(`10.0.0.${i}`));
  server.settle();
  light.take();
  const xid = light.send(...getData('/large'));
  server.advance(4500);
  assert.deepEqual([light.takeSummary(), stuck.some(({ isClosed }) => isClosed)], [[], false]);
  server.advance(1000);
  assert.deepEqual(light.takeSummary(), [`#${xid}`]);
  assert.ok(stuck.some(({ isClosed }) => isClosed));
});

test('a client that takes no byte stays while there is room', () => {
  const { server, askWithoutReading } = serverWithLittleRoom();
  const stuck = askWithoutReading();
  server.advance(20_000);
  stuck.connection.setReading(true);
  server.settle();
  assert.deepEqual(stuck.takeSummary(), ['#1']);
});

test('the clients of one address cannot take the room of the others', () => {
  const { server, light, askWithoutReading } = serverWithLittleRoom();
  for (let i = 0; i < 40; i++) askWithoutReading('10.0.0.1');
  server.advance(10);
  light.take();
  const xid = light.send(...getData('/large'));
  server.advance(10);
  assert.deepEqual(light.takeSummary(), [`#${xid}`]);
});
