import { childPath, parentOf } from '@meerkat/protocol';
import { NoAuthError, NoNodeError, SessionExpiredError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import { validatePath } from '../../base/paths.ts';
import type { Stat } from '../../base/stat.ts';
import { type ConnectionState, isConnected, isFinal } from '../../base/states.ts';
import type { WatchEvent } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { isInContact } from '../primitives/lease-state.ts';
import { hasPersistentWatches } from '../primitives/persistent-watches.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { type Answer, CacheRequests, type WatchMethod } from './cache-requests.ts';
import { Condition, reportProblem } from './condition.ts';
import { ForbiddenZnodes } from './forbidden-znodes.ts';
import { findHiddenChanges } from './hidden-changes.ts';
import { type Read, ReadRounds } from './read-rounds.ts';
import { type CacheChange, ZnodeCopy } from './znode-copy.ts';

export type { WatchMethod } from './cache-requests.ts';
export type { CacheChange, CachedNode } from './znode-copy.ts';

/** Options of `CachedZnodes`. */
export interface CachedZnodesOptions {
  readonly root: string;
  /** The depth below the root: 0 for the root only, 1 for its children, too. */
  readonly depthMax: number;
  /**
   * Default `oneShot`. With `children`, for a `depthMax` of 1, `fill` chooses persistent watches if
   * the server has them.
   */
  readonly method?: WatchMethod | 'children';
  /** Selects the children of the root, for a `depthMax` of 1. Default: all. */
  readonly includes?: (path: string) => boolean;
  readonly onChange?: (change: CacheChange) => void;
  /** The cache was stopped, or the session ended with this error. */
  readonly onEnd?: (error: Error | null) => void;
}

/**
 * Keeps a copy of znodes in step with the server; the core of all recipes that follow znodes.
 *
 * Decides which reads follow from an event or an answer. Relies on the order of one connection: an
 * event arrives before the answer of any read that shows the change, so a znode that was read after
 * its last event is up to date. An access notice counts as an event of the whole subtree.
 */
export class CachedZnodes {
  readonly copy: ZnodeCopy;
  readonly forbidden: ForbiddenZnodes;
  /** Notified at the end of each round, and after a failed read. */
  readonly condition: Condition = new Condition();
  readonly #zk: ZooKeeper;
  readonly #options: CachedZnodesOptions;
  readonly #reads: ReadRounds;
  readonly #requests: CacheRequests;
  readonly #stopped = new AbortController();
  readonly #subscriptions: readonly (() => void)[];
  /** For each znode that was refused once, the value of `#rootReads` at that time. */
  readonly #refusedOnce = new Map<string, number>();
  /** A transaction from before the first read. */
  readonly #startZxid: bigint;
  /** False until `fill` has chosen the watches. */
  #hasMethod: boolean;
  /** True between the event of a created or deleted child and that of the root's list. */
  #isListExplained = false;
  /** The `aversion` of the root at its last comparison. */
  #rootAclVersion: number | null = null;
  #rootReads = 0;
  #hasCaughtUp = false;
  /** False after an event, which may be only the first of its transaction. */
  #isAfterAnswer = false;
  #hasRemoved = false;
  #extensions = 0;
  #rounds = 0;
  #revision = 0;
  #revisionAtRoundEnd = -1;
  #hasFailed = false;
  #closing: Promise<void> | null = null;

  /** Does not read yet. @throws BadArgumentsError if the root is invalid */
  constructor(zk: ZooKeeper, options: CachedZnodesOptions) {
    const { root, method = 'oneShot', onChange } = options;
    const { signal } = this.#stopped;
    validatePath(root, 'cache');
    this.#zk = zk;
    this.#options = options;
    this.#startZxid = zk.lastZxid;
    this.#hasMethod = method !== 'children';
    this.copy = new ZnodeCopy(root, (change) => {
      this.#revision++;
      this.#hasRemoved ||= change.type === 'removed';
      if (change.type === 'removed') this.forbidden.keepChildren(change.node.path, []);
      onChange?.(change);
    });
    this.#requests = new CacheRequests(zk, method === 'recursive', {
      onEvent: (event) => this.#onEvent(event),
      onAnswer: (read, answer) => this.#onAnswer(read, answer),
    });
    const send = (reads: readonly Read[]): void => this.#requests.send(reads);
    this.#reads = new ReadRounds(zk, { send, onRoundEnd: () => this.#onRoundEnd() }, signal);
    const readAgain = (path: string): void => this.#reads.add(readOf('getData', path, true));
    this.forbidden = new ForbiddenZnodes(zk, readAgain, signal);
    this.#subscriptions = [
      zk.onState((state) => this.#onState(state)),
      zk.accessNotices.listen(root, (path) => this.#onAccessNotice(path)),
    ];
    // A session that ended earlier reports no further state.
    if (isFinal(zk.state)) this.#onState(zk.state);
  }

  /** See `ZnodeCache.isInStep`. */
  get isInStep(): boolean {
    const zk = this.#zk;
    return this.#hasCaughtUp && (isInContact(zk) || zk.state.status === 'connectedReadOnly');
  }

  /** True if the copy is the state of the server at its last answer. */
  get isExact(): boolean {
    return this.#hasCaughtUp && this.#isAfterAnswer && this.#reads.isEmpty;
  }

  /** The number of rounds that have ended. */
  get rounds(): number {
    return this.#rounds;
  }

  /** Grows with each change of the copy. */
  get revision(): number {
    return this.#revision;
  }

  /** The error that keeps the round from ending. */
  get failure(): Error | null {
    return this.#reads.problem;
  }

  /** See `ZnodeCache.problem`. */
  get problem(): Error | null {
    return this.failure ?? this.forbidden.firstError;
  }

  /** Sets the watches, reads all znodes, and waits for that. Closes the cache if it fails. */
  async fill(options: WaitOptions): Promise<void> {
    const unfinished = `The cache of ${this.#options.root} was not filled`;
    try {
      await withTimeout(this.#zk, options, unfinished, async (signal) => {
        await this.begin(signal);
        await this.whenInStep(signal);
      });
    } catch (error) {
      void this.close();
      throw error;
    }
  }

  /** As `fill`, without the wait for the reads. @throws SessionExpiredError; the signal's reason */
  async begin(signal: AbortSignal): Promise<void> {
    if (!this.#hasMethod) {
      this.#requests.isRecursive = await hasPersistentWatches(this.#zk, this.#options.root, signal);
      this.#hasMethod = true;
    }
    this.#readAll();
  }

  /** Causes a round. With one-shot watches, the first one fills the cache. */
  readRoot(): void {
    this.#reads.add(readOf('getData', this.#options.root));
  }

  /** @throws a lasting failure; an error when the cache has stopped; the signal's reason */
  async whenInStep(signal: AbortSignal): Promise<void> {
    await this.condition.until(signal, () => {
      reportProblem(this.failure, signal);
      return this.#hasCaughtUp;
    });
  }

  /** Waits for `isExact`, which a later event may have undone. @throws like `whenInStep` */
  async whenExact(signal: AbortSignal): Promise<void> {
    if (!this.isExact && this.#reads.isEmpty) this.readRoot();
    await this.condition.until(signal, () => {
      reportProblem(this.failure, signal);
      return this.isExact;
    });
  }

  /**
   * Yields a view of the copy as of the end of a round, and again after each round that has changed
   * it. A slow reader skips rounds. Ends when the cache is stopped or the signal aborts.
   *
   * @throws SessionExpiredError
   */
  async *views<T>(view: () => T, signal?: AbortSignal): AsyncGenerator<T, void, undefined> {
    let seen = -1;
    const next = (): T | false => {
      if (this.#revision === seen || this.#revision !== this.#revisionAtRoundEnd) return false;
      seen = this.#revision;
      return view();
    };
    try {
      for (;;) yield await this.condition.until(signal, next);
    } catch (error) {
      const isStopped = error === this.#stopped.signal.reason && !this.#hasFailed;
      if (!isStopped && !signal?.aborted) throw error;
    }
  }

  /** Stops following the server. The watches stay until `close`, unless they fire. */
  stop(error: Error | null = null): void {
    if (this.#stopped.signal.aborted) return;
    const reason = error ?? new Error(`Cannot follow ${this.#options.root}: the recipe is closed`);
    this.#hasFailed = error !== null;
    this.#hasCaughtUp = false;
    this.#stopped.abort(reason);
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.condition.close(reason);
    this.#options.onEnd?.(error);
  }

  /** Stops, and removes the watches. Never fails. */
  close(): Promise<void> {
    this.stop();
    if (this.#hasFailed) return Promise.resolve();
    const remove = (): Promise<void> => this.#requests.removeWatches();
    const limit = { timeoutMs: recipeLimits.cacheCloseMsMax };
    this.#closing ??= withTimeout(this.#zk, limit, 'Watches were not removed', remove).catch(
      () => {},
    );
    return this.#closing;
  }

  get #isRecursive(): boolean {
    return this.#requests.isRecursive;
  }

  #onState(state: ConnectionState): void {
    this.#hasCaughtUp = false;
    this.#reads.restart();
    if (isFinal(state)) {
      const message = `The cache of ${this.#options.root} stopped: the session is over (${state.status})`;
      this.stop(new SessionExpiredError({ message }));
    } else if (isConnected(state) && this.#hasMethod) {
      if (this.#isRecursive) this.#options.onChange?.({ type: 'missed' });
      // The server fires one-shot watches for the changes that were missed, before any answer.
      if (!this.#isRecursive && this.#zk.rearmsWatches) this.readRoot();
      else this.#readAll();
      // They have no such watch, and their notices are not replayed.
      for (const path of this.forbidden.errors.keys()) this.#onAccessNotice(path);
    }
  }

  #onAccessNotice(path: string): void {
    const { root, depthMax, includes } = this.#options;
    if (this.#stopped.signal.aborted || !this.#hasMethod) return;
    if (path !== root && (levelsBelow(path, root) > depthMax || includes?.(path) === false)) return;
    this.#isAfterAnswer = false;
    this.#reads.add(readOf('getData', path, true));
  }

  #readAll(): void {
    this.#hasCaughtUp = false;
    this.#reads.restart();
    this.#isListExplained = false;
    const { root, method } = this.#options;
    // First, because a server before 3.9, to which the client may move, keeps the later watch.
    if (this.#isRecursive && method === 'children') this.#reads.add(readOf('watchList', root));
    this.#reads.add(readOf(this.#isRecursive ? 'addWatch' : 'getData', root, true));
  }

  /** A watch that `removeWatches` of the application has removed is set again. */
  #onEvent({ type, path }: WatchEvent): void {
    if (this.#stopped.signal.aborted || type === 'sessionEnded') return;
    if (this.#isRecursive && this.#options.method === 'children' && !this.#isNews(type, path))
      return;
    this.#isAfterAnswer = false;
    if (type === 'nodeDeleted') this.#onDeleted(path);
    else if (type === 'persistentWatchRemoved') this.#readAll();
    else if (type === 'nodeChildrenChanged' || type === 'childWatchRemoved')
      this.#reads.add(readOf('getChildren', path));
    else this.#reads.add(readOf('getData', path));
  }

  /**
   * Selects among the events of the two persistent watches. The event of the list follows that of
   * the child. It comes alone only if the client may not read that child, and then needs a read
   * unless the child has had a notice.
   */
  #isNews(type: WatchEvent['type'], path: string): boolean {
    if (type === 'nodeChildrenChanged') {
      const isExplained = this.#isListExplained;
      this.#isListExplained = false;
      return !isExplained && !this.#zk.accessNotices.areSent;
    }
    const level = levelsBelow(path, this.#options.root);
    if (level === 1 && type !== 'nodeDataChanged') this.#isListExplained = true;
    return level === 0 || (level === 1 && this.#options.includes?.(path) !== false);
  }

  /** Each event leads to a round. With one-shot watches, the event of the parent sees to that. */
  #onDeleted(path: string): void {
    const reads = this.#onMissing(path);
    if (this.#isRecursive && this.#reads.isEmpty) reads.push(readOf('getData', path));
    for (const read of reads) this.#reads.add(read);
  }

  #onAnswer(read: Read, answer: Answer): void {
    if (this.#stopped.signal.aborted) return;
    this.#isAfterAnswer = true;
    if (answer.type === 'error') return this.#onError(read, answer.error);
    let next: Read[] = [];
    if (answer.type === 'data') next = this.#onData(read, answer.znode);
    else if (answer.type === 'children') next = this.#onChildren(read, answer.names);
    else if (answer.mayExist) next = [readOf('getData', read.path, true)];
    this.#reads.onAnswer(read, next);
  }

  #onData({ path, isDeep }: Read, znode: NodeData): Read[] {
    const isNew = this.copy.get(path)?.stat.czxid !== znode.stat.czxid;
    if (path === this.#options.root) this.#rootReads++;
    this.#refusedOnce.delete(path);
    const wasForbidden = this.forbidden.delete(path);
    if (this.forbidden.hides(path)) return [];
    this.copy.put(path, znode);
    // The children of a new znode have no one-shot watches yet.
    const mustList = isDeep || wasForbidden || (isNew && !this.#isRecursive);
    if (!mustList || levelsBelow(path, this.#options.root) >= this.#options.depthMax) return [];
    const list = readOf('getChildren', path, isDeep);
    // The recursive watch reports later children without a list.
    return this.#isRecursive && znode.stat.numChildren === 0 ? this.#onChildren(list, []) : [list];
  }

  #onChildren({ path, isDeep }: Read, names: readonly string[]): Read[] {
    this.copy.keepChildren(path, names);
    this.forbidden.keepChildren(path, names);
    // A cached child reports its own changes. The notice of a forbidden one needs the watch of this
    // list, so it may have been missed unless that is persistent.
    const isUnknown = (child: string): boolean =>
      this.copy.get(child) === undefined &&
      !(this.#isRecursive && this.forbidden.errors.has(child));
    return names
      .map((name) => childPath(path, name))
      .filter((child) => (isDeep || isUnknown(child)) && this.#options.includes?.(child) !== false)
      .map((child) => readOf('getData', child, true));
  }

  #onMissing(path: string): Read[] {
    this.#hasRemoved = true;
    this.copy.remove(path);
    this.forbidden.delete(path);
    this.forbidden.keepChildren(path, []);
    this.#refusedOnce.delete(path);
    // The creation of any other znode shows in the list of its parent.
    return path === this.#options.root && !this.#isRecursive ? [readOf('exists', path)] : [];
  }

  /**
   * The copy must stay if the whole tree is forbidden. So a znode is left out only after two
   * refusals with a successful read of the root between them.
   */
  #onForbidden(path: string, error: Error): Read[] {
    const isConfirmed = (this.#refusedOnce.get(path) ?? Infinity) < this.#rootReads;
    if (!isConfirmed && !this.forbidden.errors.has(path)) {
      this.#refusedOnce.set(path, this.#rootReads);
      return [readOf('getData', this.#options.root), readOf('getData', path, true)];
    }
    this.copy.remove(path);
    this.#refusedOnce.delete(path);
    if (!this.forbidden.hides(path)) this.forbidden.add(path, error);
    return [];
  }

  #onError(read: Read, error: Error): void {
    const { path } = read;
    const { root } = this.#options;
    if (error instanceof NoNodeError) {
      this.#reads.onAnswer(read, this.#onMissing(path));
    } else if (error instanceof NoAuthError && path !== root) {
      this.#reads.onAnswer(read, this.#onForbidden(path, error));
    } else {
      this.#refusedOnce.clear();
      this.#hasCaughtUp = false;
      this.#reads.onFailure(read, error);
      // A client gets no events of znodes that it may not read.
      if (error instanceof NoAuthError) this.#readAll();
      this.condition.notify();
    }
  }

  #onRoundEnd(): void {
    // A deletion needs no read, so it can overtake the creation of the znode's replacement.
    const isExtended = this.#hasRemoved && !this.#reads.isEmpty && this.#extensions < extensionsMax;
    this.#hasRemoved = false;
    this.#extensions = isExtended ? this.#extensions + 1 : 0;
    if (isExtended) return;
    const isNews = !this.#hasCaughtUp || this.#revision !== this.#revisionAtRoundEnd;
    this.#hasCaughtUp = true;
    if (this.#rounds++ === 0) this.#startComparing();
    this.#revisionAtRoundEnd = this.#revision;
    if (isNews) this.#options.onChange?.({ type: 'inStep' });
    this.condition.notify();
  }

  #startComparing(): void {
    const cache = {
      root: this.#options.root,
      paths: () => Array.from(this.copy.nodes(), ({ path }) => path),
      compare: this.#compare.bind(this),
    };
    // Fails only when the cache stops.
    findHiddenChanges(this.#zk, cache, this.#startZxid, this.#stopped.signal).catch(() => {});
  }

  /** Reads what differs from a Stat. After a change with an event, that read is pending already. */
  #compare(path: string, stat: Stat | null, comparedZxid: bigint): void {
    const { root, depthMax } = this.#options;
    const known = this.copy.get(path)?.stat;
    if (known === undefined && path !== root) return;
    if (path === root && known !== undefined && stat !== null) {
      // The ACLs below it have probably changed with it, so a large cache does not await its turns.
      if (stat.aversion !== (this.#rootAclVersion ?? known.aversion)) this.#readAll();
      this.#rootAclVersion = stat.aversion;
    }
    if (known?.czxid !== stat?.czxid) this.#reads.add(readOf('getData', path, true));
    else if (known?.mzxid !== stat?.mzxid) this.#reads.add(readOf('getData', path));
    // The watch for the creation of the root is lost if a forbidden one has come and gone.
    if (!known && !stat && !this.#isRecursive) this.readRoot();
    if (stat === null || levelsBelow(path, root) >= depthMax) return;
    // A hidden deletion offsets a hidden creation only until the deleted znode is compared.
    const mustList =
      this.#isRecursive && this.#options.includes === undefined
        ? stat.numChildren !== this.#countChildren(path, stat.numChildren)
        : stat.pzxid > comparedZxid && stat.cversion !== 0;
    if (mustList) this.#reads.add(readOf('getChildren', path));
  }

  /** The children that the cache knows of. It looks further only if `expected` are not cached. */
  #countChildren(path: string, expected: number): number {
    const cached = this.copy.childCount(path);
    if (cached >= expected) return cached;
    const others = new Set(this.forbidden.errors.keys());
    for (const read of this.#reads.pending) others.add(read.path);
    const isChild = (one: string): boolean => one !== '/' && parentOf(one) === path;
    return cached + [...others].filter((one) => isChild(one) && !this.copy.get(one)).length;
  }
}

/** How often a round with a deletion also waits for the reads that were added meanwhile. */
const extensionsMax = 2;

function readOf(op: Read['op'], path: string, isDeep = false): Read {
  return { op, path, isDeep };
}

/** How many levels `path` is below `root`. */
function levelsBelow(path: string, root: string): number {
  if (path === root) return 0;
  const below = root === '/' ? path : path.slice(root.length);
  let depth = 0;
  for (let at = 0; at !== -1; at = below.indexOf('/', at + 1)) depth++;
  return depth;
}
