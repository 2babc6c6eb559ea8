import { defaultThresholds, type Thresholds } from '../base/thresholds.ts';
import type { Session, SessionReporter } from './session.ts';
import type { SessionTable } from './session-table.ts';

/**
 * Closes expired sessions at a limited rate, so that ten thousand at once are no burst.
 * `ExpiryQueue` decides when a session expires.
 */
export class SessionExpirer {
  readonly #sessions: SessionTable;
  readonly #expire: (session: Session) => void;
  readonly #beatMs: number;
  readonly #limits: Thresholds;
  /** The time of the previous beat if it has left sessions behind, otherwise null. */
  #unfinishedMs: number | null = null;
  #startMs = 0;

  /**
   * @param beatMs interval of `beat`, ms
   * @param expire closes one session
   */
  constructor(
    sessions: SessionTable,
    beatMs: number,
    expire: (session: Session) => void,
    limits: Thresholds = defaultThresholds,
  ) {
    this.#limits = limits;
    this.#sessions = sessions;
    this.#beatMs = beatMs;
    this.#expire = expire;
  }

  /** Gives every session its full timeout again, after the server has started. */
  start(nowMs: number): void {
    this.#startMs = nowMs;
    this.#sessions.expiry.start(nowMs, this.#beatMs);
    for (const session of this.#sessions.all()) {
      this.#sessions.expiry.touch(session, nowMs, session.timeoutMs);
    }
  }

  /**
   * Stops because another server closes the sessions. The time until the next `start` is no pause.
   */
  stop(nowMs: number): void {
    this.#sessions.expiry.start(nowMs, Number.POSITIVE_INFINITY);
  }

  /**
   * Closes some expired sessions. A busy server calls this less often, so a late call closes more.
   * @returns whether there may be more: call again soon
   */
  beat(nowMs: number): boolean {
    const dueCount = Math.floor((nowMs - (this.#unfinishedMs ?? nowMs)) * expiriesPerMs);
    const { expiriesPerBeatMin, expiriesPerBeatMax } = this.#limits;
    const count = Math.min(Math.max(dueCount, expiriesPerBeatMin), expiriesPerBeatMax);
    this.#unfinishedMs = null;
    for (let i = 0; i < count; i++) {
      const session = this.#sessions.expiry.takeExpired(nowMs);
      if (session === null) return false;
      const leftMs = Math.max(leasedMs(session, nowMs), this.#graceEndMs(session) - nowMs);
      if (leftMs > 0) this.#sessions.expiry.touch(session, nowMs, leftMs);
      else this.#expire(session);
    }
    this.#unfinishedMs = nowMs;
    return true;
  }

  /** Returns until when the client of a silent session may be waiting in a crowd. */
  #graceEndMs({ heardMs, connectionTimeoutMs }: Session): number {
    const silentSinceMs = Number.isNaN(heardMs) ? this.#startMs : heardMs;
    return this.#sessions.crowd.graceEndMs(silentSinceMs) + connectionTimeoutMs;
  }
}

/**
 * Returns for how much longer the lease of its member covers a session, ms (rule 1 of
 * `session-lease.ts`). If the reports have stopped between two pings, its client may be active.
 */
function leasedMs(session: Session, nowMs: number): number {
  const timeoutMs = session.connectionTimeoutMs;
  const leftMs = (reporter: SessionReporter | null, reportedMs: number): number => {
    if (reporter === null || reporter.sentMs - reportedMs >= timeoutMs / 2) return 0;
    return reporter.receivedMs + timeoutMs - nowMs;
  };
  return Math.max(
    leftMs(session.reporter, session.reportedMs),
    leftMs(session.formerReporter, session.formerReportedMs),
  );
}

/** The rate that late calls try to keep. It takes less than half of the thread's time. */
const expiriesPerMs = 4;
