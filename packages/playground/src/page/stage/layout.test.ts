import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Layout, layOut } from './layout.ts';

const spaces = [
  { width: 360, height: 700 },
  { width: 480, height: 300 },
  { width: 720, height: 520 },
  { width: 2000, height: 1200 },
];

test('no card covers another one or leaves the picture', () => {
  const names = (prefix: string, length: number) => Array.from({ length }, (_, at) => prefix + at);
  for (const space of spaces)
    for (let members = 1; members <= 10; members++)
      for (let clients = 0; clients <= 9; clients++) {
        const layout = layOut(names('zk', members), names('client', clients), space);
        assert.equal(layout.boxes.size, members + clients);
        assert.deepEqual(misplaced(layout), [], `${members} + ${clients} in ${space.width} px`);
      }
});

function misplaced({ boxes, width, height }: Layout): string[] {
  return [...boxes].flatMap(([name, a]) => {
    const isInside =
      Math.abs(2 * a.x - width) + a.width <= width &&
      Math.abs(2 * a.y - height) + a.height <= height;
    const isCovered = [...boxes.values()].some(
      (b) =>
        b !== a &&
        2 * Math.abs(a.x - b.x) < a.width + b.width &&
        2 * Math.abs(a.y - b.y) < a.height + b.height,
    );
    return isInside && !isCovered ? [] : name;
  });
}
