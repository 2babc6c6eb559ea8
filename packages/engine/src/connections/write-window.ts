import { fairServiceLimits, type Limits } from '../base/limits.ts';
import type { ClientConnection } from './client-connection.ts';

/**
 * Limits the pending writes of a member's clients to about as many bytes as the ensemble has
 * answered for them in the last `writeWindowMs`.
 *
 * The writes of all members pass the same disks and links in one order, so each one waits for all
 * that are pending. The window keeps that wait short however slow these are. It doubles with each
 * round trip while they keep up, as that of TCP does. A connection with less than its share is
 * never held.
 *
 * Where even a short write takes long, the period is twice its time, so that distance does not
 * look like a queue.
 */
export class WriteWindow {
  readonly #clock: { readonly nowMs: number };
  readonly #bytesMin: number;
  #pendingBytes = 0;
  /** Size of the writes that were answered since `#sinceMs`, and in the period before. */
  #answeredBytes = 0;
  #earlierBytes = 0;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #periodMs: number = writeWindowMs;
  /** The latency of the last write that had nearly none beside it. */
  #idleMs = Infinity;

  constructor(limits: Limits, clock: { readonly nowMs: number }) {
    this.#bytesMin = limits.writeWindowBytesMin;
    this.#clock = clock;
  }

  add(connection: ClientConnection, bytes: number): void {
    connection.pendingBytes += bytes;
    this.#pendingBytes += bytes;
  }

  /**
   * Removes one of `count` pending writes of a connection, with their average size. One that has
   * taken longer counts for less, because a slow link delivers the commits of many at once.
   */
  remove(connection: ClientConnection, count: number, latencyMs: number): void {
    if (this.#pendingBytes < this.#bytesMin / writeShares && latencyMs < Infinity) {
      // One such write may have waited behind a flood that has just ended.
      const periodMs = 2 * Math.min(latencyMs, this.#idleMs);
      this.#periodMs = Math.min(Math.max(periodMs, writeWindowMs), writeWindowMsMax);
      this.#idleMs = latencyMs;
    }
    const bytes = Math.floor(connection.pendingBytes / count);
    connection.pendingBytes -= bytes;
    this.#pendingBytes -= bytes;
    this.#answeredBytes +=
      latencyMs > this.#periodMs ? bytes * (this.#periodMs / latencyMs) : bytes;
  }

  /** Whether a connection has used its share, with the request that arrives, and has to wait. */
  isFullFor({ pendingBytes, unfinishedBytes }: ClientConnection): boolean {
    const excessBytes = this.#pendingBytes - this.#bytesMin;
    if (excessBytes <= 0 || pendingBytes + unfinishedBytes < this.#bytesMin / writeShares) {
      return false;
    }
    const { nowMs } = this.#clock;
    if (nowMs >= this.#sinceMs + this.#periodMs) {
      this.#earlierBytes = nowMs < this.#sinceMs + 2 * this.#periodMs ? this.#answeredBytes : 0;
      this.#answeredBytes = 0;
      this.#sinceMs = nowMs;
    }
    return excessBytes > Math.max(this.#answeredBytes, this.#earlierBytes);
  }
}

const { writeShares, writeWindowMs, writeWindowMsMax } = fairServiceLimits;
