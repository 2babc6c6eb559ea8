/**
 * Limits how long a new leader keeps its quorum waiting for its own disk. It stores each step of
 * joining while its followers do, so it sees whether it is slower than they are. It may take twice
 * their time, and so leads if all are slow. Beyond that, all steps share the timeout of joining, or
 * `joinSilenceMs` if the followers can do without it. They cannot if they have elected it again.
 */
import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { StuckDisk } from '../../base/role-end-reason.ts';
import type { JoinTimeout } from './join-timeout.ts';
import type { MemberServices } from './member-services.ts';

type DiskContext = MemberServices & { readonly joinTimeout: JoinTimeout };

export class DiskWait implements TimerListener {
  readonly #context: DiskContext;
  readonly #onOverdue: (reason: StuckDisk) => void;
  /** When the present step began; null once a quorum has finished it. */
  #beganMs: number | null = null;
  /** The longest time that a quorum has needed for a step, ms. */
  #followersMs = 0;
  /** The time for which the quorum has waited for earlier files, ms. */
  #spentMs = 0;
  /** When the quorum began to wait for the present file; null while it does not. */
  #sinceMs: number | null = null;
  #timer = 0;

  constructor(context: DiskContext, onOverdue: (reason: StuckDisk) => void) {
    this.#context = context;
    this.#onOverdue = onOverdue;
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
    const dueMs = this.#sinceMs + Math.max(this.#followersMs, limitMs - this.#spentMs);
    clock.cancelTimer(this.#timer);
    this.#timer = clock.startTimer(Math.max(0, Math.ceil(dueMs - nowMs)), this, 0);
    return true;
  }

  /** Ends the wait, because the files are durable or the role has ended. */
  end(): void {
    const { clock } = this.#context;
    const nowMs = clock.monotonicMs();
    clock.cancelTimer(this.#timer);
    this.#spentMs += nowMs - (this.#sinceMs ?? nowMs);
    this.#sinceMs = null;
  }

  onTimer(): void {
    const waitedMs = Math.round(this.#context.storage.files.busyMs);
    this.#onOverdue({ code: 'diskStuck', waitedMs });
  }
}
