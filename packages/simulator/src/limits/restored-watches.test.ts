/** After a reconnect, a connection has all of its watches, or is closed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { create, exists, onPathWith, setWatches } from '../model/operations.ts';

const pathsOf = (count: number, name = 'w') =>
  Array.from({ length: count }, (_, i) => `/${name}${i}`);

function assertClosed(server: InProcessServer, client: ScriptedClient) {
  server.advance(1000);
  assert.ok(client.isClosed);
  assert.equal(server.replica.state.watches.watchCount, 0);
  assert.equal(server.notices.at(-1)?.kind, 'watches-full');
}

for (const [limits, paths] of [
  [{ watchesMax: 10 }, pathsOf(11)],
  [{ connectionWatchesMax: 10 }, pathsOf(11)],
  [{ connectionWatchBytesMax: 30_000 }, pathsOf(10_000)],
  [{ watchBytesMax: 100_000 }, pathsOf(50, 'w'.repeat(10_000))],
] as const) {
  test(`a connection is closed if its watches exceed ${Object.keys(limits).join()}`, () => {
    for (const list of ['exist', 'persistent', 'recursive']) {
      const server = new InProcessServer({ limits }).start();
      const client = ScriptedClient.open(server);
      client.take();
      client.send(...setWatches(0, { [list]: paths }));
      client.send(...exists('/'));
      assertClosed(server, client);
      assert.deepEqual(
        client.takeSummary().filter((each) => each.startsWith('#')),
        [],
      );
      assert.equal(server.replica.intake.inProcess, 0);
      assert.equal(server.replica.state.sessions.count, 1);
    }
  });
}

test('a client at the limit of its connection gets all of its watches back', () => {
  const server = new InProcessServer({ limits: { connectionWatchesMax: 3 } }).start();
  const client = ScriptedClient.open(server);
  assert.equal(client.call(...onPathWith(OpCode.addWatch, '/r', 1)).err, ErrorCode.ok);
  assert.equal(client.call(...onPathWith(OpCode.addWatch, '/p', 0)).err, ErrorCode.ok);
  const again = ScriptedClient.open(server, { session: client.session });
  again.call(...setWatches(1, { persistent: ['/p'], recursive: ['/r'] }));
  for (const path of ['/p', '/r']) again.call(...create(path));
  assert.equal(again.takeEvents().length, 2);
});

test('a client that moves in has a reserve of memory that new watches cannot use', () => {
  const server = new InProcessServer().start();
  server.replica.state.memory.watchBytesMax = 300_000;
  const client = ScriptedClient.open(server);
  assert.equal(client.call(...setWatches(0, { exist: pathsOf(3000) })).err, ErrorCode.ok);
  assert.equal(server.replica.state.watches.watchCount, 3000);
  assert.equal(client.call(...exists(`/${'n'.repeat(2000)}`, true)).err, ErrorCode.systemError);
  client.send(...setWatches(0, { exist: pathsOf(6000, 'more') }));
  assertClosed(server, client);
});

test('the throttle refuses no setWatches', () => {
  const requestThrottle = {
    ...defaultReplicaConfig.requestThrottle,
    maxRequests: 1,
    throttledOpWaitTimeMs: 15,
  };
  const server = new InProcessServer({ disk: { latencyMs: 1 }, config: { requestThrottle } });
  const client = ScriptedClient.open(server.start());
  server.advance(1000);
  client.take();
  for (const path of pathsOf(6)) client.send(...create(path));
  client.send(...setWatches(0, { exist: ['/a'] }));
  client.send(...setWatches(0, { recursive: ['/b'] }));
  server.advance(1000);
  assert.deepEqual(client.takeSummary().slice(-3), ['#6!-127', '#7', '#8']);
  assert.equal(server.replica.state.watches.watchCount, 2);
});

test('a client that moves in beside a leak at maxWatches gets its watches', () => {
  const server = new InProcessServer({ limits: { watchesMax: 100 } }).start();
  const [leaking, client] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  for (const path of pathsOf(200)) leaking.call(...exists(path, true));
  assert.equal(client.call(...setWatches(0, { exist: pathsOf(10) })).err, ErrorCode.ok);
  client.call(...create('/w9'));
  assert.equal(client.takeEvents().length, 1);
});

test('a client that sends its watches in batches gets all missed events before it is closed', () => {
  const server = new InProcessServer({ limits: { connectionWatchesMax: 10 } }).start();
  const client = ScriptedClient.open(server);
  for (const path of ['/w9999', '/last']) client.call(...create(path));
  // Java's client begins with the shortest batch, and takes the zxid of its reply as seen.
  assert.equal(client.call(...setWatches(1, { exist: ['/first'] })).zxid, 3);
  client.send(...setWatches(1, { exist: pathsOf(10_000) }));
  server.advance(300);
  client.send(...setWatches(1, { data: ['/last'] }));
  client.send(...create('/unanswered'));
  assertClosed(server, client);
  assert.deepEqual(
    client.takeEvents().map(({ path }) => path),
    ['/w9999', '/last'],
  );
  assert.equal(server.replica.state.lastProcessedZxid, 3);
});
