import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { apiLimits } from '../base/limits.ts';
import { readableData } from './readable-data.ts';

const ofHex = (hex: string) => readableData(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

test('a message of Protocol Buffers becomes JSON with every field', () => {
  const fields = '08ffffffffffffffffff01 1001 1002 1a050a03e4b8ad 2501000000 2a0200ff 3203610a62';
  assert.deepEqual(ofHex(fields), {
    form: 'protobuf',
    text: '{"1":-1,"2":[1,2],"3":{"1":"中"},"4":"0x00000001","5":"0x00ff","6":"a\\nb"}',
  });
});

test('the header of HBase is left out, before a message and before text', () => {
  assert.deepEqual(ofHex('ff00000002 6d00 50425546 0801'), { form: 'protobuf', text: '{"1":1}' });
  assert.deepEqual(ofHex('ff00000002 6d00 50425546'), { form: 'protobuf', text: '{}' });
  assert.deepEqual(ofHex('ff00000002 6d00 6f6e'), { form: 'strings', text: 'on' });
});

test('other data shows its pieces of text, or its digits if it is as short as a number', () => {
  const serialized = Buffer.from('\xac\xed\0\x05sr\0\x0ejava.util.Date\0\0t\0\x04host', 'latin1');
  assert.deepEqual(readableData(serialized), { form: 'strings', text: 'java.util.Date\nhost' });
  assert.deepEqual(ofHex('0000000000000007'), { form: 'hex', text: '0x0000000000000007' });
  assert.equal(ofHex('0a7f0102030405060708'), null);
});

test('random and large data are not made readable, and nesting ends at a limit', () => {
  for (let seed = 0; seed < 100; seed++) {
    const parts = [1, 2, 3, 4].map((part) => hash('sha512', `${seed} ${part}`, 'buffer'));
    assert.equal(readableData(Buffer.concat(parts)), null);
  }
  assert.equal(readableData(Buffer.alloc(apiLimits.readableBytesMax + 2, '\x08\x01')), null);
  let nested = [8, 1];
  for (let depth = 0; depth < 50; depth++) nested = [10, nested.length, ...nested];
  const text = readableData(Uint8Array.from(nested))?.text ?? '';
  assert.equal(text.split('{').length - 1, apiLimits.protobufDepthMax + 1);
});
