import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Limits } from '@meerkat/engine';
import { ErrorCode, EventType } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { checkOrders } from '../checkers/tree-orders.ts';
import {
  create,
  exists,
  getChildren,
  getChildren2,
  multi,
  readStrings,
  remove,
  setData,
} from '../model/operations.ts';

/*
 * Lists of children that are too long for one turn are collected in parts
 * (`engine/tree/walks/long-lists.ts`).
 */

const childCount = 30_000;

/** A server with a folder of so many children, and no quotas for its clients. */
function serverWithFolder(limits: Partial<Limits> = {}): {
  server: InProcessServer;
  client: ScriptedClient;
} {
  const server = new InProcessServer({ limits: { quotaUnits: 0, ...limits } }).start();
  const client = ScriptedClient.open(server, { timeOut: 60_000 });
  client.call(...create('/queue'));
  for (let first = 0; first < childCount; first += 5000) {
    const parts = Array.from({ length: 5000 }, (_, i) => create(`/queue/n${first + i}`));
    assert.equal(client.call(...multi(parts)).err, ErrorCode.ok);
  }
  client.take();
  return { server, client };
}

test('others are answered while a long list is collected, and its client gets its answers in order', () => {
  const { server, client } = serverWithFolder();
  const other = ScriptedClient.open(server, { timeOut: 60_000 });
  other.take();
  const list = client.send(...getChildren('/queue'));
  const write = client.send(...setData('/queue', 'x'));
  const read = client.send(...exists('/queue'));
  let answersOfOther = 0;
  const received: string[] = [];
  for (let steps = 0; steps < 1000 && received.length < 3; steps++) {
    other.send(...exists('/'));
    server.clock.step();
    received.push(...client.takeSummary());
    if (received.length === 0) answersOfOther += other.take().length;
  }
  assert.deepEqual(received, [`#${list}`, `#${write}`, `#${read}`]);
  assert.ok(answersOfOther > 0, 'another client was answered in between');
});

test('a long list reflects the tree at the time of the reply, and its watch sees later changes', () => {
  const { server, client } = serverWithFolder();
  const other = ScriptedClient.open(server, { timeOut: 60_000 });
  client.send(...getChildren('/queue', true));
  for (let i = 0; i < 5; i++) {
    other.send(...remove(`/queue/n${i}`));
    other.send(...create(`/queue/later${i}`));
    server.clock.step();
  }
  server.settle();
  const [answer, ...events] = client.take();
  assert.ok(answer?.kind === 'reply' && answer.reply.err === ErrorCode.ok);
  const names = new Set(readStrings(answer.reply.body));
  assert.equal(names.size, childCount);
  const isNow = [...Array(5).keys()].every((i) => names.has(`later${i}`) && !names.has(`n${i}`));
  assert.ok(isNow || events.length === 1, 'the watch reports the change that the list lacks');
  if (isNow) assert.equal(other.call(...create('/queue/last')).err, ErrorCode.ok);
  const told = isNow
    ? client.takeEvents().map(({ type }) => type)
    : [EventType.nodeChildrenChanged];
  assert.deepEqual(told, [EventType.nodeChildrenChanged]);
});

test('many clients that ask for one long list share it, and it is forgotten afterwards', () => {
  const { server, client } = serverWithFolder();
  const clients = Array.from({ length: 20 }, () =>
    ScriptedClient.open(server, { timeOut: 60_000 }),
  );
  for (const each of clients) {
    each.take();
    each.send(...getChildren2('/queue'));
  }
  server.advance(20);
  for (const each of clients) {
    const [answer] = each.take();
    assert.ok(answer?.kind === 'reply' && answer.reply.err === ErrorCode.ok);
    assert.equal(readStrings(answer.reply.body).length, childCount);
  }
  assert.equal(server.replica.state.longLists.size, 1);
  server.advance(5000);
  client.call(...exists('/'));
  server.advance(5000);
  assert.equal(server.replica.state.longLists.size, 0);
});

test('clients that list twelve long lists at the same time are all answered', () => {
  const server = new InProcessServer({
    limits: { quotaUnits: 0, longListChildrenMin: 2000 },
  }).start();
  const clients = Array.from({ length: 12 }, (_, i) => {
    const client = ScriptedClient.open(server, { timeOut: 60_000 });
    const children = Array.from({ length: 2000 }, (_, n) => create(`/p${i}/n${n}`));
    assert.equal(client.call(...multi([create(`/p${i}`), ...children])).err, ErrorCode.ok);
    client.take();
    return client;
  });
  for (const [i, client] of clients.entries()) client.send(...getChildren(`/p${i}`));
  for (let steps = 0; steps < 1000; steps++) server.clock.step();
  for (const client of clients) assert.equal(namesIn(client.take()[0]).length, 2000);
});

test('a long list is right after a replay that has deleted and created a znode of the snapshot', () => {
  const { server, client } = serverWithFolder({ snapshotSliceBytes: 1000 });
  // The walk visits the newest znodes first, so these keep it away from the queue.
  const others = Array.from({ length: 2000 }, (_, i) => create(`/others/n${i}`));
  client.call(...multi([create('/queue/x'), create('/others'), ...others]));
  assert.equal(server.replica.beginSnapshot(), true);
  for (const write of [remove('/queue/x'), create('/queue/x'), create('/queue/y')]) {
    assert.equal(client.call(...write).err, ErrorCode.ok);
  }
  server.advance(5000);
  server.kill();
  server.start();
  assert.equal(server.lastRecovery?.snapshot?.nodeCount, childCount + 2008, 'it has x and y');
  checkOrders('the server', server.replica.state.tree);
  const reader = ScriptedClient.open(server, { timeOut: 60_000 });
  const list = (): string[] => {
    reader.take();
    reader.send(...getChildren('/queue'));
    server.advance(200);
    return namesIn(reader.take()[0]);
  };
  assert.deepEqual(list().slice(-2), ['x', 'y']);
  assert.equal(reader.call(...remove('/queue/y')).err, ErrorCode.ok);
  assert.deepEqual(list().slice(childCount), ['x']);
});

/** Returns the sorted names in the answer to a getChildren. */
function namesIn(answer: ReturnType<ScriptedClient['take']>[number] | undefined): string[] {
  assert.ok(answer?.kind === 'reply' && answer.reply.err === ErrorCode.ok, 'the list has arrived');
  return readStrings(answer.reply.body);
}
