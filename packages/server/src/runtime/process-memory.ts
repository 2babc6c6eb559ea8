import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { ProcessLimits } from '@meerkat/engine';
import { controlGroup, type ReadText, readText } from '../base/control-group.ts';
import { serverLimits } from '../base/limits.ts';
import { collectGarbage } from './v8-flags.ts';

/** The limits of this process, and the memory that the kernel cannot reclaim from it, bytes. */
export class ProcessMemory {
  limits: ProcessLimits = { memoryBytes: Infinity, heapBytes: Infinity };
  /** With the other processes under the same limit, at the last call of `measure`. */
  usedBytes = 0;
  /** The part of that in the buffers of sockets. */
  socketBytes = 0;
  readonly #configuredBytes: number | null;
  readonly #read: ReadText;
  /** The statistics of the cgroup whose limit applies; null for another limit. */
  #groupFile: string | null = null;
  #othersBytes = 0;
  /** The least that V8 has had in this thread since the last collection. */
  #leastAllocatedBytes = Infinity;

  /** @param configuredBytes `memoryLimit`: null for the limit of the kernel, Infinity for none */
  constructor(configuredBytes: number | null, read: ReadText = readText) {
    this.#configuredBytes = configuredBytes;
    this.#read = read;
    this.readLimits();
  }

  /** The limit of a cgroup can change while the process runs. */
  readLimits(): void {
    if (this.#configuredBytes === Infinity) return;
    const group = this.#configuredBytes === null ? limitedGroup(this.#read) : null;
    const options = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
    this.#groupFile = group?.file ?? null;
    this.limits = {
      memoryBytes: this.#configuredBytes ?? group?.bytes ?? totalmem(),
      heapBytes: oldSpaceBytes(getHeapStatistics().heap_size_limit, options),
    };
  }

  /** Reading the statistics of a cgroup takes a lock of the kernel, so call this sparingly. */
  measure(): void {
    const ownBytes = this.#ownBytes();
    const group = this.#groupFile === null ? '' : this.#read(this.#groupFile);
    this.socketBytes = sumOf(group, /^sock (\d+)/gm);
    this.usedBytes = Math.max(ownBytes, sumOf(group, version1Lines) || sumOf(group, version2Lines));
    this.#othersBytes = this.usedBytes - ownBytes;
  }

  /** Returns how much this process can still grow, beside the others or by itself. */
  free(): { sharedBytes: number; aloneBytes: number } {
    const aloneBytes = usableShare * this.limits.memoryBytes - this.#ownBytes();
    return { sharedBytes: aloneBytes - this.#othersBytes, aloneBytes };
  }

  /**
   * Collects the garbage of this thread if it may have a quarter of the free memory. V8 does not
   * know the limit: it lets dozens of megabytes of buffers pile up, and the heap grow several
   * times.
   *
   * @param trim turns unused memory into garbage
   * @param measure returns the memory of this thread; the same function in each call
   * @returns whether it has collected
   */
  collectIfDue(
    freeBytes: number,
    trim?: () => void,
    measure: () => number = allocatedBytes,
  ): boolean {
    const bytes = measure();
    this.#leastAllocatedBytes = Math.min(this.#leastAllocatedBytes, bytes);
    const dueBytes = Math.max(freeBytes / 4, garbageShare * this.limits.memoryBytes);
    if (bytes - this.#leastAllocatedBytes < dueBytes) return false;
    trim?.();
    collectGarbage();
    this.#leastAllocatedBytes = measure();
    return true;
  }

  #ownBytes(): number {
    return 1024 * sumOf(this.#read('/proc/self/status'), processLines) || residentBytes();
  }
}

const { usableShare, garbageShare } = serverLimits.memory;
const processLines = /^(?:RssAnon|RssShmem):\s+(\d+)/gm;
const version1Lines = /^total_(?:rss|shmem) (\d+)/gm;
const version2Lines = /^(?:anon|shmem|sock|slab_unreclaimable|kernel_stack|pagetables) (\d+)/gm;

function sumOf(text: string, lines: RegExp): number {
  return [...text.matchAll(lines)].reduce((sum, [, value]) => sum + Number(value), 0);
}

/** On Linux, the call needs a file descriptor, and there may be none left. */
function residentBytes(): number {
  return process.platform === 'linux' ? 0 : process.memoryUsage.rss();
}

/** The usual measure: the pages of this thread's heap, and its buffers. */
export function allocatedBytes(): number {
  const { total_physical_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

/**
 * The measure for a thread with a small young generation, whose work leaves old garbage all the
 * time. Its pages stay after a collection, so by their size each cycle would add some more.
 */
export function objectBytes(): number {
  const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

/**
 * Returns the lowest hard limit of the cgroup and its ancestors. `process.constrainedMemory` misses
 * the ancestors, and includes soft limits, at which the kernel ends nothing.
 */
function limitedGroup(read: ReadText): { bytes: number; file: string } | null {
  const { version, folders } = controlGroup('memory', read);
  const groups = folders.map((folder) => ({
    bytes: Number(read(`${folder}/memory.${version === 2 ? 'max' : 'limit_in_bytes'}`)),
    file: `${folder}/memory.stat`,
  }));
  const own = version === 1 ? groups.findLast(({ file }) => read(file).trim() !== '') : undefined;
  if (own !== undefined) {
    // This covers the ancestors that a container cannot see.
    groups.push({ ...own, bytes: sumOf(read(own.file), /^hierarchical_memory_limit (\d+)/gm) });
  }
  const limited = groups.filter(({ bytes }) => bytes > 0 && bytes < totalmem());
  return limited.sort((a, b) => a.bytes - b.bytes)[0] ?? null;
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
