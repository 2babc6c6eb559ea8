import { getHeapStatistics } from 'node:v8';
import type { Clock } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { collectGarbage } from '../runtime/v8-flags.ts';
import type { ProcessMemory } from './process-memory.ts';

/**
 * Collects garbage before it takes the room of data. V8 does not know how full the memory is: it
 * lets dozens of megabytes of buffers accumulate, and the heap grow to several times its size.
 */
export class GarbageCollector {
  readonly #process: ProcessMemory;
  readonly #clock: Clock;
  readonly #trim: () => void;
  /** The least that V8 has had beside the data since the last collection, bytes. */
  #leastBytes = Infinity;
  #pausedUntilMs = 0;

  /** @param trim turns unused memory into garbage */
  constructor(process: ProcessMemory, clock: Clock, trim: () => void) {
    this.#process = process;
    this.#clock = clock;
    this.#trim = trim;
  }

  /**
   * Collects if there may be more garbage than room.
   *
   * @param heldBytes the memory that data occupies
   */
  collectIfDue(heldBytes: number): void {
    const { memoryBytes } = this.#process.limits;
    const otherBytes = allocatedBytes() - heldBytes;
    this.#leastBytes = Math.min(this.#leastBytes, otherBytes);
    const garbageShare = (otherBytes - this.#leastBytes) / memoryBytes;
    if (garbageShare < shares.garbage) return;
    const share = this.#process.share();
    if (share + garbageShare < shares.clients) return;
    if (share < shares.urgent && !this.#isHarmless()) return;
    this.collect();
    this.#leastBytes = allocatedBytes() - heldBytes;
  }

  collect(): void {
    const startMs = this.#clock.monotonicMs();
    this.#trim();
    collectGarbage();
    const endMs = this.#clock.monotonicMs();
    this.#pausedUntilMs = endMs + collectionPauseFactor * (endMs - startMs);
  }

  /** A collection blocks the server, for a time that grows with the heap. */
  #isHarmless(): boolean {
    const isQuick = getHeapStatistics().used_heap_size <= quickHeapBytesMax;
    return isQuick && this.#clock.monotonicMs() >= this.#pausedUntilMs;
  }
}

const { shares, collectionPauseFactor, quickHeapBytesMax } = serverLimits.memory;

/** The heap and the buffers of this thread. */
function allocatedBytes(): number {
  const { total_physical_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}
