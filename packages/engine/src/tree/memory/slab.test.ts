import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type BlockRef, blockBytesFor, noBlock, Slab, sharedBytesMax } from './slab.ts';

interface Held {
  readonly block: BlockRef;
  readonly bytes: number;
  readonly mark: number;
}

function fill(slab: Slab, { block, bytes, mark }: Held): void {
  const at = slab.offsetOf(block);
  slab.arrayOf(block).fill(mark, at, at + bytes);
}

function assertFilled(slab: Slab, { block, bytes, mark }: Held): void {
  const at = slab.offsetOf(block);
  const array = slab.arrayOf(block);
  assert(at + bytes <= array.length, 'a block lies in its array');
  for (let i = at; i < at + bytes; i++) assert.equal(array[i], mark);
}

const size = fc.oneof(
  { weight: 6, arbitrary: fc.nat({ max: 300 }) },
  { weight: 2, arbitrary: fc.nat({ max: sharedBytesMax }) },
  { weight: 1, arbitrary: fc.nat({ max: 100_000 }) },
);

test('a full slab has no room for small blocks, but still allocates them', () => {
  const slab = new Slab(1024 * 1024);
  const held: Held[] = [];
  const add = (bytes: number): void => {
    held.push({ block: slab.allocate(bytes), bytes, mark: held.length % 256 });
  };
  while (slab.canAllocate(1024)) add(1024);
  assert.deepEqual([slab.canAllocate(16), slab.canAllocate(sharedBytesMax + 1)], [false, true]);
  const inPages = held.length;
  for (let i = 0; i < 1000; i++) add(1000);
  // A block is reused for all sizes of its class.
  for (const each of held) fill(slab, { ...each, bytes: 1024 });
  for (const each of held) assertFilled(slab, { ...each, bytes: 1024 });
  const release = ({ block, bytes }: Held): void => slab.release(block, bytes);
  held.splice(0, 1).forEach(release);
  assert.equal(slab.canAllocate(1024), false, 'the blocks outside of pages count');
  held.splice(inPages - 1).forEach(release);
  assert.deepEqual([slab.canAllocate(1024), slab.canAllocate(16)], [true, false]);
  held.forEach(release);
  assert.deepEqual([slab.canAllocate(16), slab.usedBytes], [true, 0]);
});

test('blocks never overlap for any sequence of calls', async () => {
  const steps = fc.array(fc.tuple(size, fc.nat(), fc.boolean()), { maxLength: 300 });
  await fc.assert(
    fc.property(steps, (all) => {
      const slab = new Slab();
      const held: Held[] = [];
      for (const [i, [bytes, pick, isRelease]] of all.entries()) {
        if (isRelease && held.length > 0) {
          const [released] = held.splice(pick % held.length, 1) as [Held];
          assertFilled(slab, released);
          slab.release(released.block, released.bytes);
        } else {
          const taken = { block: slab.allocate(bytes), bytes, mark: i & 0xff };
          assert.equal(taken.block === noBlock, bytes === 0);
          fill(slab, taken);
          held.push(taken);
        }
      }
      for (const block of held) assertFilled(slab, block);
      assert.equal(
        slab.usedBytes,
        held.reduce((sum, { bytes }) => sum + blockBytesFor(bytes), 0),
      );
      for (const { block, bytes } of held) slab.release(block, bytes);
      assert.equal(slab.usedBytes, 0);
    }),
    { numRuns: 100 },
  );
});

test('a block wastes at most 15 bytes up to 256, and an eighth above', () => {
  for (let bytes = 1; bytes <= sharedBytesMax; bytes++) {
    const block = blockBytesFor(bytes);
    assert(block >= bytes && block % 16 === 0, `${bytes}`);
    assert(block - bytes <= (bytes <= 256 ? 15 : Math.ceil(bytes / 8)), `${bytes} takes ${block}`);
  }
});

