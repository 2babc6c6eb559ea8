import { serverLimits } from '../base/limits.ts';

/** The time of the last line, and the number of those that were skipped since. */
interface LastLine {
  readonly loggedMs: number;
  skipped: number;
}

/**
 * Limits the rate of warnings for each kind and address, so that one client does not hide another.
 * Beyond `warnedAddressesMax`, the addresses of a kind share one limit.
 */
export class RepeatedWarnings {
  readonly #kinds = new Map<string, Map<string, LastLine>>();

  /** Returns null to skip the warning; otherwise the number of those that were skipped before. */
  admit(kind: string, address: string, nowMs: number): number | null {
    const lines = this.#kinds.get(kind) ?? new Map<string, LastLine>();
    this.#kinds.set(kind, lines);
    const isDue = ({ loggedMs }: LastLine) => nowMs - loggedMs >= serverLimits.warningIntervalMs;
    const isFull = !lines.has(address) && lines.size >= serverLimits.warnedAddressesMax;
    // A new address takes the place, and the count, of one whose interval has passed.
    const former = isFull ? [...lines].find(([, line]) => isDue(line))?.[0] : address;
    const last = lines.get(former ?? shared);
    if (last !== undefined && !isDue(last)) {
      last.skipped += 1;
      return null;
    }
    if (former !== undefined) lines.delete(former);
    lines.set(former === undefined ? shared : address, { loggedMs: nowMs, skipped: 0 });
    return last?.skipped ?? 0;
  }
}

const shared = '';
