import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { isBytes } from './bytes.ts';

test('bytes are recognized from any context, and other arrays are not', () => {
  const bytes = [Buffer.of(1), new Uint8Array(1), runInNewContext('new Uint8Array(1)')];
  const others = [
    new Uint16Array(1),
    new ArrayBuffer(1),
    [1],
    { [Symbol.toStringTag]: 'Uint8Array' },
  ];
  assert.deepEqual([bytes.every(isBytes), others.some(isBytes)], [true, false]);
});
