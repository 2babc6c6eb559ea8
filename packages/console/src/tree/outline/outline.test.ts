import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Parameters } from '../../base/route.ts';
import { applyKey } from './keys.ts';
import { Outline } from './outline.ts';

/** An outline of a tree in which `/big` has 20,000 children. */
async function outlineAt(selected: string) {
  const tree: Record<string, string[]> = {
    '/': ['a', 'big', 'z'],
    '/a': ['x', 'y'],
    '/big': Array.from({ length: 20_000 }, (_, n) => `n${String(n).padStart(5, '0')}`),
    '/big/n15000': ['leaf'],
  };
  const requests: Parameters[] = [];
  const outline = new Outline(async (path, parameters) => {
    requests.push({ path, ...parameters });
    const { prefix, after = '', limit } = parameters;
    const names = (tree[path] ?? []).filter((name) => name.startsWith(String(prefix)));
    const offset = Number(parameters.offset ?? names.filter((name) => name <= after).length);
    const children = names.slice(offset, offset + Number(limit));
    return { children, offset, total: names.length, pzxid: String(tree[path]?.length) };
  });
  const show = async (first: number, end: number) => {
    await outline.load(first, end, () => {});
    return outline.rows(first, end).map(({ path }) => path);
  };
  outline.select(selected);
  await show(0, 10);
  return { tree, requests, outline, show };
}

test('children appear below their parent and vanish when it is collapsed', async () => {
  const { outline, show } = await outlineAt('/a/y');
  assert.deepEqual(await show(0, 10), ['/', '/a', '/a/x', '/a/y', '/big', '/z']);
  outline.collapse('/a');
  assert.deepEqual(await show(0, 10), ['/', '/a', '/big', '/z']);
});

test('the end of a long list costs one page of names and the stats of the visible rows', async () => {
  const { requests, show } = await outlineAt('/big');
  requests.length = 0;
  assert.deepEqual(await show(20_001, 20_003), ['/big/n19998', '/big/n19999']);
  assert.deepEqual(requests, [
    { path: '/big', prefix: '', offset: 19_000, limit: 1000 },
    { path: '/big', prefix: '', offset: 19_998, limit: 2, stat: true },
  ]);
});

test('a znode deep in a long list is found, and keeps its children when the list changes', async () => {
  const { tree, outline, show } = await outlineAt('/big/n15000/leaf');
  assert.equal(outline.indexOf('/big/n15000/leaf'), 15_004);
  tree['/big']?.shift();
  outline.invalidate();
  assert.deepEqual(await show(15_002, 15_005), ['/big/n15000', '/big/n15000/leaf', '/big/n15001']);
});

test('a selected znode that does not exist has no row', async () => {
  const { outline, show } = await outlineAt('/b/c');
  assert.equal(outline.indexOf('/b/c'), undefined);
  assert.deepEqual(await show(0, 10), ['/', '/a', '/big', '/z']);
});

test('a prefix filters the children of one znode', async () => {
  const { outline, show } = await outlineAt('/big');
  outline.filter('/big', 'n12345');
  assert.deepEqual(await show(0, 10), ['/', '/a', '/big', '/big/n12345', '/z']);
});

test('the keys Home and End stop at the ends of a child list', async () => {
  const { outline } = await outlineAt('/big');
  assert.equal(applyKey(outline, 'End', 2, 10), 20_002);
  assert.equal(applyKey(outline, 'End', 20_002, 10), 20_003);
  assert.equal(applyKey(outline, 'Home', 20_002, 10), 2);
});
