import { setTimeout as delay } from 'node:timers/promises';
import type { Transaction } from '@meerkat/archive';
import type { Block } from '@meerkat/archive/log';
import { formatZxid } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { LogHead } from './answers.ts';
import type { CommittedLog } from './committed-log.ts';

/**
 * Follows the end of the log for event streams. Streams that keep up have the same position, and
 * share each query and each read. Without streams, it does nothing.
 */
export class LogFeed {
  readonly #log: CommittedLog;
  readonly #polls = new SharedCalls<LogHead>();
  readonly #searches = new SharedCalls<Block[]>();
  readonly #reads = new SharedCalls<Transaction[]>();

  constructor(log: CommittedLog) {
    this.#log = log;
  }

  /**
   * Returns the first step of a stream.
   *
   * @param afterZxid null for the current zxid
   * @throws ApiError with 410 if the log begins later, with 503 if it does not reach the zxid
   */
  async start(afterZxid: number | null): Promise<FeedStep> {
    const head = await (afterZxid === null ? this.#log.head() : this.#log.headFrom(afterZxid));
    if (afterZxid === null || afterZxid <= head.zxid || !head.isLive) {
      return this.#step(head, afterZxid ?? head.committedZxid);
    }
    throw new ApiError(
      'NOTSERVING',
      `This member has only reached ${formatZxid(head.zxid)}, not ${formatZxid(afterZxid)}.`,
      'Use another member, and check that the id is from this ensemble.',
    );
  }

  /** Waits a moment, and returns the step after a position. Throws like `start`. */
  async next(afterZxid: number): Promise<FeedStep> {
    const poll = (): Promise<LogHead> => delay(adminLimits.logPollMs).then(this.#log.head);
    return this.#step(await this.#polls.join('', poll), afterZxid);
  }

  /** Returns the transactions of a step's block. */
  read({ afterZxid }: FeedStep, block: Block): Promise<readonly Transaction[]> {
    const key = `${afterZxid} ${block.lastZxid}`;
    return this.#reads.join(key, () => this.#log.read(block, afterZxid));
  }

  async #step(head: LogHead, afterZxid: number): Promise<FeedStep> {
    if (!head.isLive) {
      const message = 'This member has no leader, so it learns of no changes.';
      throw new ApiError('NOTSERVING', message, 'Use another member, or try again later.');
    }
    const search = (): Promise<Block[]> => this.#blocksAfter(head, afterZxid);
    return {
      head,
      afterZxid,
      blocks: await this.#searches.join(`${afterZxid} ${head.zxid}`, search),
    };
  }

  async #blocksAfter(head: LogHead, afterZxid: number): Promise<Block[]> {
    const blocks: Block[] = [];
    let oldestZxid = head.zxid;
    for await (const { block, baseZxid } of this.#log.backwards(head, afterZxid)) {
      if (block !== null && block.lastZxid > afterZxid) blocks.push(block);
      oldestZxid = baseZxid;
    }
    if (oldestZxid <= afterZxid) return blocks.reverse();
    throw new ApiError(
      'TOOOLD',
      `The log of this member no longer has all changes after ${formatZxid(afterZxid)}.`,
      'List the znodes again, and continue after the zxid of that answer.',
      { details: { oldest: formatZxid(oldestZxid) } },
    );
  }
}

/** The blocks with all transactions between a position and the head, oldest first. */
export interface FeedStep {
  readonly afterZxid: number;
  readonly head: LogHead;
  readonly blocks: readonly Block[];
}

/** Lets callers with the same key wait for one call. */
class SharedCalls<Result> {
  readonly #running = new Map<string, Promise<Result>>();

  join(key: string, call: () => Promise<Result>): Promise<Result> {
    const result = this.#running.get(key) ?? call().finally(() => this.#running.delete(key));
    this.#running.set(key, result);
    return result;
  }
}
