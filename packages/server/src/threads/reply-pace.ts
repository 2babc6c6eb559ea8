import { serverLimits } from '../base/limits.ts';
import type { Link } from './link.ts';

/**
 * Lets an I/O thread that lags set the pace of long replies. The threads of a throttled member
 * share one quota, so the time that the engine spends on them is missing for pings and handshakes.
 *
 * A *pass* lasts until the thread has read the records that it had at its start. After a slow
 * pass, each one allows only a few long replies. So short replies cannot keep them out.
 */
export class ReplyPace {
  readonly #link: PacedLink;
  /** The end of the pass in the ring. */
  #endPosition = 0;
  #startMs = 0;
  #startLongBytes = 0;
  #slowUntilMs = 0;

  constructor(link: PacedLink) {
    this.#link = link;
  }

  /** Whether long replies have to wait for the next pass. Call it in each turn. */
  isAhead(nowMs: number): boolean {
    const { slowPassMs, durationMs, passBytesMax } = serverLimits.ioReplyPace;
    const { progress, unreadBytes, longSentBytes } = this.#link;
    if (((progress - this.#endPosition) | 0) >= 0 || unreadBytes === 0) {
      this.#endPosition = (progress + unreadBytes) | 0;
      this.#startMs = nowMs;
      this.#startLongBytes = longSentBytes;
      return false;
    }
    if (nowMs - this.#startMs >= slowPassMs) this.#slowUntilMs = nowMs + durationMs;
    return nowMs < this.#slowUntilMs && longSentBytes - this.#startLongBytes > passBytesMax;
  }
}

type PacedLink = Pick<Link<never, never>, 'progress' | 'unreadBytes' | 'longSentBytes'>;
