import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { limits } from '../base/limits.ts';
import { decode, gunzip, hexDump } from './bytes.ts';
import { compareTexts, indented } from './compare.ts';
import { fromEditable, toEditable } from './editable.ts';
import { indentJson } from './json.ts';

test('indented JSON has the usual layout', async () => {
  const property = fc.property(fc.jsonValue(), (value) => {
    assert.equal(indentJson(JSON.stringify(value)), JSON.stringify(value, null, 2));
  });
  await fc.assert(property, { seed: 1 });
});

test('indenting keeps long numbers, the order of keys and repeated keys', () => {
  const json = '{"2":72057773755072512,"1":1.0,"1":"\\u0041"}';
  assert.equal(indentJson(json).replace(/\s/g, ''), json);
});

test('deep nesting does not make indented JSON grow quadratically', () => {
  const json = '['.repeat(10_000) + ']'.repeat(10_000);
  assert.ok(indentJson(json).length < 100 * json.length);
});

test('the editor keeps every kind of line end', () => {
  for (const data of ['a\nb', 'a\r\nb\r\n', 'ä\r\nb\n', 'a\rb']) {
    const editable = toEditable({ data, encoding: 'utf8' });
    assert.doesNotMatch(editable.text, /\r/);
    assert.equal(Buffer.from(decode(fromEditable(editable))).toString(), data);
  }
});

test('a hex dump has offsets, bytes and printable characters', () => {
  assert.match(hexDump(Buffer.from('0123456789abcdefA\n')), /def\n000010 {2}41 0a +A\.$/);
});

test('gzip data is unpacked unless it is damaged or too large', async () => {
  const packed = (text: string) => new Uint8Array(gzipSync(text));
  assert.equal(await gunzip(packed('配置')), '配置');
  assert.equal(await gunzip(packed('text').fill(7, 10)), undefined);
  assert.equal(await gunzip(packed('x'.repeat(limits.unpackedBytes + 1))), undefined);
});

test('a difference in white space alone is visible', () => {
  for (const [from, to] of [
    ['a', 'a\n'],
    ['a\n', 'a\r\n'],
    ['a b', 'a\tb'],
    ['a b', 'a\u00a0b'],
  ] as const) {
    const { kind, blocks } = compareTexts(from, to, indented);
    const lines = blocks.flatMap(({ value }) => value);
    assert.equal(kind, 'whiteSpace');
    assert.equal(new Set(lines).size, 2);
    assert.doesNotMatch(lines.join(''), /\s/);
  }
});

test('too many differences still begin at the first one', () => {
  const lines = Array.from({ length: 10_000 }, (_, at) => `line ${at}`);
  const changed = lines.map((line, at) => (at < 8000 ? line : `${line}!`));
  const { blocks } = compareTexts(lines.join('\n'), changed.join('\n'));
  assert.deepEqual(
    blocks.map(({ value }) => value[0]),
    ['line 0', 'line 8000', 'line 8000!'],
  );
});
