import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect } from 'meerkat/client';
import { Mutex } from 'meerkat/client/recipes';
import { expect, withZooKeeper } from '../support/zookeeper.ts';

/* Twenty clerks with a client each sell from a stock of ten items. */

const initialStock = 10;
const clerks = 20;

/**
 * The resource that the lock protects. It is outside of ZooKeeper, and reads and writes take time.
 */
class Warehouse {
  #left = initialStock;
  #greatestToken = 0n;

  async read(): Promise<number> {
    await nextTurn();
    return this.#left;
  }

  /**
   * Rejects a token that is older than that of an earlier write. Without this check tokens have no
   * effect.
   */
  async write(left: number, token?: bigint): Promise<void> {
    await nextTurn();
    if (token !== undefined && token < this.#greatestToken) {
      throw new Error(`Write rejected: token ${token} is older than ${this.#greatestToken}`);
    }
    this.#greatestToken = token ?? this.#greatestToken;
    this.#left = left;
  }
}

/** Sells one item. Without a lock the stock may change between the read and the write. */
async function sell(warehouse: Warehouse, token?: bigint): Promise<number> {
  const left = await warehouse.read();
  if (left === 0) return 0;
  await warehouse.write(left - 1, token);
  return 1;
}

await withZooKeeper(async (connectString, root) => {
  const clients = await Promise.all(Array.from({ length: clerks }, () => connect(connectString)));
  const path = `${root}/warehouse`;

  const unguarded = new Warehouse();
  const oversold = await Promise.all(clients.map(() => sell(unguarded)));
  const soldWithout = oversold.reduce((sum, one) => sum + one, 0);
  console.log(`without a lock: ${soldWithout} sold of ${initialStock}`);
  expect(soldWithout > initialStock, 'a stock is oversold without a lock');

  const locked = new Warehouse();
  const exact = await Promise.all(
    clients.map(async (zk) => {
      await using lock = await new Mutex(zk, path).acquire({ timeoutMs: 60_000 });
      return await sell(locked, lock.token);
    }),
  );
  const soldWith = exact.reduce((sum, one) => sum + one, 0);
  console.log(`with a lock:    ${soldWith} sold of ${initialStock}`);
  expect(soldWith === initialStock, 'a stock is sold exactly with a lock');

  // The session of a paused clerk has ended, but the clerk has not noticed. The warehouse rejects
  // its write by the token.
  const guarded = new Warehouse();
  const [paused, next] = clients;
  if (paused === undefined || next === undefined) return;
  const stale = await new Mutex(paused, path).acquire();
  const left = await guarded.read();
  await paused.close();
  await using lock = await new Mutex(next, path).acquire({ timeoutMs: 60_000 });
  await sell(guarded, lock.token);
  const refusal = await guarded.write(left - 1, stale.token).then(
    () => null,
    (error: Error) => error,
  );
  console.log(`a late write:   ${refusal?.message ?? 'was accepted'}`);
  expect(refusal !== null && stale.lost.aborted, 'a late write is rejected');
  await lock.release();
  await Promise.all(clients.map((zk) => zk.close()));
});
