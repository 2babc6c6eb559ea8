/**
 * Reports the voters that a member is waiting for, and logs when their files or lists are the
 * reason. A wait lasts from the first election until the member serves, however many attempts fail
 * in it.
 */

import { assert } from '@meerkat/protocol';
import { initialLineOf } from '../base/ensemble-config.ts';
import type { LeaderWait } from '../base/leader-wait.ts';
import type { Elector } from '../election/index.ts';
import type { Needs } from './state/needs.ts';

type Context = Needs<'membership' | 'epochs' | 'trust' | 'voters' | 'events' | 'startTimer'>;

/** The parts of `Member` that describe its wait. */
interface Waiter extends Pick<LeaderWait, 'phase' | 'leaderId'> {
  readonly waitText: string | null;
  readonly leaderWait: LeaderWait | null;
}

interface Wait {
  readonly sinceMs: number;
  /** The number of the last vote before the wait. */
  readonly voteCount: number;
  timer: number;
  /** The duration of the wait at its last report, ms. */
  reportedMs: number;
  loggedText: string | null;
}

export class ElectionWait {
  readonly #context: Context;
  readonly #member: Waiter;
  /** Null while the member serves, and undefined before its first election. */
  #wait: Wait | null | undefined;

  constructor(context: Context, member: Waiter) {
    this.#context = context;
    this.#member = member;
  }

  /** Begins a wait, unless one is running. */
  start(): void {
    const { clock, voters } = this.#context;
    if (this.#wait) return;
    if (this.#wait === undefined) this.#context.events?.onFirstElection?.();
    const [sinceMs, timer] = [clock.monotonicMs(), this.#startTimer()];
    this.#wait = { sinceMs, voteCount: voters.voteCount, timer, reportedMs: 0, loggedText: null };
  }

  stop(): void {
    this.#context.clock.cancelTimer(this.#wait?.timer ?? 0);
    this.#wait = null;
  }

  /** Returns null unless the member waits. */
  describe(elector: Elector): LeaderWait | null {
    const { clock, ensemble, epochs, view } = this.#context;
    const self = view.member(ensemble.myId) ?? initialLineOf(ensemble);
    const wait = this.#wait;
    if (!wait || self === null) return null;
    const nowMs = clock.monotonicMs();
    const others = view.voters.filter((sid) => sid !== self.id).sort((a, b) => a - b);
    const voters = others.map((sid) => {
      const vote = this.#context.voters.voteSince(sid, wait.voteCount);
      const failure = elector.links.failureOf(sid);
      return { sid, failure, vote: vote && { ...vote, ageMs: nowMs - vote.heardMs } };
    });
    const { phase, leaderId, waitText: filesText } = this.#member;
    const waitedMs = nowMs - wait.sinceMs;
    const hasJoined = epochs.currentEpoch > 0;
    const { wasListed } = this.#context.membership;
    return { waitedMs, self, view, phase, leaderId, hasJoined, wasListed, filesText, voters };
  }

  /** Reports the wait if that is due, and logs a new reason. */
  onTimer(): void {
    const wait = this.#wait;
    assert(!!wait, 'the timer runs only during a wait');
    wait.timer = this.#startTimer();
    this.#reportIfDue(wait);
    const text = this.#member.waitText;
    const kind = this.#context.trust.hasForeignVoters ? 'foreign history' : 'waiting';
    if (text !== null && text !== wait.loggedText) this.#context.notice(kind, null, text);
    wait.loggedText = text;
  }

  #startTimer(): number {
    return this.#context.startTimer(this.#context.limits.waitCheckMs, 'wait');
  }

  #reportIfDue(wait: Wait): void {
    const { waitReportMsMin, waitReportMsMax } = this.#context.limits;
    const report = this.#member.leaderWait;
    const intervalMs = Math.min(wait.reportedMs + waitReportMsMin, waitReportMsMax);
    if (report === null || report.waitedMs < wait.reportedMs + intervalMs) return;
    wait.reportedMs = report.waitedMs;
    this.#context.events?.onWaiting?.(report);
  }
}
