import { JuteWriter } from '@meerkat/protocol';
import type { Thresholds } from '../base/thresholds.ts';

/**
 * Reuses reply buffers. Limits the number and size of spare ones, so that a burst does not keep its
 * memory.
 */
export class OutboxPool {
  readonly #spare: JuteWriter[] = [];
  /** Is taken first. A long reply is sent at once, so one serves a whole crowd of readers. */
  #large: JuteWriter | null = null;
  readonly #limits: Thresholds;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  /** Returns an empty buffer. */
  take(): JuteWriter {
    const writer = this.#large ?? this.#spare.pop();
    this.#large = null;
    return writer?.clear() ?? new JuteWriter(outboxBytes);
  }

  /** Returns a buffer to the pool. Drops it when it has grown too large, or the pool is full. */
  release(writer: JuteWriter): void {
    const { spareOutboxesMax, spareOutboxBytesMax, largeOutboxBytesMax } = this.#limits;
    const { length } = writer.bytes;
    if (length > spareOutboxBytesMax) {
      if (length <= largeOutboxBytesMax) this.#large = writer;
    } else if (this.#spare.length < spareOutboxesMax) this.#spare.push(writer);
  }
}

/** Initial size of a buffer. One event may need ten thousand of them at once. */
const outboxBytes = 512;
