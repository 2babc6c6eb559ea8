import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Queue } from './queue.ts';

test('a queue behaves like an array for any sequence of push and shift', async () => {
  await fc.assert(
    fc.property(fc.array(fc.option(fc.integer(), { nil: null })), (steps) => {
      const queue = new Queue<number>();
      const model: number[] = [];
      for (const step of steps) {
        if (step === null) assert.equal(queue.shift(), model.shift());
        else {
          queue.push(step);
          model.push(step);
        }
        assert.equal(queue.first, model[0]);
        assert.equal(queue.length, model.length);
      }
    }),
  );
});

test('a queue keeps no removed items and loses none of the others', () => {
  const queue = new Queue<number>();
  let taken = 0;
  for (let i = 0; i < 10_000; i++) {
    queue.push(i);
    if (i % 3 > 0) assert.equal(queue.shift(), taken++);
  }
  while (queue.length > 0) assert.equal(queue.shift(), taken++);
  assert.equal(taken, 10_000);
  assert.equal(queue.shift(), undefined);
});
