import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadableFile } from '../../base/ports.ts';
import { SnapshotInput } from './snapshot-input.ts';

/** The input of a file whose bytes count upwards. */
function inputOf(fileBytes: number): SnapshotInput {
  let offset = 0;
  const read = (into: Uint8Array, start: number, length: number): number => {
    const count = Math.min(length, fileBytes - offset);
    for (let i = 0; i < count; i++) into[start + i] = offset++;
    return count;
  };
  return new SnapshotInput({ read } as ReadableFile, 2 ** 28, 1024);
}

test('a damaged length takes no more memory than twice the rest of the file', () => {
  const input = inputOf(5000);
  assert.equal(input.has(250_000_000), false);
  assert.ok(input.bytes.length <= 10_000, `${input.bytes.length}`);
});

test('an item that is longer than the window is read whole', () => {
  const input = inputOf(100_000);
  input.readInt();
  input.need(90_000);
  const item = input.bytes.subarray(input.position, input.position + 90_000);
  assert.ok(item.length === 90_000 && item.every((byte, at) => byte === (at + 4) % 256));
});
