import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyBytes } from './copy-bytes.ts';

test('a copy of any length changes its range of the target and nothing else', () => {
  const source = Uint8Array.from({ length: 500 }, (_, i) => 1 + (i % 251));
  for (let count = 0; count <= 400; count++) {
    const target = new Uint8Array(500);
    copyBytes(new DataView(source.buffer, 1), 2, 2 + count, new DataView(target.buffer, 4), 5);
    const expected = new Uint8Array(500);
    expected.set(source.subarray(3, 3 + count), 9);
    assert.deepEqual(target, expected);
  }
});

test('bytes that look like special doubles are copied exactly, also by optimized code', () => {
  const source = BigUint64Array.of(
    0x7ff0_0000_0000_0001n, // signalling NaN
    0xfff7_ffff_fff7_ffffn, // V8's mark for a hole in an array
    0xffff_ffff_ffff_ffffn,
    0x8000_0000_0000_0000n, // -0
    0x0000_0000_0000_0001n, // subnormal
    0xfff0_0000_0000_0000n, // -Infinity
  );
  const target = new BigUint64Array(source.length);
  const [from, to] = [new DataView(source.buffer), new DataView(target.buffer)];
  for (let round = 0; round < 100_000; round++) {
    copyBytes(from, 0, from.byteLength, to, 0);
    if (round % 1000 === 0) assert.deepEqual(target, source);
  }
});
