import assert from 'node:assert/strict';
import test from 'node:test';
import type { Clock, TimerListener } from '@meerkat/engine';
import { DeadlineQueue } from './deadline-queue.ts';

/** A clock that only `advance` moves. */
class TestClock {
  nowMs = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  #listener: TimerListener | null = null;

  get clock(): Clock {
    return this as unknown as Clock;
  }
  monotonicMs(): number {
    return this.nowMs;
  }
  startTimer(delayMs: number, listener: TimerListener): number {
    this.#dueMs = this.nowMs + delayMs;
    this.#listener = listener;
    return 1;
  }
  cancelTimer(): void {
    this.#listener = null;
  }

  /** Advances the time in steps of `stepMs`, after each of which the timer can fire. */
  advance(ms: number, stepMs = 1): void {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += stepMs;
      const listener = this.#listener;
      if (listener === null || this.nowMs < this.#dueMs) continue;
      this.#listener = null;
      listener.onTimer(0);
    }
  }
}

test('items expire in order after the same time, unless they are removed', () => {
  const clock = new TestClock();
  const due: string[] = [];
  const queue = new DeadlineQueue<string>(clock.clock, 1000, (item) => due.push(item));
  queue.add('a');
  clock.advance(400);
  queue.add('b');
  queue.add('c');
  queue.remove('b');
  clock.advance(600);
  assert.deepEqual(due, ['a']);
  clock.advance(400);
  assert.deepEqual(due, ['a', 'c']);
});

test('after a pause of the process, items get more time', () => {
  const clock = new TestClock();
  const due: string[] = [];
  const queue = new DeadlineQueue<string>(clock.clock, 1000, (item) => due.push(item));
  queue.add('in time');
  queue.add('silent');
  clock.advance(60_000, 60_000);
  assert.deepEqual(due, []);
  queue.remove('in time');
  clock.advance(300);
  assert.deepEqual(due, ['silent']);
  // Items also expire when every timer is late.
  queue.add('another');
  clock.advance(10_000, 2000);
  assert.deepEqual(due, ['silent', 'another']);
});
