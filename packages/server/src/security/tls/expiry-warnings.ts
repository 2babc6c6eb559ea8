import type { Log } from '../../logging/log.ts';

/** A chain of certificates that the server presents. */
export interface OwnChain {
  readonly keyStore: { readonly key: string; readonly location: string | null };
  /** In ms since 1970. */
  readonly expiresMs: number;
}

/** Logs a line 30, 7 and 1 days before a certificate of the server expires, and when it has. */
export class ExpiryWarnings {
  readonly #log: Log;
  /** The stores, times and periods of the lines that were due at the last check. */
  #logged = new Set<string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Logs the lines that have become due. The time is in ms since 1970. */
  check(chains: readonly OwnChain[], nowMs: number): void {
    const due = new Set<string>();
    for (const chain of chains) {
      const days = [0, 1, 7, 30].find((limit) => chain.expiresMs - nowMs <= limit * dayMs);
      if (days === undefined) continue;
      const line = `${chain.keyStore.key} ${chain.expiresMs} ${days}`;
      if (!this.#logged.has(line) && !due.has(line)) this.#warn(chain, days);
      due.add(line);
    }
    this.#logged = due;
  }

  #warn({ keyStore, expiresMs }: OwnChain, days: number): void {
    const key = `${keyStore.key}.location`;
    const fields = { file: keyStore.location, expires: new Date(expiresMs).toISOString() };
    const period = days === 1 ? 'a day' : `${days} days`;
    if (days > 0)
      this.#log.warn(`a certificate in ${key} expires within ${period}; renew it`, fields);
    else
      this.#log.error(
        `a certificate in ${key} has expired, so peers cannot connect; renew it`,
        fields,
      );
  }
}

const dayMs = 86_400_000;
