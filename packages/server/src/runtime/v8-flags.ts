/*
 * Flags affect the whole process, so only the command `meerkat` sets them, and an embedded server
 * does not. V8 reports a flag that it does not know on the standard error, and runs without it.
 *
 * V8 keeps its four helper threads: with fewer, full collections pause for longer. A larger young
 * generation and a collector on one thread make no measurable difference.
 *
 * The code of elections is not warmed up. `--no-lazy` costs 0.1 s and 20 MB, and does not help.
 * A rehearsal with simulated ports would make the calls of the real ones polymorphic.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { serverLimits } from '../base/limits.ts';

/**
 * Lets the heap grow to four times its live size between full collections, which is V8's own
 * maximum. The tree is outside the heap, so V8 would choose its smallest step of 8 MB. It counts
 * buffers towards that step, so snapshots and long replies would cause a collection each second.
 */
export function raiseHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=300');
}

/** Keeps the heap of a command that streams near its live size, at some cost in processor time. */
export function lowerHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=70');
}

let collect: ((options?: { type: 'minor' }) => void) | undefined;

/** Lets `collectGarbage` and `prepareTrim` work, also in the threads that start afterwards. */
export function allowCollections(): void {
  setEnvironmentData(collectionsKey, true);
}

/** Whether `allowCollections` was called, which no embedded server does. */
export function mayChangeProcess(): boolean {
  return getEnvironmentData(collectionsKey) === true;
}

const collectionsKey = 'meerkat.collections';

/** Collects all garbage of this thread. The flag only gives new contexts a function `gc`. */
export function collectGarbage(): void {
  if (!mayChangeProcess()) return;
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  // Buffers are freed in the background. The next collection waits for that.
  collect({ type: 'minor' });
}

/**
 * Returns a function for a thread that streams to call often. It keeps the garbage below a fixed
 * size, where V8 would wait for a multiple of the live size, and overlook most buffers.
 */
export function garbageLimiter(): () => void {
  const { streamGarbageBytesMax, busyIntervalMs } = serverLimits.memory;
  const measure = (): number => {
    const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
    return heapBytes + bufferBytes;
  };
  let [leastBytes, dueMs] = [Infinity, 0];
  return () => {
    if (performance.now() < dueMs) return;
    const bytes = measure();
    leastBytes = Math.min(leastBytes, bytes);
    // A large live size takes long to trace, so it may have as much garbage.
    if (bytes - leastBytes > Math.max(streamGarbageBytesMax, leastBytes)) {
      collectGarbage();
      leastBytes = measure();
    }
    dueMs = performance.now() + busyIntervalMs;
  };
}
