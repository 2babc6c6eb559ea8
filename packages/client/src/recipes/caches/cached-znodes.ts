import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import {
  BadArgumentsError,
  MarshallingError,
  NoAuthError,
  NoNodeError,
  SessionExpiredError,
} from '../../base/errors.ts';
import type { Stat } from '../../base/stat.ts';
import { type ConnectionState, isConnected, isFinal } from '../../base/states.ts';
import type { WatchEvent, Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { LazyNodeData, type NodeData } from '../../operations/data.ts';
import { isUnanswered } from '../primitives/waiting.ts';

/** A znode as of its last read. */
export interface CachedNode extends NodeData {
  readonly path: string;
  /** The data; null when null was stored. */
  readonly data: Uint8Array | null;
  /** As of the last change of the data. Later changes of the children do not update it. */
  readonly stat: Stat;
}

/** An event of a cache. */
export type CacheChange =
  | { readonly type: 'added'; readonly node: CachedNode }
  | { readonly type: 'changed'; readonly node: CachedNode; readonly before: CachedNode }
  | { readonly type: 'removed'; readonly node: CachedNode }
  /** Changes may have been missed. The events up to `inStep` are the difference. */
  | { readonly type: 'missed' }
  /** The cache is in sync with the server: it is filled, or has caught up. */
  | { readonly type: 'inStep' };

/** One recursive watch for the whole tree, or one-shot watches on each znode. */
export type WatchMethod = 'recursive' | 'oneShot';

/** Options of `CachedZnodes`. */
export interface CachedZnodesOptions {
  readonly root: string;
  /** The depth below the root: 0 for the root only, 1 for its children, too. */
  readonly depthMax: number;
  readonly method: WatchMethod;
  readonly onChange: (change: CacheChange) => void;
  /** The session ended, or the server has refused a read for good. */
  readonly onFailure: (error: Error) => void;
}

/**
 * A copy of znodes that follows the server; the core of all caches.
 *
 * Owns the copy and the list of reads. Relies on the order of one connection: an event arrives
 * before the answer of any read that shows the change, so a znode that was read after its last
 * event is up to date. Reads are pipelined.
 * Every promise settles when the session ends.
 */
export class CachedZnodes {
  readonly #zk: ZooKeeper;
  readonly #options: CachedZnodesOptions;
  readonly #nodes = new Map<string, CachedNode>();
  /**
   * The names of cached children by parent. Separate from `#nodes`, because a child may be read
   * before its parent.
   */
  readonly #children = new Map<string, Set<string>>();
  /** Paths to read. `true`: with their children. */
  readonly #pendingReads = new Map<string, boolean>();
  /** The paths of `#pendingReads` that are not being read, in order. */
  #queue: string[] = [];
  #queueHead = 0;
  /** Paths being read. If one changes in the meantime, it is in `#pendingReads` again. */
  readonly #activeReads = new Set<string>();
  readonly #stopListening: () => void;
  /** The number of the connection. Answers of an earlier one are ignored. */
  #epoch = 0;
  /** Znodes per request. It shrinks until the server accepts it. */
  #batchSize = batchSizeMax;
  #isInStep = false;
  #removals = 0;
  #isClosed = false;
  /**
   * The target of `watcher`, replaced on `close` so that remaining watches do not keep the copy in
   * memory.
   */
  readonly #handler: { onEvent: (event: WatchEvent) => void };
  /** The watcher to set on the root if the method is `recursive`. */
  readonly watcher: Watcher;

  constructor(zk: ZooKeeper, settings: CachedZnodesOptions) {
    this.#zk = zk;
    this.#options = settings;
    this.#stopListening = zk.onState((state) => this.#onState(state));
    this.#handler = { onEvent: (event) => this.#onEvent(event) };
    this.watcher = createWatcher(this.#handler);
  }

  /** Begins to read. If the method is `recursive`, `watcher` must be set on the root already. */
  start(): void {
    this.#scheduleRead(this.#options.root, true);
    // A session that ended earlier reports no further state.
    if (isFinal(this.#zk.state)) this.#onState(this.#zk.state);
  }

  /** True if the copy is in sync with the server, as of its last answer. */
  get isInStep(): boolean {
    return this.#isInStep;
  }

  /**
   * The number of znodes removed by events. An event has no zxid: only the next answer tells which
   * transaction the copy has reached.
   */
  get removals(): number {
    return this.#removals;
  }

  get size(): number {
    return this.#nodes.size;
  }

  get(path: string): CachedNode | undefined {
    return this.#nodes.get(path);
  }

  /** The names of the cached children, sorted. */
  children(path: string): string[] {
    return [...(this.#children.get(path) ?? [])].sort();
  }

  /** All cached znodes, in no particular order. */
  nodes(): IterableIterator<CachedNode> {
    return this.#nodes.values();
  }

  /**
   * Stops following the server. One-shot watches remain without effect; the owner removes the
   * recursive one.
   */
  close(): void {
    this.#isClosed = true;
    this.#handler.onEvent = () => {};
    this.#stopListening();
  }

  #onEvent({ type, path }: WatchEvent): void {
    if (type === 'nodeDeleted') this.#onDeleted(path);
    else if (type === 'nodeCreated') this.#scheduleRead(path, this.#options.method === 'oneShot');
    else if (type === 'nodeDataChanged') this.#scheduleRead(path, false);
    else if (type === 'nodeChildrenChanged') this.#scheduleRead(path, true);
  }

  #onState(state: ConnectionState): void {
    if (this.#isClosed) return;
    if (isFinal(state)) {
      const message = `The cache of ${this.#options.root} stopped: the session is over (${state.status})`;
      this.#options.onFailure(new SessionExpiredError({ message }));
    } else if (isConnected(state)) {
      this.#onConnected();
    } else {
      this.#isInStep = false;
    }
  }

  #onConnected(): void {
    this.#epoch++;
    const unread = [...this.#activeReads];
    this.#activeReads.clear();
    if (!this.#zk.rearmsWatches) {
      // The new connection has no watches: the next reads set them.
      if (this.#options.method === 'oneShot') unread.push(...this.#nodes.keys());
      else this.#watchAgain(this.#epoch);
    }
    if (this.#options.method === 'recursive') {
      this.#options.onChange({ type: 'missed' });
      this.#pendingReads.clear();
    }
    // The server fires one-shot watches for changes that were missed, so only unanswered reads are
    // repeated. The root is read, too: its answer follows those events.
    for (const path of [this.#options.root, ...unread]) this.#pendingReads.set(path, true);
    this.#queue = [...this.#pendingReads.keys()];
    this.#queueHead = 0;
    this.#startReads();
  }

  #onDeleted(path: string): void {
    this.#removals += 1;
    this.#remove(path);
    // The znode may exist again. With `oneShot` only a watch on the root itself shows that.
    if (path === this.#options.root && this.#options.method === 'oneShot')
      this.#scheduleRead(path, true);
  }

  #scheduleRead(path: string, withChildren: boolean): void {
    this.#isInStep = false;
    this.#enqueue(path, withChildren);
    this.#startReads();
  }

  #enqueue(path: string, withChildren: boolean): void {
    const known = this.#pendingReads.get(path);
    this.#pendingReads.set(path, withChildren || known === true);
    if (known === undefined && !this.#activeReads.has(path)) this.#queue.push(path);
  }

  #startReads(): void {
    if (!isConnected(this.#zk.state) || this.#isClosed) return;
    while (this.#activeReads.size < readsMax && this.#queueHead < this.#queue.length) {
      this.#readBatch(this.#options.method === 'recursive' ? this.#batchSize : 1);
    }
    if (this.#queueHead < this.#queue.length) return;
    this.#queue = [];
    this.#queueHead = 0;
    if (this.#activeReads.size > 0 || this.#isInStep) return;
    this.#isInStep = true;
    this.#options.onChange({ type: 'inStep' });
  }

  /** Reads the next paths of the queue: several in one request if the server supports that. */
  #readBatch(countMax: number): void {
    const batch: PendingRead[] = [];
    while (batch.length < countMax && this.#queueHead < this.#queue.length) {
      const path = this.#queue[this.#queueHead++] as string;
      batch.push({ path, withChildren: this.#pendingReads.get(path) === true });
      this.#pendingReads.delete(path);
      this.#activeReads.add(path);
    }
    const epoch = this.#epoch;
    if (batch.length > 1) this.#readMany(batch, epoch);
    else for (const pending of batch) this.#readOne(pending, epoch);
  }

  #readOne(pending: PendingRead, epoch: number): void {
    const { path } = pending;
    this.#zk.getData(path, this.#readOptions).then(
      (znode) => this.#onData(pending, epoch, znode),
      (error) => this.#onFailed(path, epoch, error as Error),
    );
  }

  #readMany(batch: readonly PendingRead[], epoch: number): void {
    const operations = batch.map(({ path }) => ({ op: 'getData', path }) as const);
    this.#zk.multiRead(operations).then(
      (results) => {
        for (const [index, result] of results.entries()) {
          const pending = batch[index] as PendingRead;
          if (result.op === 'getData') this.#onData(pending, epoch, result);
          else if (result.op === 'error') this.#onFailed(pending.path, epoch, result.error);
        }
      },
      (error) => {
        if (error instanceof BadArgumentsError || error instanceof MarshallingError) {
          // The batch has exceeded a limit of the server.
          this.#batchSize = Math.min(this.#batchSize, batch.length >> 1);
          for (const pending of batch) this.#readOne(pending, epoch);
        } else {
          for (const { path } of batch) this.#onFailed(path, epoch, error as Error);
        }
      },
    );
  }

  #onData({ path, withChildren }: PendingRead, epoch: number, read: NodeData): void {
    if (epoch !== this.#epoch || this.#isClosed) return;
    const isNew = this.#nodes.get(path)?.stat.czxid !== read.stat.czxid;
    this.#put(path, read);
    const { root, depthMax, method } = this.#options;
    // The path may have another znode now, whose children are not watched yet.
    const mustList = withChildren || (isNew && method === 'oneShot');
    if (!mustList || levelsBelow(path, root) >= depthMax) {
      this.#onRead(path, epoch);
    } else if (method === 'recursive' && read.stat.numChildren === 0) {
      // The recursive watch covers the children: no need to list them.
      this.#putChildren(path, []);
      this.#onRead(path, epoch);
    } else {
      this.#list(path, epoch);
    }
  }

  #list(path: string, epoch: number): void {
    this.#zk.getChildren(path, this.#readOptions).then(
      (names) => {
        if (epoch === this.#epoch && !this.#isClosed) this.#putChildren(path, names);
        this.#onRead(path, epoch);
      },
      (error) => this.#onFailed(path, epoch, error as Error),
    );
  }

  get #readOptions(): { watch?: Watcher } {
    return this.#options.method === 'oneShot' ? { watch: this.watcher } : {};
  }

  #onRead(path: string, epoch: number): void {
    if (epoch !== this.#epoch || this.#isClosed) return;
    this.#activeReads.delete(path);
    if (this.#pendingReads.has(path)) this.#queue.push(path);
    // A batch is answered as a whole: wait until there is room for the next.
    if (this.#activeReads.size <= readsMax - batchSizeMax) this.#startReads();
  }

  #onFailed(path: string, epoch: number, error: Error): void {
    if (epoch !== this.#epoch || this.#isClosed) return;
    if (error instanceof NoNodeError) {
      this.#remove(path);
      if (path === this.#options.root && this.#options.method === 'oneShot') {
        this.#watchMissingRoot(epoch);
        return;
      }
    } else if (isUnanswered(error)) {
      // After a lost connection the next one reads everything. After a timeout, read again now.
      this.#enqueue(path, true);
      if (!isConnected(this.#zk.state)) return;
    } else if (error instanceof NoAuthError) {
      this.#remove(path);
    } else {
      this.#options.onFailure(error);
      return;
    }
    this.#onRead(path, epoch);
  }

  /** Sets the recursive watch on a new connection, before the reads. */
  #watchAgain(epoch: number): void {
    this.#zk.addWatch(this.#options.root, this.watcher).catch((error: Error) => {
      if (epoch !== this.#epoch || this.#isClosed || !isConnected(this.#zk.state)) return;
      this.#isInStep = false;
      if (isUnanswered(error)) this.#onConnected();
      else this.#options.onFailure(error);
    });
  }

  /** Waits for the creation of the root, with a watch by `exists`. */
  #watchMissingRoot(epoch: number): void {
    const { root } = this.#options;
    this.#zk.exists(root, { watch: this.watcher }).then(
      (stat) => {
        if (stat !== null && epoch === this.#epoch) this.#enqueue(root, true);
        this.#onRead(root, epoch);
      },
      (error) => this.#onFailed(root, epoch, error as Error),
    );
  }

  #put(path: string, { data, stat }: NodeData): void {
    const known = this.#nodes.get(path);
    if (known?.stat.czxid === stat.czxid && known.stat.mzxid === stat.mzxid) return;
    // The znode was deleted and created again. Some of the cached children may belong to the new
    // one.
    if (known !== undefined && known.stat.czxid !== stat.czxid) this.#remove(path, stat.czxid);
    const node = Object.assign(new LazyNodeData(data?.slice() ?? null, stat.copy()), { path });
    const before = this.#nodes.get(path);
    this.#nodes.set(path, node);
    if (before === undefined) {
      if (path !== this.#options.root) this.#addChild(parentOf(path), znodeName(path));
      this.#options.onChange({ type: 'added', node });
    } else {
      this.#options.onChange({ type: 'changed', node, before });
    }
  }

  #addChild(path: string, name: string): void {
    const names = this.#children.get(path);
    if (names === undefined) this.#children.set(path, new Set([name]));
    else names.add(name);
  }

  #putChildren(path: string, names: readonly string[]): void {
    const known = this.#children.get(path);
    if (known !== undefined) {
      const present = new Set(names);
      for (const name of known) if (!present.has(name)) this.#remove(childPath(path, name));
    }
    // With one-shot watches a known child reports its own changes.
    const all = this.#options.method === 'recursive';
    for (const name of names) {
      const child = childPath(path, name);
      if (all || !this.#nodes.has(child)) this.#enqueue(child, true);
    }
  }

  /** Removes the cached znodes at and below a path, except those created after `untilZxid`. */
  #remove(path: string, untilZxid: bigint | null = null): void {
    for (const name of this.#children.get(path) ?? []) {
      this.#remove(childPath(path, name), untilZxid);
    }
    const node = this.#nodes.get(path);
    if (node === undefined || (untilZxid !== null && node.stat.czxid > untilZxid)) return;
    this.#nodes.delete(path);
    if (path !== this.#options.root) this.#removeChild(parentOf(path), znodeName(path));
    this.#options.onChange({ type: 'removed', node });
  }

  #removeChild(path: string, name: string): void {
    const names = this.#children.get(path);
    if (names?.delete(name) === true && names.size === 0) this.#children.delete(path);
  }
}

/** Outside of the class, so that the closure holds nothing else. */
function createWatcher(handler: { onEvent: (event: WatchEvent) => void }): Watcher {
  return (event) => handler.onEvent(event);
}

/** How many levels `path` is below `root`. */
function levelsBelow(path: string, root: string): number {
  if (path === root) return 0;
  const below = root === '/' ? path : path.slice(root.length);
  let depth = 0;
  for (let at = 0; at !== -1; at = below.indexOf('/', at + 1)) depth++;
  return depth;
}

interface PendingRead {
  readonly path: string;
  readonly withChildren: boolean;
}

/**
 * Znodes per request. Even if each has the maximum of one megabyte, the answer is within
 * `replyBytesMax`, and within the default limits of ZooKeeper.
 */
const batchSizeMax = 32;

/** Concurrent reads: enough to keep the connection busy, few enough to let other calls through. */
const readsMax = 2000;
