import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { create, ephemeral, exists } from '../model/operations.ts';

test('a server that stops under load keeps acknowledged writes, and leaves no snapshot half written', () => {
  const txnLog = { ...defaultReplicaConfig.txnLog, preAllocSizeKb: 64, snapCount: 4 };
  const acknowledged: number[] = [];
  for (let beforeStop = 0; beforeStop < 20; beforeStop++) {
    const server = new InProcessServer({ config: { txnLog }, disk: { latencyMs: 1 } }).start();
    const clients = [0, 1, 2].map(() => ScriptedClient.open(server));
    server.advance(50);
    for (const client of clients) client.take();
    for (const [c, client] of clients.entries()) {
      for (let i = 0; i < 30; i++) client.send(...create(`/${c}-${i}`));
    }
    for (let step = 0; step < beforeStop; step++) server.clock.step();
    server.stop();
    const told = clients.map((client) => client.takeSummary());
    for (const reply of told.flat()) assert.match(reply, /^#\d+$/, 'a write succeeds');
    acknowledged.push(told.flat().length);
    const names = server.disk.list('/data/version-2');
    assert.deepEqual(
      names.filter((name) => !/^(log|snapshot)\.[0-9a-f]+$/.test(name)),
      ['chain', 'historyId', 'sessionSecret'],
      `after ${beforeStop} steps`,
    );
    server.start();
    const client = ScriptedClient.open(server);
    server.advance(50);
    for (const [c, { length: count }] of told.entries()) {
      for (let i = 0; i < count; i++) {
        assert.equal(client.call(...exists(`/${c}-${i}`)).err, 0);
      }
    }
  }
  assert.equal(acknowledged.at(-1), 90, 'the last stop comes after all writes');
  assert.ok(
    acknowledged.some((count) => count > 0 && count < 90),
    'a stop comes between them',
  );
});

test('a server that has removed an ephemeral without a session starts again after a crash', () => {
  const server = new InProcessServer().start();
  const owner = ScriptedClient.open(server);
  assert.equal(owner.call(...create('/p')).err, 0);
  assert.equal(owner.call(...ephemeral('/p/e')).err, 0);
  // ZooKeeper's snapshots can have such znodes.
  server.replica.state.sessions.clear();
  server.replica.beginSnapshot();
  server.advance(100);
  for (const path of ['/first', '/second']) {
    server.kill();
    server.start();
    const client = ScriptedClient.open(server);
    assert.notEqual(client.call(...exists('/p/e')).err, 0);
    assert.equal(client.call(...create(path)).err, 0);
  }
});
