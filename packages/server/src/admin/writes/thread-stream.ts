import type { Id } from '@meerkat/protocol';
import type { ClientStream, StreamReceiver } from '../../base/client-stream.ts';

/**
 * The connection of a client in the admin thread. It needs no limits of its own, because that
 * client waits for each reply before it sends another request.
 */
export class ThreadStream implements ClientStream {
  readonly secure: boolean;
  readonly identities: readonly Id[];
  readonly unsentBytes = 0;
  readonly #post: (bytes: Uint8Array | null) => void;
  readonly #unread: Uint8Array[] = [];
  #receiver: StreamReceiver | null = null;
  #isReading = true;
  #isClosed = false;

  /** @param post sends bytes to the admin thread, and null at the end */
  constructor(
    secure: boolean,
    identities: readonly Id[],
    post: (bytes: Uint8Array | null) => void,
  ) {
    this.secure = secure;
    this.identities = identities;
    this.#post = post;
  }

  get isFull(): boolean {
    return this.#isClosed;
  }

  start(receiver: StreamReceiver): void {
    this.#receiver = receiver;
  }

  /** Takes bytes from the admin thread. */
  receive(bytes: Uint8Array): void {
    this.#unread.push(bytes);
    // Outside of the query, which would catch a failed assertion of the engine.
    queueMicrotask(() => this.#deliver());
  }

  send(bytes: Buffer): boolean {
    // A message would carry the whole buffer behind a view.
    if (!this.#isClosed) this.#post(new Uint8Array(bytes));
    return true;
  }

  setReading(reading: boolean): void {
    this.#isReading = reading;
    if (reading) setImmediate(() => this.#deliver());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#post(null);
    queueMicrotask(() => this.#receiver?.onClose());
  }

  destroy(): void {
    this.close();
  }

  #deliver(): void {
    while (this.#isReading && !this.#isClosed) {
      const bytes = this.#unread.shift();
      if (bytes === undefined) return;
      this.#receiver?.onBytes(bytes, bytes.length);
    }
  }
}
