import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { crc32 as crc32OfNode, deflateSync } from 'node:zlib';
import * as fc from 'fast-check';
import { SimdChecksums } from '../simd/simd-checksums.ts';
import {
  adler32,
  crc32,
  crc32Finish,
  crc32Initial,
  crc32Update,
  crc32UpdateFolded,
  crc32UpdateInt,
  crc32UpdateLong,
  scalarAdler32,
} from './checksums.ts';

/** zlib ends its stream with the Adler-32 of the content. */
function adler32OfNode(bytes: Uint8Array): number {
  return deflateSync(bytes, { level: 0 }).subarray(-4).readUInt32BE();
}

test('checksums of known texts have their known values', () => {
  const bytes = new TextEncoder().encode('Wikipedia');
  assert.equal(adler32(bytes), 0x11e60398);
  assert.equal(crc32(new TextEncoder().encode('123456789')), 0xcbf43926);
  assert.equal(adler32(new Uint8Array(0)), 1);
  assert.equal(crc32(new Uint8Array(0)), 0);
});

test('the largest possible sums stay exact', () => {
  for (const length of [1023, 1024, 3839, 3840, 3841, 5552, 65521, 1_000_003]) {
    const bytes = new Uint8Array(length).fill(255);
    assert.equal(adler32(bytes), adler32OfNode(bytes));
    assert.equal(crc32(bytes), crc32OfNode(bytes));
  }
});

test('WebAssembly and JavaScript continue the largest sums alike', () => {
  const simd = new SimdChecksums();
  const bytes = new Uint8Array(200_000).fill(255);
  const seed = 0xfff0_fff0;
  for (const end of [0, 1, 15, 16, 17, 4095, 4096, 4111, 4112, 65_535, 65_536, 65_537, 200_000]) {
    assert.equal(simd.sum(bytes, 0, end, seed), scalarAdler32(bytes, 0, end, seed));
    assert.equal(simd.sum(bytes, 0, end, 1), adler32OfNode(bytes.subarray(0, end)));
  }
});

test('WebAssembly continues a CRC-32 like zlib, at every length around its blocks and windows', () => {
  const simd = new SimdChecksums();
  const bytes = new Uint8Array(140_000).map((_, i) => Math.imul(i * i, 0x9e3779b1) >>> 24);
  const view = new DataView(bytes.buffer, 3);
  for (const around of [768, 1024, 65_000, 65_768, 130_000]) {
    for (let length = around - 17; length <= around + 17; length++) {
      // Both checksums use the same memory.
      simd.sum(bytes, 0, length, 1);
      const register = crc32UpdateFolded(~length, view, 5, 5 + length, simd);
      assert.equal(crc32Finish(register), crc32OfNode(bytes.subarray(8, 8 + length), length));
    }
  }
});

test('checksums are right in a process without WebAssembly', () => {
  const program = `delete globalThis.WebAssembly;
    const { adler32, crc32 } = await import('${import.meta.resolve('./checksums.ts')}');
    const bytes = new Uint8Array(2e6).fill(9);
    console.log([adler32(bytes), crc32(bytes)].join());`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program]);
  const bytes = new Uint8Array(2e6).fill(9);
  assert.equal(String(output), `${adler32OfNode(bytes)},${crc32OfNode(bytes)}\n`);
});

test('random bytes have the checksums of zlib, whole and in two parts', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 3000, size: 'max' }), fc.nat(), (bytes, cut) => {
      const middle = cut % (bytes.length + 1);
      assert.equal(adler32(bytes), adler32OfNode(bytes));
      assert.equal(crc32(bytes), crc32OfNode(bytes));
      const first = adler32(bytes, 0, middle);
      assert.equal(adler32(bytes, middle, bytes.length, first), adler32OfNode(bytes));
      const rest = bytes.subarray(middle);
      assert.deepEqual([adler32(rest), crc32(rest)], [adler32OfNode(rest), crc32OfNode(rest)]);
      const register = crc32Update(crc32Initial, bytes, 0, middle);
      const finished = crc32Finish(crc32Update(register, bytes, middle, bytes.length));
      assert.equal(finished, crc32OfNode(bytes));
    }),
    { numRuns: 60 },
  );
});

test('integers are hashed as four or eight bytes in big-endian order', async () => {
  await fc.assert(
    fc.property(fc.integer(), fc.integer(), fc.integer(), (register, value, low) => {
      const bytes = new Uint8Array(8);
      const view = new DataView(bytes.buffer);
      view.setInt32(0, value);
      view.setInt32(4, low);
      assert.equal(crc32UpdateInt(register, value), crc32Update(register, bytes, 0, 4));
      assert.equal(crc32UpdateLong(register, value, low), crc32Update(register, bytes, 0, 8));
    }),
  );
});
