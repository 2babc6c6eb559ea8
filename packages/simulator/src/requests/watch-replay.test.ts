import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AddWatchMode, OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer, type InProcessServerOptions } from '@meerkat/world/node';
import {
  acl,
  auth,
  create,
  ephemeral,
  exists,
  multi,
  type Operation,
  onPathWith,
  remove,
  setAcl,
  setData,
  setWatches,
  type WatchLists,
} from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';

/** Starts a server with the znode /a. `replay` asks for the events since then. */
function start(options: InProcessServerOptions = {}) {
  const server = new InProcessServer(options).start();
  const writer = ScriptedClient.open(server);
  writer.call(...auth('digest', credentials), SpecialXid.auth);
  const write = (...operations: Operation[]): number =>
    Math.max(...operations.map((operation) => writer.call(...operation).zxid));
  const sessions = Array.from({ length: 20 }, () => ScriptedClient.open(server).session);
  /** Reconnects an anonymous client whose session is older than all znodes. */
  const returning = () => ScriptedClient.open(server, { session: sessions.pop() ?? null });
  const startZxid = write(create('/a'));
  const replay = (lists: WatchLists, afterZxid = startZxid, client = returning()) => {
    const { zxid, err } = client.call(...setWatches(afterZxid, lists));
    assert.equal(err, 0);
    const events = client.takeEvents();
    return { isComplete: zxid === 0, events, client };
  };
  /** The replayed events as `type path`; null when the replay is skipped. */
  const missed = (lists: WatchLists = below, afterZxid = startZxid, client?: ScriptedClient) => {
    const { isComplete, events } = replay(lists, afterZxid, client);
    if (!isComplete) assert.deepEqual(events, []);
    return isComplete ? events.map(({ type, path }) => `${type} ${path}`) : null;
  };
  return { server, writer, write, startZxid, returning, replay, missed };
}

const below: WatchLists = { recursive: ['/a'] };
const secret = acl('digest', digestId);
const changes = (count: number): Operation[] =>
  Array.from({ length: count }, () => setData('/a', ''));

test('a replay has the events, the order and the zxids that a connected client has seen', () => {
  const { server, write, replay } = start({ config: { closeSessionTxnEnabled: false } });
  const live = ScriptedClient.open(server);
  live.call(...onPathWith(OpCode.addWatch, '/a', AddWatchMode.persistent));
  live.call(...onPathWith(OpCode.addWatch, '/a/b', AddWatchMode.persistentRecursive));
  write(create('/ab'), create('/a/b'), create('/a/bc'), ephemeral('/a/b/c'), create('/a/b'));
  write(multi([setData('/a', '1'), setData('/a', '2'), remove('/a/bc')]));
  write(multi([setData('/a', '3'), remove('/missing')]), [OpCode.closeSession, () => {}]);
  const { isComplete, events } = replay({ persistent: ['/a'], recursive: ['/a/b'] });
  assert.ok(isComplete);
  assert.equal(events.length, 8);
  assert.deepEqual(events, live.takeEvents());
});

test('a client that does not ask gets no replay, so that no event comes twice', () => {
  const { write, startZxid, returning } = start();
  const lastZxid = write(create('/a/b'));
  const client = returning();
  const asksForReplay = false;
  assert.equal(client.call(...setWatches(startZxid, below, asksForReplay)).zxid, lastZxid);
  assert.deepEqual(client.takeEvents(), []);
  write(remove('/a/b'));
  assert.equal(client.takeEvents().length, 1);
});

test('the missed events precede the reply, and later ones follow it', () => {
  const { write, startZxid, returning } = start();
  write(create('/a/b'));
  const client = returning();
  client.take();
  client.send(...setWatches(startZxid, below));
  write(remove('/a/b'));
  assert.deepEqual(client.takeSummary(), ['event 1 /a/b', '#1', 'event 2 /a/b']);
});

test('the ACLs at the time of a change decide, also after they have left the tree', () => {
  const { writer, write, missed, startZxid } = start();
  write(create('/a/gone', { acl: secret }), remove('/a/gone'));
  write(
    setAcl('/a', secret),
    setData('/a', ''),
    create('/a/closed', { acl: secret }),
    setAcl('/a', acl('world', 'anyone')),
    create('/a/open'),
  );
  const lists = { ...below, persistent: ['/a'] };
  assert.deepEqual(missed(lists), ['4 /a', '4 /a', '1 /a/open', '4 /a']);
  assert.equal(missed(lists, startZxid, writer)?.length, 9);
});

test('a new session gets no replay of the time before it', () => {
  const { server, write, missed, startZxid } = start();
  write(create('/a/b'));
  const client = ScriptedClient.open(server);
  const { zxid } = client.call(...exists('/a'));
  write(create('/a/c'));
  assert.equal(missed(below, startZxid, client), null);
  assert.deepEqual(missed(below, zxid, client), ['1 /a/c']);
});

const open = acl('world', 'anyone');
const closedParent = create('/a/b', { acl: secret });
for (const [reason, operations] of Object.entries({
  'is closed by now': [create('/a/b'), setAcl('/a/b', secret)],
  'is below a znode that is closed by now': [create('/a/b'), setAcl('/a', secret)],
  'was below a closed znode that is open by now': [
    closedParent,
    create('/a/b/c'),
    remove('/a/b/c'),
    setAcl('/a/b', open),
  ],
  'was below a closed znode that is deleted by now': [
    closedParent,
    multi([create('/a/b/c'), remove('/a/b/c'), remove('/a/b')]),
  ],
})) {
  test(`only the owner gets a replay with a znode that ${reason}`, () => {
    const { writer, write, missed, startZxid } = start();
    write(...operations);
    assert.equal(missed(), null);
    assert.equal(missed(below, startZxid, writer)?.[0], '1 /a/b');
  });
}

