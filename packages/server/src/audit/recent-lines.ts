import { serverLimits } from '../base/limits.ts';

/**
 * The last lines of the audit log. logrotate's `copytruncate` loses the lines between its copy and
 * the truncation. The end of the copy is unknown, so all of these are written again.
 */
export class RecentLines {
  readonly #batches: { readonly lines: Uint8Array; readonly timeMs: number }[] = [];
  #bytes = 0;

  /** Keeps a copy of whole lines that were written at a time. */
  add(lines: Uint8Array, timeMs: number): void {
    const { auditRepeatedMs, auditRepeatedBytesMax } = serverLimits;
    this.#batches.push({ lines: new Uint8Array(lines), timeMs });
    this.#bytes += lines.length;
    for (let [oldest] = this.#batches; oldest !== undefined; [oldest] = this.#batches) {
      if (this.#bytes <= auditRepeatedBytesMax && oldest.timeMs >= timeMs - auditRepeatedMs) return;
      this.#batches.shift();
      this.#bytes -= oldest.lines.length;
    }
  }

  /** Returns the lines that a truncation at this time may have removed before they were copied. */
  before(timeMs: number): Buffer {
    const sinceMs = timeMs - serverLimits.auditRepeatedMs;
    return Buffer.concat(
      this.#batches.flatMap((each) => (each.timeMs >= sinceMs ? [each.lines] : [])),
    );
  }
}
