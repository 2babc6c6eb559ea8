import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Limits } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { flagsPath } from '../model/keeper-operations.ts';
import { create, ephemeral, exists, getData, multi, setData } from '../model/operations.ts';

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
    for (let steps = 0; !isDone(); steps++) assert.ok(clock.step() && steps < 100_000);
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

for (const [name, before] of [
  ['a short read', exists('/')],
  ['a long read', getData('/large')],
] as const) {
  test(`the writes of a client that leaves still run, also behind ${name} that waits`, (t) => {
    const { server, first, clients, stepUntil } = slowServer(t, 50);
    Object.assign(server.network, { isCongested: true });
    first.call(...ephemeral('/lock'));
    const other = clients[1] as ScriptedClient;
    const [connection] = server.replica.intake.connections.all();
    for (const client of clients.slice(1)) client.send(...exists('/'));
    first.send(...before);
    first.send(...create('/last'));
    first.send(OpCode.closeSession);
    stepUntil(() => connection?.isStalled === true || name === 'a short read');
    first.disconnect();
    server.advance(100);
    assert.deepEqual(
      [other.call(...exists('/lock')).err, other.call(...exists('/last')).err],
      [ErrorCode.noNode, ErrorCode.ok],
    );
  });
}

test('long requests wait while the network is congested, and short ones do not', () => {
  const { server, light, askWithoutReading } = serverWithLittleRoom();
  const stuck = askWithoutReading();
  const reader = ScriptedClient.open(server, { timeOut: 40_000 });
  Object.assign(server.network, { isCongested: true });
  server.advance(1000);
  reader.take();
  reader.send(...getData('/large'));
  server.advance(6000);
  assert.equal(light.call(...exists('/')).err, ErrorCode.ok);
  assert.deepEqual([reader.takeSummary(), stuck.isClosed], [[], false]);
  Object.assign(server.network, { isCongested: false });
  server.advance(2);
  assert.deepEqual(reader.takeSummary(), ['#1']);
});

test('pings are answered while more long requests wait than globalOutstandingLimit', () => {
  const server = new InProcessServer({ limits: { outstandingRequestsMax: 10 } }).start();
  ScriptedClient.open(server).call(...create('/large', { data: new Uint8Array(100_000) }));
  Object.assign(server.network, { isCongested: true });
  const crowd = Array.from({ length: 30 }, () => ScriptedClient.open(server));
  for (const client of crowd) {
    client.take();
    client.send(...getData('/large'));
    client.send(...getData('/large'));
  }
  server.advance(3000);
  for (const client of crowd) client.send(OpCode.ping, undefined, -2);
  server.settle();
  for (const client of crowd) assert.deepEqual(client.takeSummary(), ['#-2']);
});

