import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { controlGroup, type ReadText, readText } from './control-group.ts';
import { serverLimits } from './limits.ts';

/** The limits at which the process is ended, bytes. */
export interface ProcessLimits {
  /** That of its container or service, or the memory of the machine. */
  readonly memoryBytes: number;
  /** That of the objects in the JavaScript heap which live for long. */
  readonly heapBytes: number;
}

/** @param configuredBytes the value of `memoryLimit`: null for the kernel's, Infinity for none */
export function processLimits(
  configuredBytes: number | null = null,
  read: ReadText = readText,
): ProcessLimits {
  if (configuredBytes === Infinity) return { memoryBytes: Infinity, heapBytes: Infinity };
  const memoryBytes = configuredBytes ?? Math.min(groupLimitBytes(read), totalmem());
  const options = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
  return { memoryBytes, heapBytes: oldSpaceBytes(getHeapStatistics().heap_size_limit, options) };
}

/**
 * Returns the lowest hard limit of the cgroup and its ancestors. `process.constrainedMemory`
 * misses the ancestors, and includes soft limits, at which the kernel ends nothing.
 */
export function groupLimitBytes(read: ReadText): number {
  const { version, folders } = controlGroup('memory', read);
  const limits = folders.flatMap((folder) =>
    version === 2
      ? read(`${folder}/memory.max`)
      : [
          read(`${folder}/memory.limit_in_bytes`),
          // This one covers the ancestors that a container cannot see.
          /^hierarchical_memory_limit (\d+)/m.exec(read(`${folder}/memory.stat`))?.[1],
        ],
  );
  return Math.min(...limits.map(Number).filter((bytes) => bytes > 0));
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

/** The memory that all processes of this cgroup may use before a server in it refuses anything. */
export function usableGroupBytes(): number {
  return serverLimits.memory.shares.clients * groupLimitBytes(readText);
}
