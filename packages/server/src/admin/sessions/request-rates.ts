import type { Session } from '@meerkat/api';
import { adminLimits } from '../base/limits.ts';
import type { ConnectionRates, SampledSession } from '../inquiries/questions.ts';
import { growth } from '../metrics/differences.ts';
import type { Totals } from './session-facts.ts';

/**
 * Adds rates to the sessions of members that report only counters, like ZooKeeper. They come from
 * consecutive lists, and are not known if the previous list is old.
 */
export class RequestRates {
  #marks = new Map<string, Mark>();

  /** Returns the sessions with their rates, and forgets all other sessions. */
  update(samples: readonly SampledSession[], nowMs: number): Session[] {
    const before = this.#marks;
    this.#marks = new Map();
    return samples.map(({ received, timeMs = 0, bytes, waitedMs = 0, ...session }) => {
      const { id, port, connectedAtMs, requestsPerSecond = null } = session;
      if (requestsPerSecond !== null || received === null || connectedAtMs === null)
        return { ...session, requestsPerSecond };
      const totals = { received, timeMs, bytes: bytes ?? 0, waitedMs, limitedMs: 0 };
      // The counters start again with each connection.
      const known = before.get(id);
      const last = known?.port === port ? known : undefined;
      const elapsedMs = nowMs - (last?.atMs ?? connectedAtMs);
      const isRecent = elapsedMs <= 1000 * adminLimits.recentSeconds;
      const rates = isRecent ? ratesBetween(last?.totals ?? noTotals, totals, elapsedMs) : null;
      const mark = last && elapsedMs < intervalMsMin ? last : { port, totals, atMs: nowMs, rates };
      this.#marks.set(id, mark);
      const costs = bytes !== undefined && mark.rates;
      return { ...session, ...costs, requestsPerSecond: mark.rates?.requestsPerSecond ?? null };
    });
  }
}

/** Returns the rates of a connection from its totals at the start and the end of a span. */
export function ratesBetween(before: Totals, now: Totals, spanMs: number): ConnectionRates {
  const rate = (name: keyof Totals): number => rateBetween(before[name], now[name], spanMs);
  return {
    requestsPerSecond: rate('received'),
    timeMsPerSecond: rate('timeMs'),
    bytesPerSecond: rate('bytes'),
    waitMsPerSecond: rate('waitedMs'),
  };
}

/** Returns the growth of a total per second. `crst` resets the number of requests. */
export function rateBetween(before: number, now: number, spanMs: number): number {
  return Math.round((growth(before, now) * 100_000) / Math.max(spanMs, intervalMsMin)) / 100;
}

/** The totals of a new connection. */
export const noTotals: Totals = { received: 0, timeMs: 0, bytes: 0, waitedMs: 0, limitedMs: 0 };

interface Mark {
  readonly port: number | null;
  readonly atMs: number;
  readonly totals: Totals;
  readonly rates: ConnectionRates | null;
}

/** Over a shorter time, one ping would look like a high rate. */
const intervalMsMin = 1000;
