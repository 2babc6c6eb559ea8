import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Slots } from './slots.ts';

test('slots are given out in order, and an aborted wait takes none', async () => {
  const slots = new Slots(1);
  const events: string[] = [];
  const controllers = ['a', 'b', 'c', 'd'].map((name) => {
    const controller = new AbortController();
    slots.acquire(controller.signal).then(
      () => events.push(name),
      () => events.push(`no ${name}`),
    );
    return controller;
  });
  controllers[1]?.abort();
  await turn();
  assert.deepEqual(events, ['a', 'no b']);
  slots.release();
  await turn();
  assert.deepEqual(events, ['a', 'no b', 'c']);
});
