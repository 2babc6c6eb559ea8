import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoopClock } from './loop-clock.ts';
import { ManualClock } from './manual-clock.ts';

function newLoop(quotaMs = 100) {
  const shared = new ManualClock();
  const loop = new LoopClock(shared, { socketsPerPoll: 2, quotaMs });
  const events: string[] = [];
  let workedMs = 0;
  loop.meter = () => workedMs;
  const work = (ms: number): void => {
    workedMs += ms;
  };
  const note = (text: string) => () => void events.push(text);
  return { shared, loop, events, work, note };
}

test('sockets that keep the poll full delay timers and the end of the turn for 48 polls', () => {
  const { shared, loop, events, work, note } = newLoop();
  const read = (socket: number): void =>
    loop.onInput(socket, () => {
      events.push('read');
      work(1);
      read(socket);
    });
  for (const socket of [1, 2, 3]) read(socket);
  loop.atTurnEnd(note('end'));
  loop.startTimer(1, { onTimer: note('timer') }, 0);
  shared.advance(200);
  assert.deepEqual([events.indexOf('end'), events.indexOf('timer')], [96, 97]);
});

test('a poll accepts one connection, and the turn ends after 65 of them at the latest', () => {
  const { shared, loop, events, note } = newLoop();
  for (let i = 0; i < 70; i++) loop.onConnection(1, note('accept'));
  loop.atTurnEnd(note('end'));
  shared.runToEnd();
  assert.deepEqual([events.indexOf('end'), events.length], [65, 71]);
});

test('work shows on the clock within its callback, and a quota spreads it over periods', () => {
  const { shared, loop, work } = newLoop(10);
  const times: number[] = [];
  const read = (): void => {
    work(6);
    times.push(Math.floor(loop.monotonicMs() - 1000));
  };
  for (const socket of [1, 2, 3]) loop.onInput(socket, read);
  shared.runToEnd();
  assert.deepEqual(times, [6, 12, 106]);
});

test('timers that are held back run afterwards, unless they are cancelled meanwhile', () => {
  const { shared, loop, events, note } = newLoop();
  loop.holdTimers(100);
  loop.startTimer(1, { onTimer: note('timer') }, 0);
  const handle = loop.startTimer(1, { onTimer: note('cancelled') }, 0);
  shared.advance(50);
  loop.cancelTimer(handle);
  loop.onInput(1, note('read'));
  shared.runToEnd();
  assert.deepEqual(events, ['read', 'timer']);
});
