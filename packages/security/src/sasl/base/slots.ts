/**
 * Limits how many exchanges do something at once. The others wait in order of arrival: at most one
 * for each connection, since an exchange stops waiting when it is closed.
 */
export class Slots {
  readonly #waiting = new Set<() => void>();
  #freeCount: number;

  constructor(count: number) {
    this.#freeCount = count;
  }

  /** Waits for a slot, which the caller has to release. Rejects when `signal` is aborted first. */
  async acquire(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#freeCount > 0) {
      this.#freeCount--;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.delete(leave);
        signal.removeEventListener('abort', leave);
        if (signal.aborted) reject(signal.reason as Error);
        else resolve();
      };
      this.#waiting.add(leave);
      signal.addEventListener('abort', leave);
    });
  }

  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#freeCount++;
    else next();
  }
}
