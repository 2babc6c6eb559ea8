import type { Message, RecordedEvent } from '../../recording/events.ts';

/** Finds the matching messages in a growing list of events. Tests each event only once. */
export class MessageSearch {
  readonly #events: readonly RecordedEvent[];
  readonly #isMatch: (message: Message) => boolean;
  readonly #found: FoundMessage[] = [];
  #testedCount = 0;

  constructor(events: readonly RecordedEvent[], isMatch: (message: Message) => boolean) {
    this.#events = events;
    this.#isMatch = isMatch;
  }

  /** The last `count` matches among the first `eventCount` events, oldest first. */
  latest(eventCount: number, count: number): FoundMessage[] {
    while (this.#testedCount < eventCount) {
      const message = this.#events[this.#testedCount++];
      if (message?.kind === 'message' && this.#isMatch(message))
        this.#found.push({ message, eventCount: this.#testedCount });
    }
    const end = this.#found.findLastIndex((found) => found.eventCount <= eventCount) + 1;
    return this.#found.slice(Math.max(0, end - count), end);
  }
}

/** A message, and the number of events up to and including it. */
export interface FoundMessage {
  readonly message: Message;
  readonly eventCount: number;
}

/**
 * Whether `text` has every word of `filter`, in any case. A zxid must match as a whole, so that 1.1
 * does not find 1.10.
 */
export function matchesFilter(text: string, filter: string): boolean {
  const padded = ` ${text.toLowerCase()} `;
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => padded.includes(/^\d+\.\d+$/.test(word) ? ` ${word} ` : word));
}
