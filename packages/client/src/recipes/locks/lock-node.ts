import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { NoNodeError } from '../../base/errors.ts';
import type { WatchEvent } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import type { LeaseState } from '../primitives/lease-state.ts';
import { validateSequenceNumber } from '../primitives/sequence-numbers.ts';
import {
  isUnanswered,
  onWatchesLost,
  untilAnswered,
  untilWritable,
  waitForWatch,
} from '../primitives/waiting.ts';
import { createProtected, deleteGuaranteed } from '../primitives/znodes.ts';

/** Name and contents of a new lock node. */
export interface LockNodeOptions {
  /** The parent of all lock nodes of one lock. */
  readonly parent: string;
  /** The name before the sequence number, as in `lock-`. */
  readonly name: string;
  /** Precedes the name. Default `_c_<uuid>-`. */
  readonly prefix?: string;
  readonly data?: Data | undefined;
  readonly acl?: Acl | undefined;
}

/** Returns the child that the lock node `own` waits for; null if it waits for none. */
export type FindPredecessor = (children: readonly string[], own: string) => string | null;

/**
 * An ephemeral sequential znode: a client's position in the queue for a lock.
 *
 * Waits with a watch on its predecessor only, so that a release wakes one client. The order of the
 * sequence numbers is the order of creation, and therefore that of the `czxid`.
 */
export class LockNode {
  readonly path: string;
  readonly name: string;
  readonly #zk: ZooKeeper;
  readonly #parent: string;
  readonly #deleted = new AbortController();
  #lease: LeaseState | null = null;
  #isReleased = false;
  /** The czxid of the znode; 0n until `findPredecessor` has resolved. */
  token = 0n;

  private constructor(zk: ZooKeeper, path: string) {
    this.path = path;
    this.name = znodeName(path);
    this.#zk = zk;
    this.#parent = parentOf(path);
  }

  /**
   * Creates the znode at the end of the queue; leaves none behind on failure. @throws
   * NumbersUsedUpError
   */
  static async create(
    zk: ZooKeeper,
    { parent, name, prefix, data, acl }: LockNodeOptions,
    signal: AbortSignal,
  ): Promise<LockNode> {
    const path = await createProtected(zk, childPath(parent, name), data, {
      mode: 'ephemeralSequential',
      signal,
      ...(prefix === undefined ? {} : { prefix }),
      ...(acl === undefined ? {} : { acl }),
    });
    const node = new LockNode(zk, path);
    try {
      const number = sequenceOf(node.name, [name]) ?? '';
      validateSequenceNumber(number, parent, `Cannot join the queue for ${parent}`);
    } catch (error) {
      node.deleteInBackground();
      throw error;
    }
    return node;
  }

  /** A lock node whose znode exists. */
  static existing(zk: ZooKeeper, path: string): LockNode {
    return new LockNode(zk, path);
  }

  /**
   * Waits until the node has no predecessor, as read from a server that accepts writes.
   *
   * @throws LeaseLostError if the znode is deleted or released in the meantime
   */
  async waitForTurn(find: FindPredecessor, signal: AbortSignal): Promise<void> {
    for (;;) {
      const predecessor = await this.findPredecessor(find, signal);
      this.#deleted.signal.throwIfAborted();
      if (predecessor === null) return;
      await this.#waitForDeletion(childPath(this.#parent, predecessor), signal);
    }
  }

