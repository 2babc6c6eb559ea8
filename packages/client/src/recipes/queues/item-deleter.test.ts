import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, Perms } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { openAcl } from '../../base/acl.ts';
import { outcome } from '../../testing/fake-client.ts';
import { serverAndTwoClients } from '../../testing/memory-server.ts';
import { SimpleQueue } from './simple-queue.ts';
import { WorkQueue } from './work-queue.ts';

const noCreate = openAcl.map((entry) => ({ ...entry, perms: Perms.read | Perms.delete }));

/** A queue with the items a and b, and two consumers. */
async function start() {
  const [server, zk, other] = await serverAndTwoClients();
  const [queue, rival] = [new SimpleQueue(zk, '/q'), new SimpleQueue(other, '/q')];
  for (const item of 'ab') await rival.put(item);
  await other.create('/q-receipts');
  return { server, zk, other, queue, rival };
}

for (const loss of ['request', 'reply'] as const) {
  test(`two consumers get each item once if the ${loss} of a deletion is lost`, async () => {
    const { server, queue, rival } = await start();
    server.loseNext(OpCode.multi, loss);
    server.onRequest = () => {
      server.isDown = true;
    };
    const taking = queue.take();
    await server.pass(0);
    const theirs = textOf(await rival.take());
    server.onRequest = () => {};
    server.isDown = false;
    const ours = textOf(await server.run(taking, 5000));
    assert.equal(ours + theirs, loss === 'reply' ? 'ab' : 'ba');
    assert.deepEqual([server.children('/q'), server.children('/q-receipts')], [[], []]);
  });

  test(`a consumer that may create nothing gets its item if the ${loss} is lost`, async () => {
    const { server, other, queue } = await start();
    for (const path of ['/q', '/q-receipts']) await other.setAcl(path, noCreate);
    let refusals = 0;
    server.onRequest = (opcode) => {
      if (opcode === OpCode.multi && ++refusals === 2) server.loseNext(OpCode.multi, loss);
    };
    assert.equal(textOf(await server.run(queue.take(), 5000)), 'a');
    assert.equal(server.children('/q').length, 1);
  });
}

test('a take deletes no new item that has got the name of the one it has read', async () => {
  const { server, other, queue } = await start();
  const items = server.children('/q').map((name) => `/q/${name}`);
  server.answerDelayMs = 100;
  server.onRequest = (opcode) => {
    if (opcode !== OpCode.getData) return;
    server.onRequest = () => {};
    void other.multi([
      ...[...items, '/q'].map((path) => ({ op: 'delete', path }) as const),
      { op: 'create', path: '/q' },
      { op: 'create', path: '/q/qn-', data: 'c', mode: 'persistentSequential' },
    ]);
  };
  assert.equal(textOf(await server.run(queue.take(), 5000)), 'c');
  assert.deepEqual(server.children('/q'), []);
});

test('a take returns its item if its time and its session end after a lost reply', async () => {
  const { server, zk, queue } = await start();
  server.loseNext(OpCode.multi, 'reply');
  server.isDown = true;
  assert.equal(textOf(await server.run(queue.take({ timeoutMs: 100 }), 20_000)), 'a');
  assert.equal(zk.state.status, 'expired');
});

test('a take returns its item if the client is closed and the reply is lost', async () => {
  const { server, zk, queue } = await start();
  server.loseNext(OpCode.multi, 'reply');
  server.onRequest = (opcode) => {
    if (opcode === OpCode.multi) void zk.close();
  };
  assert.equal(textOf(await server.run(queue.take())), 'a');
  assert.equal(server.children('/q').length, 1);
});

test('a take fails if the client is closed before it has sent the deletion', async () => {
  const { server, zk, queue } = await start();
  server.onRequest = (opcode) => {
    if (opcode === OpCode.getData) void zk.close();
  };
  assert.equal(await server.run(outcome(queue.take())), 'SessionExpiredError');
  assert.equal(server.children('/q').length, 2);
});

test('a put may have happened only if it was sent before the client was closed', async () => {
  const { server, zk, queue } = await start();
  server.answerDelayMs = 100;
  const sent = assert.rejects(queue.put('c'), { mayHaveHappened: true });
  await server.pass(0);
  await zk.close({ keepSession: true });
  await Promise.all([sent, assert.rejects(queue.put('d'), { mayHaveHappened: false })]);
  assert.equal(server.children('/q').length, 3);
});

test('a cancelled take leaves an item in the queue if its deletion was lost', async () => {
  const { server, queue } = await start();
  server.loseNext(OpCode.multi, 'request');
  server.isDown = true;
  const taking = outcome(queue.take({ timeoutMs: 100 }));
  await server.pass(200);
  server.isDown = false;
  assert.equal(await server.run(taking, 5000), 'WaitTimeoutError');
  assert.equal(server.children('/q').length, 2);
});

test('a consumer that may write only in the queue has its receipts there', async () => {
  const { server, other, queue } = await start();
  await other.setAcl('/q-receipts', noCreate);
  assert.equal(textOf(await server.run(queue.take())), 'a');
  server.handled.clear();
  server.loseNext(OpCode.multi, 'reply');
  assert.equal(textOf(await server.run(queue.take(), 5000)), 'b');
  assert.equal(server.handled.get(OpCode.multi), 1);
  assert.deepEqual(server.children('/q'), []);
});

test('the error for an item that cannot be decoded has its bytes', async () => {
  const [, zk] = await serverAndTwoClients();
  await zk.create('/q/queue-1', 'other bytes', { parents: 'container' });
  await assert.rejects(
    new WorkQueue(zk, '/q').take(),
    ({ data }: { data: Uint8Array }) => textOf(data) === 'other bytes',
  );
});

test('a worker reports an item that it cannot decode, and goes on', async () => {
  for (const options of [{}, { lockPath: '/locks' }]) {
    const [, zk] = await serverAndTwoClients();
    const queue = new WorkQueue(zk, '/q', options);
    await zk.create('/q/queue-', 'other bytes', {
      mode: 'persistentSequential',
      parents: 'persistent',
    });
    await queue.put('good');
    const reported: unknown[] = [];
    for await (const work of queue.work({ onError: ({ path }) => reported.push(path) })) {
      assert.deepEqual(work.items.map(textOf), ['good']);
      break;
    }
    assert.deepEqual(reported, ['/q/queue-0000000000']);
  }
});
