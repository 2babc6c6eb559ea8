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
import { explainFailedCreate, validateSequenceNumber } from '../primitives/sequence-numbers.ts';
import {
  onWatchInDoubt,
  removeWatch,
  waitForCallback,
  waitForChange,
} from '../primitives/waiting.ts';
import { deleteEphemeral, unlessMissing } from '../primitives/znodes.ts';
import { LocalWaiters } from './local-waiters.ts';
import { type LockOrder, LockQueue, sequenceOf } from './lock-queue.ts';
import { OwnLeases } from './own-leases.ts';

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
 * Waits with a watch on its predecessor only, so that a release wakes one client. Of the waiters
 * of one client, only the first does so. The order of the sequence numbers is the order of
 * creation, and therefore that of the `czxid`.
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
  /** The name of the nodes that can pass their place to a new znode; null if none can. */
  #replaceable: string | null = null;
  /** The order in which it has waited. */
  #order: LockOrder | null = null;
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
    this.#stopListening = onWatchInDoubt(zk, path, () => this.#watchAgain());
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
    const failed = `Cannot join the queue for ${parent}`;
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
    ).catch((error: unknown) => {
      throw explainFailedCreate(error, parent, failed);
    });
    const node = new LockNode(zk, path, token);
    if (isPlaceKept) node.#replaceable = name;
    try {
      const number = sequenceOf(node.name, [name]) ?? '';
      validateSequenceNumber(number, parent, failed);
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
  async waitForTurn(order: LockOrder, signal: AbortSignal): Promise<void> {
    this.#order = order;
    if (this.name.endsWith(firstNumber)) {
      await this.watch(signal);
      if (this.#end === null && isInContact(this.#zk)) return;
    }
    let wake = (): void => {};
    const waiter = { number: sequenceOf(this.name, order.names) ?? '', wake: () => wake() };
    const waiters = LocalWaiters.join(this.#zk, this.#parent, order, waiter);
    try {
      if (!waiters.isFirst(waiter)) {
        if (!this.#isWatched) await this.watch(signal);
        while (this.#end === null && !waiters.isFirst(waiter)) {
          await waitForCallback<void>(signal, (resolve) => {
            wake = this.#wake = resolve;
            return () => {};
          });
        }
        // An ACL may have hidden the deletion of the znode during a long wait.
        this.watch().catch(() => {});
      }
      await this.#waitForPredecessors(order, waiters, signal);
    } finally {
      waiters.leave(waiter);
    }
  }

  /** The node that this one waits for at present; null if none. @throws LeaseLostError */
  async findPredecessor(find: FindPredecessor, signal: AbortSignal): Promise<string | null> {
    for (;;) {
      const predecessor = find(await this.#watchAndList(signal), this.name);
      if (predecessor !== null || isInContact(this.#zk)) return predecessor;
      await untilWritable(this.#zk, signal);
    }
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
    if (this.#end !== null) return lease.lose('its znode was deleted', this.#end);
    OwnLeases.add(this.#zk, this.path);
    if (!this.#isWatched) this.#watchAgain();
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
    // A node that has ended may have passed its place on.
    if (this.#replaceable !== null && this.#order !== null && this.#end === null)
      LocalWaiters.noteRelease(this.#zk, this.#parent, this.#order, this.name);
    this.markReleased();
    this.#deleting ??= deleteEphemeral(this.#zk, this.path);
    return this.#deleting;
  }

  /** Leaves the queue without waiting, for callers that have an error to report. */
  deleteInBackground(): void {
    this.delete().catch(() => {});
  }

  /**
   * A list of this connection stays good enough: the deletion of this node would have been reported
   * before any later event or reply.
   */
  async #waitForPredecessors(
    order: LockOrder,
    waiters: LocalWaiters,
    signal: AbortSignal,
  ): Promise<void> {
    const zk = this.#zk;
    const onWatch = (wake: () => void): void => {
      this.#wake = wake;
    };
    for (;;) {
      if (this.#end !== null) throw this.#end;
      if (!this.#isWatched || !waiters.queue?.has(this.name))
        waiters.queue = new LockQueue(await this.#watchAndList(signal), order);
      const predecessor = waiters.queue?.predecessorOf(this.name);
      if (predecessor === null && isInContact(zk)) return;
      if (typeof predecessor !== 'string') {
        waiters.queue = null;
        await untilWritable(zk, signal);
        continue;
      }
      const change = await waitForChange(zk, childPath(this.#parent, predecessor), signal, onWatch);
      if (this.#end !== null || change === 'unknown') continue;
      this.#onLeft(waiters, predecessor);
      await this.#removeDeleted(waiters, signal);
    }
  }

  /** Only a new list shows whether a znode has taken the place of a deleted one. */
  #onLeft(waiters: LocalWaiters, name: string): void {
    const isReplaceable = this.#replaceable !== null && name.includes(this.#replaceable);
    if (isReplaceable && !waiters.released.delete(name)) waiters.queue = null;
    else waiters.queue?.remove(name);
  }

  /** Finds out which further nodes ahead have left, or drops the list if a new one is cheaper. */
  async #removeDeleted(waiters: LocalWaiters, signal: AbortSignal): Promise<void> {
    const { queue } = waiters;
    if (queue === null) return;
    const countMax = 1 + Math.floor(queue.size / namesPerRequest);
    const ahead = queue.ahead(this.name, countMax + 1);
    const check = async (name: string): Promise<void> => {
      const stat = await this.#zk.exists(childPath(this.#parent, name), { ...untimed, signal });
      if (stat === null && waiters.queue === queue) this.#onLeft(waiters, name);
    };
    const drop = (): void => {
      waiters.queue = null;
    };
    if (ahead.length > countMax) drop();
    else await Promise.all(ahead.map(check)).catch(drop);
    signal.throwIfAborted();
  }

  async #watchAndList(signal: AbortSignal): Promise<string[]> {
    // Pipelined.
    const watching = this.#isWatched ? null : this.watch(signal);
    const [, children] = await Promise.all([watching, this.#list(signal)]);
    if (this.#end !== null) throw this.#end;
    return children;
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
    if (this.#end === null && this.#lease !== null) OwnLeases.remove(this.#zk, this.path);
    this.#end ??= reason;
    this.#stopListening();
    this.#wake();
    return this.#end;
  }
}

/** The sequence number of the first child that a znode has ever had. */
const firstNumber = '0000000000';

/** A request for one lock node costs about as much as this many names in a list. */
const namesPerRequest = 100;
