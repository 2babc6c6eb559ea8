// Many sessions that write at a steady rate, and record what they notice of an election.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../tests/support/until.ts';
import { RawSession } from './raw-session.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

export const writerCount = 1000;
/** Time between two writes of a session, ms. The sessions take turns, so no pause is missed. */
export const writeIntervalMs = 500;
/** Java's client waits for a random time up to this before each attempt to reconnect, ms. */
const reconnectMsMax = 1000;
const sessionTimeoutMs = 30_000;
const value = new Uint8Array(100);

/** A session with at most one pending write, which it repeats after a reconnect. */
class Writer {
  wasDisconnected = false;
  /** The longest time from a write to its reply, ms. */
  longestMs = 0;
  /** When the last answered write was begun. */
  answeredFromMs = 0;
  /** @type {string | null} */
  failure = null;
  #session;
  #path;
  /** @type {number | null} */
  #pendingSinceMs = null;
  #isConnected = false;
  #isClosed = false;

  /**
   * @param {ServerProcess} member the first one that it connects to
   * @param {string} path
   */
  constructor(member, path) {
    this.member = member;
    this.#path = path;
    this.#session = new RawSession(member.port, sessionTimeoutMs);
  }

  /** @param {readonly ServerProcess[]} members those that it may reconnect to */
  async open(members) {
    await this.#session.connect();
    await this.#session.createEphemeral(this.#path);
    void this.#stayConnected(members);
  }

  write() {
    if (this.#pendingSinceMs !== null) return;
    this.#pendingSinceMs = performance.now();
    if (this.#isConnected) void this.#send(this.#pendingSinceMs);
  }

  async close() {
    this.#isClosed = true;
    if (!this.#isConnected) return this.#session.cut();
    this.#session.close();
    await this.#session.closed();
  }

  /** @param {number} sinceMs */
  async #send(sinceMs) {
    const code = await this.#session.setData(this.#path, value);
    if (code !== 0) this.failure = `a write has failed with the code ${code}`;
    this.longestMs = Math.max(this.longestMs, performance.now() - sinceMs);
    this.answeredFromMs = sinceMs;
    this.#pendingSinceMs = null;
  }

  /** @param {readonly ServerProcess[]} members */
  async #stayConnected(members) {
    while (!this.#isClosed) {
      this.#isConnected = true;
      if (this.#pendingSinceMs !== null) void this.#send(this.#pendingSinceMs);
      await this.#session.closed();
      this.#isConnected = false;
      this.wasDisconnected = true;
      this.#session.cut();
      await this.#reconnect(members);
    }
  }

  /** @param {readonly ServerProcess[]} members */
  async #reconnect(members) {
    for (let next = Math.floor(Math.random() * members.length); ; next++) {
      await delay(Math.random() * reconnectMsMax);
      if (this.#isClosed) return;
      try {
        await this.#session.connect(members[next % members.length]?.port);
        if (this.#session.hasExpired) this.failure = 'a session has expired';
        return;
      } catch {
        // The member is down, or has no leader yet.
      }
    }
  }
}

/**
 * Lets sessions on all members write before, during and after `disturb`.
 * @param {readonly ServerProcess[]} members
 * @param {number} warmUpSeconds of writes before `disturb`. A member may just have started.
 * @param {() => Promise<unknown>} disturb
 * @returns {Promise<{ disconnected: number, longestMs: number }>} of the sessions whose member
 * still runs
 */
export async function writeThrough(members, warmUpSeconds, disturb) {
  const writers = Array.from(
    { length: writerCount },
    (_, i) => new Writer(/** @type {ServerProcess} */ (members[i % members.length]), `/w-${i}`),
  );
  // More connections at once would overflow the backlog of Java's listening socket.
  for (let i = 0; i < writerCount; i += 100) {
    await Promise.all(writers.slice(i, i + 100).map((writer) => writer.open(members)));
  }
  const startMs = performance.now();
  let turn = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) * writerCount) / writeIntervalMs;
    for (; turn < due; turn++) writers[turn % writerCount]?.write();
  }, 1);
  try {
    await delay(warmUpSeconds * 1000);
    await untilAllHaveWritten(writers);
    for (const writer of writers) writer.longestMs = 0;
    await disturb();
    await untilAllHaveWritten(writers);
    const counted = writers.filter(({ member }) => member.isRunning);
    return {
      disconnected: counted.filter(({ wasDisconnected }) => wasDisconnected).length,
      longestMs: Math.max(...counted.map(({ longestMs }) => longestMs)),
    };
  } finally {
    clearInterval(timer);
    await Promise.all(writers.map((writer) => writer.close()));
  }
}

/**
 * Waits until each session has the reply to a write that it begins from now on.
 * @param {Writer[]} writers
 */
function untilAllHaveWritten(writers) {
  const nowMs = performance.now();
  return until('all sessions write', () =>
    writers.every(({ failure, answeredFromMs }) => {
      if (failure !== null) throw new Error(`Cannot measure: ${failure}`);
      return answeredFromMs > nowMs;
    }),
  );
}
