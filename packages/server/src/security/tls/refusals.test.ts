import assert from 'node:assert/strict';
import test from 'node:test';
import { refusalForPlain, refusals } from './refusals.ts';

test('the secure port tells a header of the PROXY protocol from a client without TLS', () => {
  for (const header of ['PROXY TCP4 192.0.2.1', '\r\n\r\n\0\r\nQUIT\n'])
    assert.match(refusalForPlain(Buffer.from(header)).reason, /PROXY protocol/);
  assert.equal(refusalForPlain(Buffer.from('\0\0\0\x2d')), refusals.plain);
});
