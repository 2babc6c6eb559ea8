import type { ProcessClock } from '@meerkat/world';

/**
 * The connections of a member that wait for their handshakes, each of which takes processor time.
 * They have the order of a long `FreshFirstQueue` of the server: those that have waited for
 * half a second come last, the newest first, but the oldest gets every fourth turn. As in
 * `TlsArrivals`, requests have only a ration while some have waited that long.
 */
export class HandshakeLine {
  readonly #clock: ProcessClock;
  readonly #handshakeMs: () => number;
  readonly #endTurn: () => void;
  /** By stream, in the order of arrival. A handshake that has begun is still here. */
  readonly #waiting = new Map<number, Waiting>();
  #turns = 0;
  #isBusy = false;
  #requestUnits = 0;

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

  /** See `Network.takeRequestUnits`. */
  takeRequestUnits(): number {
    const units = this.#requestUnits;
    this.#requestUnits = 0;
    const [oldest] = this.#waiting.values();
    const hasLate = oldest !== undefined && oldest.sinceMs <= this.#clock.monotonicMs() - lateMs;
    return hasLate ? units : Infinity;
  }

  #beginNext(): void {
    const all = [...this.#waiting];
    const freshMs = ++this.#turns % 4 === 0 ? -Infinity : this.#clock.monotonicMs() - lateMs;
    const next = all.find(([, { sinceMs }]) => sinceMs > freshMs) ?? all.at(-1);
    this.#isBusy = next !== undefined;
    if (next === undefined) return;
    this.#requestUnits += requestUnitsPerHandshake;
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

const lateMs = 500;
const requestUnitsPerHandshake = 48;

interface Waiting {
  readonly sinceMs: number;
  readonly open: (waitedMs: number) => void;
  readonly held: (() => void)[];
}
