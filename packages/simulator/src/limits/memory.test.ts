import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ErrorCode, OpCode, Secret } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { superCredentials, superDigest } from '../model/model-reconfig.ts';
import {
  auth,
  create,
  ephemeral,
  exists,
  getChildren,
  getData,
  remove,
  setData,
} from '../model/operations.ts';

const { ok, apiError } = ErrorCode;

test('without room, only the writes that add data are refused', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  client.call(...create('/a', { data: 'four' }));
  server.replica.state.quotas.data.set(0, 1);
  const requests = [
    create('/b'),
    setData('/a', 'longer than its block'),
    setData('/a', 'same'),
    setData('/a', 'in its block'),
    getData('/a'),
    remove('/a'),
  ];
  assert.deepEqual(
    requests.map((request) => client.call(...request).err),
    [apiError, apiError, ok, ok, ok, ok],
  );
  assert.equal(ScriptedClient.open(server).call(OpCode.closeSession).err, ok);
  assert.equal(server.notices.at(-1)?.kind, 'write-refused');
  assert.match(server.notices.at(-1)?.detail ?? '', /^the memory of this server has no room/);
});

test('unread replies that exceed the memory cut the address with the most', () => {
  const server = new InProcessServer({ network: { systemBytesMax: 1000 } }).start();
  server.replica.state.memory.queueBytesMax = 1_000_000;
  ScriptedClient.open(server).call(...setData('/', new Uint8Array(50_000)));
  const stalled = (address: string, reads: number): ScriptedClient => {
    const client = ScriptedClient.open(server, {}, address);
    client.connection.setReading(false);
    for (let i = 0; i < reads; i++) client.send(...getData('/'));
    server.advance(10);
    return client;
  };
  const single = stalled('10.0.0.1', 4);
  for (let i = 0; i < 40; i++) stalled('10.0.0.2', 1);
  const { connections, counters } = server.replica.intake;
  const unsentBytes = [...connections.all()].reduce((sum, each) => sum + each.unsentBytes, 0);
  assert.ok(unsentBytes <= 1_000_000, `${unsentBytes} bytes`);
  assert.equal(counters.slowClientsCut, 0);
  server.advance(6000);
  // Only these hold replies. The requests of the others have waited.
  assert.equal(counters.slowClientsCut, 6);
  single.connection.setReading(true);
  server.advance(1000);
  assert.deepEqual(single.takeSummary().slice(1), ['#1', '#2', '#3', '#4']);
});

test('without room, a connection can set its watches again, but its successor cannot', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  const paths = Array.from({ length: 100 }, (_, n) => `/${n}`);
  const refusals = (by: ScriptedClient, list: string[]): number =>
    list.filter((path) => by.call(...exists(path, true)).err === ErrorCode.systemError).length;
  assert.equal(refusals(client, paths), 0);
  server.replica.state.memory.watchBytesMax = 0;
  for (const path of paths) client.call(...create(path));
  assert.equal(client.takeEvents().length, 100);
  assert.equal(refusals(client, [...paths, ...paths]), 0);
  assert.ok(
    refusals(
      client,
      paths.map((path) => `/more${path}`),
    ) > 50,
  );
  client.call(OpCode.closeSession);
  server.advance(10);
  assert.ok(refusals(ScriptedClient.open(server), paths) > 50);
});

test('a session has at most maxEphemeralsPerSession', () => {
  const server = new InProcessServer({ limits: { sessionEphemeralsMax: 2 } }).start();
  const [client, other] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  const writes = [
    ephemeral('/a'),
    ephemeral('/b'),
    ephemeral('/c'),
    create('/d'),
    remove('/a'),
    ephemeral('/c'),
  ];
  assert.deepEqual(
    writes.map((write) => client.call(...write).err),
    [ok, ok, apiError, ok, ok, ok],
  );
  assert.equal(other.call(...ephemeral('/e')).err, ok);
});

test('the pending end of a session hides its ephemerals without a record for each', () => {
  const server = new InProcessServer({ disk: { latencyMs: 5 } }).start();
  const [owner, other] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  server.advance(100);
  for (let i = 0; i < 100; i++) owner.send(...ephemeral(`/${i}`));
  server.advance(1000);
  other.take();
  owner.send(OpCode.closeSession);
  server.advance(1);
  assert.equal(server.replica.state.outstanding.count, 1);
  for (const write of [setData('/1', 'x'), remove('/2'), ephemeral('/3'), setData('/3', 'x')]) {
    other.send(...write);
  }
  server.advance(1000);
  assert.deepEqual(other.takeSummary(), ['#1!-101', '#2!-101', '#3', '#4']);
  assert.equal(server.replica.state.tree.ephemerals.count, 1);
});

