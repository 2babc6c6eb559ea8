import type { MemberServices } from './member-services.ts';

/** The party that waits to hear something. */
export interface SilenceWatcher {
  /** Returns the monotonic time of the last sign of life, ms. */
  heardMs(): number;
  /** Returns the present timeout, ms. */
  limitMs(): number;
  /** The limit is reached. No further call follows. */
  onSilent(): void;
}

/** Notices that a silence has reached its limit. */
export class Silence {
  readonly #member: MemberServices;
  readonly #watcher: SilenceWatcher;
  #sinceMs = 0;

  constructor(member: MemberServices, watcher: SilenceWatcher) {
    this.#member = member;
    this.#watcher = watcher;
  }

  /** Counts from now. */
  start(): void {
    const { clock, runningClock } = this.#member;
    this.#sinceMs = clock.monotonicMs();
    runningClock.stop();
    runningClock.watch(() => {
      this.#sinceMs = Math.max(this.#sinceMs, this.#watcher.heardMs());
      const leftMs = this.#watcher.limitMs() - runningClock.ageMs(this.#sinceMs);
      if (leftMs <= 0) this.#watcher.onSilent();
      return leftMs;
    });
  }
}
