import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeData } from '@meerkat/api/transfer';
import { openAclUnsafe } from '@meerkat/protocol';
import * as fc from 'fast-check';
import type { ExportedZnode } from '../plan/plan-import.ts';
import { persistent } from '../tree/live-tree.ts';
import { ExportFormatError, formatHeader, formatZnode, parseExport } from './export-format.ts';

const parsed = (text: string, znodesMax?: number) => [...parseExport(text, znodesMax)];
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const exportOf = (znode: ExportedZnode, hasKinds = true): string =>
  `${formatHeader('/app', hasKinds)}${formatZnode(znode)}{"end":{}}`;
const plain: ExportedZnode = {
  path: '/',
  data: null,
  acl: openAclUnsafe,
  ...persistent,
  createCounter: 0,
  readers: undefined,
};

test('an export keeps the kind, the TTL, the counter and the readers', () => {
  const others = [
    { kind: 'container', createCounter: 2 ** 31 - 1 },
    { kind: 'ttl', ttlMs: 2 ** 40 - 1 },
    { readers: [] },
    { readers: ['x509:CN=billing'] },
  ] as const;
  for (const znode of others.map((fields) => ({ ...plain, ...fields })))
    assert.deepEqual(parsed(exportOf(znode)), [znode]);
  assert.equal(parsed(exportOf(plain, false))[0]?.unknown, 'kind');
});

test('only in the first format do counters follow from the names of children', () => {
  const paths = ['/', '/n-0000000009', '/m0000000004', '/run-1799551836', '/a', '/a/000000001'];
  const lines = paths.map((path) => JSON.stringify({ path, data: '0000000077' })).join('\n');
  const countersIn = (format: number) =>
    parsed(`{"export":${format}}\n${lines}\n{"end":{}}`).map((znode) => znode.createCounter);
  assert.deepEqual(countersIn(1), [10, 0, 0, 0, 0, 0]);
  assert.deepEqual(countersIn(2), [0, 0, 0, 0, 0, 0]);
});

test('all data keeps its bytes in an export, and text stays text', async () => {
  const texts = fc.string().map((text) => bytesOf(`\ufeff${text}\u2028`));
  const survives = fc.property(fc.option(fc.oneof(fc.uint8Array(), texts)), (data) => {
    const znode = { ...plain, path: '/a', data };
    assert.deepEqual(parsed(exportOf(znode)), [znode]);
  });
  await fc.assert(survives, { seed: 1 });
  assert.deepEqual(encodeData(bytesOf('猫\t🐈\r\n')), { data: '猫\t🐈\r\n', encoding: 'utf8' });
  assert.deepEqual(encodeData(bytesOf('\0')), { data: 'AA==', encoding: 'base64' });
});

test('an invalid line is refused with its number', () => {
  const lines = [
    '[]',
    '{"path":"/a"',
    '{"export":3}',
    '{"error":{"code":"NOAUTH"}}',
    '{"end":{"changed":"../a"}}',
    '{"path":"/a","counter":-1}',
    '{"path":"/a","counter":"7"}',
    '{"path":"/a","counter":2147483648}',
    '{"path":"/a","kind":"ephemeral"}',
    '{"path":"/a","kind":"ttl"}',
    '{"path":"/a","kind":"ttl","ttlMs":0}',
    '{"path":"/a","ttlMs":5}',
    '{"path":"/a","readers":"unconfined"}',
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
  const znode = { ...plain, data };
  assert.deepEqual(parsed(exportOf(znode)), [znode]);
});
