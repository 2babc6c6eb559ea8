import { demand } from '@meerkat/world';

/** Something that a recipe owes its caller. It is the same one as long as both texts are. */
export interface Outstanding {
  readonly rule: string;
  readonly detail: string;
}

/** Checks that nothing stays outstanding for long while there is no fault to explain it. */
export class ProgressChecker {
  /** The longest time for which something may be outstanding. */
  readonly limitMs: number;
  #sinceMs = new Map<string, number>();

  constructor(roundTripMs: number) {
    this.limitMs = 1000 + 15 * roundTripMs;
  }

  /** @param all everything that is outstanding now; nothing during a fault */
  check(all: readonly Outstanding[], nowMs: number): void {
    const before = this.#sinceMs;
    this.#sinceMs = new Map();
    for (const { rule, detail } of all) {
      const sinceMs = before.get(rule + detail) ?? nowMs;
      this.#sinceMs.set(rule + detail, sinceMs);
      demand(nowMs - sinceMs <= this.limitMs, rule, () => `for ${nowMs - sinceMs} ms, ${detail}`);
    }
  }
}
