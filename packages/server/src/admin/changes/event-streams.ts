import { isInSubtree } from '@meerkat/protocol';
import type { FastifyReply } from 'fastify';
import type { AdminLog } from '../base/admin-log.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import { responseEnd } from '../http/response-end.ts';
import { type ChangeFilter, entriesOf } from './change-filter.ts';
import { EventWriter } from './event-writer.ts';
import type { FeedStep, LogFeed } from './log-feed.ts';

/**
 * Sends the changes of subtrees to their readers. Past and new changes both come from the log, so
 * a stream is only a position in it, and cannot repeat or skip a transaction.
 */
export class EventStreams {
  readonly #feed: LogFeed;
  readonly #filter: ChangeFilter;
  readonly #log: AdminLog;
  readonly #open = new Set<Subscription>();

  constructor(feed: LogFeed, filter: ChangeFilter, log: AdminLog) {
    this.#feed = feed;
    this.#filter = filter;
    this.#log = log;
  }

  /**
   * Answers a request with a stream. Resolves when it has ended.
   *
   * @param check runs first, unless there are too many streams
   * @throws ApiError before the first byte
   */
  async serve(
    subscription: Subscription,
    reply: FastifyReply,
    check: () => Promise<void>,
  ): Promise<void> {
    this.#admit(subscription);
    try {
      await check();
      const first = await this.#feed.start(subscription.afterZxid);
      const response = reply.hijack().raw.setTimeout(0).writeHead(200, headers);
      const ended = responseEnd(response);
      const writer = new EventWriter(response, first.afterZxid, first.head.committedZxid);
      await this.#follow(subscription, first, writer).catch((error) => this.#report(error));
      writer.close('unavailable');
      await ended;
    } finally {
      this.#open.delete(subscription);
    }
  }

  #admit(subscription: Subscription): void {
    const { streamsMax, addressStreamsMax } = adminLimits;
    const { address } = subscription.visitor;
    const own = [...this.#open].filter(({ visitor }) => visitor.address === address);
    if (this.#open.size >= streamsMax || own.length >= addressStreamsMax) {
      throw new ApiError(
        'THROTTLEDOP',
        `A member has at most ${streamsMax} event streams, and ${addressStreamsMax} for one address.`,
        'Use one stream for a common ancestor, or watches of a ZooKeeper client.',
      );
    }
    this.#open.add(subscription);
  }

  async #follow(
    { visitor, path }: Subscription,
    first: FeedStep,
    writer: EventWriter,
  ): Promise<void> {
    for (let step = first; writer.isOpen; step = await this.#feed.next(writer.zxid)) {
      for (const block of step.blocks) {
        const transactions = await this.#feed.read(step, block);
        const entries = entriesOf(transactions, (changed) => isInSubtree(changed, path));
        await writer.write(
          await this.#filter.visible(visitor, step.head, entries, path),
          block.lastZxid,
        );
        if (!writer.isOpen) return;
      }
      await writer.write([], step.head.zxid);
    }
  }

  /** The reader gets an `ApiError` as the answer to its next request, if the cause remains. */
  #report(error: unknown): void {
    if (error instanceof ApiError) return;
    this.#log.warn('an event stream ends: the transaction log cannot be read', {
      error: String(error),
    });
  }
}

/** The request for a stream. */
export interface Subscription {
  readonly visitor: Visitor;
  readonly path: string;
  /** Null for changes from now on. */
  readonly afterZxid: number | null;
}

const headers = {
  'Content-Type': 'text/event-stream; charset=utf-8',
  'X-Accel-Buffering': 'no',
  Connection: 'close',
};
