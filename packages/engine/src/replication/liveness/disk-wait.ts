/**
 * Limits how long a new leader keeps its quorum waiting for its own disk. It stores each step of
 * joining while its followers do, so it sees whether it is slower than they are. It may take twice
 * their time, and so leads if all are slow. Beyond that, all steps share the timeout of joining, or
 * `joinSilenceMs` if the followers can do without it. They cannot if they have elected it again.
 */
import { assert } from '@meerkat/protocol';
import type { StuckDisk } from '../../base/role-end-reason.ts';
import type { Deadline } from './deadlines.ts';
import type { JoinTimeout } from './join-timeout.ts';
import type { MemberServices } from './member-services.ts';

type DiskContext = MemberServices & { readonly joinTimeout: JoinTimeout };

export class DiskWait {
  readonly #context: DiskContext;
  /** When the present step began; null once a quorum has finished it. */
  #beganMs: number | null = null;
  /** The longest time that a quorum has needed for a step, ms. */
  #followersMs = 0;
  /** The time for which the quorum has waited for earlier files, ms. */
  #spentMs = 0;
  /** When the quorum began to wait for the present file; null while it does not. */
  #sinceMs: number | null = null;
  #limitMs = 0;

  constructor(context: DiskContext) {
    this.#context = context;
  }

  /** Records that the leader and its followers begin to store a step. */
  beginStep(): void {
    assert(this.#sinceMs === null, 'a step begins when the last one is stored');
    this.#beganMs = this.#context.clock.monotonicMs();
  }

  /**
   * Returns whether the leader's files are still being written, and limits that wait.
   *
   * @param voters those that have finished the step. With the leader, they are a quorum
   */
  mustWait(voters: Iterable<number>): boolean {
    const { clock, storage, trust, limits, joinTimeout } = this.#context;
    const nowMs = clock.monotonicMs();
    const tookMs = Math.min(nowMs - (this.#beganMs ?? nowMs), joinTimeout.longestMs);
    this.#followersMs = Math.max(this.#followersMs, tookMs);
    this.#beganMs = null;
    if (!storage.files.isBusy) return false;
    this.#sinceMs ??= nowMs;
    const isNeeded = joinTimeout.hasFailedToLead || !trust.canDoWithoutSelf(voters);
    const limitMs = Math.min(joinTimeout.limitMs(), isNeeded ? Infinity : limits.joinSilenceMs);
    this.#limitMs = Math.max(this.#followersMs, limitMs - this.#spentMs);
    this.#context.runningClock.checkSoon();
    return true;
  }

  /** Ends the wait, because the files are durable. */
  end(): void {
    const nowMs = this.#context.clock.monotonicMs();
    this.#spentMs += nowMs - (this.#sinceMs ?? nowMs);
    this.#sinceMs = null;
  }

  get deadline(): Deadline<StuckDisk> {
    const { runningClock, storage } = this.#context;
    const sinceMs = this.#sinceMs;
    const leftMs = sinceMs === null ? Infinity : this.#limitMs - runningClock.ageMs(sinceMs);
    return { leftMs, reason: { code: 'diskStuck', waitedMs: Math.round(storage.files.busyMs) } };
  }
}
