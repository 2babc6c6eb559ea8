import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextPoll } from 'node:timers/promises';
import { acceptMs, Turn } from './turn.ts';

function start() {
  const calls: string[] = [];
  const turn = new Turn(() => calls.push('end'));
  turn.request(() => calls.push('waiting'));
  turn.scheduleEnd();
  return { turn, calls };
}

test('a turn handles its input before the requests that have waited', async () => {
  const { calls } = start();
  await nextPoll();
  assert.deepEqual(calls, ['end', 'waiting']);
});

test('a turn that has accepted a connection polls again before it ends', async () => {
  const { turn, calls } = start();
  turn.onAccepted(() => false);
  await nextPoll();
  assert.deepEqual(calls, []);
  await nextPoll();
  assert.deepEqual(calls, ['end', 'waiting']);
});

/** Returns the number of connections that a turn takes from a flood. */
async function acceptFlood(t: TestContext, acceptsPerMs: number) {
  const { turn, calls } = start();
  let polls = 0;
  t.mock.method(performance, 'now', () => polls / acceptsPerMs);
  for (; calls.length === 0; polls++) {
    turn.onAccepted(() => false);
    await nextPoll();
  }
  return polls;
}

test('a flood of connections does not keep a turn from ending', async (t) => {
  assert.equal(await acceptFlood(t, 20), 20 * acceptMs + 1);
});

test('slow polls end the accepts of a turn in time for the other members', async (t) => {
  assert.equal(await acceptFlood(t, 0.1), acceptMs / 10 + 1);
});

test('each turn admits connections before its end, until none is left', async () => {
  const { turn, calls } = start();
  let left = 2;
  turn.onAccepted(() => calls.push('admit') > 0 && --left > 0);
  for (let i = 0; i < 5; i++) await nextPoll();
  assert.deepEqual(calls, ['admit', 'end', 'waiting', 'admit']);
});

test('a member that has lost its leader spends no further time on new connections', async () => {
  const calls: (string | number)[] = [];
  let isServing = true;
  const turn = new Turn(
    () => calls.push('end'),
    () => isServing,
  );
  turn.scheduleEnd();
  await nextPoll();
  isServing = false;
  turn.scheduleEnd();
  turn.onAccepted((durationMs) => calls.push(durationMs) < 0);
  await nextPoll();
  assert.deepEqual(calls, ['end', 0, 'end']);
});

test('a member that starts empties the queue of the kernel, but admits only one', async () => {
  const calls: (string | number)[] = [];
  const turn = new Turn(
    () => calls.push('end'),
    () => false,
  );
  turn.scheduleEnd();
  turn.onAccepted((durationMs) => calls.push(durationMs) < 0);
  await nextPoll();
  assert.deepEqual(calls, []);
  await nextPoll();
  assert.deepEqual(calls, [0, 'end']);
});
