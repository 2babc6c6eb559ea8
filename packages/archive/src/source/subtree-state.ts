import type { SnapshotTarget } from '@meerkat/engine';
import { depthOf, isInSubtree, OpCode, PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import type { Stamp } from '../base/point.ts';
import type { Change, CreateChange, Transaction } from '../base/transaction.ts';
import { aclSharer, copyOfData, type PastZnode } from '../base/znode.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';

/** Options of a subtree. */
export interface SubtreeOptions {
  /** Levels below the root that are kept: 0 is the root alone. Default: all. */
  readonly depth?: number;
  /** If given, only these znodes are kept. */
  readonly paths?: ReadonlySet<string>;
  /** Limit for the estimated memory. Default: `archiveLimits.subtreeBytesMax`. */
  readonly bytesMax?: number;
}

/**
 * The znodes below a path. Each change overwrites its fields, so a replay over a fuzzy snapshot
 * ends in the exact state. The usage of quotas (`zookeeper_stats`) is not in the log, and is not
 * updated.
 */
export class Subtree {
  readonly root: string;
  readonly #rootDepth: number;
  readonly #depth: number;
  readonly #paths: ReadonlySet<string> | undefined;
  readonly #bytesMax: number;
  readonly #znodes = new PathMap<PastZnode>();
  /**
   * Paths by session, for a closeSession that lists none. Includes the children of kept znodes,
   * because their deletion changes the parent's pzxid.
   */
  readonly #ephemerals = new Map<string, Set<string>>();
  /** The session of each of these paths. */
  readonly #owners = new PathMap<string>();
  #bytes = 0;
  readonly #sharedAcl = aclSharer();

  constructor(root: string, options: SubtreeOptions = {}) {
    this.root = root;
    this.#rootDepth = depthOf(root);
    this.#paths = options.paths;
    this.#depth = options.depth ?? Number.POSITIVE_INFINITY;
    this.#bytesMax = options.bytesMax ?? archiveLimits.subtreeBytesMax;
  }

  /** Number of znodes; 0 when the root does not exist. */
  get size(): number {
    return this.#znodes.size;
  }

  /** Returns a znode. Later changes do not affect the result. */
  get(path: string): PastZnode | undefined {
    return this.#znodes.get(path);
  }

  /** Returns all znodes sorted by path, and therefore parents first. */
  list(): PastZnode[] {
    return [...this.#znodes.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** Returns a target that loads a snapshot into this subtree. */
  snapshotTarget(): SnapshotTarget {
    const visitor = { onReset: () => this.clear(), onZnode: (each: PastZnode) => this.add(each) };
    return new SnapshotDecoder(visitor, this.root, this.#depth + 1);
  }

  /** Removes all znodes. */
  clear(): void {
    for (const map of [this.#znodes, this.#ephemerals, this.#owners]) map.clear();
    this.#bytes = 0;
  }

  /** Adds a znode of a snapshot, and copies its data. */
  add(znode: PastZnode): void {
    this.#put(this.#isWanted(znode.path) ? { ...znode, data: copyOfData(znode.data) } : znode);
  }

  /** Whether an ephemeral exists at a path. It is known for the children of kept znodes too. */
  isEphemeral(path: string): boolean {
    return this.#owners.has(path);
  }

  /** Applies the changes of a transaction that are in this subtree, and copies their data. */
  apply(transaction: Transaction): void {
    for (const change of transaction.changes) this.applyChange(change, transaction);
    if (transaction.type !== OpCode.closeSession) return;
    for (const path of this.#ephemerals.get(transaction.session) ?? []) {
      this.#delete(path, transaction.zxid);
    }
  }

  /** Applies one change of a transaction. */
  applyChange(change: Change, stamp: Stamp): void {
    if (!isInSubtree(change.path, this.root)) return;
    const isOfExisting = change.type === 'set' || change.type === 'setAcl';
    const znode = isOfExisting ? this.#znodes.get(change.path) : undefined;
    if (change.type === 'create') {
      this.#create(change, stamp);
    } else if (change.type === 'delete') {
      this.#delete(change.path, stamp.zxid);
    } else if (znode !== undefined && change.type === 'set') {
      const { data, version } = change;
      this.#put({
        ...znode,
        data: copyOfData(data),
        version,
        mzxid: stamp.zxid,
        mtime: stamp.timeMs,
      });
    } else if (znode !== undefined && change.type === 'setAcl') {
      this.#put({ ...znode, acl: change.acl, aversion: change.version });
    }
  }

  #create(change: CreateChange, { zxid, timeMs }: Stamp): void {
    const { path, kind, owner, ttlMs, parentCreateCounter: counter } = change;
    const parent = this.#znodes.get(parentOf(path));
    if (parent !== undefined) {
      const createCounter = counter === -1 ? parent.createCounter + 1 : counter;
      if (createCounter > parent.createCounter)
        this.#put({ ...parent, createCounter, pzxid: zxid });
    }
    this.#put({
      path,
      data: this.#isWanted(path) ? copyOfData(change.data) : null,
      acl: this.#sharedAcl(change.acl),
      kind,
      owner,
      ttlMs,
      czxid: zxid,
      mzxid: zxid,
      pzxid: zxid,
      ctime: timeMs,
      mtime: timeMs,
      version: 0,
      aversion: 0,
      createCounter: 0,
    });
  }

  #delete(path: string, zxid: Zxid): void {
    const parent = this.#znodes.get(parentOf(path));
    if (parent !== undefined && zxid > parent.pzxid) this.#put({ ...parent, pzxid: zxid });
    this.#remove(path);
  }

  #put(znode: PastZnode): void {
    const { path, owner } = znode;
    this.#release(path);
    const isKept = this.#isWanted(path);
    if (isKept) {
      this.#znodes.set(path, znode);
      this.#bytes += estimatedBytes(znode);
    }
    if (owner !== null && (isKept || this.#znodes.has(parentOf(path)))) {
      this.#owners.set(path, owner);
      this.#ephemerals.set(owner, (this.#ephemerals.get(owner) ?? new Set<string>()).add(path));
      if (!isKept) this.#bytes += path.length;
    }
    if (this.#bytes <= this.#bytesMax) return;
    throw new SubtreeTooLargeError(
      `${this.root} needs more than ${this.#bytesMax} bytes of memory. Choose a smaller subtree.`,
    );
  }

  #isWanted(path: string): boolean {
    if (this.#paths?.has(path) === false) return false;
    return !Number.isFinite(this.#depth) || depthOf(path) - this.#rootDepth <= this.#depth;
  }

  #remove(path: string): void {
    this.#release(path);
    this.#znodes.delete(path);
  }

  /** Takes the znode at a path out of the memory estimate and the list of its owner. */
  #release(path: string): void {
    const znode = this.#znodes.get(path);
    if (znode !== undefined) this.#bytes -= estimatedBytes(znode);
    const owner = this.#owners.get(path);
    if (owner === undefined) return;
    if (znode === undefined) this.#bytes -= path.length;
    this.#owners.delete(path);
    const owned = this.#ephemerals.get(owner);
    owned?.delete(path);
    if (owned?.size === 0) this.#ephemerals.delete(owner);
  }
}

/** A subtree exceeds its limit of memory. */
export class SubtreeTooLargeError extends ArchiveError {}

/** Memory of the objects of a znode. */
const overheadBytes = 500;

function estimatedBytes({ path, data }: PastZnode): number {
  return overheadBytes + path.length + (data?.length ?? 0);
}
