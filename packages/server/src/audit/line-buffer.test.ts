import assert from 'node:assert/strict';
import test from 'node:test';
import { LineBuffer } from './line-buffer.ts';
import { lineFormats } from './line-format.ts';

const buffer = new LineBuffer(1);
const text = (): string => Buffer.from(buffer.written()).toString();

test('numbers have the digits that toString gives', () => {
  for (const value of [0, 9, 10, 2 ** 31 - 1, -1, -(2 ** 31)]) {
    buffer.clear().appendDecimal(value);
    assert.equal(text(), String(value));
  }
  for (const zxid of [1, 15, 16, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 36 + 10, 2 ** 53 - 1]) {
    buffer.clear().appendZxid(zxid);
    assert.equal(text(), zxid.toString(16));
  }
});

test('only bytes that no format escapes are copied directly, with any padding', () => {
  for (let byte = 0; byte < 256; byte++) {
    for (let position = 0; position < 8; position++) {
      const source = Buffer.alloc(8, '/ ~a!]#[');
      source[position] = byte;
      const path = source.toString('latin1', 0, 6);
      const isAscii = byte < 128 || position >= path.length;
      const isPlain =
        isAscii && Object.values(lineFormats).every((format) => format.escape(path) === path);
      assert.equal(buffer.clear().appendPlain(new DataView(source.buffer), 0, 6), isPlain);
      assert.equal(text(), isPlain ? path : '');
    }
  }
});
