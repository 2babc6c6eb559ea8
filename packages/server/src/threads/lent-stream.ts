import type { Socket } from 'node:net';
import type { Id } from '@meerkat/protocol';
import type { ClientStream, StreamReceiver } from '../base/client-stream.ts';
import { SocketStream } from '../listener/socket-stream.ts';
import type { Lender, RemoteStream } from './remote-stream.ts';

/**
 * Stands in for a plain stream while an I/O thread has a second descriptor of its socket. The
 * first one stays open, but only one of the two threads reads and writes at any time.
 *
 * | State | Reads come from | Writes go to |
 * |---|---|---|
 * | `lent` | the thread | the thread |
 * | `recalled` | the thread | a queue, until the thread has answered |
 * | `released` | the bytes that the thread has read before | the socket |
 * | `ended` | the socket | the socket |
 */
export class LentStream implements ClientStream, StreamReceiver, Lender {
  readonly secure = false;
  readonly identities: readonly Id[] = [];
  readonly #socket: Socket;
  readonly #local: ClientStream;
  readonly #remote: RemoteStream;
  readonly #onEnded: () => void;
  #receiver: StreamReceiver | null = null;
  #state: 'lent' | 'recalled' | 'released' | 'ended' = 'lent';
  #output: ClientStream;
  /** Bounded by the sender, because it counts as unsent. */
  readonly #queue: Buffer[] = [];
  #queuedBytes = 0;
  /** Bytes that precede the queue. The remote stream still counts them as unsent. */
  readonly #returned: Buffer[] = [];
  #closing: 'close' | 'destroy' | null = null;
  #isReading: boolean;
  #isInChannel = true;

  /**
   * @param socket the `idleSocket` of a stream. It still reports its close to its own receiver.
   * @param onEnded called once, when that stream has to be used again instead of this one
   */
  constructor(socket: Socket, remote: RemoteStream, onEnded: () => void) {
    this.#socket = socket;
    this.#local = new SocketStream(socket);
    this.#isReading = !socket.isPaused();
    this.#remote = remote;
    remote.lender = this;
    this.#output = remote;
    this.#onEnded = onEnded;
  }

  get unsentBytes(): number {
    return this.#output.unsentBytes + this.#queuedBytes;
  }

  get isFull(): boolean {
    return this.#output.isFull || this.#state === 'recalled';
  }

  start(receiver: StreamReceiver): void {
    this.#receiver = receiver;
    this.#socket.pause().on('close', this.#end);
    this.#remote.start(this);
    this.#remote.setReading(this.#isReading);
  }

  send(bytes: Buffer): boolean {
    if (this.#closing !== null) return true;
    if (this.#state !== 'recalled') return this.#output.send(bytes);
    this.#queue.push(Buffer.from(bytes));
    this.#queuedBytes += bytes.length;
    return true;
  }

  setReading(reading: boolean): void {
    this.#isReading = reading;
    this.#remote.setReading(reading);
  }

  close(): void {
    this.#closing ??= 'close';
    this.#applyClosing();
  }

  destroy(): void {
    this.#closing = 'destroy';
    this.#queue.length = 0;
    this.#queuedBytes = 0;
    this.#applyClosing();
  }

  /** Asks the thread for the socket. The loan continues if the thread has unsent bytes for it. */
  recall(): void {
    if (this.#closing === null) this.#recall();
  }

  onMissing(): void {
    this.#recall();
  }

  onReturned(bytes: Buffer): void {
    this.#returned.push(bytes);
  }

  onBytes(bytes: Uint8Array, end: number): void {
    if (this.#state !== 'ended') this.#receiver?.onBytes(bytes, end);
  }

  onDrain(): void {
    if (!this.isFull) this.#receiver?.onDrain();
  }

  onStuck(isStuck: boolean): void {
    this.#receiver?.onStuck?.(isStuck);
  }

  /** All bytes from the thread are delivered. */
  onEnd(): void {
    if (this.#state === 'ended') return;
    if (this.#state !== 'released') return this.close();
    // If the client has closed its half, the socket reports that again.
    this.#local.setReading(this.#isReading);
    this.#end();
  }

  onClose(): void {
    // Unlike `destroy`, this reaches the client even if a stuck thread keeps its descriptor.
    if (this.#isInChannel) this.#socket.end();
    else this.#local.close();
  }

  /** The `SocketChannel` no longer needs the socket, so it may be closed. */
  onChannelDone(): void {
    this.#isInChannel = false;
    if (this.#socket.writableEnded) this.#local.close();
  }

  readonly #end = (): void => {
    this.#state = 'ended';
    this.#socket.off('close', this.#end);
    this.#onEnded();
  };

  #recall(): void {
    if (this.#state !== 'lent' || this.#closing === 'destroy') return;
    this.#state = 'recalled';
    this.#remote.recall((isReleased) => {
      this.#state = isReleased ? 'released' : 'lent';
      if (isReleased) this.#output = this.#local;
      this.#queuedBytes = 0;
      for (const bytes of this.#returned.splice(0)) this.#output.send(bytes);
      for (const bytes of this.#queue.splice(0)) this.#output.send(bytes);
      this.#applyClosing();
      this.onDrain();
    });
  }

  #applyClosing(): void {
    if (this.#closing !== null && this.#state !== 'recalled') this.#output[this.#closing]();
  }
}
