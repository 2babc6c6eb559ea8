import assert from 'node:assert/strict';
import test from 'node:test';
import { Renewed } from './renewed.ts';
import type { Period } from './status.ts';

const hourMs = 3_600_000;

function hours(from: number, to: number): Period {
  return { thisUpdateMs: from * hourMs, nextUpdateMs: to * hourMs };
}

/** Downloads return the answers in order, and then fail. */
function setUp(...answers: (Period | Promise<Period>)[]) {
  const state = { hour: 0, downloads: 0 };
  const renewed = new Renewed(
    () => Promise.resolve(answers[state.downloads++] ?? Promise.reject(new Error('unreachable'))),
    () => state.hour * hourMs,
  );
  const downloadsAt = async (hour: number): Promise<number> => {
    state.hour = hour;
    await Promise.all([renewed.renewIfDue(), renewed.renewIfDue()]);
    return state.downloads;
  };
  return { state, renewed, downloadsAt };
}

test('a value is renewed at half of its lifetime, and never replaced by an older one', async () => {
  const { renewed, downloadsAt } = setUp(hours(0, 10), hours(5, 15), hours(1, 99));
  assert.equal(await downloadsAt(0), 1);
  assert.equal(await downloadsAt(4.9), 1);
  assert.equal(await downloadsAt(5), 2);
  assert.equal(await downloadsAt(10), 3);
  assert.deepEqual(renewed.current, hours(5, 15));
});

test('after a failure, the old value counts until it expires, and attempts have pauses', async () => {
  const { renewed, downloadsAt } = setUp(hours(0, 10));
  await downloadsAt(0);
  await downloadsAt(6);
  assert.deepEqual([renewed.current, renewed.failure], [hours(0, 10), 'unreachable']);
  assert.equal(await downloadsAt(11), 3);
  assert.equal(await downloadsAt(11.001), 3);
  assert.equal(renewed.current, null);
});

test('prepare() does not wait for a download while there is a current value', async () => {
  const { state, renewed } = setUp(hours(0, 10), new Promise(() => {}));
  await renewed.prepare();
  state.hour = 6;
  await renewed.prepare();
  assert.deepEqual([renewed.current, state.downloads], [hours(0, 10), 2]);
});
