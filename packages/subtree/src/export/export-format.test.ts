import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeData } from '@meerkat/api/transfer';
import { openAclUnsafe } from '@meerkat/protocol';
import * as fc from 'fast-check';
import { ExportFormatError, formatZnode, parseExport } from './export-format.ts';

const parsed = (text: string, znodesMax?: number) => [...parseExport(text, znodesMax)];
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

test('all data keeps its bytes in an export, and text stays text', async () => {
  const texts = fc.string().map((text) => bytesOf(`\ufeff${text}\u2028`));
  const survives = fc.property(fc.option(fc.oneof(fc.uint8Array(), texts)), (data) => {
    const znode = { path: '/a', data, acl: openAclUnsafe };
    assert.deepEqual(parsed(formatZnode(znode)), [znode]);
  });
  await fc.assert(survives, { seed: 1 });
  assert.deepEqual(encodeData(bytesOf('猫\t🐈\r\n')), { data: '猫\t🐈\r\n', encoding: 'utf8' });
  assert.deepEqual(encodeData(bytesOf('\0')), { data: 'AA==', encoding: 'base64' });
});

test('an invalid line is refused with its number', () => {
  const lines = [
    '[]',
    '{"path":"/a"',
    '{"export":2}',
    '{"path":"/"}',
    '{"path":"/../a"}',
    '{"path":"/a","data":1}',
    '{"path":"/a","data":"*","encoding":"base64"}',
    '{"path":"/a","acl":[]}',
    '{"path":"/a","acl":[{"scheme":"world"}]}',
    '{"path":"/a","acls":[]}',
  ];
  for (const line of lines) {
    assert.throws(() => parsed(`{"path":"/"}\r\n\n${line}`), /line 3 of/, line);
  }
});

test('a truncated or oversized export is refused', () => {
  const text = '{"export":1}\n{"path":"/"}\n{"path":"/a"}\n{"end":{}}';
  assert.equal(parsed(text).length, 2);
  for (let length = 1; length < text.length; length++) {
    assert.throws(() => parsed(text.slice(0, length)), ExportFormatError);
  }
  assert.throws(() => parsed(text, 1), /over 1 znodes/);
});

test('an export with another number of znodes than its last line says is refused', () => {
  const text = (znodes: number, path = '/') =>
    `{"export":1}\n{"path":"${path}"}\n{"end":{"znodes":${znodes}}}\n`;
  assert.equal(parsed(text(1) + text(1, '/a')).length, 2);
  assert.throws(() => parsed(text(2)), /line 3 .*"znodes" is 2, but the export has 1/);
  assert.throws(() => parsed(text(0)), ExportFormatError);
});

test('a line of brackets is refused before it is parsed, and a long value is not', () => {
  const brackets = `{"path":"/","data":${'['.repeat(10_000_000)}}`;
  assert.throws(() => parsed(brackets), /line 1 of/);
  const data = bytesOf('["\\'.repeat(300_000));
  const znode = { path: '/', data, acl: openAclUnsafe };
  assert.deepEqual(parsed(formatZnode(znode)), [znode]);
});
