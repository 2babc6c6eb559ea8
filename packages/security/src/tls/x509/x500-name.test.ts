import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { formatX500Name } from './x500-name.ts';

/** Pairs of lines: a subject in DER, and the result of Java's `X500Principal.getName`. */
const recorded = readFileSync(
  new URL('../../../src/tls/x509/testdata/subjects.txt', import.meta.url),
  'utf8',
);
const subjects = Array.from(recorded.matchAll(/^(\w+)\n {2}(.*)$/gm), ([, hex = '', text]) => ({
  der: Buffer.from(hex, 'hex'),
  text,
}));

function commonName(tag: number, ...content: number[]): string {
  const { length } = content;
  const head = [0x30, length + 11, 0x31, length + 9, 0x30, length + 7, 6, 3, 0x55, 4, 3];
  return formatX500Name(Buffer.from([...head, tag, length, ...content]));
}

test('subjects have the same text as in Java', () => {
  assert.equal(subjects.length, 9);
  for (const { der, text } of subjects) assert.equal(formatX500Name(der), text);
});

test('old string types and control characters are decoded without loss', () => {
  assert.equal(commonName(0x14, 0xfc), 'CN=ü');
  assert.equal(commonName(0x1e, 0x20, 0xac), 'CN=€');
  assert.equal(commonName(0x0c, 0x61, 0, 0x62), 'CN=a\\00b');
  assert.equal(commonName(0x0c, 0x20, 0x20), 'CN=\\ \\ ');
  assert.equal(commonName(0x02, 7), 'CN=#020107');
  assert.throws(() => commonName(0x0c, 0xff), { name: 'DerError' });
});

test('a truncated name is an error', () => {
  for (const { der } of subjects) {
    for (let length = 0; length < der.length; length++)
      assert.throws(() => formatX500Name(der.subarray(0, length)), { name: 'DerError' });
  }
});
