import { demand } from '@meerkat/world';
import type { ModelHistory } from '../checkers/model-history.ts';
import { type LeaderTenure, longestStayMs } from './leader-tenure.ts';

/** The parts of a `SessionRecord` that the deadline uses. */
export interface HeardSession {
  readonly name: string;
  readonly askedTimeoutMs?: number;
}

/**
 * Checks that a session ends when no member has heard from its client for its timeout and a few
 * ticks, all under one leader. The ticks are the width of an expiry bucket and the time that a
 * report of a learner may take to reach the leader. If a fault ends the reports in the first half
 * of the timeout, the timeout counts from then.
 */
export class OverdueSessions {
  readonly #history: ModelHistory;
  readonly #tickTimeMs: number;
  /**
   * A report may have the longest delay that a link tolerates, twice if an observer follows a
   * follower.
   */
  readonly #stormTicks: number;
  /** By session: the latest time at which a member may have heard from its client. */
  readonly #heardMs = new Map<string, number>();
  /** By session: the timeout that a member with the usual bounds grants it. */
  readonly #longestMs = new Map<string, number>();

  constructor(history: ModelHistory, tickTimeMs: number, syncLimitTicks: number) {
    this.#stormTicks = 2 * syncLimitTicks + calmTicks;
    this.#history = history;
    this.#tickTimeMs = tickTimeMs;
  }

  /** A packet that the client of a session has sent has arrived at a member. */
  onHeard({ name, askedTimeoutMs = 0 }: HeardSession, nowMs: number): void {
    if (name === '') return;
    this.#heardMs.set(name, nowMs);
    this.#longestMs.set(name, Math.min(askedTimeoutMs, sessionTicksMax * this.#tickTimeMs));
  }

  /** @throws Violation when a session is still there that must have ended */
  check(tenure: LeaderTenure, nowMs: number): void {
    const { leader, calmSinceMs, provenMs } = tenure;
    const { sessions } = this.#history.last;
    for (const name of this.#heardMs.keys()) if (!sessions.has(name)) this.#heardMs.delete(name);
    for (const name of sessions) {
      // A session that no client was given counts from the moment at which it was committed.
      const heardMs = this.#heardMs.get(name) ?? nowMs;
      this.#heardMs.set(name, heardMs);
      const isCalm = heardMs > calmSinceMs + settlingTicks * this.#tickTimeMs;
      const sinceMs = Math.max(heardMs, leader.roleSinceMs);
      const timeoutMs = Math.max(this.#history.timeoutOf(name), this.#longestMs.get(name) ?? 0);
      const stormMs = this.#stormTicks * this.#tickTimeMs + timeoutMs / 2;
      const extraMs = isCalm ? calmTicks * this.#tickTimeMs : stormMs;
      const stayMs = longestStayMs(tenure, sinceMs, timeoutMs, extraMs);
      demand(provenMs - sinceMs <= stayMs, 'a silent session expires', () => {
        return `${name} lives ${provenMs - sinceMs} ms after its last possible activity, of ${timeoutMs}, led by ${leader.id}`;
      });
    }
  }
}

/** The default of `maxSessionTimeout`. */
const sessionTicksMax = 20;
/** Time after the last fault for packets in flight to arrive. */
const settlingTicks = 5;
/**
 * A bucket, and the two PINGs that an observer's report takes through a follower, plus network
 * latency.
 */
const calmTicks = 3;
