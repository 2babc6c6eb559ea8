import type { TlsSettings } from '@meerkat/security/tls';
import type { Log } from '../../logging/log.ts';

/** Logs a line 30, 7 and 1 days before the server's certificate expires, and when it has. */
export class ExpiryWarnings {
  readonly #settings: TlsSettings;
  readonly #log: Log;
  #last = { expiresMs: 0, days: 0 };

  constructor(settings: TlsSettings, log: Log) {
    this.#settings = settings;
    this.#log = log;
  }

  /** Logs the line that is due, if any. Times are in ms since 1970. */
  check(expiresMs: number, nowMs: number): void {
    const days = [0, 1, 7, 30].find((limit) => expiresMs - nowMs <= limit * dayMs);
    if (days === undefined || (days === this.#last.days && expiresMs === this.#last.expiresMs))
      return;
    this.#last = { expiresMs, days };
    const key = `${this.#settings.prefix}keyStore.location`;
    const fields = {
      file: this.#settings.keyStore.location,
      expires: new Date(expiresMs).toISOString(),
    };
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
