import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

/** The limits at which the process is ended, bytes. */
export interface ProcessLimits {
  /** That of its container or service, or the memory of the machine. */
  readonly memoryBytes: number;
  /** That of the objects in the JavaScript heap which live for long. */
  readonly heapBytes: number;
}

export function processLimits(): ProcessLimits {
  // Without a limit, versions of Node.js return 0, undefined or the largest number.
  const memoryBytes = Math.min(process.constrainedMemory() || Infinity, totalmem());
  const options = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
  return { memoryBytes, heapBytes: oldSpaceBytes(getHeapStatistics().heap_size_limit, options) };
}

/**
 * V8 reports one limit for old and new objects. New ones have up to 192 MiB of it, so that a heap
 * of 64 MB seems to have 256.
 *
 * @param options those of Node.js. The last one counts
 */
export function oldSpaceBytes(heapLimitBytes: number, options: string): number {
  const megabytes = [...options.matchAll(/--max[-_]old[-_]space[-_]size[= ]"?(\d+)/g)].at(-1)?.[1];
  if (Number(megabytes) > 0) return Math.min(Number(megabytes) * 2 ** 20, heapLimitBytes);
  return Math.max(heapLimitBytes - 192 * 2 ** 20, 0.75 * heapLimitBytes);
}
