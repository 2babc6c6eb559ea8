import { setTimeout as delay } from 'node:timers/promises';
import { type Change, decodeTransaction, type Transaction } from '@meerkat/archive';
import {
  type Block,
  type ChainSettings,
  type Link,
  LogChain,
  readRange,
  recordReader,
} from '@meerkat/archive/log';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { LogHead } from './answers.ts';

/**
 * Reads the committed transactions in this server's log files. It checks no permissions. All
 * methods throw NOTSERVING if a file is purged or cut while they read it.
 */
export class CommittedLog {
  /** Returns the current end of the log. */
  readonly head: () => Promise<LogHead>;
  readonly #settings: ChainSettings;
  #chain: LogChain;
  #generation = -1;

  constructor(
    place: Omit<ChainSettings, 'blockBytes' | 'blocksMax'>,
    head: () => Promise<LogHead>,
  ) {
    this.head = head;
    const { logBlockBytes: blockBytes, logBlocksMax: blocksMax } = adminLimits;
    this.#settings = { ...place, blockBytes, blocksMax };
    this.#chain = new LogChain(this.#settings);
  }

  /** Like `head`, but gives the log some time to reach the transactions that the tree has now. */
  async settledHead(): Promise<LogHead> {
    const head = await this.head();
    return head.zxid < head.committedZxid ? this.headFrom(head.committedZxid) : head;
  }

  /** Returns the head once it has reached `zxid`, or has no leader, or `logWaitMs` have passed. */
  async headFrom(zxid: number): Promise<LogHead> {
    const deadlineMs = performance.now() + adminLimits.logWaitMs;
    for (;;) {
      const head = await this.head();
      if (head.zxid >= zxid || !head.isLive || performance.now() >= deadlineMs) return head;
      await delay(adminLimits.logPollMs);
    }
  }

  /** Yields the blocks from the head back to `afterZxid`, as far as the log has them. */
  async *backwards(head: LogHead, afterZxid: number): AsyncGenerator<Link> {
    if (head.generation !== this.#generation) this.#chain = new LogChain(this.#settings);
    this.#generation = head.generation;
    try {
      yield* this.#chain.backwards(afterZxid, head.zxid);
    } catch (error) {
      explainFailure(error);
    }
  }

  /**
   * Returns the transactions of a block after a zxid, oldest first.
   *
   * @param text lets the block be skipped if this text, usually a path, does not occur in it
   */
  async read(block: Block, afterZxid = 0, text = ''): Promise<Transaction[]> {
    const bytes = await readRange(block.path, block.start, block.end).catch(explainFailure);
    if (!bytes.includes(text)) return [];
    const reader = recordReader(bytes);
    const transactions: Transaction[] = [];
    for (let zxid = block.firstZxid; zxid <= block.lastZxid; zxid++) {
      const isWanted = zxid > afterZxid;
      if (!reader.next(isWanted) || reader.zxid !== zxid) throw logChanged();
      if (isWanted) transactions.push(decodeTransaction(reader.bytes, reader.start, reader.end));
    }
    return transactions;
  }

  /** Returns a transaction, if the log has it. */
  async find(head: LogHead, zxid: number): Promise<Transaction | undefined> {
    for await (const { block } of this.backwards(head, zxid - 1)) {
      if (block === null || block.firstZxid > zxid || block.lastZxid < zxid) continue;
      return (await this.read({ ...block, lastZxid: zxid }, zxid - 1))[0];
    }
    return undefined;
  }

  /**
   * Returns the transactions in `(afterZxid, throughZxid]` with their matching changes, newest
   * first. The result is incomplete if the log begins later, or a limit ends the search.
   */
  async search(
    afterZxid: number,
    throughZxid: number,
    matches: (change: Change) => boolean,
  ): Promise<{ transactions: Transaction[]; isComplete: boolean }> {
    const head = await this.settledHead();
    const transactions: Transaction[] = [];
    let isComplete = afterZxid >= head.zxid;
    let bytesLeft: number = adminLimits.logSearchBytesMax;
    let changesLeft: number = adminLimits.logMatchesMax;
    for await (const { block, baseZxid } of this.backwards(head, afterZxid)) {
      if (bytesLeft <= 0 || changesLeft <= 0) break;
      isComplete = baseZxid <= afterZxid;
      if (block === null || block.firstZxid > throughZxid) continue;
      bytesLeft -= block.end - block.start;
      for (const transaction of (await this.read(block, afterZxid)).reverse()) {
        const changes = transaction.zxid <= throughZxid ? transaction.changes.filter(matches) : [];
        if (changes.length > 0) transactions.push({ ...transaction, changes });
        changesLeft -= changes.length;
      }
    }
    const isWritten = head.zxid >= Math.min(throughZxid, head.committedZxid);
    return { transactions, isComplete: isComplete && isWritten };
  }
}

function explainFailure(error: unknown): never {
  throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? logChanged() : error;
}

function logChanged(): ApiError {
  const message = 'A file of the transaction log was removed or changed while it was read.';
  return new ApiError('NOTSERVING', message, 'Try again.');
}
