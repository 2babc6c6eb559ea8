import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { collect, type ObjectStore, StoreError } from '@meerkat/archive';

/** The promises of `ObjectStore`, each as a check of an empty store. */
export const storeContract: Readonly<Record<string, (store: ObjectStore) => Promise<void>>> = {
  'accepts one of two puts of a key, small or large': async (store) => {
    for (const sizeBytes of [0, 100, 6_000_000]) {
      const key = `a/${sizeBytes}`;
      const contents = [randomBytes(sizeBytes), randomBytes(sizeBytes)];
      const results = await Promise.all(contents.map((bytes) => store.putIfAbsent(key, [bytes])));
      assert.deepEqual(
        results.toSorted((a, b) => +a - +b),
        [false, true],
      );
      assert.ok(contents[results.indexOf(true)]?.equals(await contentOf(store, key)));
      await store.remove(key);
      assert.equal(await store.get(key), null);
    }
  },

  'lists its keys in order, without those of failed puts': async (store) => {
    const keys = ['a/1/x', 'a/1/y', 'a/2/x', 'a/2/y', 'a/3', 'b/1', 'c'];
    for (const key of keys.toReversed()) await store.putIfAbsent(key, []);
    await assert.rejects(store.putIfAbsent('a/0', interrupted()), /interrupted/);
    assert.deepEqual(await keysOf(store, ''), keys);
    assert.deepEqual(await keysOf(store, 'a/', 'a/1/x'), keys.slice(1, 5));
    assert.deepEqual(await keysOf(store, '', 'a/~'), keys.slice(5));
    assert.deepEqual(await keysOf(store, 'd/'), []);
  },
};

/** Asserts that a store fails in each way of using it, instead of looking empty. */
export async function assertFails(store: ObjectStore, reason: RegExp): Promise<void> {
  const isExpected = (error: unknown) => error instanceof StoreError && reason.test(error.message);
  await assert.rejects(store.putIfAbsent('a/b', []), isExpected);
  await assert.rejects(store.get('a/b'), isExpected);
  await assert.rejects(keysOf(store, 'a/'), isExpected);
}

/** Returns an object that has to exist. */
export async function contentOf(store: ObjectStore, key: string): Promise<Buffer> {
  return Buffer.from(await collect((await store.get(key)) ?? assert.fail(key), Infinity));
}

/** Returns the result of `list`. */
export async function keysOf(store: ObjectStore, prefix = '', afterKey = ''): Promise<string[]> {
  const keys: string[] = [];
  for await (const key of store.list(prefix, afterKey)) keys.push(key);
  return keys;
}

function* interrupted(): Generator<Uint8Array> {
  yield new Uint8Array(10);
  throw new Error('interrupted');
}
