import { JuteReader, OpCode } from '@meerkat/protocol';
import { fairServiceLimits } from '../base/limits.ts';
import { frameLengthBytes, requestHeaderBytes } from './client-request.ts';

/**
 * The bytes that were read from a waiting connection and are not decoded yet: `bytes[start, end)`.
 * A short buffer is kept, because each request of a busy server passes through here.
 *
 * They can take longer than a session timeout to run, and kazoo drops a connection whose ping is
 * late, even while other answers arrive. So a backlog is searched for a ping from time to time.
 */
export class Backlog {
  bytes: Uint8Array = noBytes;
  start = 0;
  end = 0;
  /** Monotonic time of the next search for a ping, ms. */
  #searchMs = Number.NEGATIVE_INFINITY;
  /** Whether it was empty at some time since the last search. */
  #wasEmpty = true;

  get length(): number {
    return this.end - this.start;
  }

  /** Adds a copy of `added[start, end)`. */
  append(added: Uint8Array, start: number, end: number): void {
    const length = this.length + end - start;
    if (this.start + length > this.bytes.length) {
      const kept = this.bytes.subarray(this.start, this.end);
      // With room to grow, or many short reads would each copy all earlier ones.
      this.bytes = new Uint8Array(Math.max(kept.length + length, bufferBytesMin));
      this.bytes.set(kept);
      this.start = 0;
      this.end = kept.length;
    }
    const { bytes } = this;
    if (end - start > bufferBytesMin) bytes.set(added.subarray(start, end), this.end);
    else for (let at = start, to = this.end; at < end;) bytes[to++] = added[at++] as number;
    this.end += end - start;
  }

  /** Removes the bytes before the offset `at`. */
  dropUpTo(at: number, keptBytesMax: number): void {
    this.start = at;
    if (at < this.end) return;
    this.start = this.end = 0;
    this.#wasEmpty = true;
    if (this.bytes.length > keptBytesMax) this.bytes = noBytes;
  }

  /**
   * Removes the first ping, if a search is due. The backlog must begin with a frame.
   *
   * @returns the ping without its length, or null
   */
  takePing(nowMs: number, sessionTimeoutMs: number): Uint8Array | null {
    if (nowMs < this.#searchMs) return null;
    const intervalMs = sessionTimeoutMs / fairServiceLimits.pingSearchesPerTimeout;
    // After a time without a backlog, a ping keeps its place for one interval.
    const hasWaited = nowMs <= this.#searchMs + intervalMs || !this.#wasEmpty;
    this.#searchMs = nowMs + intervalMs;
    this.#wasEmpty = false;
    if (!hasWaited) return null;
    const at = this.#findPing();
    if (at === -1) return null;
    const ping = this.bytes.slice(at + frameLengthBytes, at + pingBytes);
    this.bytes.copyWithin(at, at + pingBytes, this.end);
    this.end -= pingBytes;
    return ping;
  }

  /** Returns the offset of the first ping, or -1. Stops at a frame without a header. */
  #findPing(): number {
    for (let at = this.start; at + pingBytes <= this.end;) {
      if (isPing(this.bytes, at, at + pingBytes)) return at;
      const length = reader.reset(this.bytes, at, this.end).readInt();
      if (length < requestHeaderBytes) break;
      at += frameLengthBytes + length;
    }
    return -1;
  }
}

/** Whether `bytes[start, end)` is one frame with a ping. */
export function isPing(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start !== pingBytes) return false;
  if (reader.reset(bytes, start, end).readInt() !== requestHeaderBytes) return false;
  reader.readInt();
  return reader.readInt() === OpCode.ping;
}

const reader = new JuteReader();
const pingBytes = frameLengthBytes + requestHeaderBytes;
const noBytes = new Uint8Array(0);
/** Up to this length, a loop is also cheaper than creating a view. */
const bufferBytesMin = 128;
