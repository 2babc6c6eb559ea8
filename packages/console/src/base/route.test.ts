import assert from 'node:assert/strict';
import { test } from 'node:test';
import { normalisePath } from './paths.ts';
import { linkTo, parseRoute } from './route.ts';

test('a link keeps every character of a path', () => {
  const path = '/a b/c+d&e=f?g#h/%2F/配置';
  const { hash } = new URL(linkTo('tree', { path, tab: undefined, live: false }), 'http://host');
  assert.deepEqual(parseRoute(hash), { screen: 'tree', parameters: { path } });
});

test('a damaged link leads to the overview', () => {
  for (const fragment of ['', '#', '#/constructor', '#/%', '#/tree/x']) {
    assert.equal(parseRoute(fragment).screen, 'overview');
  }
});

test('a typed path cannot lead to another endpoint', () => {
  assert.equal(normalisePath('/../sessions/./0x1'), '/sessions/0x1');
  assert.equal(normalisePath('app//config/'), '/app/config');
});
