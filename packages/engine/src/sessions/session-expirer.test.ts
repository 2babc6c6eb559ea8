import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SessionExpirer } from './session-expirer.ts';
import { SessionTable } from './session-table.ts';

const tickMs = 2000;
const beatMs = 200;
const startMs = 1_000_000;

/** A server with one session, whose beats the test controls. */
class PausingServer {
  readonly table: SessionTable = new SessionTable(tickMs);
  readonly timeoutMs: number;
  nowMs = startMs;
  hasEnded = false;
  readonly #expirer = new SessionExpirer(this.table, beatMs, () => {
    this.hasEnded = true;
  });

  constructor(timeoutMs: number) {
    this.timeoutMs = timeoutMs;
    this.#expirer.start(startMs);
    this.table.create(timeoutMs, startMs);
  }

  /** Runs the next beat after `gapMs`. */
  beatAfter(gapMs: number): void {
    this.nowMs += gapMs;
    this.#expirer.beat(this.nowMs);
  }

  /** Receives a message of the client. */
  hear(): void {
    for (const session of this.table.all()) {
      this.table.expiry.touch(session, this.nowMs, this.timeoutMs);
    }
  }
}

const timeouts = fc.integer({ min: 2 * tickMs, max: 20 * tickMs });
/** Random patterns of intervals between beats: regular, late, and pauses up to a minute. */
const patterns = fc.array(
  fc.oneof(
    fc.constant(beatMs),
    fc.integer({ min: beatMs, max: 3 * beatMs }),
    fc.integer({ min: beatMs, max: 60_000 }),
  ),
  { minLength: 1, maxLength: 50 },
);

test('a silent session ends within its timeout, a tick and the pauses of the server', async () => {
  await fc.assert(
    fc.property(timeouts, patterns, (timeoutMs, pattern) => {
      const server = new PausingServer(timeoutMs);
      let pausedMs = 0;
      let pauses = 0;
      for (let beats = 0; !server.hasEnded; beats++) {
        assert.ok(server.nowMs - startMs - pausedMs < timeoutMs + tickMs, 'it ends in time');
        const gapMs = pattern[beats % pattern.length] as number;
        pausedMs += gapMs - beatMs;
        if (gapMs > tickMs / 2) pauses++;
        server.beatAfter(gapMs);
      }
      assert.ok(server.nowMs - startMs >= timeoutMs, 'it has its whole time');
      assert.ok(pauses <= (2 * timeoutMs) / tickMs + 3, 'no pattern of pauses keeps it alive');
    }),
  );
});

test('a client that pings keeps its session, however the server pauses', async () => {
  await fc.assert(
    fc.property(timeouts, patterns, (timeoutMs, pattern) => {
      const server = new PausingServer(timeoutMs);
      const pingMs = timeoutMs / 3;
      for (let i = 0; i < 500; i++) {
        const before = Math.floor((server.nowMs - startMs) / pingMs);
        // After a pause timers fire first, then the data in the socket buffers is read.
        server.beatAfter(pattern[i % pattern.length] as number);
        if (Math.floor((server.nowMs - startMs) / pingMs) > before) server.hear();
        assert.ok(!server.hasEnded);
      }
    }),
  );
});

test('a message right after a pause does not extend a session by the pause', () => {
  const server = new PausingServer(4000);
  server.nowMs += 3_600_000;
  server.hear();
  const heardMs = server.nowMs;
  while (!server.hasEnded) server.beatAfter(beatMs);
  assert.ok(server.nowMs - heardMs <= 4000 + tickMs);
});

test('a session of a dead client ends although the server pauses for 0.4 s every 2 s', () => {
  const server = new PausingServer(4000);
  for (let i = 1; !server.hasEnded; i++) server.beatAfter(i % 9 === 0 ? 450 : beatMs);
  assert.ok(server.nowMs - startMs <= 7000);
});

test('many sessions expire in small groups, which grow when the beats are late', () => {
  const table = new SessionTable(tickMs);
  const expired = new Set<unknown>();
  const expirer = new SessionExpirer(table, beatMs, (session) => expired.add(session));
  expirer.start(startMs);
  for (let i = 0; i < 100; i++) table.create(2 * tickMs, startMs);
  let nowMs = startMs;
  const countAfter = (gapMs: number): number => {
    const before = expired.size;
    nowMs += gapMs;
    expirer.beat(nowMs);
    return expired.size - before;
  };
  while (expired.size === 0) countAfter(beatMs);
  assert.equal(expired.size, 8);
  assert.deepEqual([1, 4, 50, 50, 50, 50].map(countAfter), [8, 16, 25, 25, 18, 0]);
});

test('a session that is heard while others of its bucket expire stays open', () => {
  const table = new SessionTable(tickMs);
  table.expiry.start(startMs, Number.POSITIVE_INFINITY);
  const [first, second, third] = [1, 2, 3].map(() => table.create(2 * tickMs, startMs));
  const nowMs = startMs + 3 * tickMs;
  assert.equal(table.expiry.takeExpired(nowMs), first);
  table.expiry.touch(second ?? assert.fail(), nowMs, 2 * tickMs);
  assert.equal(table.expiry.takeExpired(nowMs), third);
  assert.equal(table.expiry.takeExpired(nowMs), null);
  assert.equal(table.expiry.takeExpired(nowMs + 3 * tickMs), second);
});

test('no session expires while its leader stops, and a silent one does afterwards', () => {
  const server = new PausingServer(2 * tickMs);
  for (let ms = 0; ms < 50_000; ms += beatMs) {
    server.table.crowd.onStopping(server.nowMs);
    server.beatAfter(beatMs);
  }
  assert.ok(!server.hasEnded);
  for (let ms = 0; ms < 4 * tickMs; ms += beatMs) server.beatAfter(beatMs);
  assert.ok(server.hasEnded);
});
