import assert from 'node:assert/strict';
import test from 'node:test';
import { badLengthText } from './bad-length.ts';

function textFor(start: string): string {
  const bytes = Uint8Array.from(start, (character) => character.charCodeAt(0));
  return badLengthText(new DataView(bytes.buffer).getInt32(0));
}

test('both versions of the PROXY protocol are named instead of a length', () => {
  assert.match(textFor('PROXY TCP4 192.0.2.1'), /PROXY protocol, version 1/);
  assert.match(textFor('\r\n\r\n\0\r\nQUIT\n'), /PROXY protocol, version 2/);
  assert.equal(textFor('\0\x20\0\0'), 'a frame of 2097152 bytes was announced');
});
