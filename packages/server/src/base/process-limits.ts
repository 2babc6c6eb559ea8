import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { controlGroup, type ReadText, readText } from './control-group.ts';
import { serverLimits } from './limits.ts';

/** The limits at which the process is ended, bytes. */
export interface ProcessLimits {
  /** That of its container or service, or the memory of the machine. */
  readonly memoryBytes: number;
  /** The part of a shared limit that other services use, and that `memoryBytes` lacks. */
  readonly othersBytes?: number;
  /** That of the objects in the JavaScript heap which live for long. */
  readonly heapBytes: number;
}

/** @param configuredBytes the value of `memoryLimit`: null for the kernel's, Infinity for none */
export function processLimits(
  configuredBytes: number | null = null,
  read: ReadText = readText,
): ProcessLimits {
  if (configuredBytes === Infinity) return { memoryBytes: Infinity, heapBytes: Infinity };
  const options = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
  const heapBytes = oldSpaceBytes(getHeapStatistics().heap_size_limit, options);
  if (configuredBytes !== null) return { memoryBytes: configuredBytes, heapBytes };
  const { wholeBytes, leftBytes } = groupLimit(read);
  if (wholeBytes >= totalmem()) return { memoryBytes: totalmem(), heapBytes };
  return { memoryBytes: leftBytes, othersBytes: wholeBytes - leftBytes, heapBytes };
}

/**
 * Returns the lowest hard limit of the cgroup and its ancestors, and the part that other
 * services leave. `process.constrainedMemory` misses the ancestors, and includes soft limits, at
 * which the kernel ends nothing.
 */
export function groupLimit(read: ReadText): { wholeBytes: number; leftBytes: number } {
  const { version, folders } = controlGroup('memory', read);
  const statOf = (folder: string): string => read(`${folder}/memory.stat`);
  // The statistics of a large cgroup are slow to read, so only the needed ones are.
  const ownStat = folders.reduceRight((found, folder) => found || statOf(folder).trim(), '');
  // In version 1, this covers the ancestors that a container cannot see.
  let wholeBytes = Number(/^hierarchical_memory_limit (\d+)/m.exec(ownStat)?.[1] ?? Infinity);
  let leftBytes = wholeBytes;
  for (const folder of folders) {
    const bytes = Number(read(`${folder}/memory.${version === 2 ? 'max' : 'limit_in_bytes'}`));
    if (!(bytes > 0 && bytes < totalmem())) continue;
    const stat = folder === folders.at(-1) ? ownStat : statOf(folder);
    const othersBytes = anonymousBytes(stat) - anonymousBytes(ownStat);
    wholeBytes = Math.min(wholeBytes, bytes);
    leftBytes = Math.min(leftBytes, withoutOthers(bytes, othersBytes));
  }
  return { wholeBytes, leftBytes };
}

/**
 * The others count for at most half of a limit. The kernel kills the largest process, so a leak of
 * another service on one machine need not stop the writes of the ensemble.
 */
function withoutOthers(limitBytes: number, othersBytes: number): number {
  const { othersStep, othersMax } = serverLimits.memory.shares;
  const share = othersStep * Math.round(Math.max(0, othersBytes) / limitBytes / othersStep);
  return Math.floor(limitBytes * (1 - Math.min(share, othersMax)));
}

/** Of a cgroup and its descendants, in both versions. */
function anonymousBytes(stat: string): number {
  return Number(/^(?:anon|total_rss) (\d+)/m.exec(stat)?.[1] ?? 0);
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
  return serverLimits.memory.shares.clients * groupLimit(readText).leftBytes;
}
