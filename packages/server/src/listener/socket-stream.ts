import type { Socket } from 'node:net';
import type { Id } from '@meerkat/protocol';
import type { ClientStream, StreamReceiver } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { resetSocket } from '../runtime/reset-socket.ts';
import { SendQueue } from '../runtime/send-queue.ts';
import { startReading, usesStaticBuffer } from '../runtime/static-buffer-socket.ts';
import { writeAtOnce } from '../runtime/write-at-once.ts';

/** A stream over a socket of this thread. */
export class SocketStream implements ClientStream {
  readonly secure: boolean = false;
  readonly identities: readonly Id[] = noIdentities;
  readonly #socket: Socket;
  /** Null until a write has found the socket busy. */
  #queue: SendQueue | null = null;

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  get unsentBytes(): number {
    return this.#socket.writableLength + (this.#queue?.length ?? 0);
  }

  get isFull(): boolean {
    const { writable, writableNeedDrain, writableHighWaterMark } = this.#socket;
    return writableNeedDrain || !writable || (this.#queue?.length ?? 0) >= writableHighWaterMark;
  }

  get idleSocket(): Socket | null {
    const socket = this.#socket;
    const isIdle = socket.readable && socket.writable && this.unsentBytes === 0;
    return isIdle && !this.secure && usesStaticBuffer(socket) ? socket : null;
  }

  start(receiver: StreamReceiver): void {
    startReading(this.#socket, receiver);
  }

  /**
   * Node counts a write as unsent until the kernel has all of it. So the socket gets a long reply
   * in pieces, and `unsentBytes` shows that a slow client reads.
   */
  send(bytes: Buffer): boolean {
    if (bytes.length <= pieceBytes) return this.#sendPiece(bytes);
    let isReusable = true;
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      if (!this.#sendPiece(bytes.subarray(at, at + pieceBytes))) isReusable = false;
    }
    return isReusable;
  }

  #sendPiece(bytes: Buffer): boolean {
    const socket = this.#socket;
    if (socket.destroyed) return true;
    if (socket.writableLength > 0)
      this.#queue ??= new SendQueue(socket, (each) => this.write(each), pieceBytes);
    return this.#queue?.take(bytes) === true || this.write(bytes);
  }

  /** Like `send`, for the bytes whose turn has come. */
  protected write(bytes: Buffer): boolean {
    const socket = this.#socket;
    const at = writeAtOnce(socket, bytes, 0, bytes.length);
    if (at === bytes.length) return true;
    socket.write(at === 0 ? bytes : bytes.subarray(at));
    // Node writes immediately and buffers only the bytes that the kernel does not accept.
    return socket.writableLength === 0;
  }

  setReading(reading: boolean): void {
    if (reading) this.#socket.resume();
    else this.#socket.pause();
  }

  close(): void {
    if (this.#queue === null) this.#socket.destroySoon();
    else this.#queue.finish(() => this.#socket.destroySoon());
  }

  destroy(): void {
    const socket = this.#socket;
    if (socket.writable && socket.writableLength > 0) resetSocket(socket);
    else socket.destroy();
  }
}

const pieceBytes = serverLimits.sendQueue.clientPieceBytes;
const noIdentities: readonly Id[] = [];
