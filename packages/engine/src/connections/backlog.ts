import { JuteReader, OpCode } from '@meerkat/protocol';
import { fairServiceLimits } from '../base/limits.ts';
import { defaultThresholds, type Thresholds } from '../base/thresholds.ts';
import { frameLengthBytes, requestHeaderBytes } from './client-request.ts';

/**
 * The bytes that were read from a waiting connection and are not decoded yet.
 *
 * They can take longer than a session timeout to run, and kazoo drops a connection whose ping is
 * late, even while other answers arrive. So a backlog is searched for a ping from time
 * to time, and may then grow up to a limit.
 */
export class Backlog {
  bytes: Uint8Array = new Uint8Array(0);
  /** Whether the connection may be read, so that its next ping arrives. */
  mayGrow = false;
  readonly #intervalMs: number;
  readonly #owner: BacklogOwner;
  readonly #bytesMax: number;

  constructor(owner: BacklogOwner, nowMs: number, limits: Thresholds = defaultThresholds) {
    this.#owner = owner;
    this.#bytesMax = limits.backlogBytesMax;
    this.#intervalMs = owner.sessionTimeoutMs / fairServiceLimits.pingSearchesPerTimeout;
    // Short reads, such as TLS records, make a series of backlogs. They share one schedule.
    if (nowMs > owner.pingSearchMs + this.#intervalMs)
      owner.pingSearchMs = nowMs + this.#intervalMs;
  }

  /** Adds a copy of the bytes. */
  append(added: Uint8Array): void {
    const kept = this.bytes;
    const length = kept.length + added.length;
    if (kept.byteOffset + length <= kept.buffer.byteLength) {
      this.bytes = new Uint8Array(kept.buffer, kept.byteOffset, length);
    } else {
      // With room to grow, or many short reads would each copy all earlier ones.
      this.bytes = new Uint8Array(kept.length + length).subarray(0, length);
      this.bytes.set(kept);
    }
    this.bytes.set(added, kept.length);
    if (length >= this.#bytesMax) this.mayGrow = false;
  }

  /**
   * Removes the first ping, if a search is due. The backlog must begin with a frame.
   *
   * @returns the ping without its length, or null
   */
  takePing(nowMs: number): Uint8Array | null {
    if (nowMs < this.#owner.pingSearchMs) return null;
    this.#owner.pingSearchMs = nowMs + this.#intervalMs;
    const { bytes } = this;
    this.mayGrow = bytes.length < this.#bytesMax;
    const at = findPing(bytes);
    if (at === -1) return null;
    const ping = bytes.slice(at + frameLengthBytes, at + pingBytes);
    this.bytes = bytes.copyWithin(at, at + pingBytes).subarray(0, -pingBytes);
    return ping;
  }
}

/** The fields of `ClientConnection` that its backlog uses. */
interface BacklogOwner {
  readonly sessionTimeoutMs: number;
  pingSearchMs: number;
}

const pingBytes = frameLengthBytes + requestHeaderBytes;

/** Returns the offset of the first ping, or -1. Stops at a frame without a header. */
function findPing(bytes: Uint8Array): number {
  const reader = new JuteReader();
  for (let at = 0; at + pingBytes <= bytes.length; ) {
    const length = reader.reset(bytes, at, at + pingBytes).readInt();
    if (length < requestHeaderBytes) break;
    reader.readInt();
    if (length === requestHeaderBytes && reader.readInt() === OpCode.ping) return at;
    at += frameLengthBytes + length;
  }
  return -1;
}