  /** The node that this one waits for at present; null if none. @throws LeaseLostError */
  async findPredecessor(find: FindPredecessor, signal: AbortSignal): Promise<string | null> {
    for (;;) {
      // Pipelined. The first call also reads the token, and sets the watch for the deletion.
      const watching = this.token === 0n ? this.#watch(signal) : Promise.resolve();
      const list = untilAnswered(
        this.#zk,
        () => this.#zk.getChildren(this.#parent, { signal }),
        signal,
      );
      const [, children] = await Promise.all([watching, list]).catch((error) => {
        throw error instanceof NoNodeError ? this.#onDeleted() : error;
      });
      if (!children.includes(this.name)) throw this.#onDeleted();
      const predecessor = find(children, this.name);
      if (predecessor !== null || this.#zk.state.status === 'connected') return predecessor;
      await untilWritable(this.#zk, signal);
    }
  }

  /** From now on `lease` is lost when another client deletes the znode. */
  attach(lease: LeaseState): void {
    this.#lease = lease;
    // A failure also shows in the connection state.
    const unsubscribe = onWatchesLost(this.#zk, () => void this.#watch().catch(() => {}));
    void lease.ended.then(unsubscribe);
    if (this.#deleted.signal.aborted) lease.lose('its znode was deleted');
  }

  /**
   * Call it before deleting the znode, so that the deletion does not count as a loss. Aborts
   * `waitForTurn`, in which a latch may be after it lost its leadership together with the
   * connection.
   */
  markReleased(): void {
    this.#isReleased = true;
    this.#lease?.release();
    this.#deleted.abort(new LeaseLostError(`The lock node ${this.path} was released`));
  }

  /** Leaves the queue. Resolves when the znode is deleted. */
  async delete(): Promise<void> {
    this.markReleased();
    await deleteGuaranteed(this.#zk, this.path);
  }

  /** Leaves the queue without waiting, for callers that have an error to report. */
  deleteInBackground(): void {
    this.delete().catch(() => {});
  }

  async #watch(signal?: AbortSignal): Promise<void> {
    const options = { watch: this.#onEvent, ...(signal === undefined ? {} : { signal }) };
    const stat = await untilAnswered(this.#zk, () => this.#zk.exists(this.path, options), signal);
    if (stat === null) throw this.#onDeleted();
    this.token = stat.czxid;
  }

  readonly #onEvent = (event: WatchEvent): void => {
    if (this.#isReleased || event.type === 'sessionEnded') return;
    if (event.type === 'nodeDeleted') this.#onDeleted();
    // The data changed: set the watch again. A failure also shows in the connection state.
    else this.#watch().catch(() => {});
  };

  /** Returns when the znode `path` is or may be deleted: read the children again. */
  async #waitForDeletion(path: string, signal: AbortSignal): Promise<void> {
    const read = async (watch: () => void): Promise<boolean> => {
      try {
        await this.#zk.getData(path, { watch, signal });
        return true;
      } catch (error) {
        if (error instanceof NoNodeError || isUnanswered(error)) return false;
        throw error;
      }
    };
    const either = AbortSignal.any([signal, this.#deleted.signal]);
    await waitForWatch(this.#zk, { path, type: 'data', signal: either, read });
  }

  /** Another client deleted the znode. */
  #onDeleted(): LeaseLostError {
    const error = new LeaseLostError(`The lock node ${this.path} was deleted by another client`);
    this.#deleted.abort(error);
    this.#lease?.lose('its znode was deleted');
    return error;
  }
}

/**
 * The children that belong to a queue, in the order of their sequence numbers.
 *
 * @param names what precedes the number. The number follows the last occurrence, as in Curator's
 *   `standardFixForSorting`
 */
export function sortBySequence(children: readonly string[], names: readonly string[]): string[] {
  const numbered: { readonly child: string; readonly number: string }[] = [];
  for (const child of children) {
    const number = sequenceOf(child, names);
    if (number !== null) numbered.push({ child, number });
  }
  // As text, like Curator: all clients must see the same order.
  numbered.sort((a, b) => (a.number < b.number ? -1 : a.number > b.number ? 1 : 0));
  return numbered.map(({ child }) => child);
}

/** The sequence number of a lock node, as text; null if the child is not part of the queue. */
export function sequenceOf(child: string, names: readonly string[]): string | null {
  for (const name of names) {
    const at = child.lastIndexOf(name);
    if (at === -1) continue;
    const number = child.slice(at + name.length);
    if (sequenceNumber.test(number)) return number;
  }
  return null;
}

/** Ten digits; after an overflow of the counter a minus sign replaces the first. */
const sequenceNumber = /^(?:\d|-)\d{9,}$/;
