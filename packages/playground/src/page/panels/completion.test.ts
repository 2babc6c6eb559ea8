import assert from 'node:assert/strict';
import { test } from 'node:test';
import { completePath } from './completion.ts';

const paths = ['/', '/app', '/app/config', '/apple'];

test('a path is completed as far as its candidates agree, one level at a time', () => {
  assert.equal(completePath('get /', paths), 'get /app');
  assert.equal(completePath('get /appl', paths), 'get /apple');
  assert.equal(completePath('get -w /app/', paths), 'get -w /app/config');
});

test('a line without an incomplete path stays as it is', () => {
  for (const line of ['', 'get', 'get /app', 'get /b', 'set /a x'])
    assert.equal(completePath(line, paths), line);
});
