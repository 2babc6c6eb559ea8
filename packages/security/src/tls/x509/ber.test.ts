import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromBer } from './ber.ts';
import { DerError } from './der.ts';

function converted(hex: string): string {
  return fromBer(Buffer.from(hex.replaceAll(' ', ''), 'hex')).bytes.toString('hex');
}

test('indefinite lengths and octet strings in pieces become DER', () => {
  assert.equal(converted('3080 020103 2480 0401aa 0402bbcc 0000 0000'), '30080201030403aabbcc');
  assert.equal(converted(`3080 0481c8${'00'.repeat(200)} 0000`).slice(0, 12), '3081cb0481c8');
});

test('a value without an end, or with too many levels, is refused', () => {
  for (const hex of ['', '3080', '3080 020103', '0480 0000', '3003 3080 00', '3080'.repeat(10_000)])
    assert.throws(() => converted(hex), DerError, hex.slice(0, 20));
});
