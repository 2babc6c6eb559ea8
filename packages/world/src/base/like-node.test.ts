import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { byteLength, concatBytes, isSameBytes, textOf } from './bytes.ts';
import { isDeepEqual } from './deep-equal.ts';
import { digestIdOf, sha1 } from './sha1.ts';

test('SHA-1 gives the digests of Node for all lengths of up to three blocks', () => {
  for (let length = 0; length <= 192; length++) {
    const bytes = Uint8Array.from({ length }, (_, i) => i * 37 + length);
    assert.deepEqual(Buffer.from(sha1(bytes)), createHash('sha1').update(bytes).digest());
  }
});

test('a password gives the identity that it has in ZooKeeper', () => {
  assert.equal(digestIdOf('super:test'), 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=');
});

test('plain data is equal exactly if Node finds it equal', () => {
  const values = [
    [0, -0, Number.NaN, '0', null, undefined],
    [[], [1], [1, 2], [2, 1], [undefined]],
    [{}, { 0: 1 }, { a: undefined }, { b: undefined }, { a: 1, b: 2 }, { b: 2, a: 1 }],
    [{ a: [{ b: 1 }] }, { a: [{ b: 2 }] }],
    [new Set(), new Set([1]), new Set([2]), new Set([1, 2]), new Set([2, 1])],
  ].flat();
  for (const one of values) {
    for (const other of structuredClone(values)) {
      assert.equal(isDeepEqual(one, other), isDeepStrictEqual(one, other));
    }
  }
});

test('objects with hidden content are not compared', () => {
  assert.throws(() => isDeepEqual(new Map([[1, 2]]), new Map()), /only plain data/);
});

test('bytes are decoded, counted, compared and joined as by Buffer', () => {
  const texts = ['', 'lock', 'locks', 'look', 'é', '节点', '😀'];
  const parts = texts.map((text) => Buffer.from(text));
  assert.deepEqual(parts.map(textOf), texts);
  for (const text of texts) assert.equal(byteLength(text), Buffer.byteLength(text));
  for (const one of parts) {
    for (const other of parts) assert.equal(isSameBytes(one, other), one.equals(other));
  }
  assert.equal(textOf(concatBytes(parts)), texts.join(''));
});
