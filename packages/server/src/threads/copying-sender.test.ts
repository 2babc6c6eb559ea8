import assert from 'node:assert/strict';
import test from 'node:test';
import { CopyingSender } from './copying-sender.ts';

test('bytes that a stream keeps are not changed by later writes of any length', () => {
  const sender = new CopyingSender();
  const kept: Buffer[] = [];
  const slow = { unsentBytes: 0, send: (bytes: Buffer) => kept.push(bytes) === 0 };
  const fast = { unsentBytes: 0, send: () => true };
  const lengths = [10, 9000, 9000, 60_000];
  const source = new Uint8Array(65_536);
  for (const [index, length] of lengths.entries()) {
    sender.send(slow, source.fill(index), length);
    sender.send(fast, source.fill(255), length);
  }
  assert.deepEqual(
    kept,
    lengths.map((length, index) => Buffer.alloc(length, index)),
  );
});
