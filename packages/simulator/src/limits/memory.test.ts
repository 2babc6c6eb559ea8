import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { create, ephemeral, exists, getData, remove, setData } from '../model/operations.ts';

const { ok, apiError } = ErrorCode;

test('without room, only the writes that add data are refused', () => {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  client.call(...create('/a', { data: 'four' }));
  server.replica.state.memory = { queueBytesMax: Infinity, admit: () => 'no room' };
  const requests = [
    create('/b'),
    setData('/a', 'longer'),
    setData('/a', 'same'),
    getData('/a'),
    remove('/a'),
  ];
  assert.deepEqual(
    requests.map((request) => client.call(...request).err),
    [apiError, apiError, ok, ok, ok],
  );
  assert.equal(ScriptedClient.open(server).call(OpCode.closeSession).err, ok);
  assert.deepEqual(server.notices.at(-1), { kind: 'write-refused', detail: 'no room' });
});

test('unread replies that exceed the memory cut the address with the most', () => {
  const server = new InProcessServer({ network: { systemBytesMax: 1000 } }).start();
  server.replica.state.memory = { queueBytesMax: 1_000_000, admit: () => null };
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
  assert.ok(unsentBytes <= 1_000_000 && counters.slowClientsCut >= 20, `${unsentBytes} bytes`);
  single.connection.setReading(true);
  server.advance(1000);
  assert.deepEqual(single.takeSummary().slice(1), ['#1', '#2', '#3', '#4']);
});

test('when watches have used their memory, a client with few still gets one', () => {
  const server = new InProcessServer().start();
  server.replica.state.watches.bytesMax = 500_000;
  const [leaking, other] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  for (let i = 0; i < 5000 && !leaking.isClosed; i++) {
    leaking.send(...exists(`/missing/${i}`, true));
    server.settle();
  }
  const { watches } = server.replica.state;
  assert.ok(watches.refusedCount > 0 && watches.bytes < 501_000);
  other.call(...exists('/a', true));
  other.call(...create('/a'));
  assert.equal(other.takeEvents().length, 1);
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
