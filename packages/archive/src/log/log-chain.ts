import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { listLogs, listSnapshots, versionDirectory } from '@meerkat/engine';
import { linkBetween } from '../base/gaps.ts';
import { type Block, type IndexLimits, LogFileIndex } from './log-file-index.ts';

/**
 * Follows the log files backwards from a committed zxid, as long as no transaction is missing.
 *
 * A low zxid does not prove that a record is committed. A member that receives a snapshot from its
 * leader keeps its old logs, with proposals that the ensemble has discarded. The chain ends at that
 * snapshot, so it has committed transactions only.
 */
export class LogChain {
  readonly #settings: ChainSettings;
  #indexes = new Map<string, LogFileIndex>();

  constructor(settings: ChainSettings) {
    this.#settings = settings;
  }

  /** Yields the blocks with the transactions in `(afterZxid, headZxid]`, newest first. */
  async *backwards(afterZxid: number, headZxid: number): AsyncGenerator<Link> {
    if (afterZxid >= headZxid) return;
    const directory = join(this.#settings.dataDir, versionDirectory);
    const snapshots = listSnapshots(await listing(directory), directory);
    let nextZxid = headZxid + 1;
    let count = 0;
    for await (const block of this.#allBackwards(headZxid)) {
      // Servers sometimes log a transaction twice.
      if (block.firstZxid >= nextZxid) continue;
      const lastZxid = Math.min(block.lastZxid, nextZxid - 1);
      if (linkBetween(lastZxid, nextZxid, { snapshots }) === 'gap') break;
      if (++count > this.#settings.blocksMax) return;
      nextZxid = block.firstZxid;
      yield { block: { ...block, lastZxid }, baseZxid: nextZxid - 1 };
      if (nextZxid - 1 <= afterZxid) return;
    }
    const baseZxid = snapshots.findLast(({ zxid }) => zxid < nextZxid)?.zxid;
    if (baseZxid === undefined || linkBetween(baseZxid, nextZxid, { snapshots }) === 'gap') return;
    yield { block: null, baseZxid };
  }

  async *#allBackwards(headZxid: number): AsyncGenerator<Block> {
    const directory = join(this.#settings.dataLogDir, versionDirectory);
    const files = listLogs(await listing(directory), directory).map(({ path, zxid }) => {
      const index = this.#indexes.get(path) ?? new LogFileIndex(path, this.#settings);
      return { path, zxid, index };
    });
    this.#indexes = new Map(files.map(({ path, index }) => [path, index]));
    let throughZxid = headZxid;
    for (const { zxid, index } of files.reverse()) {
      if (zxid > throughZxid) continue;
      const blocks = await index.blocksThrough(throughZxid);
      if (blocks.length > 0) throughZxid = zxid - 1;
      yield* blocks.toReversed();
    }
  }
}

/** The settings that a chain needs. */
export interface ChainSettings extends IndexLimits {
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** Number of the newest blocks after which the chain ends. */
  readonly blocksMax: number;
}

/** A step of the way back. */
export interface Link {
  /** Null for the snapshot at which the log begins. */
  readonly block: Block | null;
  /** The links so far have every transaction after this zxid. */
  readonly baseZxid: number;
}

async function listing(directory: string): Promise<{ list(): string[] }> {
  const names = await readdir(directory);
  return { list: () => names };
}
