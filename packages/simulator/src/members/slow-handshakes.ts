import { AdmissionQueue, type WaitingClient } from '@meerkat/engine';
import type { ProcessClock } from '@meerkat/world';

/**
 * Stands in for the thread of a member that makes handshakes, one at a time. The connections wait
 * for it in the server's own `AdmissionQueue`.
 */
export class SlowHandshakes {
  readonly queue: AdmissionQueue<Waiting>;
  readonly #clock: ProcessClock;
  readonly #handshakeMs: () => number;
  readonly #endTurn: () => void;
  /** By stream. A connection whose handshake has begun is still here. */
  readonly #waiting = new Map<number, Waiting>();
  #isBusy = false;

  constructor(clock: ProcessClock, handshakeMs: () => number, endTurn: () => void) {
    this.#endTurn = endTurn;
    this.#clock = clock;
    this.#handshakeMs = handshakeMs;
    this.queue = new AdmissionQueue<Waiting>(clock, {
      hasRoom: () => !this.#isBusy,
      dropIfGone: ({ stream }) => !this.#waiting.has(stream),
      start: (client) => this.#start(client),
    });
  }

  /** @param open called after the handshake, which is at once if that takes no time */
  add(stream: number, address: string, open: () => void): void {
    if (this.#handshakeMs() === 0) return open();
    const client = { stream, address, acceptedMs: this.#clock.monotonicMs(), calls: [open] };
    this.#waiting.set(stream, client);
    this.queue.add(client);
    this.queue.admit(Infinity);
  }

  /** Returns the calls that follow the handshake of a stream; undefined unless it waits. */
  heldFor(stream: number): (() => void)[] | undefined {
    return this.#waiting.get(stream)?.calls;
  }

  /** Returns whether the closed stream was waiting. A handshake that has begun is then wasted. */
  remove(stream: number): boolean {
    return this.#waiting.delete(stream);
  }

  #start({ stream, calls }: Waiting): void {
    this.#isBusy = true;
    this.#clock.after(this.#handshakeMs(), () => {
      const isOpen = this.remove(stream);
      this.#isBusy = false;
      this.queue.admit(Infinity);
      if (!isOpen) return;
      this.queue.onSuccess();
      for (const call of calls) call();
      this.#endTurn();
    });
  }
}

interface Waiting extends WaitingClient {
  readonly stream: number;
  readonly calls: (() => void)[];
}
