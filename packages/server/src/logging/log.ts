import type { Auditor } from './auditor.ts';

/** Additional fields of a log line. */
export type LogFields = Readonly<Record<string, unknown>>;

/** The fields of a refusal. `subject` is that of a certificate, if there is one. */
export type RefusalFields = LogFields & { readonly address: string };

/** The log of the server. */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  fatal(message: string, fields?: LogFields): void;
  /**
   * Logs a warning that clients can cause at any rate. After the first of a kind and a field
   * `address`, the next ones are only counted for a minute.
   */
  warnRateLimited(kind: string, message: string, fields?: LogFields): void;
  /** Writes all buffered lines. */
  flush(): void;
  /** The audit log, if it is enabled. */
  readonly audit?: Auditor;
  /** Receives each call of `logRefusal`, including those that get no line. */
  readonly onRefusal?: (kind: string, fields: RefusalFields) => void;
}

/** Returns a log that writes to `log` and has an audit log. */
export function withAudit(log: Log, audit: Auditor): Log {
  return { ...copyOf(log), audit };
}

/** Returns a log that writes to `log`, and passes the refusals of connections to a listener. */
export function withRefusalListener(log: Log, onRefusal: NonNullable<Log['onRefusal']>): Log {
  return { ...copyOf(log), onRefusal };
}

function copyOf(log: Log): Log {
  return {
    debug: log.debug.bind(log),
    info: log.info.bind(log),
    warn: log.warn.bind(log),
    error: log.error.bind(log),
    fatal: log.fatal.bind(log),
    warnRateLimited: log.warnRateLimited.bind(log),
    flush: log.flush.bind(log),
    ...(log.audit && { audit: log.audit }),
  };
}

/** A log that discards all lines. */
export const silentLog: Log = {
  debug: nothing,
  info: nothing,
  warn: nothing,
  error: nothing,
  fatal: nothing,
  warnRateLimited: nothing,
  flush: nothing,
};

function nothing(): void {}
