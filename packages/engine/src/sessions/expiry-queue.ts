import { assert } from '@meerkat/protocol';
import { RunningTime } from './running-time.ts';
import type { Session } from './session.ts';

/**
 * Decides when sessions expire. Deadlines are rounded up to the next tick, so that a whole bucket
 * expires at once, and a touch within the same bucket costs one comparison (`ExpiryQueue.java`).
 *
 * Deadlines are in running time, so that pauses of the server do not count as silence of its
 * clients. A silent session expires when the server has run for the session's timeout plus at most
 * one tick. In real time, the pauses in between are added, each counted once for all sessions.
 */
export class ExpiryQueue {
  readonly #tickMs: number;
  readonly #buckets = new Map<number, Set<Session>>();
  readonly #time = new RunningTime();
  #nextMs = 0;
  /** The position in the bucket of `#nextMs`. A new iterator would pass all removed sessions. */
  #due: Iterator<Session, undefined> | undefined;

  /** @param tickMs width of a bucket: `tickTime` */
  constructor(tickMs: number) {
    assert(tickMs > 0, 'a tick has a positive length', tickMs);
    this.#tickMs = tickMs;
  }

  /**
   * Starts without any deadlines, and counts pauses from now on.
   *
   * @param beatMs interval of `takeExpired`, ms. Anything longer than two intervals, or than half a
   *   tick if that is more, is a pause. A client that pings is heard in time in any case, because
   *   no timeout is much shorter than two ticks
   */
  start(nowMs: number, beatMs: number): void {
    for (const bucket of this.#buckets.values()) for (const session of bucket) session.bucketMs = 0;
    this.#buckets.clear();
    this.#due = undefined;
    this.#time.start(nowMs, Math.max(2 * beatMs, this.#tickMs / 2));
    this.#nextMs = this.#roundUp(nowMs);
  }

  /** Stops the running time from `nowMs` on, or lets it run again. */
  setStopped(isStopped: boolean, nowMs: number): void {
    this.#time.withinStep(nowMs);
    this.#time.isStopped = isStopped;
  }

  /** Extends a session to `timeoutMs` after `nowMs`. Never shortens it. */
  touch(session: Session, nowMs: number, timeoutMs: number): void {
    const dueMs = this.#time.withinStep(nowMs) + timeoutMs;
    if (dueMs < session.bucketMs) return;
    const bucketMs = this.#roundUp(dueMs);
    this.remove(session);
    let bucket = this.#buckets.get(bucketMs);
    if (bucket === undefined) {
      bucket = new Set();
      this.#buckets.set(bucketMs, bucket);
    }
    bucket.add(session);
    session.bucketMs = bucketMs;
  }

  /** Removes a session that has ended or is closing. */
  remove(session: Session): void {
    const bucket = this.#buckets.get(session.bucketMs);
    if (bucket !== undefined) {
      bucket.delete(session);
      if (bucket.size === 0) this.#buckets.delete(session.bucketMs);
    }
    session.bucketMs = 0;
  }

  /**
   * Removes and returns one expired session; null when there is none. Call it until it returns
   * null, but handle a limited number per turn.
   */
  takeExpired(nowMs: number): Session | null {
    const untilMs = this.#time.at(nowMs);
    while (this.#nextMs <= untilMs) {
      this.#due ??= this.#buckets.get(this.#nextMs)?.values();
      const session = this.#due?.next().value;
      if (session !== undefined) {
        this.remove(session);
        return session;
      }
      this.#due = undefined;
      // An emptied bucket is deleted, and a touch may have begun another one for the same time.
      if (!this.#buckets.has(this.#nextMs)) this.#nextMs += this.#tickMs;
    }
    return null;
  }

  /** Returns the buckets by monotonic time, assuming no further pauses, for `dump`. */
  buckets(): [number, readonly Session[]][] {
    const { pausedMs } = this.#time;
    const sorted = [...this.#buckets].sort((a, b) => a[0] - b[0]);
    return sorted.map(([ms, bucket]) => [ms + pausedMs, [...bucket]]);
  }

  #roundUp(ms: number): number {
    return (Math.floor(ms / this.#tickMs) + 1) * this.#tickMs;
  }
}
