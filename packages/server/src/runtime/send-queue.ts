import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { releaseChunk, suitsChunk, takeChunk } from '../base/chunks.ts';
import { serverLimits } from '../base/limits.ts';

/**
 * Collects the bytes for a socket whose peer reads slowly, so that they take about as much memory
 * as their length. Node would keep each write with its objects and its whole buffer, which is 900
 * bytes for a watch event of 53, and the limits count only the length.
 */
export class SendQueue {
  /** Number of bytes that the socket does not have yet. */
  length = 0;
  readonly #socket: Socket;
  readonly #write: (bytes: Buffer) => unknown;
  readonly #heldBytesMax: number;
  /** All are full but the last one, which has `#freeBytes` left. */
  readonly #chunks: Buffer[] = [];
  #freeBytes = 0;
  /** Number of writes that were left to the socket since it was last idle. */
  #waitingWrites = 0;
  #end: (() => void) | null = null;

  /**
   * @param write passes bytes to the socket, which may keep them unless this returns true
   * @param heldBytesMax about how much the socket may hold; default: any number of dense bytes
   */
  constructor(socket: Socket, write: (bytes: Buffer) => unknown, heldBytesMax: number = Infinity) {
    this.#heldBytesMax = heldBytesMax;
    this.#socket = socket;
    this.#write = write;
  }

  /** Adds a copy of the bytes. Returns false if the caller has to write them itself. */
  take(bytes: Buffer): boolean {
    if (this.length === 0) {
      const isIdle = this.#socket.writableLength === 0;
      this.#waitingWrites = isIdle ? 0 : this.#waitingWrites + 1;
      // TLS counts each write as unsent until the next turn, so a few are no sign of a slow peer.
      const isDense = bytes.buffer.byteLength <= Math.max(4 * bytes.length, chunkBytesMin);
      const fits =
        this.#waitingWrites <= socketWritesMax &&
        this.#socket.writableLength + bytes.length <= this.#heldBytesMax;
      // A copy into a chunk is cheaper for the caller than a new buffer.
      const isCopied = this.#isBounded && suitsChunk(bytes.length);
      if (isIdle || bytes.length === 0 || (isDense && fits && !isCopied)) return false;
      this.#awaitSocket();
    }
    for (let at = 0; at < bytes.length;) {
      if (this.#freeBytes === 0) this.#addChunk(bytes.length - at);
      const last = this.#chunks.at(-1) as Buffer;
      const copied = bytes.copy(last, last.length - this.#freeBytes, at);
      at += copied;
      this.#freeBytes -= copied;
      this.length += copied;
    }
    return true;
  }

  /** Calls `end` when the socket has got all bytes. Add none afterwards. */
  finish(end: () => void): void {
    if (this.length === 0 || !this.#socket.writable) end();
    else this.#end = end;
  }

  get #isBounded(): boolean {
    return this.#heldBytesMax !== Infinity;
  }

  /**
   * Passes the oldest bytes to the socket, about `bytesMax` of them. A bounded socket gets none
   * while it is busy, because it would keep their chunk.
   */
  #flush(bytesMax: number): void {
    for (let left = bytesMax; left > 0 && this.length > 0;) {
      const chunk = this.#chunks.shift() as Buffer;
      const bytes = chunk.subarray(0, this.length);
      left -= bytes.length;
      this.length -= bytes.length;
      if (this.length === 0) this.#freeBytes = 0;
      if (!this.#socket.writable) continue;
      if (this.#write(bytes) === true) releaseChunk(chunk);
      if (this.#isBounded && this.#socket.writable && this.#socket.writableLength > 0) return;
    }
  }

  #addChunk(neededBytes: number): void {
    const length = Math.min(Math.max(this.length, neededBytes, chunkBytesMin), chunkBytesMax);
    const chunk = suitsChunk(length) ? takeChunk() : Buffer.allocUnsafeSlow(length);
    this.#freeBytes = chunk.length;
    this.#chunks.push(chunk);
  }

  /** The callback of an empty write follows those of all earlier writes. */
  #awaitSocket(): void {
    if (!this.#socket.writable) return;
    this.#socket.write(noBytes, () => {
      this.#flush(this.#socket.writable ? Math.min(flushBytes, this.#heldBytesMax) : Infinity);
      if (this.length > 0) this.#awaitSocket();
      else if (this.#end !== null) this.#end();
      else if (this.#socket.writable && this.#socket.writableLength > 0)
        this.#socket.write(noBytes, this.#reportDrain);
      else this.#reportDrain();
    });
  }

  /** Node reports a drain only after a write that has reached its high-water mark. */
  readonly #reportDrain = (): void => {
    if (this.#socket.writable && !this.#socket.writableNeedDrain) this.#socket.emit('drain');
  };
}

const { socketWritesMax, chunkBytesMin, chunkBytesMax, flushBytes } = serverLimits.sendQueue;
const noBytes = Buffer.alloc(0);
