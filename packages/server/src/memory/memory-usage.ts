import { serverLimits } from '../base/limits.ts';

/**
 * Corrects the measured memory for deletions.
 *
 * The process often keeps the memory of deleted data, and nothing tells whether new data will fit
 * into the gaps. So that memory counts as free. If the process grows nevertheless, less and less of
 * it counts, and none when it has come a third of the way to the end of the reserve.
 */
export class MemoryUsage {
  #measuredBytes = 0;
  #limitBytes = 0;
  /** Memory of deleted data that was neither reused nor returned to the kernel. */
  #keptBytes = 0;
  #heldBytes = 0;
  /** The memory beside the data before the deletions. */
  #overheadBytes = 0;
  /** The least data since then. */
  #leastHeldBytes = 0;
  /** The measured memory, without the growth that data added since then may have caused. */
  #baseBytes = 0;

  /** @param heldBytes the part of `measuredBytes` that data occupies */
  update(measuredBytes: number, heldBytes: number, limitBytes: number): void {
    const deletedBytes = this.#keptBytes + this.#heldBytes - heldBytes;
    const unexplainedBytes = measuredBytes - heldBytes - this.#overheadBytes;
    const keptBytes = Math.max(0, Math.min(deletedBytes, unexplainedBytes));
    if (keptBytes === 0) this.#overheadBytes = measuredBytes - heldBytes;
    this.#keptBytes = keptBytes;
    this.#heldBytes = heldBytes;
    this.#measuredBytes = measuredBytes;
    this.#limitBytes = limitBytes;
    if (keptBytes === 0 || heldBytes < this.#leastHeldBytes) this.#leastHeldBytes = heldBytes;
    // New data takes memory in the tree, and again in the buffers that it passes.
    const causedBytes = 2 * (heldBytes - this.#leastHeldBytes);
    const startBytes = Math.max(this.#baseBytes, measuredBytes - causedBytes);
    this.#baseBytes = Math.min(startBytes, measuredBytes);
  }

  /** The measured memory, without the part that counts as free. */
  get usedBytes(): number {
    const { startBytes, lengthBytes } = this.#range();
    const failedPart = Math.max(0, Math.min(1, (this.#measuredBytes - startBytes) / lengthBytes));
    return Math.round(this.#measuredBytes - (1 - failedPart) * this.#keptBytes);
  }

  /** Returns how much data may be added before the next measurement; 0 at a share of the limit. */
  roomBelow(share: number): number {
    const { startBytes, lengthBytes } = this.#range();
    const wholeBytes = share * this.#limitBytes + this.#keptBytes;
    const partBytes = ((wholeBytes - startBytes) * lengthBytes) / (lengthBytes + this.#keptBytes);
    const growthBytes = Math.min(wholeBytes, startBytes + partBytes) - this.#measuredBytes;
    // A burst of writes may rely on the gaps for up to half of its data.
    const gapBytes = Math.max(0, Math.min(growthBytes, lengthBytes));
    return Math.min(growthBytes + gapBytes, share * this.#limitBytes - this.usedBytes);
  }

  /** The sizes of the process over which the memory of deleted data ceases to count as free. */
  #range(): { startBytes: number; lengthBytes: number } {
    const [leastBytes, mostBytes] = [
      shares.refusal * this.#limitBytes,
      shares.reserve * this.#limitBytes,
    ];
    const startBytes = Math.min(Math.max(leastBytes, this.#baseBytes), mostBytes - 1);
    return { startBytes, lengthBytes: (mostBytes - startBytes) / 3 };
  }
}

const { shares } = serverLimits.memory;
