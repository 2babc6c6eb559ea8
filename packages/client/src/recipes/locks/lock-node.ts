import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import type { Stat } from '../../base/stat.ts';
import type { WatchEvent } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { errorKind, retry, untilAnswered, untilWritable, untimed } from '../../requests/retry.ts';
import { protectedCreate } from '../../znodes/protected-create.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import { isInContact, type LeaseState } from '../primitives/lease-state.ts';
import { validateSequenceNumber } from '../primitives/sequence-numbers.ts';
import { onWatchesLost, removeWatch, waitForChange } from '../primitives/waiting.ts';
import { deleteEphemeral, unlessMissing } from '../primitives/znodes.ts';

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
  /** True if a predecessor can pass its place to a new znode, as in a downgrade. Default false. */
  readonly isPlaceKept?: boolean;
}

/** Returns the child that the lock node `own` waits for; null if it waits for none. */
export type FindPredecessor = (children: readonly string[], own: string) => string | null;

/**
 * The ephemeral znode behind a lease. A sequential one is a position in the queue for a lock.
 *
 * Waits with a watch on its predecessor only, so that a release wakes one client. The order of the
 * sequence numbers is the order of creation, and therefore that of the `czxid`.
 *
 * A lease must notice the deletion of its znode before its client can read of it. So the znode is
 * watched from the first list on, in the same round trip, and the release uses that watch up.
 */
export class LockNode {
  readonly path: string;
  readonly name: string;
  readonly #zk: ZooKeeper;
  readonly #parent: string;
  readonly #stopListening: () => void;
  #isPlaceKept = false;
  /** Whether the znode itself is watched. */
  #isWatched = false;
  #lease: LeaseState | null = null;
  /** Why the znode does not count any more; null while it does. */
  #end: Error | null = null;
  #deleting: Promise<void> | null = null;
  #wake: () => void = () => {};
  /** The czxid of the znode. If no reply has told it, 0n until `watch` has resolved. */
  token: bigint;

  /** For a znode that exists. */
  constructor(zk: ZooKeeper, path: string, token = 0n) {
    this.token = token;
    this.path = path;
    this.name = znodeName(path);
    this.#zk = zk;
    this.#parent = parentOf(path);
    this.#stopListening = onWatchesLost(zk, () => this.#watchAgain());
  }

  /**
   * Creates the znode at the end of the queue; leaves none behind on failure.
   *
   * @throws NumbersUsedUpError; like `untilAnswered`
   */
  static async create(
    zk: ZooKeeper,
    { parent, name, prefix, data, acl, isPlaceKept = false }: LockNodeOptions,
    signal: AbortSignal,
  ): Promise<LockNode> {
    let token = 0n;
    const path = await protectedCreate(
      zk,
      childPath(parent, name),
      data,
      {
        mode: 'ephemeralSequential',
        parents: 'container',
        signal,
        ...(prefix === undefined ? {} : { prefix }),
        ...(acl === undefined ? {} : { acl }),
      },
      untilAnswered,
      async (...request) => {
        const created = await zk.createWithStat(...request);
        token = created.stat.czxid;
        return created.path;
      },
    );
    const node = new LockNode(zk, path, token);
    node.#isPlaceKept = isPlaceKept;
    try {
      const number = sequenceOf(node.name, [name]) ?? '';
      validateSequenceNumber(number, parent, `Cannot join the queue for ${parent}`);
    } catch (error) {
      node.deleteInBackground();
      throw error;
    }
    return node;
  }

  /** True once the znode is released or lost. */
  get hasEnded(): boolean {
    return this.#end !== null;
  }

