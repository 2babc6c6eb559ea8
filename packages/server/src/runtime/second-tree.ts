import { freemem } from 'node:os';
import { bytesText } from '@meerkat/api/text';
import { serverLimits } from '../base/limits.ts';
import { ProcessMemory } from './process-memory.ts';

/** A second tree, or the part of it that a task needs, does not fit into the memory. */
export class MemoryShortError extends Error {}

/**
 * Decides whether a second tree is loaded beside that of a server: by the doctor, a restore test,
 * an undo, a past state or a snapshot over HTTP. The kernel would kill the server with it.
 */
export class SecondTree {
  readonly #memory: ProcessMemory;
  #dueMs = 0;

  /** @param configuredBytes `memoryLimit`, for a thread of the server */
  constructor(configuredBytes: number | null = null) {
    this.#memory = new ProcessMemory(configuredBytes);
  }

  /** Whether a tree that is not needed now should be given up. */
  get isShort(): boolean {
    const { warning } = serverLimits.usageLevels;
    this.#memory.measure();
    return this.#memory.usedBytes >= warning * this.#memory.limits.memoryBytes;
  }

  /** Returns why `bytes` more do not fit; null if they do. */
  shortage(bytes: number): string | null {
    const memory = this.#memory;
    memory.readLimits();
    memory.measure();
    // Other systems do not count their caches as free.
    const machineBytes = process.platform === 'linux' ? freemem() : Infinity;
    const freeBytes = Math.min(memory.free().sharedBytes, machineBytes - machineBytesMin);
    memory.collectIfDue(freeBytes);
    if (bytes < freeBytes) return null;
    const free = `${bytesText(Math.max(0, freeBytes))} are free for it`;
    const needed = bytes > 0 ? ` of ${bytesText(bytes)}` : '';
    return `the memory has no room for a second tree${needed}: ${free}`;
  }

  /**
   * Call it before the tree is loaded, with its size if that is known, and often while it grows.
   *
   * @throws MemoryShortError
   */
  check(bytes = 0): void {
    if (bytes === 0 && performance.now() < this.#dueMs) return;
    const shortage = this.shortage(bytes);
    if (shortage !== null) throw new MemoryShortError(shortage);
    this.#dueMs = performance.now() + busyIntervalMs;
  }
}

const { machineBytesMin, busyIntervalMs } = serverLimits.memory;
