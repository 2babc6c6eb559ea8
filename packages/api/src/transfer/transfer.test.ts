import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { encodeData } from './data-encoding.ts';
import { ExportFormatError, formatZnode, openAclEntries, parseExport } from './export-format.ts';
import { importTree } from './import-tree.ts';
import type { SourceZnode, TreeTarget, TreeWrite, Unread } from './tree-access.ts';
import { writeBatches } from './write-batches.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

test('all data keeps its bytes in an export, and text stays text', () => {
  const texts = fc.string().map((text) => bytesOf(`\ufeff${text}\u2028`));
  const survives = fc.property(fc.option(fc.oneof(fc.uint8Array(), texts)), (data) => {
    const znode = { path: '/a', data, acl: openAclEntries };
    assert.deepEqual(parseExport(formatZnode(znode)), [znode]);
  });
  fc.assert(survives, { seed: 1 });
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
    assert.throws(() => parseExport(`{"path":"/"}\r\n\n${line}`), /line 3 of/, line);
  }
});

test('a truncated or oversized export is refused', () => {
  const text = '{"export":1}\n{"path":"/"}\n{"path":"/a"}\n{"end":{}}';
  assert.equal(parseExport(text).length, 2);
  for (let length = 1; length < text.length; length++) {
    assert.throws(() => parseExport(text.slice(0, length)), ExportFormatError);
  }
  assert.throws(() => parseExport(text, { znodesMax: 1, lineCharactersMax: 99 }), /over 1 znodes/);
  assert.throws(() => parseExport(text, { znodesMax: 9, lineCharactersMax: 13 }), /line 3/);
});

test('an export with another number of znodes than its last line says is refused', () => {
  const text = (znodes: number, path = '/') =>
    `{"export":1}\n{"path":"${path}"}\n{"end":{"znodes":${znodes}}}\n`;
  assert.equal(parseExport(text(1) + text(1, '/a')).length, 2);
  assert.throws(() => parseExport(text(2)), /line 3 .*"znodes" is 2, but the export has 1/);
  assert.throws(() => parseExport(text(0)), ExportFormatError);
});

test('an import writes nothing after a conflict, and overwrites only the version it has read', async () => {
  const znode = { data: null, acl: openAclEntries, version: 7, numChildren: 0, isEphemeral: false };
  const tree: Record<string, SourceZnode | Unread> = {
    '/': znode,
    '/old': znode,
    '/owned': { ...znode, isEphemeral: true },
    '/closed': 'unreadable',
  };
  const written: TreeWrite[] = [];
  const target: TreeTarget = {
    read: async (paths) => paths.map((path) => tree[path] ?? 'missing'),
    write: async (writes) => void written.push(...writes),
  };
  const data = bytesOf('x');
  const paths = ['/old', '/new', '/owned', '/closed', '/no/parent', '/zookeeper'];
  const znodes = paths.map((path) => ({ path, data, acl: openAclEntries }));
  const { entries } = await importTree(target, '/', znodes);
  assert.deepEqual(
    entries.map(({ action, reason }) => reason ?? action),
    ['differs', 'create', 'ephemeral', 'unreadable', 'noParent', 'reserved'],
  );
  await importTree(target, '/', znodes.slice(0, 1), { overwrite: true });
  assert.deepEqual(written, [{ op: 'set', path: '/old', data, version: 7 }]);
});

test('batches fit into small requests, and a large write is alone', () => {
  const writes = [100, 100, 900, 100].map((length) => ({
    path: '/a',
    data: new Uint8Array(length),
  }));
  assert.deepEqual(
    Array.from(writeBatches(writes, 1000), ({ length }) => length),
    [2, 1, 1],
  );
});
