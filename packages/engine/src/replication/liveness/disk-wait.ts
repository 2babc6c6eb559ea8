/**
 * Limits how long a new leader keeps its quorum waiting for its own disk. The leader stores each
 * step of joining while its followers do, so it sees whether it is slower, and may take twice
 * the time of the fastest quorum without it, because the next leader would wait for that one too.
 *
 * Beyond that, all steps share the timeout of joining, or only `joinSilenceMs` if the
 * followers can do without this leader, and have not elected it again after a failure.
 */
import { assert } from '@meerkat/protocol';
import type { StuckDisk } from '../../base/role-end-reason.ts';
import type { Deadline } from './deadlines.ts';
import type { JoinTimeout } from './join-timeout.ts';
import type { LearnerContact } from './learner-contact.ts';
import type { MemberServices } from './member-services.ts';

type Services = 'clock' | 'runningClock' | 'limits' | 'storage' | 'trust' | 'view';
type DiskContext = Pick<MemberServices, Services> & { readonly joinTimeout: JoinTimeout };
type Learner = { readonly sid: number; readonly contact: LearnerContact };
type Master = { readonly learners: readonly Learner[] };

export class DiskWait {
  readonly #context: DiskContext;
  readonly #master: Master;
  /** When the present step began. */
  #beganMs = 0;
  /** By follower that has finished that step: the time that it has needed, ms. */
  readonly #tookMs = new Map<number, number>();
  /** The time for which the quorum has waited for earlier files, ms. */
  #spentMs = 0;
  /** When the quorum began to wait for the present file; null while it does not. */
  #sinceMs: number | null = null;
  /** What is left of the shared timeout for that file, ms. */
  #restMs = 0;

  constructor(context: DiskContext, master: Master) {
    this.#context = context;
    this.#master = master;
  }

  /** Records that the leader and its followers begin to store a step. */
  beginStep(): void {
    assert(this.#sinceMs === null, 'a step begins when the last one is stored');
    this.#beganMs = this.#context.clock.monotonicMs();
    this.#tookMs.clear();
  }

  /** Records that a learner has finished the step. The time before it connected does not count. */
  onFinished({ sid, contact }: Learner): void {
    const { clock, runningClock, view, trust } = this.#context;
    if (this.#tookMs.has(sid) || !(view.isVoter(sid) || trust.isFormerVoter(sid))) return;
    this.#tookMs.set(sid, clock.monotonicMs() - Math.max(this.#beganMs, contact.connectedMs));
    if (this.#sinceMs !== null) runningClock.checkSoon();
  }

  /**
   * Returns whether the leader's files are still being written, and limits that wait.
   *
   * @param voters those that have finished the step. With the leader, they are a quorum
   */
  mustWait(voters: Iterable<number>): boolean {
    const { clock, storage, trust, limits, joinTimeout } = this.#context;
    if (!storage.files.isBusy) return false;
    this.#sinceMs ??= clock.monotonicMs();
    const isNeeded = joinTimeout.hasFailedToLead || !trust.canDoWithoutSelf(voters);
    const limitMs = Math.min(joinTimeout.limitMs(), isNeeded ? Infinity : limits.joinSilenceMs);
    this.#restMs = limitMs - this.#spentMs;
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
    const leftMs =
      sinceMs === null ? Infinity : this.#limitMs(sinceMs) - runningClock.ageMs(sinceMs);
    return { leftMs, reason: { code: 'diskStuck', waitedMs: Math.round(storage.files.busyMs) } };
  }

  /** Returns how long a wait may last that has begun at `sinceMs`. */
  #limitMs(sinceMs: number): number {
    const followersMs = this.#followersMs();
    const twiceMs = Math.max(followersMs, this.#beganMs + 2 * followersMs - sinceMs);
    return Math.max(this.#restMs, Math.min(twiceMs, this.#context.joinTimeout.longestMs));
  }

  /**
   * Returns the time of the fastest quorum without this leader for the step, or `Infinity` while it
   * has not finished. If none is connected, it is the time of the followers that have finished.
   */
  #followersMs(): number {
    const { trust } = this.#context;
    const finished: number[] = [];
    let longestMs = 0;
    for (const [sid, tookMs] of [...this.#tookMs].sort(([, a], [, b]) => a - b)) {
      finished.push(sid);
      longestMs = tookMs;
      if (trust.canDoWithoutSelf(finished)) return longestMs;
    }
    const connected = this.#master.learners.map(({ sid }) => sid);
    return trust.canDoWithoutSelf([...finished, ...connected]) ? Infinity : longestMs;
  }
}
