import type { Session } from '@meerkat/api';
import type { SampledSession } from '../inquiries/questions.ts';

/** Derives rates from the counters in consecutive lists of sessions. */
export class RequestRates {
  #marks = new Map<string, Mark>();

  /** Returns the sessions with their rates, and forgets all other sessions. */
  update(samples: readonly SampledSession[], nowMs: number): Session[] {
    const before = this.#marks;
    this.#marks = new Map();
    return samples.map(({ received, timeMs, bytes, waitedMs, ...session }) => {
      const { id, port, connectedAtMs } = session;
      if (received === null || connectedAtMs === null)
        return { ...session, requestsPerSecond: null };
      const counters = [received, timeMs ?? 0, bytes ?? 0, waitedMs ?? 0];
      const last = before.get(id);
      // The counters start again with each connection, and the first one with `crst`.
      const continues = last?.port === port && (last.counters[0] as number) <= received;
      const elapsedMs = nowMs - (continues ? last.atMs : connectedAtMs);
      const rates = counters.map((count, at) => {
        const growth = count - ((continues && last.counters[at]) || 0);
        return Math.round((growth * 100_000) / Math.max(elapsedMs, intervalMsMin)) / 100;
      });
      const mark =
        continues && elapsedMs < intervalMsMin ? last : { port, counters, atMs: nowMs, rates };
      this.#marks.set(id, mark);
      const [requestsPerSecond = 0, timeMsPerSecond = 0, bytesPerSecond = 0, waitMsPerSecond = 0] =
        mark.rates;
      const costs = bytes !== undefined && { timeMsPerSecond, bytesPerSecond, waitMsPerSecond };
      return { ...session, requestsPerSecond, ...costs };
    });
  }
}

interface Mark {
  readonly port: number | null;
  readonly atMs: number;
  readonly counters: readonly number[];
  readonly rates: readonly number[];
}

/** Over a shorter time, one ping would look like a high rate. */
const intervalMsMin = 1000;
