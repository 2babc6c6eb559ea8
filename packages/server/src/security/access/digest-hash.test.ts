import assert from 'node:assert/strict';
import test from 'node:test';
import { findDigestHash } from './digest-hash.ts';

function hashed(algorithm: string): string | undefined {
  const bytes = findDigestHash(algorithm)?.(Buffer.from('super:test'));
  return bytes && Buffer.from(bytes).toString('base64');
}

test('findDigestHash() finds hash functions by their Java names', () => {
  assert.equal(hashed('SHA1'), 'D/InIHSb7yEEbrWz8b9l71RjZJU=');
  assert.equal(hashed('SHA-1'), hashed('SHA1'));
  assert.equal(findDigestHash('SHA-256')?.(Buffer.from('')).length, 32);
  assert.equal(findDigestHash('SHA3-512')?.(Buffer.from('')).length, 64);
  assert.equal(hashed('SHA'), hashed('SHA1'));
  assert.equal(findDigestHash('SHA-512/224')?.(Buffer.from('')).length, 28);
  assert.equal(findDigestHash('MD5')?.(Buffer.from('')).length, 16);
  assert.equal(findDigestHash('CRC32'), null);
});
