import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import type { Clock } from '@meerkat/engine';
import type * as Koffi from 'koffi';
import { serverLimits } from '../base/limits.ts';

/**
 * Has glibc return freed memory to the kernel. It would keep that of an ended thread, such as a
 * second tree, where the main thread cannot use it. The server would then seem full until it
 * restarts.
 */
export class MallocTrimmer {
  readonly #clock: Clock;
  #trim: Trim | undefined;
  #pausedUntilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Works in the background, and never rejects. */
  async trimIfDue(): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    if (startMs < this.#pausedUntilMs) return;
    this.#pausedUntilMs = Infinity;
    try {
      this.#trim ??= loadTrim();
      await this.#trim(0);
    } catch {
      // This system has another C library, or lacks the optional package. The pause never ends.
      return;
    }
    const endMs = this.#clock.monotonicMs();
    this.#pausedUntilMs = endMs + serverLimits.memory.trimPauseFactor * (endMs - startMs);
  }
}

type Trim = (keptBytes: number) => Promise<unknown>;

/** `M_TRIM_THRESHOLD` and `M_MMAP_THRESHOLD` of malloc.h. */
const Threshold = { trim: -1, mmap: -3 } as const;

function loadTrim(): Trim {
  const koffi = createRequire(import.meta.url)('koffi') as typeof Koffi;
  const libc = koffi.load('libc.so.6');
  const mallopt = libc.func('int mallopt(int, int)');
  // `malloc_trim` leaves the free end of a thread's heap alone, which may have 64 MiB by default.
  mallopt(Threshold.trim, serverLimits.memory.freeHeapEndBytesMax);
  // Now glibc no longer raises this one by itself, and large requests would become slow.
  mallopt(Threshold.mmap, serverLimits.memory.mappedBytesMin);
  return promisify(libc.func('int malloc_trim(size_t)').async) as Trim;
}