test('memory released by one size is used for the others', () => {
  const slab = new Slab();
  let reserved = 0;
  for (const bytes of [100, 16, 5000, 240, 16_384, 1000]) {
    const blocks = Array.from({ length: Math.floor((8 << 20) / blockBytesFor(bytes)) }, () =>
      slab.allocate(bytes),
    );
    if (reserved === 0) reserved = slab.reservedBytes;
    assert(slab.reservedBytes <= reserved * 1.2, `${bytes}: ${slab.reservedBytes} of ${reserved}`);
    for (const block of blocks) slab.release(block, bytes);
    assert.equal(slab.usedBytes, 0);
  }
});

test('allocating and releasing blocks does not use more and more memory', () => {
  const slab = new Slab();
  const held = Array.from({ length: 20_000 }, (_, i) => ({
    block: slab.allocate(50 + (i % 100)),
    bytes: 50 + (i % 100),
  }));
  const reserved = slab.reservedBytes;
  let next = 1;
  for (let round = 0; round < 200_000; round++) {
    next = (Math.imul(next, 1103515245) + 12345) >>> 0;
    const entry = held[next % held.length] as { block: BlockRef; bytes: number };
    slab.release(entry.block, entry.bytes);
    entry.bytes = 50 + (next % 100);
    entry.block = slab.allocate(entry.bytes);
  }
  assert(slab.reservedBytes <= reserved * 1.5, `${slab.reservedBytes} of ${reserved}`);
});

test('a block cannot be released twice, or with the wrong size', () => {
  const slab = new Slab();
  const block = slab.allocate(100);
  assert.throws(() => slab.release(block, 200), /released with its size/);
  slab.release(block, 100);
  assert.throws(() => slab.release(block, 100), /page in use/);
  assert.throws(() => slab.allocate(-1), /no negative size/);
});

test('trimming gives up empty segments, and their numbers are used again', () => {
  const slab = new Slab(2 ** 24);
  const fill = (): number[] => {
    const blocks = Array.from({ length: 12_000 }, () => slab.allocate(1024));
    for (const block of blocks) slab.viewOf(block).setInt32(slab.offsetOf(block), block);
    return blocks;
  };
  const kept = fill().filter((block, at) => at % 5000 === 0 || slab.release(block, 1024));
  slab.trim();
  assert.ok(slab.reservedBytes < 3 * 2 ** 20);
  for (const block of [...fill(), ...kept]) {
    assert.ok(block > 0 && slab.viewOf(block).getInt32(slab.offsetOf(block)) === block);
  }
});

test('compacting closes the gaps of all sizes, and keeps the content of each block', async () => {
  const rounds = fc.array(fc.tuple(fc.integer({ min: 200, max: 20_000 }), fc.nat({ max: 9 })), {
    minLength: 1,
    maxLength: 4,
  });
  await fc.assert(
    fc.property(rounds, (all) => {
      const slab = new Slab();
      let held: Held[] = [];
      for (const [bytes, keptEach] of all) {
        for (let i = 0; i < 4e6 / bytes; i++) {
          held.push({ block: slab.allocate(bytes), bytes, mark: held.length % 251 });
          fill(slab, held.at(-1) as Held);
        }
        held = held.filter((one, i) => i % keptEach === 0 || slab.release(one.block, one.bytes));
        const { usedBytes, reservedBytes } = slab;
        slab.compact((move) => {
          held = held.map((one) => ({ ...one, block: move(one.block) }));
          assert.ok(slab.reservedBytes <= reservedBytes);
        });
        assert.equal(slab.usedBytes, usedBytes);
        // The ends of pages take up to a fifth.
        assert.ok(slab.reservedBytes < 1.35 * usedBytes + 2.5 * 2 ** 20, `${slab.reservedBytes}`);
      }
      for (const one of held) assertFilled(slab, { ...one, bytes: Math.min(one.bytes, 200) });
      for (const { block, bytes } of held) slab.release(block, bytes);
      assert.equal(slab.usedBytes, 0);
    }),
    { numRuns: 10 },
  );
});

test('no block moves for few gaps, or for empty segments', () => {
  const slab = new Slab();
  const blocks = Array.from({ length: 20_000 }, () => slab.allocate(1024));
  for (const [i, block] of blocks.entries()) {
    if (i % 50 === 0 || i > 15_000) slab.release(block, 1024);
  }
  slab.compact(() => assert.fail('it visits the blocks'));
});
