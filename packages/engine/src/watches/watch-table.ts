/**
 * Decides which watchers get which events, in which order, when znodes change.
 *
 * Owns the watches of all connections: a table for data and a table for children, as in `DataTree`.
 * Permissions, and the events that `setWatches` makes up for, are the caller's task.
 *
 * A million watches need no objects: entries are in typed arrays and paths in slabs.
 */
import { assert, EventType, WatcherType, type Zxid } from '@meerkat/protocol';
import { defaultLimits, type Limits, restoredWatchLimits, spareLimits } from '../base/limits.ts';
import { Summary } from '../base/summary.ts';
import { PathHash } from './path-hash.ts';
import { type WatchedPath, WatchIndex, watchBytes } from './watch-index.ts';
import { WatchMode } from './watch-pool.ts';
import { WatcherSet } from './watcher-set.ts';

export type { WatchedPath } from './watch-index.ts';

/** The number of a watching connection. Reused after `removeWatcher`. */
export type WatcherId = number;

/** An event that a change of a znode can cause. */
export type ZnodeEvent =
  | typeof EventType.nodeCreated
  | typeof EventType.nodeDeleted
  | typeof EventType.nodeDataChanged
  | typeof EventType.nodeChildrenChanged;

/** The znode whose ACL decides whether a watcher may get an event. */
export const AclOf = { node: 0, parent: 1 } as const;

/** One of `AclOf`. */
export type AclOf = (typeof AclOf)[keyof typeof AclOf];

/** Delivers watch events to connections. */
export interface WatchSink {
  /**
   * Delivers an event to one watcher. All calls for one event follow each other directly, and
   * differ in the watcher only. The sink must not deliver the event if the ACL of `aclOf` does not
   * let the watcher read (ZOOKEEPER-4799); the watch is used up in any case. The sink may add and
   * remove watches, but not report changes.
   *
   * @param bytes contains the path in `bytes[start, end)`: the array of the reported change
   * @param isFromAncestor whether only recursive watches on ancestors of the path have fired
   */
  deliver(
    watcher: WatcherId,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    aclOf: AclOf,
    isFromAncestor: boolean,
  ): void;
}

/** Limits for the number of watches. */
export type WatchBounds = Pick<
  Limits,
  'watchesMax' | 'watchBytesMax' | 'connectionWatchesMax' | 'connectionWatchBytesMax'
>;

/** Whether the memory has room for the watches of a connection to grow to `bytes`. */
type Admits = (bytes: number, isRestored: boolean) => boolean;

/** The watches of a replica. Paths are valid UTF-8 in `bytes[start, end)`. */
export class WatchTable {
  /** Number of watches that `hasRoomFor` has refused. */
  refusedCount = 0;
  /**
   * Number of watches that were added, less those that `remove` has removed. Each read compares it
   * before and after, for which the getters behind `watchCount` are too slow.
   */
  addedCount = 0;
  /** Number of watchers per fired event, by kind (`node_created_watch_count` and similar). */
  readonly firedCounts: Readonly<Record<ZnodeEvent, Summary>> = {
    [EventType.nodeCreated]: new Summary(),
    [EventType.nodeDeleted]: new Summary(),
    [EventType.nodeDataChanged]: new Summary(),
    [EventType.nodeChildrenChanged]: new Summary(),
  };
  readonly #bounds: WatchBounds;
  readonly #pathHash: PathHash;
  readonly #data: WatchIndex;
  readonly #children: WatchIndex;
  readonly #watchers = new WatcherSet();
  readonly #admits: Admits;
  /** For each watcher, the largest size of its watches that the memory has had room for. */
  readonly #admittedBytes: number[] = [];
  #isFiring = false;

  /** @param hashSeed 32 random bits, so that clients cannot choose colliding paths */
  constructor(bounds: WatchBounds = defaultLimits, hashSeed = 0, admits: Admits = () => true) {
    const limits = { ...defaultLimits, ...bounds };
    this.#bounds = bounds;
    this.#admits = admits;
    this.#pathHash = new PathHash(hashSeed);
    this.#data = new WatchIndex(this.#pathHash, limits);
    this.#children = new WatchIndex(this.#pathHash, limits);
  }

