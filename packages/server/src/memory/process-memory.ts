import { totalmem } from 'node:os';
import { controlGroup, type ReadText, readText } from '../base/control-group.ts';
import { type ProcessLimits, processLimits } from '../base/process-limits.ts';

/** Asks the kernel about the memory of this process. */
export class ProcessMemory {
  limits: ProcessLimits = { memoryBytes: Infinity, heapBytes: Infinity };
  /** The part of the last measurement that is in the buffers of sockets. */
  socketBytes = 0;
  readonly #configuredBytes: number | null;
  readonly #read: ReadText;
  /** The statistics of its cgroup, if the limit is that of a cgroup. */
  #groupFile: string | undefined;

  /** @param configuredBytes see `processLimits` */
  constructor(configuredBytes: number | null, read: ReadText = readText) {
    this.#configuredBytes = configuredBytes;
    this.#read = read;
    this.readLimits();
  }

  /** The limit of a cgroup can change while the process runs. */
  readLimits(): void {
    this.limits = processLimits(this.#configuredBytes, this.#read);
    const isOfGroup = this.#configuredBytes === null && this.limits.memoryBytes < totalmem();
    const folders = isOfGroup ? controlGroup('memory', this.#read).folders : [];
    this.#groupFile = folders
      .map((folder) => `${folder}/memory.stat`)
      .findLast((file) => this.#read(file) !== '');
  }

  /**
   * Returns the memory that the kernel cannot reclaim, bytes. The figure of the cgroup includes
   * other processes, such as the archiver, but the kernel updates it later than that of the
   * process.
   */
  measure(): number {
    const ownBytes = 1024 * sumOf(this.#read('/proc/self/status'), processLines);
    const group = this.#groupFile === undefined ? '' : this.#read(this.#groupFile);
    this.socketBytes = sumOf(group, /^sock (\d+)/gm);
    return Math.max(ownBytes || process.memoryUsage.rss(), sumOf(group, groupLines));
  }

  /** Returns the share of the limit that is in use, or would be with `addedBytes` more. */
  share(addedBytes = 0): number {
    return (this.measure() + addedBytes) / this.limits.memoryBytes;
  }
}

/** A cgroup's limit excludes swap. It counts here, so that no data is admitted that needs swap. */
const processLines = /^(?:RssAnon|RssShmem|VmSwap):\s+(\d+)/gm;
/** Version 1 has only `rss` and `shmem`. */
const groupLines = /^(?:rss|anon|shmem|sock|slab_unreclaimable|kernel_stack|pagetables) (\d+)/gm;

function sumOf(text: string, lines: RegExp): number {
  return [...text.matchAll(lines)].reduce((sum, [, value]) => sum + Number(value), 0);
}
