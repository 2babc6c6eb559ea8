import { assert } from '@meerkat/protocol';
import { defaultThresholds, type Thresholds } from '../base/thresholds.ts';
import { continueHash } from '../tree/memory/path-index.ts';
import { type NodeId, noNode, type Tree } from '../tree/tree.ts';
import { DigestSum } from '../tree/znodes/digest.ts';
import { ChangeRecord } from './change-record.ts';
import { PathRecords } from './path-records.ts';
import { RecordBuckets } from './record-buckets.ts';

/**
 * The state of the tree after all pending transactions (`outstandingChanges` of
 * `ZooKeeperServer.java`). Writes are checked against it.
 *
 * Has one record for each znode that a pending transaction changes, and the digest that the tree
 * will have. Records of existing znodes are found by number, those of new znodes by path.
 * So each transaction carries the digest of the tree after it. A failed multi leaves no record.
 */
export class OutstandingChanges {
  /** Whether digests are computed. If not, `digestHi` and `digestLo` have no meaning. */
  readonly digestEnabled: boolean;
  readonly #tree: Tree;
  readonly #byNode = new RecordBuckets();
  readonly #byPath = new PathRecords();
  readonly #history = new ChangeHistory();
  /** The zxids of the calls of `endOwner` by session, oldest first. */
  readonly #endingOwners = new Map<string, number>();
  readonly #spare: ChangeRecord[] = [];
  readonly #spareMax: number;
  /** Records of existing znodes that the current operation has read and not changed. */
  readonly #unchanged: ChangeRecord[] = [];
  readonly #digest = new DigestSum();
  #undo: UndoLog | null = null;
  #path: Uint8Array = new Uint8Array(256);

  constructor(tree: Tree, digestEnabled: boolean, limits: Thresholds = defaultThresholds) {
    this.#tree = tree;
    this.#spareMax = limits.spareChangeRecordsMax;
    this.digestEnabled = digestEnabled;
    this.#takeTreeDigest();
  }

  /** High half of the tree digest after all pending transactions. */
  get digestHi(): number {
    return this.#digest.hi;
  }

  /** Low half of the tree digest, signed. */
  get digestLo(): number {
    return this.#digest.lo;
  }

