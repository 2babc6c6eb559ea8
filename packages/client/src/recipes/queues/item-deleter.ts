import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import {
  BadVersionError,
  NoNodeError,
  QuotaExceededError,
  ZooKeeperError,
} from '../../base/errors.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import type { RequestOptions } from '../../requests/request.ts';
import { errorKind, retry, untimed } from '../../requests/retry.ts';
import { createParents } from '../../znodes/create-parents.ts';
import { deleteEphemeral, uuid } from '../primitives/znodes.ts';

/** The call that takes an item. */
export interface Taker {
  readonly signal: AbortSignal;
  /** True while an item may have been deleted for this call, which then must not fail. */
  mayHaveItem: boolean;
}

interface DeletedItem {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly czxid: bigint;
}

/**
 * Deletes the items of a queue without locks, and finds out after a lost reply who has deleted one.
 *
 * The deletion creates a receipt in the same transaction: an ephemeral znode with a unique name.
 * Receipts are beside the queue, where Curator's consumers and a quota of the queue do not see
 * them, or else in it. If the server has no room or no permission for one, the item is deleted
 * without: a full server needs its consumers most.
 */
export class ItemDeleter {
  readonly #zk: ZooKeeper;
  readonly #acl: Acl;
  /** The parents for receipts. The last one that has worked is the first. */
  #parents: readonly string[];
  #prefix: string | null = null;
  #count = 0;

  constructor(zk: ZooKeeper, path: string, acl: Acl) {
    this.#zk = zk;
    this.#acl = acl;
    this.#parents = [`${path}-receipts`, path];
  }

  /**
   * Returns the item if it belongs to the taker, and also if that can never be known: a second
   * delivery does less harm than a loss.
   *
   * @throws only if this call has not deleted the item; NoNodeError if another client was faster
   */
  async take(path: string, taker: Taker): Promise<DeletedItem> {
    // An empty queue is removed, and its names begin again. So a deletion is for one czxid, and
    // follows the read at once, since ZooKeeper does not check that condition.
    for (;;) {
      const { data, stat } = await this.#zk.getData(path, { ...untimed, signal: taker.signal });
      const item = { path, data: data?.slice() ?? null, czxid: stat.czxid };
      try {
        if (await this.#delete(item, taker)) return item;
      } catch (error) {
        if (!(error instanceof BadVersionError)) throw error;
      }
    }
  }

  /** Returns false if it has only created the parent of the receipts. */
  async #delete({ path, czxid }: DeletedItem, taker: Taker): Promise<boolean> {
    const deletion = { op: 'delete', path, expect: { czxid: Number(czxid) } } as const;
    for (const parent of this.#parents) {
      try {
        if (!(await this.#deleteWithReceipt(deletion, parent, taker))) return false;
        if (parent !== this.#parents[0]) this.#parents = this.#parents.toReversed();
        return true;
      } catch (error) {
        const isGone = error instanceof NoNodeError || error instanceof BadVersionError;
        const isRefused = error instanceof QuotaExceededError || errorKind(error) === 'lasting';
        if ((isGone && error.path === path) || !isRefused) throw error;
      }
    }
    const isGone = async (): Promise<boolean> => (await this.#stat(path))?.czxid !== czxid;
    await send(taker, () => this.#zk.multi([deletion], untimed), isGone);
    return true;
  }

  async #deleteWithReceipt(
    deletion: MultiOperation,
    parent: string,
    taker: Taker,
  ): Promise<boolean> {
    const zk = this.#zk;
    const acl = this.#acl;
    this.#prefix ??= `receipt-${uuid(zk)}-`;
    const receipt = childPath(parent, this.#prefix + this.#count++);
    const both = [deletion, { op: 'create', path: receipt, mode: 'ephemeral', acl }] as const;
    const hasReceipt = async (): Promise<boolean> => (await this.#stat(receipt)) !== null;
    try {
      await send(taker, () => zk.multi(both, untimed), hasReceipt);
    } catch (error) {
      if (!(error instanceof NoNodeError && error.path === receipt)) throw error;
      await createParents(zk, receipt, { acl, signal: taker.signal });
      return false;
    }
    deleteEphemeral(zk, receipt).catch(() => {});
    return true;
  }

  /** After a `sync`, because the server of a new connection may be behind. */
  async #stat(path: string): Promise<Stat | null> {
    const zk = this.#zk;
    const read = (request: RequestOptions): Promise<[unknown, Stat | null]> =>
      Promise.all([zk.sync(path, request), zk.exists(path, request)]);
    return (await retry(zk, read))[1];
  }
}

/** Sends a deletion. Throws only if it is known not to have happened. */
async function send(
  taker: Taker,
  request: () => Promise<unknown>,
  hasHappened: () => Promise<boolean>,
): Promise<void> {
  taker.signal.throwIfAborted();
  taker.mayHaveItem = true;
  try {
    await request();
  } catch (error) {
    const isUnknown = error instanceof ZooKeeperError && error.mayHaveHappened;
    if (isUnknown && (await hasHappened().catch(() => true))) return;
    taker.mayHaveItem = false;
    taker.signal.throwIfAborted();
    throw error;
  }
}