test('readers are not closed for a multiRead between two writes', () => {
  const { server } = serverWithLittleRoom();
  const crowd = Array.from({ length: 40 }, (_, i) =>
    ScriptedClient.open(server, {}, `10.0.0.${i}`),
  );
  for (const client of crowd) {
    client.take();
    client.connection.setReading(false);
    client.send(...setData('/', 'x'));
    client.send(...multi([getData('/large')], OpCode.multiRead));
    client.send(...setData('/', 'y'));
  }
  server.advance(50);
  for (const client of crowd) client.connection.setReading(true);
  server.advance(1000);
  for (const client of crowd) assert.deepEqual(client.takeSummary(), ['#1', '#2', '#3']);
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

/** A client that expects Keeper's multiRead, whose answer is sent in slices. */
function keeperClient(server: InProcessServer): ScriptedClient {
  const client = ScriptedClient.open(server, { timeOut: 40_000 }, '10.0.0.1');
  client.call(...getData(flagsPath));
  client.take();
  return client;
}

test('the rest of an answer in slices is not sent after the end of the lease', () => {
  const server = new InProcessServer({ config: { keeperExtensions: true } }).start();
  const client = keeperClient(server);
  client.call(...create('/large', { data: new Uint8Array(megabyte / 2) }));
  client.connection.setReading(false);
  client.send(...multi(Array(20).fill(getData('/large')), OpCode.multiRead));
  server.advance(500);
  const { intake } = server.replica;
  const [connection] = intake.connections.all();
  const sentBytes = connection?.transferredBytes;
  intake.lease = {
    check(each) {
      intake.close(each);
      return false;
    },
  };
  client.connection.setReading(true);
  server.advance(500);
  assert.deepEqual([connection?.transferredBytes, client.isClosed], [sentBytes, true]);
});

test('an answer in slices does not wait for the room that the events behind it take', () => {
  const limits = { unsentTotalBytesMax: megabyte, keeperSliceUnits: 1, turnUnits: 1 };
  const config = { keeperExtensions: true };
  const server = new InProcessServer({ config, limits, turnMs: 1 }).start();
  const writer = ScriptedClient.open(server);
  const client = keeperClient(server);
  const path = `/${'x'.repeat(300_000)}`;
  client.call(...exists(path, true));
  client.send(...multi(Array(2000).fill(exists('/')), OpCode.multiRead));
  writer.send(...create(path));
  server.advance(4000);
  assert.deepEqual(
    client.take().map(({ kind }) => kind),
    ['reply', 'event'],
  );
});

/** A server whose network has a crowd at its handshakes, and clients from before that crowd. */
function serverWithCrowd(clientCount: number, limits: Partial<Limits> = {}) {
  const server = new InProcessServer({ limits }).start();
  const clients = Array.from({ length: clientCount }, () => ScriptedClient.open(server));
  clients[0]?.call(...create('/large', { data: new Uint8Array(100_000) }));
  for (const client of clients) {
    for (let count = 0; count < 8; count++) client.call(...exists('/'));
    client.take();
  }
  let earned = 0;
  const takeRequestUnits = (): number => {
    const units = earned;
    if (Number.isFinite(earned)) earned = 0;
    return units;
  };
  Object.assign(server.network, { takeRequestUnits });
  server.replica.onTurnEnd();
  const earn = (units: number): number => {
    earned = units;
    // As after the first bytes of an admitted client.
    server.replica.onTurnEnd();
    server.advance(10);
    return clients.filter((client) => client.take().length > 0).length;
  };
  return { server, clients, earn };
}

test('beside a crowd at its handshakes, requests get the work that these have earned', () => {
  const { clients, earn } = serverWithCrowd(30);
  for (const client of clients) client.send(...exists('/'));
  assert.deepEqual([earn(0), earn(20), earn(0), earn(10)], [0, 10, 0, 5]);
  assert.equal(earn(Number.POSITIVE_INFINITY), 15);
});

test('a long reply beside such a crowd is paid off, and delays no short request', () => {
  const { clients, earn } = serverWithCrowd(3);
  for (const client of clients.slice(1)) client.send(...getData('/large'));
  assert.equal(earn(100), 1);
  clients[0]?.send(...exists('/'));
  assert.deepEqual([earn(100), earn(100), earn(100)], [1, 0, 1]);
});

test('pings, handshakes and the first requests of a connection wait for no ration', () => {
  const { server, clients } = serverWithCrowd(3);
  const [idle, reader, longReader] = clients as [ScriptedClient, ScriptedClient, ScriptedClient];
  reader.send(...exists('/'));
  longReader.send(...getData('/large'));
  server.advance(3000);
  for (const client of [idle, reader, longReader]) client.send(OpCode.ping, undefined, -2);
  const newcomer = new ScriptedClient(server);
  newcomer.sendHandshake();
  server.advance(10);
  newcomer.send(...exists('/'));
  server.advance(10);
  assert.deepEqual(
    [...clients, newcomer].map((client) => client.takeSummary()),
    [['#-2'], ['#-2'], ['#-2'], ['session 10000', '#1']],
  );
});

test('a client that waits for a ration without a ping gets its answer before it leaves', () => {
  const { server, clients } = serverWithCrowd(3);
  const [reader, longReader, pinger] = clients as [ScriptedClient, ScriptedClient, ScriptedClient];
  const answers = (): number[] => clients.map((client) => client.take().length);
  for (const client of [reader, pinger]) client.send(...exists('/'));
  longReader.send(...getData('/large'));
  server.advance(3300);
  pinger.send(OpCode.ping, undefined, -2);
  server.advance(1500);
  assert.deepEqual(answers(), [0, 0, 1]);
  server.advance(600);
  assert.deepEqual(answers(), [1, 1, 0]);
});

test('the first requests of many connections need no ration, also in later turns', () => {
  const { server } = serverWithCrowd(1, { turnUnits: 2 });
  const newcomers = Array.from({ length: 20 }, () => ScriptedClient.open(server));
  for (const client of newcomers) {
    client.take();
    client.send(...exists('/'));
  }
  server.advance(100);
  assert.ok(newcomers.every((client) => client.take().length === 1));
});
