import { BadArgumentsError, MarshallingError } from '../../base/errors.ts';
import type { WatchEvent, Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { untimed } from '../../requests/retry.ts';
import { removeWatch } from '../primitives/waiting.ts';
import { type Read, readsMax } from './read-rounds.ts';

/** One recursive watch for the whole tree, or one-shot watches on each znode. */
export type WatchMethod = 'recursive' | 'oneShot';

/** The answer to a read. `watched` answers those that only set a watch. */
export type Answer =
  | { readonly type: 'data'; readonly znode: NodeData }
  | { readonly type: 'children'; readonly names: readonly string[] }
  | { readonly type: 'watched'; readonly mayExist: boolean }
  | { readonly type: 'error'; readonly error: Error };

/** Receives events and answers in the order of the connection. */
export interface Receiver {
  onEvent(event: WatchEvent): void;
  onAnswer(read: Read, answer: Answer): void;
}

/**
 * Sends the reads of a cache, and owns its watches.
 *
 * Each answer is handled in the first `then` of its request. After a further `await`, a later event
 * could overtake it.
 */
export class CacheRequests {
  /** Must not change after the first read. */
  isRecursive: boolean;
  readonly #zk: ZooKeeper;
  readonly #receiver: Receiver;
  /** The watched paths. */
  readonly #watches = {
    data: new Set<string>(),
    children: new Set<string>(),
    persistent: new Set<string>(),
    persistentRecursive: new Set<string>(),
  };
  /** The requests in flight that set a watch. */
  readonly #watching = new Set<Promise<void>>();
  /** Znodes per request. It shrinks until the server accepts it. */
  #batchSize = batchSizeMax;

  constructor(zk: ZooKeeper, isRecursive: boolean, receiver: Receiver) {
    this.#zk = zk;
    this.isRecursive = isRecursive;
    this.#receiver = receiver;
  }

  send(reads: readonly Read[]): void {
    const batched: Read[] = [];
    for (const read of reads) {
      // A multiRead sets no watches.
      if (this.isRecursive && read.op === 'getData') batched.push(read);
      else this.#sendOne(read);
    }
    while (batched.length > 0) this.#sendBatch(batched.splice(0, this.#batchSize));
  }

  /** Removes all watches, also those of the requests in flight. Never fails. */
  async removeWatches(): Promise<void> {
    // Without a wait, the removals precede the later calls of the client.
    if (this.#watching.size > 0) await Promise.all(this.#watching);
    const removals: Promise<void>[] = [];
    for (const type of ['persistentRecursive', 'persistent', 'children', 'data'] as const) {
      for (const path of this.#watches[type]) {
        removals.push(removeWatch(this.#zk, path, type, this.#watcher));
        if (removals.length === readsMax) await Promise.all(removals.splice(0));
      }
    }
    await Promise.all(removals);
  }

  readonly #watcher: Watcher = (event) => {
    const { type, path } = event;
    const isOfChildren = type === 'nodeChildrenChanged' || type === 'childWatchRemoved';
    if (!isOfChildren) this.#watches.data.delete(path);
    if (isOfChildren || type === 'nodeDeleted') this.#watches.children.delete(path);
    this.#receiver.onEvent(event);
  };

  #sendOne(read: Read): void {
    const { op, path } = read;
    const zk = this.#zk;
    const options = this.isRecursive ? untimed : { ...untimed, watch: this.#watcher };
    if (op === 'getData') {
      this.#deliver(read, zk.getData(path, options), (znode) => ({ type: 'data', znode }));
    } else if (op === 'getChildren') {
      this.#deliver(read, zk.getChildren(path, options), (names) => ({ type: 'children', names }));
    } else if (op === 'watchList') {
      const request = zk.addWatch(path, this.#watcher, { ...untimed, mode: 'persistent' });
      this.#deliver(read, request, () => ({ type: 'watched', mayExist: false }));
    } else {
      const request: Promise<unknown> =
        op === 'exists' ? zk.exists(path, options) : zk.addWatch(path, this.#watcher, untimed);
      this.#deliver(read, request, (stat) => ({ type: 'watched', mayExist: stat !== null }));
    }
  }

  #deliver<T>(read: Read, request: Promise<T>, toAnswer: (result: T) => Answer): void {
    const setsWatch = !this.isRecursive || read.op === 'addWatch' || read.op === 'watchList';
    const onAnswer = (answer: Answer): void => {
      this.#watching.delete(delivery);
      if (setsWatch && answer.type !== 'error') this.#watches[watchTypes[read.op]].add(read.path);
      this.#receiver.onAnswer(read, answer);
    };
    const delivery: Promise<void> = request.then(
      (result) => onAnswer(toAnswer(result)),
      (error: Error) => onAnswer({ type: 'error', error }),
    );
    if (setsWatch) this.#watching.add(delivery);
  }

  #sendBatch(batch: readonly Read[]): void {
    if (batch.length === 1) return this.#sendOne(batch[0] as Read);
    const receiver = this.#receiver;
    const operations = batch.map(({ path }) => ({ op: 'getData', path }) as const);
    this.#zk.multiRead(operations, untimed).then(
      (results) => {
        for (const [index, one] of results.entries()) {
          const read = batch[index] as Read;
          if (one.op === 'getData') receiver.onAnswer(read, { type: 'data', znode: one });
          else if (one.op === 'error') receiver.onAnswer(read, { type: 'error', error: one.error });
        }
      },
      (error: Error) => {
        if (error instanceof BadArgumentsError || error instanceof MarshallingError) {
          // The batch has exceeded a limit of the server.
          this.#batchSize = Math.min(this.#batchSize, batch.length >> 1);
          for (const read of batch) this.#sendOne(read);
        } else {
          for (const read of batch) receiver.onAnswer(read, { type: 'error', error });
        }
      },
    );
  }
}

const watchTypes = {
  addWatch: 'persistentRecursive',
  watchList: 'persistent',
  exists: 'data',
  getData: 'data',
  getChildren: 'children',
} as const;

/**
 * Znodes per request. Even if each has the maximum of one megabyte, the answer is within
 * `replyBytesMax`, and within the default limits of ZooKeeper.
 */
const batchSizeMax = 32;
