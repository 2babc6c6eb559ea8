import type { ProcessClock } from '@meerkat/world';

/**
 * The connections of a member that wait for their handshakes, each of which takes processor time.
 * They have the order of the server's `HandshakeQueue`: one that has waited for a second gets only
 * every fourth turn while newer ones wait.
 */
export class HandshakeLine {
  readonly #clock: ProcessClock;
  readonly #handshakeMs: () => number;
  readonly #endTurn: () => void;
  /** By stream, in the order of arrival. A handshake that has begun is still here. */
  readonly #waiting = new Map<number, Waiting>();
  #turns = 0;
  #isBusy = false;

  constructor(clock: ProcessClock, handshakeMs: () => number, endTurn: () => void) {
    this.#endTurn = endTurn;
    this.#clock = clock;
    this.#handshakeMs = handshakeMs;
  }

  /** @param open called after the handshake, which is at once if that takes no time */
  add(stream: number, open: (waitedMs: number) => void): void {
    if (this.#handshakeMs() === 0) return open(0);
    this.#waiting.set(stream, { sinceMs: this.#clock.monotonicMs(), open, held: [] });
    if (!this.#isBusy) this.#beginNext();
  }

  /** Returns the calls that follow the handshake of a stream; undefined unless it waits. */
  heldFor(stream: number): (() => void)[] | undefined {
    return this.#waiting.get(stream)?.held;
  }

  /** Returns whether the closed stream was waiting. The time of its handshake is then wasted. */
  remove(stream: number): boolean {
    return this.#waiting.delete(stream);
  }

  #beginNext(): void {
    const all = [...this.#waiting];
    const lateMs = ++this.#turns % 4 === 0 ? -Infinity : this.#clock.monotonicMs() - 1000;
    const next = all.find(([, { sinceMs }]) => sinceMs > lateMs) ?? all[0];
    this.#isBusy = next !== undefined;
    if (next === undefined) return;
    const [stream, { sinceMs, open, held }] = next;
    this.#clock.after(this.#handshakeMs(), () => {
      const isOpen = this.remove(stream);
      this.#beginNext();
      if (!isOpen) return;
      open(this.#clock.monotonicMs() - sinceMs);
      for (const call of held) call();
      this.#endTurn();
    });
  }
}

interface Waiting {
  readonly sinceMs: number;
  readonly open: (waitedMs: number) => void;
  readonly held: (() => void)[];
}
