import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { serverLimits } from '../../base/limits.ts';
import { plainAddress } from '../../base/socket-addresses.ts';

/**
 * Owns a socket to another server until the engine gets it, and lets TLS and SASL be written as
 * sequences of steps. One step waits at a time. It is rejected after `abort`, or when it needs
 * bytes that cannot arrive any more. Those that arrived before the peer closed can still be read.
 */
export class PeerHandshake {
  /** The peer's IP address. */
  readonly address: string;
  #socket: Socket;
  #received: Buffer = Buffer.alloc(0);
  /** Why no more bytes arrive; null while they can. */
  #endReason: string | null = null;
  #abortReason: string | null = null;
  #isCancelled = false;
  #isSilenceAllowed = false;
  #wake: () => void = () => {};

  constructor(socket: Socket) {
    this.address = plainAddress(socket.remoteAddress ?? '');
    this.#socket = socket;
    this.#attach(socket);
  }

  /** The given socket, or the TLS socket above it. */
  get socket(): Socket {
    return this.#socket;
  }

  /** Whether another part of this server has closed the socket, because it is not needed. */
  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  /** The bytes that have arrived and were not read yet. */
  get unreadBytes(): Uint8Array {
    return this.#received;
  }

  /** Waits for the next byte and leaves it unread. Returns null if the peer closes instead. */
  async peek(): Promise<number | null> {
    await this.#until(() => this.#received.length > 0 || this.#endReason !== null);
    return this.#received[0] ?? null;
  }

  /** As `peek`, but also returns null at the deadline. */
  async peekUntilDeadline(): Promise<number | null> {
    this.#isSilenceAllowed = true;
    await this.#until(
      () => this.#received.length > 0 || this.#endReason !== null || !this.#isSilenceAllowed,
    );
    this.#isSilenceAllowed = false;
    return this.#received[0] ?? null;
  }

  /** Reads exactly `length` bytes, at most `peerTokenBytesMax`. */
  async read(length: number): Promise<Uint8Array> {
    await this.#untilReceived(() => this.#received.length >= length);
    return this.#take(length);
  }

  /** Puts bytes back before the unread ones. */
  unread(bytes: Uint8Array): void {
    this.#received = Buffer.concat([bytes, this.#received]);
  }

  write(bytes: Uint8Array): void {
    if (this.#socket.writable) this.#socket.write(bytes);
  }

  /** Waits for other work, but not beyond `abort`. */
  async wait<Result>(work: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
      this.#wake();
    };
    work.then(settle, settle);
    await this.#until(() => isSettled);
    return await work;
  }

  /**
   * Runs a TLS handshake. Later steps read and write through TLS.
   *
   * @param wrap creates the TLS socket, given the bytes that were read already
   * @param onSecure called at the end of the handshake, while the socket is certainly open
   */
  async startTls<Result>(
    wrap: (socket: Socket, received: Uint8Array) => TLSSocket,
    onSecure: (socket: TLSSocket) => Promise<Result>,
  ): Promise<Result> {
    if (this.#socket.destroyed) throw new Error(this.#endReason ?? closedText);
    const plain = this.release();
    const socket = wrap(plain.socket, plain.received);
    this.#attach(socket);
    let isSecure = false;
    const result = new Promise<Result>((resolve) => {
      socket.once('secure', () => {
        isSecure = true;
        resolve(onSecure(socket));
        this.#wake();
      });
    });
    await this.#untilReceived(() => isSecure, 'the TLS handshake failed: ');
    return await this.wait(result);
  }

  /** Stops reading, and returns the paused socket with its unread bytes. */
  release(): { readonly socket: Socket; readonly received: Uint8Array } {
    const received = this.#take(this.#received.length);
    return { socket: this.#socket.off('data', this.#onData).pause(), received };
  }

  /** Destroys the socket and rejects the current step. */
  abort(reason: string): void {
    this.#abortReason ??= reason;
    this.#socket.destroy();
    this.#wake();
  }

  /** See `PendingPeer`. */
  onDeadline(): void {
    if (!this.#isSilenceAllowed) return this.abort('it has not authenticated in time');
    this.#isSilenceAllowed = false;
    this.#wake();
  }

  #attach(socket: Socket): void {
    this.#socket = socket;
    const onEnd = (reason: string): void => {
      this.#endReason ??= reason;
      this.#wake();
    };
    socket.on('data', this.#onData);
    socket.on('error', (error: NodeJS.ErrnoException) => onEnd(error.code ?? error.message));
    socket.on('end', () => onEnd(closedText));
    socket.on('close', () => {
      this.#isCancelled ||= this.#endReason === null && this.#abortReason === null;
      onEnd(closedText);
    });
  }

  readonly #onData = (bytes: Buffer): void => {
    this.#received = Buffer.concat([this.#received, bytes]);
    if (this.#received.length >= serverLimits.peerTokenBytesMax) this.#socket.pause();
    this.#wake();
  };

  #take(length: number): Uint8Array {
    const bytes = this.#received.subarray(0, length);
    this.#received = this.#received.subarray(length);
    if (this.#received.length < serverLimits.peerTokenBytesMax) this.#socket.resume();
    return bytes;
  }

  async #untilReceived(isDone: () => boolean, errorPrefix = ''): Promise<void> {
    await this.#until(() => isDone() || this.#endReason !== null);
    if (!isDone()) throw new Error(`${errorPrefix}${this.#endReason}`);
  }

  async #until(isDone: () => boolean): Promise<void> {
    while (this.#abortReason === null) {
      if (isDone()) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    throw new Error(this.#abortReason);
  }
}

const closedText = 'it has closed the connection; its log may have the reason';