test('a replay over the limit of events or bytes sends nothing, and the watch is set', () => {
  for (const limits of [{ replayEventsMax: 3 }, { replayBytesMax: 110 }]) {
    const { server, write, replay, missed } = start({ limits });
    write(...changes(3));
    assert.equal(missed()?.length, 3);
    write(...changes(1));
    const { isComplete, client } = replay(below);
    write(...changes(1));
    assert.deepEqual([isComplete, client.takeEvents().length, missed()], [false, 1, null]);
    const { watchReplays, skippedWatchReplays } = server.replica.intake.counters;
    assert.deepEqual([watchReplays, skippedWatchReplays], [1, 2]);
  }
});

test('a transaction whose first changes were dropped is out of reach', () => {
  const { write, missed } = start({ limits: { recentChangesBytesMax: 400 } });
  const zxids = Array.from({ length: 7 }, () => write(multi(changes(5))));
  const counts = zxids.map((zxid) => missed(below, zxid)?.length ?? null);
  assert.deepEqual(counts, [null, null, null, 15, 10, 5, 0]);
});

test('long paths and ACLs count for the memory of the changes, and data does not', () => {
  const { write, missed } = start({ limits: { recentChangesBytesMax: 4000 } });
  const long = 'x'.repeat(5000);
  let zxid = write(setData('/a', long));
  assert.deepEqual(missed(), ['3 /a']);
  for (const large of [create(`/${long}`), create('/b', { acl: acl('digest', `${long}:x`) })]) {
    const largeZxid = write(large);
    assert.equal(missed(below, zxid), null);
    zxid = write(...changes(1));
    assert.deepEqual(missed(below, largeZxid), ['3 /a']);
  }
});

test('a restarted server replays from the log, but not from before its snapshot', () => {
  const { server, write, missed } = start();
  const snapshotZxid = write(create('/a/b'), create('/a/secret', { acl: secret }));
  server.replica.beginSnapshot();
  server.advance(100);
  write(remove('/a/b'), remove('/a/secret'));
  server.kill();
  server.start();
  assert.deepEqual(missed(below, snapshotZxid), ['2 /a/b']);
  assert.equal(missed(), null);
});

test('a long request is replayed as a whole, or not at all if its lists exceed the limit', () => {
  const { write, replay, missed } = start({ limits: { replayListBytesMax: 60_000 } });
  const paths = (count: number) => Array.from({ length: count }, (_, i) => `/${i}`.padEnd(96, 'x'));
  write(create('/z'), create('/a/b'));
  const lists = (count: number) => ({
    exist: paths(900),
    recursive: ['/a', ...paths(count), '/z'],
  });
  assert.deepEqual(missed(lists(500)), ['1 /z', '1 /a/b']);
  assert.equal(missed(lists(700)), null);
  const { client } = replay(lists(700));
  write(remove('/z'));
  assert.equal(client.takeEvents().length, 1);
});

test('a connection cannot have the changes searched again and again', () => {
  const { writer, write, missed, startZxid } = start({ limits: { connectionReplayUnitsMax: 100 } });
  write(multi(changes(100)));
  assert.equal(missed(below, startZxid, writer)?.length, 100);
  assert.equal(missed(below, startZxid, writer), null);
  assert.equal(missed()?.length, 100);
});

/** Lets ten clients ask for a replay. Returns how many get it before a later read is answered. */
function replaysBeforeRead({
  server,
  writer,
  startZxid,
  returning,
}: ReturnType<typeof start>): number {
  const clients = Array.from({ length: 10 }, returning);
  const replayed = (): number => clients.filter(({ received }) => received.length > 10).length;
  for (const client of clients) client.send(...setWatches(startZxid, below));
  writer.take();
  writer.send(...exists('/a'));
  while (writer.received.length === 0) server.clock.step();
  const before = replayed();
  server.advance(100);
  assert.equal(replayed(), 10);
  return before;
}

test('a read does not wait for the replays of all clients that reconnect before it', () => {
  const started = start();
  started.write(multi(changes(2000)));
  assert.equal(replaysBeforeRead(started), 1);
});

test('a read waits for only one replay if that one is slow', (t) => {
  const started = start();
  started.write(...changes(10));
  const { clock, replica } = started.server;
  const idleMs = clock.monotonicMs.bind(clock);
  t.mock.method(clock, 'monotonicMs', () => idleMs() + 5 * replica.intake.counters.watchReplays);
  assert.equal(replaysBeforeRead(started), 1);
});

test('a server without sessions keeps no changes', () => {
  const server = new InProcessServer().start();
  const writer = ScriptedClient.open(server);
  writer.call(...create('/a'));
  const { recentChanges } = server.replica.state;
  server.advance(1000);
  assert.equal(recentChanges.blocks.length, 1);
  writer.call(OpCode.closeSession);
  server.advance(1000);
  assert.equal(recentChanges.blocks.length, 0);
});

test('a server with watchReplay=off keeps and sends no changes', () => {
  const { server, write, missed } = start({ config: { watchReplay: false } });
  write(...changes(1));
  assert.equal(missed(), null);
  assert.equal(server.replica.state.recentChanges.blocks.length, 0);
});

test('a private znode that was opened prevents a replay only from the watched znode down', () => {
  const { write, missed } = start();
  write(create('/a/b'));
  const beforeZxid = write(setAcl('/a', secret));
  write(create('/a/b/c'), setAcl('/a', acl('world', 'anyone')));
  assert.deepEqual(missed({ recursive: ['/a/b'] }, beforeZxid), ['1 /a/b/c']);
  assert.equal(missed(below, beforeZxid), null);
});
