import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PathSorter } from './path-sorter.ts';

/** Returns a sorter that joins the items of a `group`, and the items that it has put away. */
function sorterOf(heldBytesMax: number) {
  const stored = { count: 0 };
  const put = (value) => {
    stored.count += value.length;
    const copy = structuredClone(value);
    return () => copy;
  };
  const join = (first, second) =>
    first.group && first.group === second.group ? second : undefined;
  return { stored, sorter: new PathSorter({ heldBytesMax, put }, { bytesOf: () => 1, join }) };
}

for (const heldBytesMax of [0, 7, 600, Infinity]) {
  test(`items are sorted by path, and then by arrival, with room for ${heldBytesMax}`, () => {
    const items = Array.from({ length: 2000 }, (_, at) => ({ path: `/${(at * 7919) % 101}`, at }));
    const { sorter, stored } = sorterOf(heldBytesMax);
    for (const item of items) sorter.add(item);
    const sorted = items.toSorted((a, b) => Number(a.path > b.path) - Number(a.path < b.path));
    assert.deepEqual([...sorter.take()], sorted);
    assert.equal(stored.count, heldBytesMax === Infinity ? 0 : items.length);
  });
}

test('the changes of a busy znode take the room of one', () => {
  const { sorter, stored } = sorterOf(2);
  for (let at = 0; at < 1000; at++) sorter.add({ path: '/busy', group: 'later', at });
  assert.deepEqual([...sorter.take()], [{ path: '/busy', group: 'later', at: 999 }]);
  assert.equal(stored.count, 0);
});

test('a cleared sorter forgets the items that it has put away', () => {
  const { sorter } = sorterOf(1);
  for (const path of ['/c', '/b', '/a']) sorter.add({ path });
  sorter.clear();
  sorter.add({ path: '/d' });
  assert.deepEqual([...sorter.take()], [{ path: '/d' }]);
});
