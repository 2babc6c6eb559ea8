import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../../base/limits.ts';
import {
  breakMs,
  HandshakeSteps,
  longTurnMs,
  type SteppedHandshake,
  stepsPerStartMax,
} from './handshake-steps.ts';

/** Handshakes that never end. The first letter of a name is the address. */
function setUp({ costMs = 0, busyTurns = (): number => 0 } = {}) {
  const clock = new ManualClock();
  const handshakes = new HandshakeSteps(clock, { stepsMax: 8, sliceMs: 2, busyTurns });
  const started: string[] = [];
  const stepped: string[] = [];
  const named = (name: string): SteppedHandshake => {
    let calls = started;
    const step = (): void => {
      calls.push(name);
      calls = stepped;
      clock.advance(costMs);
    };
    return { address: name.charAt(0), step };
  };
  return { clock, handshakes, started, stepped, named };
}

test('a turn ends with its slice, and addresses take turns', async () => {
  const { handshakes, started, named } = setUp({ costMs: 2 });
  for (const name of ['a1', 'a2', 'a3', 'b1', 'c1', 'b2']) handshakes.add(named(name), false);
  for (let turns = 1; turns <= 6; turns++) {
    await nextTurn();
    assert.equal(started.length, turns);
  }
  assert.deepEqual(started, ['a1', 'b1', 'c1', 'a2', 'b2', 'a3']);
});

test('a turn runs eight quick steps, or one slow one', async () => {
  for (const [costMs, steps] of [
    [0, 8],
    [2, 1],
  ] as const) {
    const { handshakes, started, stepped, named } = setUp({ costMs });
    const all = Array.from({ length: 20 }, () => named('a'));
    for (const handshake of all) handshakes.add(handshake, true);
    while (started.length < all.length) await nextTurn();
    for (const handshake of all) handshakes.onReady(handshake);
    await nextTurn();
    assert.equal(stepped.length, steps);
  }
});

test('peers that always have another byte cannot keep a new handshake out', async () => {
  const { handshakes, started, stepped, named } = setUp({ costMs: 2 });
  const all = Array.from({ length: 20 }, () => named('a'));
  for (const handshake of all) handshakes.add(handshake, true);
  while (started.length < all.length) await nextTurn();
  for (const handshake of all) handshakes.onReady(handshake);
  handshakes.add(named('b'), true);
  assert.deepEqual([handshakes.size, handshakes.unstartedCount], [21, 1]);
  while (!started.includes('b')) await nextTurn();
  assert.deepEqual([stepped.length, handshakes.unstartedCount], [stepsPerStartMax, 0]);
});

test('peers that send their first messages late take no room, and delay no start for long', async () => {
  const { handshakes, started, named } = setUp({ costMs: 2 });
  for (let count = 0; count < 20; count++) handshakes.add(named('a'), false);
  assert.equal(handshakes.unstartedCount, 0);
  handshakes.add(named('b'), true);
  while (started.length < 21) await nextTurn();
  assert.equal(started.indexOf('b'), stepsPerStartMax);
});

test('handshakes get half of the time of a busy server, and all of an idle one', async () => {
  let busyTurns = 0;
  const { clock, handshakes, started, named } = setUp({ costMs: 2, busyTurns: () => busyTurns });
  for (let count = 0; count < 30; count++) handshakes.add(named('a'), true);
  for (const endMs = clock.monotonicMs() + 80; clock.monotonicMs() < endMs; clock.advance(1)) {
    busyTurns += 1;
    await nextTurn();
  }
  assert.equal(started.length, 20);
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  assert.equal(started.length, 30);
});

test('after a very long step, all handshakes take a break', async () => {
  const { clock, handshakes, started, named } = setUp({ costMs: longTurnMs });
  for (const name of ['a', 'b']) handshakes.add(named(name), false);
  for (let turn = 0; turn < 5; turn++) await nextTurn();
  assert.deepEqual(started, ['a']);
  clock.advance(breakMs);
  assert.deepEqual(started, ['a', 'b']);
});

test('handshakes beyond the limit are refused, and removed ones never start', async () => {
  const { clock, handshakes, started, named } = setUp();
  const all = Array.from({ length: serverLimits.tlsHandshakesMax }, () => named('a'));
  assert.ok(all.every((handshake) => handshakes.add(handshake, true)));
  assert.equal(handshakes.add(named('b'), true), false);
  for (const handshake of all) handshakes.remove(handshake);
  await nextTurn();
  assert.deepEqual([started, handshakes.size, clock.pendingCount], [[], 0, 0]);
});