test('a list of children that the memory has no room for fails, and the connection stays', () => {
  const limits = { longListChildrenMin: 10, longListPartNames: 5 };
  const server = new InProcessServer({ limits }).start();
  const client = ScriptedClient.open(server);
  for (let i = 100; i < 200; i++) client.call(...create(`/${'n'.repeat(93)}${i}`));
  client.take();
  for (const queueBytesMax of [27_000, 33_000]) {
    server.replica.state.memory.queueBytesMax = queueBytesMax;
    client.send(...getChildren('/'));
    server.advance(100);
  }
  assert.deepEqual(client.takeSummary(), ['#101!-5', '#102']);
});

test('a superuser can still write to a tree that has reached its capacity', () => {
  const digestAuth = { ...defaultReplicaConfig.digestAuth, superDigest: new Secret(superDigest) };
  const server = new InProcessServer({ limits: { znodesMax: 5 }, config: { digestAuth } }).start();
  const client = ScriptedClient.open(server);
  assert.equal(client.call(...create('/a')).err, ErrorCode.apiError);
  client.call(...auth('digest', superCredentials), -4);
  assert.equal(client.call(...create('/a')).err, ok);
});

test("the kernel's buffers count as unread replies, but only for clients that do not read", () => {
  const server = new InProcessServer({ network: { systemBytesMax: 1000 } }).start();
  const reading = ScriptedClient.open(server);
  reading.call(...setData('/', new Uint8Array(50_000)));
  Object.assign(server.replica.state.memory, { queueBytesMax: 1e7, socketBytes: 1e8 });
  for (let i = 0; i < 10; i++) {
    const client = ScriptedClient.open(server);
    client.connection.setReading(false);
    client.send(...getData('/'));
    server.advance(10);
  }
  const { connections, counters } = server.replica.intake;
  assert.equal([...connections.all()].filter((each) => each.unsentBytes > 0).length, 1);
  server.advance(6000);
  assert.equal(counters.slowClientsCut, 1);
  assert.equal(reading.call(...exists('/')).err, ok);
});

/** Returns how many watches a new connection gets. */
function watchesOf(server: InProcessServer, name: string): number {
  const client = ScriptedClient.open(server);
  let count = 0;
  while (client.call(...exists(`/${name}${count}`, true)).err === ErrorCode.noNode) count++;
  return count;
}

/** Returns how many sessions an address gets. */
function sessionsOf(server: InProcessServer, address: string): number {
  const before = server.replica.state.sessions.count;
  for (let i = 0; i < 200; i++) ScriptedClient.open(server, {}, address);
  return server.replica.state.sessions.count - before;
}

test('one client takes at most half of the free share of watches, and of sessions', () => {
  const server = new InProcessServer().start();
  const { memory, watches } = server.replica.state;
  memory.resize({ memoryBytes: 4e6, heapBytes: 4e6 });
  const [first, second] = [watchesOf(server, 'a'), watchesOf(server, 'b')];
  assert.ok(first > 2000 && second > first / 4 && second < first, `${first}, ${second}`);
  assert.ok(watches.usedBytes < 0.95 * memory.watchBytesMax, `${watches.usedBytes}`);
  assert.deepEqual([sessionsOf(server, '10.0.0.1'), sessionsOf(server, '10.0.0.2')], [69, 34]);
});

test('a member whose own memory is full turns away many watches and sessions, but no write', () => {
  const server = new InProcessServer().start();
  const { memory } = server.replica.state;
  memory.resize({ memoryBytes: 4e6, heapBytes: 4e6 });
  memory.freeBytes = -1;
  assert.equal(ScriptedClient.open(server).call(...create('/a', { data: 'data' })).err, ok);
  const [sessions, watches] = [sessionsOf(server, '10.0.0.1'), watchesOf(server, 'a')];
  assert.ok(
    sessions > 1 && sessions < 9 && watches > 100 && watches < 1000,
    `${sessions}, ${watches}`,
  );
  memory.freeBytes = 1e6;
  assert.ok(sessionsOf(server, '10.0.0.2') > 50 && watchesOf(server, 'b') > 2000);
});
