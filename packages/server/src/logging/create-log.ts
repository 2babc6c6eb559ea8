import { type DestinationStream, type Logger, pino } from 'pino';
import { serverLimits } from '../base/limits.ts';
import type { Log, LogFields } from './log.ts';
import { LogOutput } from './log-output.ts';
import { prettyLine } from './pretty-line.ts';
import { RepeatedWarnings } from './repeated-warnings.ts';

/** The format of log lines: JSON objects, or text for a terminal. */
export type LogFormat = 'json' | 'pretty';

/** The lowest level that is logged. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';

/** Options of a log. */
export interface LogOptions {
  readonly format: LogFormat;
  readonly level: LogLevel;
  /** Receives whole lines; the default is standard output. */
  readonly write?: (line: string) => void;
  /** A monotonic clock, ms. */
  readonly monotonicMs?: () => number;
}

/** Creates a log. */
export function createLog(options: LogOptions): Log {
  const { format, level, write, monotonicMs = () => performance.now() } = options;
  const onResumed = (lines: number, reason: string): void =>
    logger.error(
      { lines, reason },
      'lines are missing in this log, because it could not be written',
    );
  const out = write === undefined ? standardOutput(onResumed) : null;
  const sink: DestinationStream = out ?? { write: write ?? (() => {}) };
  const stream =
    format === 'json' ? sink : { write: (line: string) => sink.write(prettyLine(line)) };
  const logger = pino({ level, base: null, timestamp: () => `,"time":${Date.now()}` }, stream);
  return new PinoLog(logger, monotonicMs, () => out?.flush());
}

/** Replaces pino's destination, whose flush never returns when the reader of the pipe hangs. */
function standardOutput(onResumed: (lines: number, reason: string) => void): LogOutput {
  const { logBufferBytesMax: logWaitingBytesMax, logFlushTimeoutMs: logFlushMs } = serverLimits;
  const out = new LogOutput({
    fd: 1,
    bufferBytesMax: logWaitingBytesMax,
    flushTimeoutMs: logFlushMs,
    onResumed,
  });
  process.once('exit', () => out.flush());
  return out;
}

class PinoLog implements Log {
  readonly #logger: Logger;
  readonly #monotonicMs: () => number;
  readonly #flush: () => void;
  readonly #repeats = new RepeatedWarnings();

  constructor(logger: Logger, monotonicMs: () => number, flush: () => void) {
    this.#logger = logger;
    this.#monotonicMs = monotonicMs;
    this.#flush = flush;
  }

  debug(message: string, fields: LogFields = {}): void {
    this.#logger.debug(fields, message);
  }

  info(message: string, fields: LogFields = {}): void {
    this.#logger.info(fields, message);
  }

  warn(message: string, fields: LogFields = {}): void {
    this.#logger.warn(fields, message);
  }

  error(message: string, fields: LogFields = {}): void {
    this.#logger.error(fields, message);
  }

  fatal(message: string, fields: LogFields = {}): void {
    this.#logger.fatal(fields, message);
  }

  warnRateLimited(kind: string, message: string, fields: LogFields = {}): void {
    const address = typeof fields.address === 'string' ? fields.address : '';
    const skipped = this.#repeats.admit(kind, address, this.#monotonicMs());
    if (skipped === null) return;
    this.#logger.warn(skipped > 0 ? { ...fields, alsoSinceLast: skipped } : fields, message);
  }

  flush(): void {
    this.#flush();
  }
}
