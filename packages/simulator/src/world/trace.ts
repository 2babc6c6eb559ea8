import type { ManualClock } from './manual-clock.ts';

/**
 * A log of all events, one line each, with a hash. Two runs have the same hash only if all events
 * were the same.
 */
export class Trace {
  /** The latest lines, the last one last. */
  readonly lines: string[] = [];
  /** Called with every line. */
  onLine: (line: string) => void = () => {};
  readonly #clock: ManualClock;
  #hash = 0x811c9dc5;
  #count = 0;

  constructor(clock: ManualClock) {
    this.#clock = clock;
  }

  /** The number, with how many lines there were. */
  get hash(): string {
    return `${this.#count}-${(this.#hash >>> 0).toString(16).padStart(8, '0')}`;
  }

  logEvent(text: string): void {
    const line = `${(this.#clock.monotonicMs() / 1000).toFixed(3)} ${text}`;
    let hash = this.#hash;
    for (let i = 0; i < line.length; i++) hash = Math.imul(hash ^ line.charCodeAt(i), 0x01000193);
    this.#hash = hash;
    this.#count += 1;
    this.lines.push(line);
    if (this.lines.length > linesKept * 2) this.lines.splice(0, linesKept);
    this.onLine(line);
  }
}

const linesKept = 2000;