  /** Starts an operation. Records that `find` has returned before become invalid. */
  beginOperation(): void {
    while (this.#unchanged.length > 0) this.#recycle(this.#unchanged.pop() as ChangeRecord);
  }

  /** Returns the hash that the tree and the pending changes use for a path. */
  hashOf(path: Uint8Array, start: number, end: number): number {
    return continueHash(this.#tree.hashSeed, path, start, end);
  }

  /**
   * Returns the future state of the znode at a path; null when it will not exist. Call
   * `beginChange` before changing the record. The empty path is the root, as the parent of `/a`.
   */
  find(
    path: Uint8Array,
    start: number,
    end: number,
    hash: number = this.hashOf(path, start, end),
  ): ChangeRecord | null {
    if (this.#byPath.size > 0) {
      const pending = this.#byPath.get(hash, path, start, end);
      if (pending !== null) return pending.exists ? pending : null;
    }
    const node = this.#tree.znodes.findByHash(hash, path, start, end);
    return node === noNode ? null : this.#findNode(node);
  }

  /** Like `find`, for a znode of the tree. */
  findNode(node: NodeId): ChangeRecord | null {
    const pending = this.pendingAt(node);
    if (pending === null) return this.#findNode(node);
    return pending.exists ? pending : null;
  }

  /**
   * Returns the pending change at the path of a znode of the tree; null when there is none. Its
   * `node` differs when the change was made before the znode was created, or when another znode
   * will replace it.
   */
  pendingAt(node: NodeId): ChangeRecord | null {
    if (this.#byPath.size > 0) {
      const length = this.#tree.znodes.pathLength(node);
      if (this.#path.length < length) this.#path = new Uint8Array(2 * length);
      this.#tree.znodes.copyPath(node, this.#path, 0);
      const created = this.#byPath.get(this.hashOf(this.#path, 0, length), this.#path, 0, length);
      if (created !== null) return created;
    }
    return this.#ofNode(node);
  }

  #findNode(node: NodeId): ChangeRecord | null {
    const changed = this.#ofNode(node);
    if (changed !== null) return changed.exists ? changed : null;
    const record = (this.#spare.pop() ?? new ChangeRecord()).readFrom(this.#tree, node);
    this.#unchanged.push(record);
    return this.isEnding(record.ownerHi, record.ownerLo) ? null : record;
  }

  /**
   * Deletes an ephemeral znode at the end of its session; call `endOwner` after the last one. It
   * gets no record of its own, because a record takes several times the memory of a small znode.
   */
  removeOwned(record: ChangeRecord, zxid: number): void {
    if (record.zxid !== 0) {
      this.beginChange(record, zxid);
      record.exists = false;
    } else if (this.digestEnabled) this.#digest.subtract(record.digest);
  }

  /** Hides the ephemeral znodes of a session from `find` until `zxid` is applied. */
  endOwner(sessionHi: number, sessionLo: number, zxid: number): void {
    this.#endingOwners.set(ownerKey(sessionHi, sessionLo), zxid);
  }

  /** Whether a pending transaction deletes all ephemeral znodes of a session. */
  isEnding(sessionHi: number, sessionLo: number): boolean {
    if (this.#endingOwners.size === 0 || (sessionHi | sessionLo) === 0) return false;
    return this.#endingOwners.has(ownerKey(sessionHi, sessionLo));
  }

  /**
   * Starts to change a record that `find` has returned, at `zxid`, and removes it from the digest.
   */
  beginChange(record: ChangeRecord, zxid: number): void {
    this.#undo?.note(record);
    if (record.zxid === 0) {
      // An operation can read a znode twice. Only the first record may be changed.
      assert(this.#ofNode(record.node) === null, 'a znode has one record', record.node);
      record.key = record.node;
      this.#byNode.add(record);
      this.#keep(record);
    }
    if (record.zxid !== zxid) {
      record.zxid = zxid;
      this.#history.push(record, zxid);
    }
    record.beginChange();
    if (this.digestEnabled) this.#digest.subtract(record.digest);
  }

  /** Ends a change started by `beginChange` or `create`: adds the record to the digest. */
  endChange(record: ChangeRecord): void {
    if (!this.digestEnabled || !record.exists) return;
    record.digest = record.computeDigest();
    this.#digest.add(record.digest);
  }

  /** Returns a record for a znode that `zxid` creates. Set its fields, then call `endChange`. */
  create(path: Uint8Array, start: number, end: number, zxid: number, hash: number): ChangeRecord {
    const record = this.#spare.pop() ?? new ChangeRecord();
    record.node = noNode;
    record.setPath(path, start, end);
    record.key = hash;
    record.exists = true;
    record.zxid = zxid;
    const replaced = this.#byPath.set(record);
    this.#undo?.noteCreated(record, replaced);
    this.#history.push(record, zxid);
    return record;
  }

  /** Starts a transaction that can be rolled back until `commit`. */
  begin(): void {
    assert(this.#undo === null, 'transactions do not nest');
    this.#undo = new UndoLog(this.#history.tail, this.digestHi, this.digestLo);
  }

  /** Keeps the changes since `begin`, or since `rollBack`. */
  commit(): void {
    this.#undo = null;
  }

  /**
   * Undoes all changes since `begin`, including those of parents (ZOOKEEPER-1624). The transaction
   * continues.
   */
  rollBack(): void {
    const undo = this.#undo;
    assert(undo !== null, 'a transaction has begun');
    for (let entry = undo.entries.pop(); entry !== undefined; entry = undo.entries.pop()) {
      if (entry.before === null) {
        this.#byPath.delete(entry.record);
        if (entry.replaced !== null) this.#byPath.set(entry.replaced);
      } else {
        entry.record.copyFrom(entry.before);
        if (entry.record.zxid === 0) this.#byNode.remove(entry.record);
      }
    }
    this.#history.cut(undo.historyTail);
    this.#digest.hi = undo.digestHi;
    this.#digest.lo = undo.digestLo;
  }

  /** Removes the records that no transaction after `zxid` changes: the tree has their state now. */
  onApplied(zxid: number): void {
    for (;;) {
      const record = this.#history.shiftUpTo(zxid);
      if (record === null) break;
      if (record.zxid > zxid) continue;
      this.#discard(record);
      this.#recycle(record);
    }
    if (this.#endingOwners.size > 0) this.#forgetOwners(zxid);
    if (this.#history.isEmpty) this.#takeTreeDigest();
  }

  #forgetOwners(appliedZxid: number): void {
    for (const [owner, zxid] of this.#endingOwners) {
      if (zxid > appliedZxid) return;
      this.#endingOwners.delete(owner);
    }
  }

  /**
   * Returns all znodes that pending transactions create, including those that later ones delete.
   */
  created(): IterableIterator<ChangeRecord> {
    return this.#byPath.values();
  }

  /**
   * Visits the records of `created` that were changed since an earlier call, some of them several
   * times.
   *
   * @param cursor the result of that call within the present transaction; 0 for all records
   */
  forEachCreated(cursor: number, visit: (record: ChangeRecord) => void): number {
    this.#history.forEachFrom(cursor, (record) => {
      if (record.node === noNode) visit(record);
    });
    return this.#history.tail;
  }

  /** Number of znodes with pending changes. */
  get count(): number {
    return this.#byNode.size + this.#byPath.size;
  }

  /** Removes everything, after the tree was loaded again. */
  clear(): void {
    this.#byNode.clear();
    this.#byPath.clear();
    this.#endingOwners.clear();
    this.#unchanged.length = 0;
    this.#history.cut(0);
    this.#takeTreeDigest();
  }

  /** Returns the record of a znode of the tree; null when it has no pending change. */
  #ofNode(node: NodeId): ChangeRecord | null {
    let record = this.#byNode.first(node);
    while (record !== null && record.node !== node) record = record.nextInBucket;
    return record;
  }

  /** Removes a record from the unchanged ones, which are reused. */
  #keep(record: ChangeRecord): void {
    const at = this.#unchanged.indexOf(record);
    assert(at !== -1, 'a record that is changed was found by this operation', record.node);
    const last = this.#unchanged.pop() as ChangeRecord;
    if (last !== record) this.#unchanged[at] = last;
  }

  #recycle(record: ChangeRecord): void {
    if (this.#spare.length < this.#spareMax) this.#spare.push(record);
  }

  #discard(record: ChangeRecord): void {
    if (record.node !== noNode) this.#byNode.remove(record);
    else this.#byPath.delete(record);
    record.zxid = 0;
  }

  #takeTreeDigest(): void {
    this.#digest.hi = this.#tree.digest.hi;
    this.#digest.lo = this.#tree.digest.lo;
  }
}

function ownerKey(sessionHi: number, sessionLo: number): string {
  return `${sessionHi | 0} ${sessionLo | 0}`;
}

/** A growing ring that tells which record changed at which zxid, oldest first. */
class ChangeHistory {
  tail = 0;
  #head = 0;
  #records: (ChangeRecord | null)[] = new Array<ChangeRecord | null>(16).fill(null);
  #zxids: Float64Array = new Float64Array(16);

