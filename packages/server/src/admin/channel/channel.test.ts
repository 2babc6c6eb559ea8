import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '../base/api-error.ts';
import type { Sliced, SlicedParts } from '../base/query-types.ts';
import type { HealthState } from '../base/shared-health.ts';
import { MainThread } from './main-thread.ts';
import { QueryRunner } from './query-runner.ts';

interface TestQueries {
  /** Each step takes 1 ms. */
  work(steps: number): Sliced<number>;
  block(ms: number): number;
  count(): SlicedParts<number>;
  fail(isExpected: boolean): Promise<void>;
}

/** Both ends in one thread, with a virtual clock. */
function connect(state: HealthState = 'leader') {
  const trace: string[] = [];
  let nowMs = 0;
  const answers: TestQueries = {
    *work(steps) {
      for (let step = 0; step < steps; step++) {
        nowMs++;
        trace.push(`step of ${steps}`);
        yield;
      }
      return steps;
    },
    block: (ms) => (nowMs += ms),
    *count() {
      try {
        for (;;) yield trace.push('part');
      } finally {
        trace.push('end');
      }
    },
    async fail(isExpected) {
      if (!isExpected) throw new Error('a secret');
      throw new ApiError('NONODE', 'Gone.', 'Create it.', { details: { path: '/a' } });
    },
  };
  const runner = new QueryRunner<TestQueries>(answers, {
    send: (message) => main.onMessage(structuredClone(message)),
    nowMs: () => nowMs,
    schedule(run, delayMs) {
      if (delayMs > 0) trace.push(delayMs === 1 ? 'rest' : `rest of ${delayMs} ms`);
      queueMicrotask(run);
    },
    onError: (error) => trace.push(String(error)),
  });
  const main: MainThread<TestQueries> = new MainThread((sent) => runner.onMessage(sent), { state });
  return { main, runner, trace };
}

test('queries take turns, and rest after 2 ms of work', async () => {
  const { main, trace } = connect();
  assert.deepEqual(await Promise.all([main.ask('work', 3), main.ask('work', 1)]), [3, 1]);
  assert.deepEqual(trace, ['step of 3', 'step of 1', 'rest', 'step of 3', 'step of 3', 'rest']);
});

test('a step that exceeds its slice is followed by a longer rest', async () => {
  const { main, trace } = connect();
  await Promise.all([40, 5000, 1].map((ms) => main.ask('block', ms)));
  assert.deepEqual(trace, ['rest of 39 ms', 'rest of 100 ms']);
});

test('8 queries run and 64 wait; a further one is refused', async () => {
  const { main } = connect();
  const admitted = Array.from({ length: 72 }, () => main.ask('work', 1));
  await assert.rejects(main.ask('work', 1), { status: 429 });
  await Promise.all(admitted);
  assert.equal(await main.ask('work', 1), 1);
});

test('parts are created as they are consumed, and end with their reader or thread', async () => {
  const { main, runner, trace } = connect();
  for await (const part of main.parts('count')) if (part === 2) break;
  assert.deepEqual(trace.splice(0), ['part', 'part', 'end']);
  await main.parts('count').next();
  runner.close();
  assert.deepEqual(trace, ['part', 'end']);
});

test('slow readers of long answers keep out only other long answers', async () => {
  const { main } = connect();
  for (let i = 0; i < 32; i++) {
    const parts = main.parts('count');
    await Promise.all([parts.next(), parts.next()]);
  }
  const late = main.parts('count');
  assert.equal((await late.next()).done, false);
  await assert.rejects(late.next(), { status: 429 });
});

test('an expected error keeps its fields, and the text of another is only logged', async () => {
  const { main, trace } = connect();
  await assert.rejects(main.ask('fail', true), { status: 404, details: { path: '/a' } });
  await assert.rejects(main.ask('fail', false), { status: 500, message: /internal error/ });
  assert.deepEqual(trace, ['Error: a secret']);
});

test('no query waits for the recovery', async () => {
  await assert.rejects(connect('recovering').main.ask('work', 1), { status: 503 });
});
