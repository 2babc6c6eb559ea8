import { JuteWriter } from '@meerkat/protocol';
import type { Thresholds } from '../base/thresholds.ts';

/**
 * Reuses reply buffers. Limits the number and size of spare ones, so that a burst does not keep its
 * memory.
 */
export class OutboxPool {
  readonly #spare: JuteWriter[] = [];
  readonly #limits: Thresholds;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  /** Returns an empty buffer. */
  take(): JuteWriter {
    return this.#spare.pop()?.clear() ?? new JuteWriter(outboxBytes);
  }

  /** Returns a buffer to the pool. Drops it when it has grown too large, or the pool is full. */
  release(writer: JuteWriter): void {
    const { spareOutboxesMax, spareOutboxBytesMax } = this.#limits;
    if (this.#spare.length < spareOutboxesMax && writer.bytes.length <= spareOutboxBytesMax)
      this.#spare.push(writer);
  }
}

/** Initial size of a buffer. One event may need ten thousand of them at once. */
const outboxBytes = 512;