  get isEmpty(): boolean {
    return this.#head === this.tail;
  }

  push(record: ChangeRecord, zxid: number): void {
    if (this.tail - this.#head === this.#records.length) this.#grow();
    const at = this.tail & (this.#records.length - 1);
    this.#records[at] = record;
    this.#zxids[at] = zxid;
    this.tail++;
  }

  /** Removes and returns the oldest entry if it is not newer than `zxid`. */
  shiftUpTo(zxid: number): ChangeRecord | null {
    const at = this.#head & (this.#records.length - 1);
    if (this.#head === this.tail || (this.#zxids[at] as number) > zxid) return null;
    const record = this.#records[at] as ChangeRecord;
    this.#records[at] = null;
    this.#head++;
    return record;
  }

  /** Visits the entries that were added since a former `tail`. */
  forEachFrom(tail: number, visit: (record: ChangeRecord) => void): void {
    for (let i = Math.max(tail, this.#head); i < this.tail; i++) {
      visit(this.#records[i & (this.#records.length - 1)] as ChangeRecord);
    }
  }

  /** Removes the newest entries, back to a former `tail`. 0 removes all. */
  cut(tail: number): void {
    while (this.tail > Math.max(tail, this.#head)) {
      this.tail--;
      this.#records[this.tail & (this.#records.length - 1)] = null;
    }
  }

  #grow(): void {
    const records = this.#records;
    const zxids = this.#zxids;
    const oldMask = records.length - 1;
    const mask = records.length * 2 - 1;
    this.#records = new Array<ChangeRecord | null>(mask + 1).fill(null);
    this.#zxids = new Float64Array(mask + 1);
    for (let i = this.#head; i < this.tail; i++) {
      this.#records[i & mask] = records[i & oldMask] as ChangeRecord;
      this.#zxids[i & mask] = zxids[i & oldMask] as number;
    }
  }
}

/** The previous states of the records that a transaction has changed so far. */
class UndoLog {
  readonly entries: {
    readonly record: ChangeRecord;
    /** Null for a created record. */
    readonly before: ChangeRecord | null;
    readonly replaced: ChangeRecord | null;
  }[] = [];
  readonly historyTail: number;
  readonly digestHi: number;
  readonly digestLo: number;

  constructor(historyTail: number, digestHi: number, digestLo: number) {
    this.historyTail = historyTail;
    this.digestHi = digestHi;
    this.digestLo = digestLo;
  }

  note(record: ChangeRecord): void {
    this.entries.push({ record, before: new ChangeRecord().copyFrom(record), replaced: null });
  }

  noteCreated(record: ChangeRecord, replaced: ChangeRecord | null): void {
    this.entries.push({ record, before: null, replaced });
  }
}
