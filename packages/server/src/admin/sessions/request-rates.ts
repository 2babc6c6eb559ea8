import type { Session } from '@meerkat/api';
import type { SampledSession } from '../inquiries/questions.ts';

/** Derives requests per second from the counters in consecutive lists of sessions. */
export class RequestRates {
  #marks = new Map<string, Mark>();

  /** Returns the sessions with their rates, and forgets all other sessions. */
  update(samples: readonly SampledSession[], nowMs: number): Session[] {
    const before = this.#marks;
    this.#marks = new Map();
    return samples.map(({ received, ...session }) => {
      const { id, port, connectedAtMs } = session;
      if (received === null || connectedAtMs === null)
        return { ...session, requestsPerSecond: null };
      const last = before.get(id);
      // The counter starts again with each connection, and with `crst`.
      const continues = last !== undefined && last.port === port && last.received <= received;
      const start = continues ? last : { received: 0, timeMs: connectedAtMs };
      const elapsedMs = nowMs - start.timeMs;
      const rate = ((received - start.received) * 1000) / Math.max(elapsedMs, intervalMsMin);
      const mark =
        continues && elapsedMs < intervalMsMin ? last : { port, received, timeMs: nowMs, rate };
      this.#marks.set(id, mark);
      return { ...session, requestsPerSecond: Math.round(mark.rate * 100) / 100 };
    });
  }
}

interface Mark {
  readonly port: number | null;
  readonly received: number;
  readonly timeMs: number;
  readonly rate: number;
}

/** Over a shorter time, one ping would look like a high rate. */
const intervalMsMin = 1000;
