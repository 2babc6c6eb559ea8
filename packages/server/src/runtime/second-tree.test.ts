import assert from 'node:assert/strict';
import { freemem } from 'node:os';
import { test } from 'node:test';
import { ProcessMemory } from './process-memory.ts';
import { MemoryShortError, SecondTree } from './second-tree.ts';

const megabyte = 2 ** 20;

/** Returns a limit that leaves this process about that much. */
function limitWith(freeBytes: number): number {
  const memory = new ProcessMemory(2 ** 40);
  memory.measure();
  return (memory.usedBytes + freeBytes) / 0.9375;
}

test('a second tree is loaded if it fits, and else the error gives the sizes', () => {
  const tree = new SecondTree(limitWith(300 * megabyte));
  tree.check(100 * megabyte);
  assert.throws(() => tree.check(500e6), MemoryShortError);
  assert.match(tree.shortage(500e6) ?? '', /second tree of 500 MB: [23][\d.]+ MB are free for it$/);
});

test('a tree of unknown size ends when the memory is full', () => {
  assert.throws(() => new SecondTree(limitWith(-20 * megabyte)).check(), MemoryShortError);
});

test('the free memory of the machine counts too, also without a limit', {
  skip: process.platform !== 'linux',
}, () => {
  assert.throws(() => new SecondTree(Infinity).check(freemem() - 50e6), MemoryShortError);
});
