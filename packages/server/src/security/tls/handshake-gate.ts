import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { StreamReceiver } from '../../base/client-stream.ts';
import { startReading } from '../../runtime/static-buffer-socket.ts';
import { writeAtOnce } from '../../runtime/write-at-once.ts';

/**
 * Stands between a socket and OpenSSL, and controls how many bytes of a handshake OpenSSL gets, and
 * when. Given the socket itself, Node would read and check a chain of 100 KB without any callback.
 */
export class HandshakeGate extends Duplex implements StreamReceiver {
  /** Number of bytes that OpenSSL has received during the handshake. */
  fedBytes = 0;
  readonly #socket: Socket;
  /** Null after the handshake. */
  #guard: GateGuard | null;
  readonly #bytesMax: number;
  /** Bytes that OpenSSL has not seen. The socket pauses while there are more than the limit. */
  #held: Buffer;
  #hasEnded: boolean;

  /**
   * @param received the bytes that were read from the socket before
   * @param bytesMax the limit for the handshake, including those bytes
   */
  constructor(socket: Socket, received: Uint8Array, bytesMax: number, guard: GateGuard) {
    super();
    this.#socket = socket;
    this.#guard = guard;
    this.#bytesMax = bytesMax;
    this.#held = Buffer.from(received);
    this.#hasEnded = socket.readableEnded;
    startReading(socket, this);
    socket.on('error', (error) => this.destroy(error));
    this.on('resume', () => this.#advance());
  }

  /** Lifts the limit at the end of the handshake. */
  open(): void {
    this.#guard = null;
  }

  /** Passes the waiting bytes to OpenSSL, which does all its work on them during the call. */
  feed(): void {
    // A paused stream would buffer the bytes, and the work would happen later.
    if (this.destroyed || this.isPaused()) return;
    // Requests may follow the handshake in the same read, so more bytes are no error yet.
    const allowed = this.#held.subarray(0, this.#bytesMax - this.fedBytes);
    this.#held = Buffer.from(this.#held.subarray(allowed.length));
    this.fedBytes += allowed.length;
    this.push(allowed);
    if (this.#guard !== null && this.#held.length > 0) this.#guard.onTooLong();
    else this.#advance();
  }

  onBytes(bytes: Uint8Array, end: number): void {
    if (this.#guard === null && this.#held.length === 0 && this.#isFlowing) {
      // OpenSSL copies the bytes during the call.
      this.emit('data', bytes.subarray(0, end));
      return;
    }
    const received = Buffer.from(bytes.subarray(0, end));
    this.#held = this.#held.length === 0 ? received : Buffer.concat([this.#held, received]);
    this.#advance();
    if (this.#held.length > this.#bytesMax) this.#socket.pause();
  }

  onDrain(): void {}

  onEnd(): void {
    this.#hasEnded = true;
    this.#advance();
  }

  onClose(): void {
    this.destroy();
  }

  /**
   * Skips the queues of both streams while they are empty. Node's TLS socket, the only writer,
   * defers its reaction to `done` itself.
   */
  override write(chunk: Buffer, done?: unknown, afterEncoding?: unknown): boolean {
    const isDirect = this.#guard === null && this.writable && this.writableLength === 0;
    if (!isDirect || typeof done !== 'function')
      return super.write(chunk, done as BufferEncoding, afterEncoding as () => void);
    const at = writeAtOnce(this.#socket, chunk, 0, chunk.length);
    if (at < chunk.length) return super.write(chunk.subarray(at), done as () => void);
    (done as () => void)();
    return true;
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error | null) => void): void {
    this.#socket.write(chunk, done);
  }

  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.#socket.cork();
    for (const entry of chunks)
      this.#socket.write(entry.chunk, entry === chunks.at(-1) ? done : undefined);
    this.#socket.uncork();
  }

  override _final(done: () => void): void {
    this.#socket.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }

  get #isFlowing(): boolean {
    return this.readableFlowing === true && this.readableLength === 0 && !this.destroyed;
  }

  #advance(): void {
    if (this.destroyed || this.isPaused()) return;
    const held = this.#held;
    if (held.length > 0 && this.#guard !== null) return this.#guard.onWaiting();
    this.#held = noBytes;
    if (held.length > 0) this.push(held);
    if (this.#hasEnded) this.push(null);
    else if (this.#socket.isPaused()) this.#socket.resume();
  }
}

/** Decides about the bytes of a handshake. */
export interface GateGuard {
  /** Bytes wait for a call of `feed`, now or later. May be repeated before that call. */
  onWaiting(): void;
  /** The handshake needs more bytes than it may have. */
  onTooLong(): void;
}

const noBytes = Buffer.alloc(0);
