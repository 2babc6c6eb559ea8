import type { HostPort, Stream, StreamHandler, Transport } from '@meerkat/client';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';

/**
 * One connection to the replica of this process. It has the visitor's address and certificate;
 * over TCP every visitor would be `ip:127.0.0.1`. It is never opened again.
 */
export class ThreadTransport implements Transport {
  readonly #main: MainThread;
  readonly #visitor: Visitor | null;
  readonly #loss = new AbortController();

  /** @param visitor null for the server itself */
  constructor(main: MainThread, visitor: Visitor | null) {
    this.#main = main;
    this.#visitor = visitor;
  }

  /** Aborted when the connection has ended. The reason is an `ApiError` if it was refused. */
  get lost(): AbortSignal {
    return this.#loss.signal;
  }

  dial(_server: HostPort, handler: StreamHandler): Stream {
    const main = this.#main;
    const id = ++lastId;
    let isOpen = true;
    const end = (cause: Error | null): void => {
      if (!isOpen) return;
      isOpen = false;
      stopListening();
      handler.onClosed(cause);
      this.#loss.abort(cause ?? undefined);
    };
    const stopListening = main.on('connectionBytes', (notice) => {
      if (notice.id !== id) return;
      if (notice.bytes === null) end(null);
      else handler.onBytes(notice.bytes);
    });
    const opened = this.#open(id).then(() => isOpen && handler.onOpen(), end);
    return {
      unsentBytes: 0,
      write(bytes) {
        // A message would carry the whole buffer behind a view.
        main.tell('writeConnection', id, new Uint8Array(bytes));
        return true;
      },
      close: () => {
        isOpen = false;
        stopListening();
        void opened.then(() => {
          main.tell('closeConnection', id);
          this.#loss.abort();
        });
      },
    };
  }

  async #open(id: number): Promise<void> {
    this.lost.throwIfAborted();
    await this.#main.ask('openConnection', id, this.#visitor);
  }
}

let lastId = 0;
