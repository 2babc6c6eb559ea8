import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndTwoClients } from '../../testing/memory-server.ts';
import { Mutex } from './mutex.ts';
import { ReadWriteLock } from './read-write-lock.ts';

test('the waiters of several clients get a lock in order, with few lists', async () => {
  const server = new MemoryServer();
  const clients = [await server.client(), await server.client(), await server.client()];
  const mutexes = clients.map((zk) => new Mutex(zk, '/m'));
  const holder = await (mutexes[0] as Mutex).acquire();
  const tokens: bigint[] = [];
  const turns: Promise<void>[] = [];
  let holders = 0;
  const takeTurn = async (mutex: Mutex): Promise<void> => {
    const lease = await mutex.acquire();
    assert.equal(++holders, 1);
    tokens.push(lease.token);
    await clients[0]?.exists('/');
    holders--;
    await lease.release();
  };
  for (let count = 0; count < 70; count++) {
    turns.push(...mutexes.map(takeTurn));
    await server.pass(0);
  }
  await Promise.all([holder.release(), ...turns]);
  assert.deepEqual(
    tokens,
    tokens.toSorted((a, b) => Number(a - b)),
  );
  const lists = server.handled.get(OpCode.getChildren) ?? 0;
  assert.ok(lists <= 9, `${lists} lists`);
});

test('a waiter does not take the departure of its predecessors for its turn', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const holder = await new Mutex(one, '/m').acquire();
  const mutex = new Mutex(two, '/m');
  const early = [100, 200].map((timeoutMs) => outcome(mutex.acquire({ timeoutMs })));
  let isHeld = false;
  const last = mutex.acquire().then(() => (isHeld = true));
  await server.run(Promise.all(early), 1000);
  assert.equal(isHeld, false);
  await Promise.all([holder.release(), last]);
});

test('a waiter behind another of its client notices the end of its znode or its session', async () => {
  const [server, one, two] = await serverAndTwoClients();
  await new Mutex(one, '/m').acquire();
  const mutex = new Mutex(two, '/m');
  const [first, second] = [outcome(mutex.acquire()), outcome(mutex.acquire())];
  await server.pass(0);
  await server.remove((await mutex.participants())[2]?.path ?? '');
  assert.equal(await second, 'LeaseLostError');
  const third = outcome(mutex.acquire());
  await server.pass(0);
  await server.disconnect(two);
  await server.expire(two);
  const ends = await server.run(Promise.all([first, third]), 3000);
  assert.deepEqual(ends, ['SessionExpiredError', 'SessionExpiredError']);
});

test('a writer waits for a downgraded one of its client, also after its old lease is released', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const holder = await new ReadWriteLock(one, '/l').write.acquire();
  const { write } = new ReadWriteLock(two, '/l');
  let isHeld = false;
  const [first, second] = [write.acquire(), write.acquire().then(() => (isHeld = true))];
  await server.pass(0);
  await server.run(holder.release());
  const writing = await first;
  const [reading] = await server.run(Promise.all([writing.downgrade(), writing.release()]));
  assert.equal(isHeld, false);
  await Promise.all([reading.release(), second]);
});
