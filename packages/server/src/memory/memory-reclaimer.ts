import type { Replica } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import { prepareTrim } from '../runtime/malloc.ts';
import { allocatedBytes, type ProcessMemory } from '../runtime/process-memory.ts';

export interface ReclaimerParts {
  readonly replica: Pick<Replica, 'state' | 'intake' | 'isWritingSnapshot' | 'beginSnapshot'>;
  readonly process: ProcessMemory;
  readonly log: Log;
}

/** Gives back the memory of deleted data, and keeps the next start from taking it again. */
export class MemoryReclaimer {
  readonly #parts: ReclaimerParts;
  #trim: (() => void) | undefined;
  /** `rowBytesOf` at the last `snapshotAfterDeletion`, and its greatest since that has acted. */
  #lastRowBytes = 0;
  #peakRowBytes = 0;
  /** The greatest size of all names and values since the last collection. */
  #peakSlabBytes = 0;

  constructor(parts: ReclaimerParts) {
    this.#parts = parts;
  }

  /** Collects garbage if that is due. The arguments are the result of `ProcessMemory.free`. */
  collectIfDue(sharedBytes: number, aloneBytes: number): void {
    const { replica, process } = this.#parts;
    const { state, intake } = replica;
    this.#peakRowBytes = Math.max(this.#peakRowBytes, rowBytesOf(state.tree));
    // The quota does not count the gaps of deleted values, and a start that replays the log would
    // get the same gaps again.
    const isShort = aloneBytes < shortShare * process.limits.memoryBytes;
    const mayPause = !intake.isServing || state.tree.dataBytes <= compactBytesMax;
    const trim = (): void => {
      this.#peakSlabBytes = 0;
      if (isShort && mayPause) state.tree.compactMemory();
      else state.tree.trimMemory();
      if (!intake.connections.hasWatchesOfClosed) state.watches.trimMemory();
    };
    const hasCollected = process.collectIfDue(sharedBytes, trim, this.#measure);
    if (!hasCollected || !isShort) return;
    this.#trim ??= prepareTrim(false);
    this.#trim();
  }

  /**
   * Counts deleted values as garbage. Otherwise a full member would keep their memory until it had
   * grown further, and the snapshot after a large deletion could take it over its limit.
   */
  readonly #measure = (): number => {
    const { slabUsedBytes } = this.#parts.replica.state.tree.memory();
    this.#peakSlabBytes = Math.max(this.#peakSlabBytes, slabUsedBytes);
    return allocatedBytes() + this.#peakSlabBytes - slabUsedBytes;
  };

  /**
   * Takes a snapshot when the deletion of very many znodes has ended. A start from an earlier one
   * would load them, and keep their rows. Call it at regular times.
   */
  snapshotAfterDeletion(): void {
    const { replica, process, log } = this.#parts;
    const rowBytes = rowBytesOf(replica.state.tree);
    const hasEnded = rowBytes >= this.#lastRowBytes;
    const isLarge = this.#peakRowBytes - rowBytes > shortShare * process.limits.memoryBytes;
    this.#lastRowBytes = rowBytes;
    if (!hasEnded || !isLarge || replica.isWritingSnapshot || !replica.beginSnapshot()) return;
    this.#peakRowBytes = rowBytes;
    log.info('taking a snapshot early, so that a start does not load the deleted znodes');
  }
}

/** The size of the data without names and values. Its memory stays after a deletion. */
function rowBytesOf(tree: Replica['state']['tree']): number {
  return tree.dataBytes - tree.memory().slabUsedBytes;
}

const { shortShare, compactBytesMax } = serverLimits.memory;
