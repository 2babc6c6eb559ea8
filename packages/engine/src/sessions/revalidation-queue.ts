/** Unanswered revalidations, by session. Those of one session are answered in order. */
export class RevalidationQueue<Asker> {
  readonly #waiting = new Map<string, Asker[]>();
  #count = 0;

  /** Number of unanswered revalidations. */
  get count(): number {
    return this.#count;
  }

  add(sessionHi: number, sessionLo: number, asker: Asker): void {
    const key = keyOf(sessionHi, sessionLo);
    const askers = this.#waiting.get(key);
    if (askers === undefined) this.#waiting.set(key, [asker]);
    else askers.push(asker);
    this.#count++;
  }

  /**
   * Removes the oldest revalidation of a session.
   * @returns its requester; undefined when there is none
   */
  take(sessionHi: number, sessionLo: number): Asker | undefined {
    const key = keyOf(sessionHi, sessionLo);
    const askers = this.#waiting.get(key);
    const asker = askers?.shift();
    if (asker === undefined) return undefined;
    if (askers?.length === 0) this.#waiting.delete(key);
    this.#count--;
    return asker;
  }

  /**
   * Removes all revalidations of a session.
   * @returns their requesters
   */
  takeAll(sessionHi: number, sessionLo: number): readonly Asker[] {
    const key = keyOf(sessionHi, sessionLo);
    const askers = this.#waiting.get(key) ?? [];
    this.#waiting.delete(key);
    this.#count -= askers.length;
    return askers;
  }
}

function keyOf(sessionHi: number, sessionLo: number): string {
  return `${sessionHi}:${sessionLo}`;
}
