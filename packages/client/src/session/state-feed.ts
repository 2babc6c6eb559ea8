import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import type { Dispatcher } from '../base/listeners.ts';
import { type ConnectionState, isFinal } from '../base/states.ts';

/** The current state of a client, and its listeners and iterators. */
export class StateFeed {
  readonly #dispatcher: Dispatcher;
  readonly #lagMax: number;
  readonly #listeners = new Set<(state: ConnectionState) => void>();
  #current: ConnectionState = { status: 'connecting' };

  constructor(dispatcher: Dispatcher, lagMax: number) {
    this.#dispatcher = dispatcher;
    this.#lagMax = lagMax;
  }

  get current(): ConnectionState {
    return this.#current;
  }

  /** Sets the current state and notifies the listeners. */
  change(state: ConnectionState): void {
    this.#current = state;
    this.#dispatcher.dispatch(this.#listeners, state);
  }

  /** Calls `listener` with each later state, until the returned function is called. */
  listen(listener: (state: ConnectionState) => void): () => void {
    // The wrapper makes each registration independent, also of the same function.
    const own = (state: ConnectionState): void => listener(state);
    this.#listeners.add(own);
    return () => void this.#listeners.delete(own);
  }

  /**
   * Yields the current state and each later one; ends after a final state or when the signal
   * aborts.
   */
  async *iterate(signal?: AbortSignal): AsyncGenerator<ConnectionState, void, undefined> {
    const queued: ConnectionState[] = [this.#current];
    let wake: () => void = () => {};
    const onAbort = (): void => wake();
    const unsubscribe = this.listen((state) => {
      if (queued.length >= this.#lagMax) queued.shift();
      queued.push(state);
      wake();
    });
    addAbortListener(signal, onAbort);
    try {
      while (signal?.aborted !== true) {
        const state = queued.shift();
        if (state === undefined) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
          continue;
        }
        yield state;
        if (isFinal(state)) return;
      }
    } finally {
      unsubscribe();
      removeAbortListener(signal, onAbort);
    }
  }
}
