import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Renewed, type Source } from './renewed.ts';
import type { Period } from './status.ts';

const week = 7 * 86_400;

function seconds(from: number, to: number): Period {
  return { thisUpdateMs: from * 1000, nextUpdateMs: to * 1000 };
}

/** Downloads return the answers in order, and then fail. */
function setUp(...answers: (Period | Promise<Period>)[]) {
  const state = { second: 0, downloads: 0 };
  const renewed = new Renewed(
    () => Promise.resolve(answers[state.downloads++] ?? Promise.reject(new Error('unreachable'))),
    () => state.second * 1000,
  );
  const downloadsAt = async (second: number): Promise<number> => {
    state.second = second;
    await Promise.all([renewed.renewIfDue(), renewed.renewIfDue()]);
    return state.downloads;
  };
  return { state, renewed, downloadsAt };
}

test('a value is renewed after 30 s, and never replaced by an older one', async () => {
  const { renewed, downloadsAt } = setUp(seconds(0, week), seconds(5, week), seconds(1, 2 * week));
  assert.equal(await downloadsAt(0), 1);
  assert.equal(await downloadsAt(29), 1);
  assert.equal(await downloadsAt(30), 2);
  assert.equal(await downloadsAt(60), 3);
  assert.deepEqual(renewed.current, seconds(5, week));
});

test('a clock that is set back does not delay a renewal', async () => {
  const { downloadsAt } = setUp(seconds(0, week), seconds(0, week));
  await downloadsAt(3600);
  assert.equal(await downloadsAt(60), 2);
  assert.equal(await downloadsAt(61), 2);
});

test('after a failure, the old value counts until it expires, and attempts have pauses', async () => {
  const { renewed, downloadsAt } = setUp(seconds(0, week));
  await downloadsAt(0);
  await downloadsAt(30);
  assert.deepEqual([renewed.current, renewed.failure], [seconds(0, week), 'unreachable']);
  assert.equal(await downloadsAt(39), 2);
  assert.equal(await downloadsAt(40), 3);
  assert.equal(await downloadsAt(2 * week), 4);
  assert.equal(await downloadsAt(2 * week + 1), 4);
  assert.equal(renewed.current, null);
});

test('a value is current from 15 minutes before its period to 15 minutes after it', async () => {
  const { state, renewed } = setUp(seconds(1000, 2000));
  await renewed.prepare();
  const isCurrentAt = (second: number): boolean => {
    state.second = second;
    return renewed.current !== null;
  };
  assert.deepEqual([99, 100, 2900, 2901].map(isCurrentAt), [false, true, true, false]);
});

test('prepare() does not wait for a download while there is a recent value', async () => {
  const { state, renewed } = setUp(seconds(0, week), new Promise(() => {}));
  await renewed.prepare();
  state.second = 44;
  await renewed.prepare();
  assert.deepEqual([renewed.current, state.downloads], [seconds(0, week), 2]);
});

test('prepare() waits for the download after 45 s without one', async () => {
  const { state, renewed } = setUp(seconds(0, week), nextTurn(seconds(5, week)));
  await renewed.prepare();
  state.second = 45;
  await renewed.prepare();
  assert.deepEqual(renewed.current, seconds(5, week));
});

test('a current answer waits briefly for a responder only while that is known to be silent', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const source: Source = { silence: null };
  let nowMs = 0;
  let download = () => Promise.resolve(seconds(0, week));
  const create = () =>
    new Renewed(
      () => download(),
      () => nowMs,
      source,
    );
  const [first, second, probed, late] = [create(), create(), create(), create()];
  for (const renewed of [first, second, probed, late]) await renewed.prepare();
  const timeOut = () => {
    nowMs += 5000;
    return Promise.reject(new Error('no answer in time'));
  };
  const waitsLong = async (renewed: Renewed<Period>): Promise<boolean> => {
    download = () => new Promise(() => {});
    const prepared = renewed.prepare().then(() => false);
    t.mock.timers.tick(500);
    return Promise.race([prepared, nextTurn(true)]);
  };
  nowMs = 100_000;
  assert.equal(await waitsLong(late), true);
  download = timeOut;
  await first.prepare();
  assert.equal(await waitsLong(second), false);
  assert.equal(await waitsLong(create()), true);
  nowMs = 145_000;
  assert.equal(await waitsLong(probed), true);
  download = timeOut;
  await source.silence?.retry();
  assert.equal(await waitsLong(probed), false);
  nowMs = 160_000;
  download = () => Promise.resolve(seconds(5, week));
  await source.silence?.retry();
  assert.equal(await waitsLong(probed), true);
});
