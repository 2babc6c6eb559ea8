import assert from 'node:assert/strict';
import test from 'node:test';
import { badLengthText } from './bad-length.ts';

function textFor(start: string, session: string | null = null): string {
  const bytes = Uint8Array.from(start, (character) => character.charCodeAt(0));
  return badLengthText(new DataView(bytes.buffer).getInt32(0), 1_048_575, session);
}

test('both versions of the PROXY protocol are named instead of a length', () => {
  assert.match(textFor('PROXY TCP4 192.0.2.1'), /PROXY protocol, version 1/);
  assert.match(textFor('\r\n\r\n\0\r\nQUIT\n'), /PROXY protocol, version 2/);
});

test('a long request of a session is named with its length and the limit', () => {
  assert.match(
    textFor('\0\x20\0\0', '0x1f'),
    /^a request of session 0x1f has 2097152 bytes, and jute\.maxbuffer allows 1048575\./,
  );
  assert.match(textFor('\xff\xff\xff\xff', '0x1f'), /invalid length -1$/);
});

test('another protocol is not taken for a long request', () => {
  assert.match(textFor('GET /metrics'), /^an HTTP request/);
  assert.match(textFor('\x16\x03\x01\x02'), /^a TLS handshake/);
  assert.match(textFor('SSH-2.0'), /^its first bytes, 0x5353482d, /);
});
