import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { compress as compressBlock } from 'snappyjs';
import { decompressBlock } from './snappy-block.ts';
import { SnappyStreamReader, SnappyStreamWriter } from './snappy-stream.ts';

/** Six lines, compressed by snappy-java 1.1.8.3. */
const javaStream = Buffer.from(
  'glNOQVBQWQAAAAABAAAAAQAAADSSAxRoZWxsbyCmBgBIc25hcHNob3Qgb2YgYSB0cmVlCqY9AAkq/kMA/kMA/kMA/kMAekMA',
  'base64',
);
const line = 'hello hello hello hello hello hello hello hello snapshot of a tree\n';

function decompress(compressed: Uint8Array): Buffer {
  let at = 0;
  const reader = new SnappyStreamReader((target) => {
    const count = Math.min(target.length, compressed.length - at);
    target.set(compressed.subarray(at, at + count));
    at += count;
    return count;
  });
  const pieces: Buffer[] = [];
  for (let piece = reader.next(); piece !== null; piece = reader.next()) {
    pieces.push(Buffer.from(piece));
  }
  return Buffer.concat(pieces);
}

function compress(...pieces: Uint8Array[]): Buffer {
  const writer = new SnappyStreamWriter();
  return Buffer.concat([...pieces.flatMap((piece) => writer.write(piece)), ...writer.end()]);
}

test('SnappyStreamReader decompresses the output of snappy-java', () => {
  assert.equal(decompress(javaStream).toString(), line.repeat(6));
});

test('SnappyStreamReader reads concatenated streams', () => {
  assert.equal(decompress(Buffer.concat([javaStream, javaStream])).toString(), line.repeat(12));
});

test('SnappyStreamReader throws for a truncated stream', () => {
  for (let end = 0; end < javaStream.length; end++) {
    if (end === 16) continue; // The header alone is an empty stream.
    assert.throws(() => decompress(javaStream.subarray(0, end)), { name: 'SnappyError' });
  }
});

test('SnappyStreamWriter writes the header of an empty stream', () => {
  assert.equal(compress().toString('hex'), '82534e41505059000000000100000001');
});

test('SnappyStreamReader decompresses the output of SnappyStreamWriter', () => {
  const large = Buffer.alloc(100_000, 'a tree of znodes, ');
  assert.deepEqual(decompress(compress(large.subarray(0, 7), large.subarray(7))), large);
  assert.ok(compress(large).length < 10_000);
});

test('any bytes are the same after compressing and decompressing a block', async () => {
  const repetitive = fc
    .array(fc.tuple(fc.uint8Array({ maxLength: 20 }), fc.nat(30)), { maxLength: 30 })
    .map((runs) => Buffer.concat(runs.flatMap(([bytes, n]) => Array<Uint8Array>(n).fill(bytes))));
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 3000 }), repetitive), (bytes) => {
      const back = new Uint8Array(bytes.length);
      assert.equal(decompressBlock(compressBlock(bytes), back), bytes.length);
      assert.deepEqual(Buffer.from(back), Buffer.from(bytes));
    }),
    { numRuns: 300 },
  );
});

test('decompressing a damaged block never exceeds its length', async () => {
  const source = Buffer.from(line.repeat(6));
  const compressed = compressBlock(source);
  await fc.assert(
    fc.property(fc.nat(compressed.length - 1), fc.nat(255), (at, byte) => {
      const damaged = Buffer.from(compressed);
      damaged[at] = byte;
      const target = new Uint8Array(source.length);
      try {
        assert.ok(decompressBlock(damaged, target) <= target.length);
      } catch (error) {
        assert.equal((error as Error).name, 'SnappyError');
      }
    }),
    { numRuns: 500 },
  );
});

test('a block with a negative length of a literal, or one that ends early, is refused', () => {
  for (const digits of ['01fcfaffffff00', '0a0061']) {
    const block = Buffer.from(digits, 'hex');
    assert.throws(() => decompressBlock(block, new Uint8Array(10)), { name: 'SnappyError' });
  }
});
