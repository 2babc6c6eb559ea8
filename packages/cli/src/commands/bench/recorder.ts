import { errorName } from '@meerkat/protocol';
import { Histogram } from './histogram.ts';

/** Collects the measurements of all connections. */
export class Recorder {
  /** Latencies of all replies, including errors. */
  readonly latencies: Histogram = new Histogram();
  /** Connections closed before the end of the load. */
  connectionsLost = 0;
  /** Requests in flight on these connections. */
  requestsLost = 0;
  /** The reason for which the last connection was lost. */
  lastLoss = '';
  /** Watch events received. */
  watchEvents = 0;
  readonly #errors = new Map<number, number>();

  /** Counts an error reply. */
  countError(code: number): void {
    this.#errors.set(code, (this.#errors.get(code) ?? 0) + 1);
  }

  /** Counts a lost connection. */
  countLoss(requests: number, reason: string): void {
    this.connectionsLost++;
    this.requestsLost += requests;
    this.lastLoss = reason;
  }

  /** Number of error replies. */
  get errorCount(): number {
    let count = 0;
    for (const each of this.#errors.values()) count += each;
    return count;
  }

  /** Number of error replies by ZooKeeper's error name. */
  errorsByName(): Record<string, number> {
    return Object.fromEntries([...this.#errors].map(([code, count]) => [errorName(code), count]));
  }

  /** Discards the measurements of the warm-up. */
  clear(): void {
    this.latencies.clear();
    this.connectionsLost = 0;
    this.requestsLost = 0;
    this.watchEvents = 0;
    this.#errors.clear();
  }
}