  /**
   * Waits until the node has no predecessor, as read from a server that accepts writes.
   *
   * @throws LeaseLostError if the znode is deleted or released in the meantime
   */
  async waitForTurn(find: FindPredecessor, signal: AbortSignal): Promise<void> {
    const zk = this.#zk;
    const onWatch = (wake: () => void): void => {
      this.#wake = wake;
    };
    if (this.name.endsWith(firstNumber)) {
      await this.watch(signal);
      if (this.#end === null && isInContact(zk)) return;
    }
    for (;;) {
      const { state } = zk;
      const { children, predecessor } = await this.#findPlace(find, signal);
      if (predecessor === null) return;
      const others = children.filter((child) => child !== predecessor);
      const isNext = find(others, this.name) === null;
      if (this.#end !== null) throw this.#end;
      const change = await waitForChange(zk, childPath(this.#parent, predecessor), signal, onWatch);
      // No client can join ahead, so the next in line needs no new list. Its own deletion would
      // have come before this event, unless the connection has changed.
      const isFirst = isNext && change !== 'unknown' && !this.#isPlaceKept && !this.hasEnded;
      if (isFirst && this.#isWatched && zk.state === state && isInContact(zk)) return;
    }
  }

  /** The node that this one waits for at present; null if none. @throws LeaseLostError */
  async findPredecessor(find: FindPredecessor, signal: AbortSignal): Promise<string | null> {
    return (await this.#findPlace(find, signal)).predecessor;
  }

  /** @throws LeaseLostError if the children of the parent lack this node */
  expectAmong(children: readonly string[]): void {
    if (!children.includes(this.name)) throw this.#onDeleted();
  }

  /**
   * Reads the token, and watches for a deletion by another client.
   *
   * @throws LeaseLostError; like `untilAnswered`
   */
  async watch(signal?: AbortSignal): Promise<void> {
    const watch = this.#onEvent;
    const read = (): Promise<Stat | null> => {
      if (this.#end !== null) throw this.#end;
      return this.#zk.exists(this.path, { ...untimed, watch });
    };
    const stat = await untilAnswered(this.#zk, read, signal);
    this.token ||= stat?.czxid ?? 0n;
    this.#isWatched = stat?.czxid === this.token;
    if (this.#isWatched) return;
    void removeWatch(this.#zk, this.path, 'data', watch);
    throw this.#onDeleted();
  }

  /** From now on `lease` is lost when another client deletes the znode. */
  attach(lease: LeaseState): void {
    this.#lease = lease;
    if (this.#end !== null) lease.lose('its znode was deleted', this.#end);
    else if (!this.#isWatched) this.#watchAgain();
  }

  /**
   * Call it before deleting the znode, so that the deletion does not count as a loss. Ends
   * `waitForTurn`, in which a latch may be after it lost its leadership together with the
   * connection.
   */
  markReleased(): void {
    this.#lease?.release();
    this.#finish(new LeaseLostError(`The lock node ${this.path} was released`));
  }

  /** Leaves the queue. Resolves when the znode is deleted. */
  delete(): Promise<void> {
    this.markReleased();
    this.#deleting ??= deleteEphemeral(this.#zk, this.path);
    return this.#deleting;
  }

  /** Leaves the queue without waiting, for callers that have an error to report. */
  deleteInBackground(): void {
    this.delete().catch(() => {});
  }

  async #findPlace(
    find: FindPredecessor,
    signal: AbortSignal,
  ): Promise<{ readonly children: readonly string[]; readonly predecessor: string | null }> {
    for (;;) {
      // Pipelined.
      const watching = this.#isWatched ? null : this.watch(signal);
      const [, children] = await Promise.all([watching, this.#list(signal)]);
      if (this.#end !== null) throw this.#end;
      const predecessor = find(children, this.name);
      if (predecessor !== null || isInContact(this.#zk)) return { children, predecessor };
      await untilWritable(this.#zk, signal);
    }
  }

  /** @throws like `watch` */
  async #list(signal: AbortSignal): Promise<string[]> {
    const read = (): Promise<string[] | null> => {
      if (this.#end !== null) throw this.#end;
      return unlessMissing(this.#zk.getChildren(this.#parent, untimed));
    };
    // Those behind it may hold the watches that fill a limit, so it must not pause in its place.
    const repeat = this.#isWatched ? retry : untilAnswered;
    const children = (await repeat(this.#zk, read, signal)) ?? [];
    this.expectAmong(children);
    return children;
  }

  readonly #onEvent = ({ type }: WatchEvent): void => {
    if (this.#end !== null || type === 'sessionEnded') return;
    if (type === 'nodeDeleted') this.#onDeleted();
    else this.#watchAgain();
  };

  #watchAgain(): void {
    if (this.#end !== null) return;
    this.#isWatched = false;
    const attempt = (): Promise<void> =>
      this.watch().catch(async (error: unknown) => {
        // While the server has no room for the watch, each attempt looks without one.
        const isRefused = errorKind(error) === 'refused';
        if (isRefused && (await this.#zk.exists(this.path, untimed)) === null)
          throw this.#onDeleted();
        throw error;
      });
    retry(this.#zk, attempt).catch((error: Error) => {
      this.#lease?.lose('its znode cannot be watched', error);
      this.#finish(error);
    });
  }

  #onDeleted(): Error {
    this.#lease?.lose('its znode was deleted');
    return this.#finish(
      new LeaseLostError(`The lock node ${this.path} was deleted by another client`),
    );
  }

  #finish(reason: Error): Error {
    this.#end ??= reason;
    this.#stopListening();
    this.#wake();
    return this.#end;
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

/** The sequence number of the first child that a znode has ever had. */
const firstNumber = '0000000000';

/** Ten digits; after an overflow of the counter a minus sign replaces the first. */
const sequenceNumber = /^(?:\d|-)\d{9,}$/;
