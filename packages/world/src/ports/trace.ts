import type { ManualClock } from './manual-clock.ts';

/**
 * A log of all events, one line each, with a hash. Two runs have the same hash only if all events
 * were the same.
 */
export class Trace {
  /** Called with every line. */
  onLine: ((line: string) => void) | null = null;
  readonly #clock: ManualClock;
  /** The latest events. Most are never read, so they are formatted on demand. */
  readonly #events: TraceEvent[] = [];
  #hash = 0x811c9dc5;
  #count = 0;

  constructor(clock: ManualClock) {
    this.#clock = clock;
  }

  /** The hash and the number of lines. */
  get hash(): string {
    return `${this.#count}-${(this.#hash >>> 0).toString(16).padStart(8, '0')}`;
  }

  /** The latest lines, oldest first. */
  get lines(): string[] {
    return this.#events.map(lineOf);
  }

  /** Passes on the latest lines, and then every new one. */
  follow(onLine: (line: string) => void): void {
    for (const line of this.lines) onLine(line);
    this.onLine = onLine;
  }

  logEvent(text: string): void {
    const event = { timeMs: this.#clock.monotonicMs(), text };
    let hash = Math.imul(this.#hash ^ event.timeMs, fnvPrime);
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), fnvPrime);
    this.#hash = hash;
    this.#count += 1;
    this.#events.push(event);
    if (this.#events.length > linesKept * 2) this.#events.splice(0, linesKept);
    this.onLine?.(lineOf(event));
  }
}

interface TraceEvent {
  readonly timeMs: number;
  readonly text: string;
}

function lineOf({ timeMs, text }: TraceEvent): string {
  return `${(timeMs / 1000).toFixed(3)} ${text}`;
}

const fnvPrime = 0x01000193;
const linesKept = 2000;
