import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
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
  readonly #write: (bytes: Buffer) => void;
  readonly #heldBytesMax: number;
  /** All are full but the last one, which has `#freeBytes` left. */
  readonly #chunks: Buffer[] = [];
  #freeBytes = 0;
  /** Number of writes that were left to the socket since it was last idle. */
  #waitingWrites = 0;
  #end: (() => void) | null = null;

  /**
   * @param write passes bytes to the socket, which may keep them
   * @param heldBytesMax about how much the socket may hold; default: any number of dense bytes
   */
  constructor(socket: Socket, write: (bytes: Buffer) => void, heldBytesMax: number = Infinity) {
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
      if (isIdle || bytes.length === 0 || (isDense && fits)) return false;
      this.#awaitSocket();
    }
    for (let at = 0; at < bytes.length; ) {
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

  /** Passes the oldest bytes to the socket, about `bytesMax` of them. */
  #flush(bytesMax: number): void {
    for (let left = bytesMax; left > 0 && this.length > 0; ) {
      const bytes = (this.#chunks.shift() as Buffer).subarray(0, this.length);
      left -= bytes.length;
      this.length -= bytes.length;
      if (this.length === 0) this.#freeBytes = 0;
      if (this.#socket.writable) this.#write(bytes);
    }
  }

  #addChunk(neededBytes: number): void {
    this.#freeBytes = Math.min(Math.max(this.length, neededBytes, chunkBytesMin), chunkBytesMax);
    this.#chunks.push(Buffer.allocUnsafeSlow(this.#freeBytes));
  }

  /** The callback of an empty write follows those of all earlier writes. */
  #awaitSocket(): void {
    if (!this.#socket.writable) return;
    this.#socket.write(noBytes, () => {
      this.#flush(this.#socket.writable ? Math.min(flushBytes, this.#heldBytesMax) : Infinity);
      if (this.length > 0) this.#awaitSocket();
      else if (this.#end !== null) this.#end();
      // Node reports a drain only after a write that it has buffered itself.
      else if (this.#socket.writable && !this.#socket.writableNeedDrain) this.#socket.emit('drain');
    });
  }
}

const { socketWritesMax, chunkBytesMin, chunkBytesMax, flushBytes } = serverLimits.sendQueue;
const noBytes = Buffer.alloc(0);
