import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from './base/limits.ts';
import { GradualStop } from './gradual-stop.ts';

const { underWayMin, moveMsMax, durationMsMax, answerMsMax, stepMs } = serverLimits.gradualStop;

interface Others {
  /** The time in which they admit one client, ms. */
  readonly admitMs: number;
  /** The time that each move takes beyond the pause of its client and the queue, ms. */
  readonly delayMs?: number;
  readonly seesMoves?: boolean;
  /** Until when each client has a pending write, ms. */
  readonly writesUntilMs?: number;
  readonly timeoutMs?: number;
  /** Whether the sessions end as soon as their connections are closed. */
  readonly sessionsEnd?: boolean;
}

/** Stops a member whose clients pause for half a second, and then queue at the others. */
function stop(count: number, others: Others) {
  const { admitMs, seesMoves = true, writesUntilMs = 0, timeoutMs = 10_000, sessionsEnd } = others;
  const clock = new ManualClock();
  const startMs = clock.monotonicMs();
  const now = (): number => clock.monotonicMs() - startMs;
  const movedMs = new Map<number, number>();
  const result = { tookMs: -1, longestMoveMs: 0, firstClosedMs: -1, closed: [] as number[] };
  let busyUntilMs = 0;
  const member = {
    seesMoves: () => seesMoves,
    stopReading: () => {},
    hasPendingWrites: () => now() < writesUntilMs,
    close: (client: number) => {
      if (result.closed.push(client) === 1) result.firstClosedMs = now();
      busyUntilMs = Math.max(busyUntilMs, now() + 500) + admitMs;
      movedMs.set(client, busyUntilMs + (others.delayMs ?? 0));
      result.longestMoveMs = Math.max(result.longestMoveMs, busyUntilMs - now());
    },
    hasMoved: (client: number) => (movedMs.get(client) ?? Infinity) <= now(),
    hasEnded: (client: number) => sessionsEnd === true && movedMs.has(client),
    timeoutMsOf: () => timeoutMs,
    onStep: (isLast: boolean) => {
      if (isLast) result.tookMs = now();
    },
  };
  new GradualStop(clock, member, [...Array(count).keys()]).onTimer();
  clock.advance(2 * durationMsMax);
  return result;
}

test('a member with few clients stops at once, and so does one that sees no moves', () => {
  for (const { tookMs, closed } of [
    stop(serverLimits.gradualStop.lastClientsMax, { admitMs: 1 }),
    stop(5000, { admitMs: 1, seesMoves: false }),
  ]) {
    assert.deepEqual([tookMs, closed], [0, []]);
  }
});

test('clients move as fast as the others admit them, and none waits for long', () => {
  for (const [count, admitMs] of [
    [1500, 15],
    [10_000, 2],
  ] as const) {
    const { tookMs, longestMoveMs, closed } = stop(count, { admitMs });
    assert.ok(tookMs < count * admitMs + 3000, `${tookMs} ms`);
    assert.ok(longestMoveMs < 2500, `${longestMoveMs} ms`);
    assert.ok((count - closed.length) * admitMs < 1500, 'few are left to the stop itself');
    assert.ok(closed.slice(0, underWayMin).every((client) => client < underWayMin));
  }
});

test('members that have room, but are slow to answer, get all clients in time', () => {
  const { tookMs, closed } = stop(7000, { admitMs: 10, delayMs: 1000 });
  assert.ok(tookMs < durationMsMax, `${tookMs} ms`);
  assert.ok(7000 - closed.length <= serverLimits.gradualStop.lastClientsMax);
});

test('slow members get no more clients than they answer within an attempt of Java', () => {
  for (const timeoutMs of [10_000, 18_000, 40_000]) {
    const { longestMoveMs } = stop(7000, { admitMs: 30, timeoutMs });
    assert.ok(longestMoveMs < timeoutMs / 4, `${longestMoveMs} of ${timeoutMs} ms`);
  }
});

test('clients with long sessions move faster to members that are slow to answer', () => {
  const tookMsWith = (timeoutMs: number) =>
    stop(7000, { admitMs: 10, delayMs: 1000, timeoutMs }).tookMs;
  assert.ok(tookMsWith(18_000) < tookMsWith(10_000) / 2);
});

test('a member stops if no client moves, and if all would take too long', () => {
  assert.equal(stop(5000, { admitMs: Infinity }).tookMs, moveMsMax);
  assert.equal(stop(50_000, { admitMs: 10 }).tookMs, durationMsMax);
});

test('if all members stop, each does so before the leader can expire its short sessions', () => {
  const { tookMs, closed } = stop(5000, { admitMs: Infinity, timeoutMs: 4000 });
  assert.deepEqual([tookMs, closed.length], [2000, Math.ceil(5000 / 150)]);
});

test('sessions that end do not count as moves', () => {
  assert.equal(stop(50_000, { admitMs: Infinity, sessionsEnd: true }).tookMs, moveMsMax);
});

test('a client gets the answers to its pending writes, for a limited time', () => {
  assert.equal(stop(500, { admitMs: 1, writesUntilMs: 1 }).firstClosedMs, stepMs);
  assert.equal(stop(500, { admitMs: 1, writesUntilMs: Infinity }).firstClosedMs, answerMsMax);
});
