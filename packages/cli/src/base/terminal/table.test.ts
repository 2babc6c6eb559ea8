import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { proseLines } from './prose.ts';
import { colorStyle, plainStyle } from './style.ts';
import { type Column, tableLines } from './table.ts';

const columns: Column<string>[] = [
  { title: 'PATH', cell: (path) => [path, 'red'] },
  { title: 'SIZE', isNumber: true, isOptional: true, cell: (path) => String(path.length) },
  { title: 'USER', isOptional: true, cell: () => null },
];

test('columns are aligned, also with colours and wide characters', () => {
  const lines = tableLines(columns, ['/a', '/订单锁'], { style: colorStyle });
  assert.deepEqual(lines.map(stripVTControlCharacters), [
    'PATH     SIZE  USER',
    '/a          2  -',
    '/订单锁     4  -',
  ]);
});

test('a narrow terminal loses optional columns, but no part of a cell', () => {
  const at = (width: number) =>
    tableLines(columns, ['/abc'], { style: plainStyle, columns: width });
  assert.deepEqual(at(10), ['PATH  SIZE', '/abc     4']);
  assert.deepEqual(at(2), ['PATH', '/abc']);
});

test('the text of a client cannot control the terminal', () => {
  const hostile = '\x1b[2J\n\x9b\u202e';
  const escaped = '\\u001b[2J\\u000a\\u009b\\u202e';
  const display = { style: plainStyle, columns: 1 };
  assert.equal(tableLines(columns, [hostile], display)[1], escaped);
  assert.deepEqual(proseLines(hostile, display), [escaped]);
});

test('a paragraph is broken between words, and only in a terminal', () => {
  assert.deepEqual(proseLines('ab cd ef', { style: plainStyle, columns: 5 }), ['ab cd', 'ef']);
  assert.deepEqual(proseLines('ab cd ef', { style: plainStyle }), ['ab cd ef']);
});
