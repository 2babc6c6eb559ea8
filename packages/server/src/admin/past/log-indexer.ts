import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { historyDirectory, indexFileName, listLogs, versionDirectory } from '@meerkat/engine';
import { SecondTree } from '../../runtime/second-tree.ts';
import { adminLimits } from '../base/limits.ts';
import { TaskThread } from '../base/task-thread.ts';
import type { IndexRound } from './index-worker.ts';
import type { PastSettings } from './past-worker.ts';

/**
 * Indexes each closed log of the server, in a thread that lasts for one round. It takes a small
 * share of a core, and so can lag under a high load. A query then builds the indexes that it needs.
 */
export class LogIndexer {
  readonly #settings: PastSettings;
  readonly #closed = new AbortController();
  /** The logs that have had their turn, but no index. A damaged one must not cost each round. */
  #tried: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(settings: PastSettings) {
    this.#settings = settings;
  }

  /** Runs rounds until `close`. */
  start(delayMs: number = adminLimits.indexIntervalMs): void {
    if (this.#closed.signal.aborted) return;
    const run = async (): Promise<void> => {
      const startMs = performance.now();
      // An index only saves time, and others report a disk or a memory that fails.
      await this.runRound().catch(() => {});
      const pauseMs = adminLimits.indexPauseFactor * (performance.now() - startMs);
      this.start(Math.max(adminLimits.indexIntervalMs, pauseMs));
    };
    this.#timer = setTimeout(() => void run(), delayMs).unref();
  }

  /** Removes the indexes of logs that are gone, and builds missing ones, the newest first. */
  async runRound(): Promise<void> {
    const { dataDir, dataLogDir, memoryLimitBytes } = this.#settings;
    const missing = await unindexedLogs(dataLogDir);
    this.#tried = missing.filter((name) => this.#tried.includes(name));
    const names = missing.filter((name) => !this.#tried.includes(name));
    if (names.length === 0) return;
    const memory = new SecondTree(memoryLimitBytes);
    if (memory.isShort || memory.shortage(adminLimits.indexMemoryBytes) !== null) return;
    const thread = new TaskThread('#index-worker', memory, {
      workerData: { dataDir, dataLogDir, names } satisfies IndexRound,
      resourceLimits: {
        maxOldGenerationSizeMb: adminLimits.heapMegabytesMax,
        maxYoungGenerationSizeMb: adminLimits.youngHeapMegabytesMax,
      },
    });
    try {
      const tried = await thread.receive<string[]>(this.#closed.signal).catch(() => names);
      this.#tried = [...this.#tried, ...tried];
    } finally {
      thread.stop();
    }
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#closed.abort();
  }
}

/** Returns the names of the closed logs without an index, and removes indexes without a log. */
async function unindexedLogs(dataLogDir: string): Promise<string[]> {
  const folder = join(dataLogDir, historyDirectory);
  const present = await readdir(folder).catch((): string[] => []);
  const logNames = await readdir(join(dataLogDir, versionDirectory));
  const logs = listLogs({ list: () => logNames }, versionDirectory);
  const kept = new Set(logs.map(({ zxid }) => indexFileName(zxid)));
  for (const name of present) {
    const index = /^index\.[0-9a-f]+/.exec(name)?.[0];
    if (index !== undefined && !kept.has(index)) await rm(join(folder, name), { force: true });
  }
  const closed = logs.filter(({ zxid }) => zxid !== logs.at(-1)?.zxid);
  return closed
    .filter(({ zxid }) => !present.includes(indexFileName(zxid)))
    .map(({ name }) => name);
}
