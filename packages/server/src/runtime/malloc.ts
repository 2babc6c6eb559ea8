/**
 * glibc keeps the memory of an ended thread, where the main thread cannot use it, and the gaps of
 * deleted large values. After a second tree or a deletion, a server would stay full.
 */
import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';
import { mayChangeProcess } from './v8-flags.ts';

/**
 * Returns the function that has glibc give freed memory to the kernel. For the memory of a thread,
 * call this before the thread starts.
 *
 * @param isInBackground needs a running event loop: koffi refuses more than 256 pending calls
 */
export function prepareTrim(isInBackground: boolean): () => void {
  if (!mayChangeProcess()) return () => {};
  try {
    const koffi = createRequire(import.meta.url)('koffi') as typeof Koffi;
    const libc = koffi.load('libc.so.6');
    const mallopt = libc.func('int mallopt(int, int)');
    // `malloc_trim` leaves the free end of a thread's heap alone, which may have 64 MiB by default.
    mallopt(Threshold.trim, 4 * 2 ** 20);
    // Now glibc no longer raises this one by itself, and large requests would become slow.
    mallopt(Threshold.mmap, 2 * 2 ** 20);
    const trim = libc.func('int malloc_trim(size_t)');
    return () => void (isInBackground ? trim.async(0, () => {}) : trim(0));
  } catch {
    // This system has another C library, or lacks the optional package.
    return () => {};
  }
}

/** `M_TRIM_THRESHOLD` and `M_MMAP_THRESHOLD` of malloc.h. */
const Threshold = { trim: -1, mmap: -3 } as const;
