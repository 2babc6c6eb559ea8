import { serverLimits } from '../base/limits.ts';

/**
 * Corrects the measured memory for deletions.
 *
 * The process often keeps the memory of deleted data, and only a trial shows whether new data fits
 * into the gaps. So that memory counts as free. If the process grows beyond the share `refusal`
 * nevertheless, less and less of it counts, and none at the share `reuse`.
 */
export class MemoryUsage {
  /** The measured memory, without the part that counts as free. */
  usedBytes = 0;
  /** The growth of the process at which `usedBytes` reaches the share `refusal`. */
  roomBytes = 0;
  /** Memory of deleted data that was neither reused nor returned to the kernel. */
  #keptBytes = 0;
  #heldBytes = 0;
  /** The memory beside the data before the deletions. */
  #overheadBytes = 0;

  /** @param heldBytes the part of `measuredBytes` that data occupies */
  update(measuredBytes: number, heldBytes: number, limitBytes: number): void {
    const deletedBytes = this.#keptBytes + this.#heldBytes - heldBytes;
    const unexplainedBytes = measuredBytes - heldBytes - this.#overheadBytes;
    const keptBytes = Math.max(0, Math.min(deletedBytes, unexplainedBytes));
    if (keptBytes === 0) this.#overheadBytes = measuredBytes - heldBytes;
    this.#keptBytes = keptBytes;
    this.#heldBytes = heldBytes;

    const { refusal, reuse } = serverLimits.memory.shares;
    const trialBytes = (reuse - refusal) * limitBytes;
    const excessBytes = measuredBytes - refusal * limitBytes;
    const freePart = Math.max(0, Math.min(1, 1 - excessBytes / trialBytes));
    this.usedBytes = Math.round(measuredBytes - freePart * keptBytes);
    this.roomBytes = (trialBytes * keptBytes) / (trialBytes + keptBytes) - excessBytes;
  }
}
