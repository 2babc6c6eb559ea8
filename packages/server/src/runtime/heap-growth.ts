import { setFlagsFromString } from 'node:v8';

/**
 * Lets the heap grow to four times its live size between full collections, which is V8's own
 * maximum. The tree is outside the heap, so V8 would choose its smallest step of 8 MB. It counts
 * buffers towards that step, so snapshots and long replies would cause a collection each second.
 *
 * This affects the whole process, so only programs whose purpose is a server call it.
 */
export function raiseHeapGrowth(): void {
  // V8 ignores unknown flags.
  setFlagsFromString('--heap-growing-percent=300');
}
