/** Unanswered revalidations, by session. Those of one session are answered in order. */
export class RevalidationQueue<Asker> {
  readonly #waiting = new Map<string, Asker[]>();
  /** Number of the oldest ones of a session that are confirmed, unless it is 0. */
  readonly #confirmed = new Map<string, number>();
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
   * Marks the oldest revalidation of a session that is not confirmed yet. A confirmation may be
   * that of a later one, which proves as much.
   * @returns its requester; undefined when there is none
   */
  confirm(sessionHi: number, sessionLo: number): Asker | undefined {
    const key = keyOf(sessionHi, sessionLo);
    const confirmed = this.#confirmed.get(key) ?? 0;
    const asker = this.#waiting.get(key)?.[confirmed];
    if (asker !== undefined) this.#confirmed.set(key, confirmed + 1);
    return asker;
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
    const confirmed = this.#confirmed.get(key) ?? 0;
    if (confirmed > 1) this.#confirmed.set(key, confirmed - 1);
    else this.#confirmed.delete(key);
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
    this.#confirmed.delete(key);
    this.#count -= askers.length;
    return askers;
  }
}

function keyOf(sessionHi: number, sessionLo: number): string {
  return `${sessionHi}:${sessionLo}`;
}
