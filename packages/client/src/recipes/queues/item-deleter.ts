import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { NoNodeError, QuotaExceededError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { RequestOptions } from '../../requests/request.ts';
import { errorKind, isUnanswered, retry, untimed } from '../../requests/retry.ts';
import { createParents } from '../../znodes/create-parents.ts';
import { deleteEphemeral, uuid } from '../primitives/znodes.ts';

/** The call that takes an item. */
export interface Taker {
  readonly signal: AbortSignal;
  /** True while an item may have been deleted for this call, which then must not fail. */
  mayHaveItem: boolean;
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
  readonly #parents: string[];
  #prefix: string | null = null;
  #count = 0;

  constructor(zk: ZooKeeper, path: string, acl: Acl) {
    this.#zk = zk;
    this.#acl = acl;
    this.#parents = [`${path}-receipts`, path];
  }

  /**
   * Resolves if the item belongs to the taker, and also if that can never be known: a second
   * delivery does less harm than a loss.
   *
   * @throws only if this call has not deleted the item; NoNodeError if another client was faster
   */
  async delete(path: string, taker: Taker): Promise<void> {
    const parents = [...this.#parents];
    for (const parent of parents) {
      try {
        await this.#deleteWithReceipt(path, parent, taker);
        if (parent !== this.#parents[0]) this.#parents.reverse();
        return;
      } catch (error) {
        const isFaster = error instanceof NoNodeError && error.path === path;
        const isRefused = error instanceof QuotaExceededError || errorKind(error) === 'lasting';
        if (isFaster || !isRefused) throw error;
      }
    }
    const isGone = async (): Promise<boolean> => !(await this.#exists(path));
    await send(taker, () => this.#zk.delete(path, untimed), isGone);
  }

  async #deleteWithReceipt(path: string, parent: string, taker: Taker): Promise<void> {
    const zk = this.#zk;
    const acl = this.#acl;
    this.#prefix ??= `receipt-${uuid(zk)}-`;
    const receipt = childPath(parent, this.#prefix + this.#count++);
    const both = [
      { op: 'delete', path },
      { op: 'create', path: receipt, mode: 'ephemeral', acl },
    ] as const;
    for (;;) {
      try {
        await send(
          taker,
          () => zk.multi(both, untimed),
          () => this.#exists(receipt),
        );
        deleteEphemeral(zk, receipt).catch(() => {});
        return;
      } catch (error) {
        if (!(error instanceof NoNodeError && error.path === receipt)) throw error;
      }
      await createParents(zk, receipt, { acl, signal: taker.signal });
    }
  }

  /** After a `sync`, because the server of a new connection may be behind. */
  async #exists(path: string): Promise<boolean> {
    const zk = this.#zk;
    const read = (request: RequestOptions): Promise<unknown[]> =>
      Promise.all([zk.sync(path, request), zk.exists(path, request)]);
    return (await retry(zk, read))[1] !== null;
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
    const isUnknown = isUnanswered(error) && error.mayHaveHappened;
    if (isUnknown && (await hasHappened().catch(() => true))) return;
    taker.mayHaveItem = false;
    taker.signal.throwIfAborted();
    throw error;
  }
}