  /**
   * Whether another watch of any kind fits within the limits, on a path of `pathLength` bytes. Call
   * it before any `add…`. When a limit is reached, an existing watch is refused as well.
   *
   * @param isRestored whether the client has had the watch on its last connection
   */
  hasRoomFor(watcher: WatcherId, pathLength: number, isRestored = false): boolean {
    const hasRoom =
      this.#hasTotalRoom(pathLength, isRestored) &&
      this.#hasOwnRoom(watcher, pathLength, isRestored);
    if (!hasRoom) this.refusedCount++;
    return hasRoom;
  }

  #hasTotalRoom(pathLength: number, isRestored: boolean): boolean {
    const factor = isRestored ? restoredWatchLimits.totalFactor : 1;
    const growth = this.#data.growthFor(pathLength) + this.#children.growthFor(pathLength);
    const { watchesMax, watchBytesMax } = this.#bounds;
    return (
      this.watchCount + tablesOfWatch <= factor * watchesMax &&
      (growth === 0 || this.pathBytes + growth <= factor * watchBytesMax)
    );
  }

  #hasOwnRoom(watcher: WatcherId, pathLength: number, isRestored: boolean): boolean {
    const { connectionWatchesMax, connectionWatchBytesMax } = this.#bounds;
    const [data, children] = [this.#data.load, this.#children.load];
    const pathBytes = data.pathBytesOf(watcher) + children.pathBytesOf(watcher);
    const count = this.watchCountOf(watcher);
    // The watches that have fitted into one connection fit into the next, in any order.
    const tables = isRestored ? 1 : tablesOfWatch;
    return (
      count + tables <= connectionWatchesMax &&
      pathBytes + tables * pathLength <= connectionWatchBytesMax &&
      this.#hasMemory(watcher, (count + 1) * watchBytes + pathBytes + pathLength, isRestored)
    );
  }

  /** A watcher can always set the watches again that have fired. */
  #hasMemory(watcher: WatcherId, bytes: number, isRestored: boolean): boolean {
    const admittedBytes = this.#admittedBytes[watcher] ?? 0;
    if (bytes <= admittedBytes) return true;
    if (!this.#admits(bytes, isRestored)) return bytes <= admittedBytes + spareLimits.watchBytes;
    this.#admittedBytes[watcher] = bytes;
    return true;
  }

  /** Returns the number of watches of a watcher in both tables. */
  watchCountOf(watcher: WatcherId): number {
    return this.#data.load.countOf(watcher) + this.#children.load.countOf(watcher);
  }

  /** The memory that the watches occupy, without free space, bytes. */
  get usedBytes(): number {
    return this.#data.usedBytes + this.#children.usedBytes;
  }

  /** Gives up the memory of removed watches, if few are left. Returns whether it has done so. */
  trimMemory(): boolean {
    return [this.#data.trim(), this.#children.trim()].includes(true);
  }

  /** Memory for watched paths, bytes. */
  get pathBytes(): number {
    return this.#data.pathBytes + this.#children.pathBytes;
  }

  /** Number of watches in both tables: `zk_watch_count` (`DataTree.getWatchCount`). */
  get watchCount(): number {
    return this.#data.watchCount + this.#children.watchCount;
  }

  /** Number of watches in the data table, for `wchs`. */
  get dataWatchCount(): number {
    return this.#data.watchCount;
  }

  /** Number of paths in the data table, for `wchs`. */
  get pathCount(): number {
    return this.#data.pathCount;
  }

  /**
   * Number of watchers in the data table, for `wchs`. Includes those whose watches have all fired.
   */
  get watcherCount(): number {
    return this.#data.watcherCount;
  }

  /** Adds the one-shot watch of getData or exists. */
  addData(watcher: WatcherId, bytes: Uint8Array, start: number, end: number): void {
    this.#add(this.#data, watcher, bytes, start, end, WatchMode.standard);
  }

  /** Adds the one-shot watch of getChildren. */
  addChild(watcher: WatcherId, bytes: Uint8Array, start: number, end: number): void {
    this.#add(this.#children, watcher, bytes, start, end, WatchMode.standard);
  }

  /** Adds a persistent watch, in both tables. */
  addPersistent(watcher: WatcherId, bytes: Uint8Array, start: number, end: number): void {
    this.#add(this.#data, watcher, bytes, start, end, WatchMode.persistent);
    this.#add(this.#children, watcher, bytes, start, end, WatchMode.persistent);
  }

  /**
   * Adds a persistent watch on a path and everything below it. It gets no `nodeChildrenChanged`.
   */
  addPersistentRecursive(watcher: WatcherId, bytes: Uint8Array, start: number, end: number): void {
    this.#add(this.#data, watcher, bytes, start, end, WatchMode.persistentRecursive);
  }

  /**
   * Fires `nodeCreated` in the data table, then `nodeChildrenChanged` in the child table for the
   * parent.
   */
  nodeCreated(bytes: Uint8Array, start: number, end: number, zxid: Zxid, sink: WatchSink): void {
    this.#fireData(EventType.nodeCreated, bytes, start, end, zxid, sink);
    this.#fireParent(bytes, start, end, zxid, sink);
  }

  /**
   * Fires `nodeDeleted` in the data table, then in the child table for watchers that did not get it
   * yet, then `nodeChildrenChanged` in the child table for the parent.
   */
  nodeDeleted(bytes: Uint8Array, start: number, end: number, zxid: Zxid, sink: WatchSink): void {
    if (this.#data.watchCount === 0) this.#watchers.begin();
    else this.#fireData(EventType.nodeDeleted, bytes, start, end, zxid, sink);
    if (this.#children.watchCount === 0) return;
    // The event is the same: a watcher from the data table does not get it again.
    this.#watchers.clear();
    this.#children.take(this.#watchers, this.#pathHash.of(bytes, start, end), bytes, start, end);
    this.#deliver(EventType.nodeDeleted, bytes, start, end, zxid, AclOf.node, sink);
    this.#fireParent(bytes, start, end, zxid, sink);
  }

  /** Fires `nodeDataChanged` in the data table. */
  nodeDataChanged(
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    sink: WatchSink,
  ): void {
    this.#fireData(EventType.nodeDataChanged, bytes, start, end, zxid, sink);
  }

  /**
   * Returns the watchers of a znode, of the list of its parent, and of a subtree that contains it.
   * Uses up no watch. The result is valid until the next change.
   */
  watchersAround(bytes: Uint8Array, start: number, end: number): Int32Array {
    assert(!this.#isFiring, 'a sink does not look for watchers', start, end);
    const found = this.#watchers;
    found.begin();
    for (const watcher of this.#data.watchersAt(bytes, start, end)) found.add(watcher);
    for (const listEnd of end - start > 1 ? [end, endOfParent(bytes, start, end)] : [end]) {
      for (const watcher of this.#children.watchersAt(bytes, start, listEnd)) found.add(watcher);
    }
    this.#data.takeAncestors(found, bytes, start, end);
    return found.watchers.subarray(0, found.count);
  }

  /**
   * Removes watches for `removeWatches` (`DataTree.removeWatch`).
   * @returns false for NOWATCHER
   */
  remove(
    watcher: WatcherId,
    bytes: Uint8Array,
    start: number,
    end: number,
    type: WatcherType,
  ): boolean {
    const { watchCount } = this;
    const fromChildren = this.#children.remove(watcher, bytes, start, end, childModes(type));
    const fromData = this.#data.remove(watcher, bytes, start, end, dataModes(type));
    this.addedCount += this.watchCount - watchCount;
    return fromChildren || fromData;
  }

  /** Whether there is a watch, for `checkWatches` (`DataTree.containsWatcher`). */
  has(
    watcher: WatcherId,
    bytes: Uint8Array,
    start: number,
    end: number,
    type: WatcherType,
  ): boolean {
    return (
      this.#data.has(watcher, bytes, start, end, dataModes(type)) ||
      this.#children.has(watcher, bytes, start, end, childModes(type))
    );
  }

  /**
   * Removes the watches of a closed connection.
   *
   * @param watchesMax stops after about as many; call again until it returns true
   * @returns whether all are removed, so that the number can be reused
   */
  removeWatcher(watcher: WatcherId, watchesMax: number = Number.POSITIVE_INFINITY): boolean {
    assert(watchesMax > 0, 'each call removes watches', watchesMax);
    this.#admittedBytes[watcher] = 0;
    const dataDone = this.#data.removeWatcher(watcher, watchesMax);
    const childrenDone = this.#children.removeWatcher(watcher, watchesMax);
    return dataDone && childrenDone;
  }

  /**
   * Returns the watchers of the data table, for `wchc`. The table may change between two steps; the
   * result can then contain or lack the changes.
   */
  watchers(): IterableIterator<WatcherId> {
    return this.#data.watchers();
  }

  /** Returns the paths of a watcher in the data table. */
  pathsOf(watcher: WatcherId): IterableIterator<string> {
    return this.#data.pathsOf(watcher);
  }

  /** Returns the paths of the data table with their watchers, for `wchp`. */
  pathsWatched(): IterableIterator<WatchedPath> {
    return this.#data.pathsWatched();
  }

  /** Returns one of the two tables, for lists of watches. */
  table(name: 'data' | 'children'): Pick<WatchIndex, 'pathsOf' | 'watchersAt'> {
    return name === 'data' ? this.#data : this.#children;
  }

  #add(
    index: WatchIndex,
    watcher: WatcherId,
    bytes: Uint8Array,
    start: number,
    end: number,
    mode: number,
  ): void {
    const { watchCount } = index;
    index.add(watcher, bytes, start, end, mode);
    this.addedCount += index.watchCount - watchCount;
  }

  #fireData(
    type: ZnodeEvent,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    sink: WatchSink,
  ): void {
    if (this.#data.watchCount === 0) return;
    this.#watchers.begin();
    this.#data.take(this.#watchers, this.#pathHash.of(bytes, start, end), bytes, start, end);
    const ofPathCount = this.#watchers.count;
    this.#data.takeAncestors(this.#watchers, bytes, start, end);
    this.#deliver(type, bytes, start, end, zxid, AclOf.node, sink, ofPathCount);
  }

  #fireParent(bytes: Uint8Array, start: number, end: number, zxid: Zxid, sink: WatchSink): void {
    if (this.#children.watchCount === 0) return;
    const parentEnd = endOfParent(bytes, start, end);
    this.#watchers.begin();
    const hash = this.#pathHash.of(bytes, start, parentEnd);
    this.#children.take(this.#watchers, hash, bytes, start, parentEnd);
    const type = EventType.nodeChildrenChanged;
    this.#deliver(type, bytes, start, parentEnd, zxid, AclOf.parent, sink);
  }

  /** @param ofPathCount number of the first watchers, which watch the path itself */
  #deliver(
    type: ZnodeEvent,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    aclOf: AclOf,
    sink: WatchSink,
    ofPathCount: number = this.#watchers.count,
  ): void {
    assert(!this.#isFiring, 'a sink does not fire watches', start, end);
    const { count, watchers } = this.#watchers;
    if (count === 0) return;
    this.firedCounts[type].add(count);
    this.#isFiring = true;
    for (let i = 0; i < count; i++) {
      sink.deliver(watchers[i] as number, type, bytes, start, end, zxid, aclOf, i >= ofPathCount);
    }
    this.#isFiring = false;
  }
}

const slash = 0x2f;
/** A persistent watch has an entry in each table. */
const tablesOfWatch = 2;
const allModes = WatchMode.standard | WatchMode.persistent | WatchMode.persistentRecursive;

/** Returns the end of the parent's path. It has the same `start`. */
function endOfParent(bytes: Uint8Array, start: number, end: number): number {
  assert(end - start > 1, 'the root is neither created nor deleted', start, end);
  let at = end - 1;
  while (at > start && bytes[at] !== slash) at--;
  return at === start ? start + 1 : at;
}

/** Returns the modes of a watcher type in the data table. */
function dataModes(type: WatcherType): number {
  switch (type) {
    case WatcherType.data:
      return WatchMode.standard;
    case WatcherType.any:
      return allModes;
    case WatcherType.persistent:
      return WatchMode.persistent;
    case WatcherType.persistentRecursive:
      return WatchMode.persistentRecursive;
    default:
      return 0;
  }
}

/** Returns the modes of a watcher type in the child table. */
function childModes(type: WatcherType): number {
  switch (type) {
    case WatcherType.children:
      return WatchMode.standard;
    case WatcherType.any:
      return allModes;
    case WatcherType.persistent:
      return WatchMode.persistent;
    default:
      return 0;
  }
}
