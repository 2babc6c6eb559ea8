import {
  assert,
  asZxid,
  counterOf,
  epochOf,
  JuteReader,
  type JuteWriter,
  type Zxid,
} from '@meerkat/protocol';
import type { Clock } from '../base/ports.ts';
import type {
  LoadedSnapshot,
  RecoveryState,
  SnapshotCursor,
  SnapshotDigest,
  SnapshotSource,
} from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { TransactionApplier } from '../transactions/transaction-applier.ts';
import {
  digestIn,
  type RecordedDigest,
  type TreeDigest,
} from '../transactions/transaction-bytes.ts';
import { noNode, rootNode } from '../tree/tree.ts';
import type { TreeLoader } from '../tree/tree-loader.ts';
import { digestVersion } from '../tree/znodes/digest.ts';

/** Receives the history that is recovered from disk. */
export interface ReplayListener {
  /** Another history starts: that of a snapshot, or an empty one. */
  onHistoryCleared(): void;
  /** A transaction, `bytes[start, end)`, was replayed from a log. It is valid during the call. */
  onReplayed(bytes: Uint8Array, start: number, end: number, zxid: Zxid): void;
}

/** Transactions up to the end of a log whose digests all differ from the recovered tree's. */
export interface Difference {
  readonly firstZxid: number;
  readonly lastZxid: number;
  /** The replayed transaction before them whose digest was equal; -1 when there is none. */
  readonly equalZxid: number;
}

/** The tree and the sessions, as the content of snapshots (`ZKDatabase.java`). */
export class Database implements RecoveryState, SnapshotSource {
  readonly source: SnapshotSource = this;
  readonly #state: ReplicaState;
  /** Monotonic time at which the last snapshot was read, ms; null when there was none. */
  loadedMs: number | null = null;
  readonly #applier: TransactionApplier;
  readonly #clock: Clock;
  readonly #reader = new JuteReader();
  /** Loads the current snapshot; null between snapshots. */
  #loader: TreeLoader | null = null;
  #snapshotZxid = 0;
  /** The last replayed transaction of each epoch but the last. */
  #epochEnds: Zxid[] = [];
  /** The last transaction in the log that the snapshot contains, and its digest. */
  #skippedZxid = -1;
  #skippedDigest: RecordedDigest = 'unknown';

  constructor(state: ReplicaState, applier: TransactionApplier, clock: Clock) {
    this.#state = state;
    this.#applier = applier;
    this.#clock = clock;
  }

  /** Receives replayed transactions; may be null. */
  replayed: ReplayListener | null = null;

  readonly applyRecord = (bytes: Uint8Array, start: number, end: number, zxid: Zxid): void => {
    if (counterOf(zxid) === 1) this.#epochEnds.push(this.lastZxid());
    this.#applier.apply(bytes, start, end, null);
    this.replayed?.onReplayed(bytes, start, end, zxid);
  };

  readonly skipRecord = (bytes: Uint8Array, start: number, end: number, zxid: Zxid): void => {
    const digest = digestIn(bytes, start, end);
    // A failed transaction has no digest, and leaves that of the one before.
    if (digest !== 'unknown' || zxid !== this.#skippedZxid + 1) this.#skippedDigest = digest;
    this.#skippedZxid = zxid;
  };

  /** The last transaction of each epoch that the recovery has replayed, except for the last one. */
  get replayedEpochEnds(): readonly Zxid[] {
    return this.#epochEnds;
  }

  /** Whether the snapshot or the replay has covered a zxid. Valid right after a recovery. */
  hasRecovered(zxid: number): boolean {
    const reaches = (end: Zxid): boolean => end >= zxid && epochOf(end) === epochOf(asZxid(zxid));
    return zxid <= this.#snapshotZxid || [...this.#epochEnds, this.lastZxid()].some(reaches);
  }

  /**
   * Compares a recovered tree with the last digest in its log.
   *
   * @returns null when it does not contradict it
   */
  findDifference(snapshot: LoadedSnapshot | null, isMember: boolean): Difference | null {
    const { differingZxid, differing, equalZxid } = this.#applier;
    if (differingZxid === 0) {
      const zxid = this.#skippedZxid;
      const digest = this.#skippedDigest;
      // A standalone server removes orphans without a transaction, and then writes a snapshot.
      const isKnown = isMember && typeof digest === 'object' && snapshot?.digest?.zxid === zxid;
      const isDifferent = isKnown && zxid === this.lastZxid() && !this.#hasDigest(digest);
      return isDifferent ? { firstZxid: zxid, lastZxid: zxid, equalZxid } : null;
    }
    // The snapshot reaches beyond the log: a crash has interrupted a synchronisation.
    if (this.highestZxid() > this.lastZxid()) return null;
    // An earlier start has removed orphans just before the first difference. The later digests are
    // without them, and have that zxid as the pzxid of their parents.
    if (!isMember && this.removeOrphans(differingZxid - 1) > 0 && this.#hasDigest(differing))
      return null;
    return { firstZxid: differingZxid, lastZxid: differing.zxid, equalZxid };
  }

  /** The transaction since which the running tree has differed from its log; 0 when it does not. */
  get contradictedZxid(): number {
    return this.#applier.isContradicted ? this.#applier.differingZxid : 0;
  }

  /** Declares that the tree is the truth: the log before its end does not lead to it. */
  disownLog(): void {
    this.#applier.differingZxid = 0;
    this.replayed?.onHistoryCleared();
  }

  /** Declares that the content is exactly the state at `zxid`. */
  settleAt(zxid: number): void {
    this.#state.lastProcessedZxid = zxid;
    this.#applier.compareDigestsFrom(zxid + 1);
  }

  /** Returns the last transaction that has left a trace in the tree. */
  highestZxid(): Zxid {
    const { znodes } = this.#state.tree;
    let zxid = 0;
    for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
      zxid = Math.max(zxid, znodes.mzxid(node), znodes.pzxid(node));
    }
    return asZxid(zxid);
  }

  #hasDigest({ hi, lo }: TreeDigest): boolean {
    const { tree, config } = this.#state;
    return !config.digestEnabled || (hi === tree.digest.hi && lo === tree.digest.lo);
  }

  reset(): void {
    this.#skippedDigest = 'unknown';
    this.#snapshotZxid = 0;
    this.#epochEnds = [];
    this.replayed?.onHistoryCleared();
    this.#state.tree.reset();
    this.#state.sessions.clear();
    this.#state.lastProcessedZxid = 0;
    this.#applier.startHistory(-1);
    this.#applier.compareDigestsFrom(0);
  }

  loadSession(idHi: number, idLo: number, timeoutMs: number): void {
    this.#state.sessions.restore(idHi, idLo, timeoutMs);
  }

  beginAcls(): void {
    // The snapshot also contains the znodes of a new tree.
    this.#loader = this.#state.tree.beginLoad();
  }

  loadAcl(reader: JuteReader): void {
    this.#state.tree.acls.load(reader);
  }

  loadNode(bytes: Uint8Array, start: number, end: number): void {
    assert(this.#loader !== null, 'the znodes of a snapshot follow its ACLs');
    this.#loader.loadNode(this.#reader.reset(bytes, start, end));
  }

  finishLoad(zxid: Zxid, digest: SnapshotDigest | null): void {
    assert(this.#loader !== null, 'a finished snapshot was begun');
    this.#loader.finish();
    this.#loader = null;
    this.#state.lastProcessedZxid = zxid;
    this.#snapshotZxid = zxid;
    // The walk over the tree ended after this transaction, and digests can be compared from then
    // on. Without a digest in the snapshot that transaction is unknown, unless the database is new.
    const unknownZxid = Number.POSITIVE_INFINITY;
    this.#applier.compareDigestsFrom(digest?.zxid ?? unknownZxid);
    this.#applier.startHistory(digest?.zxid ?? (zxid === 0 ? -1 : unknownZxid));
    this.loadedMs = this.#clock.monotonicMs();
  }

  /**
   * Removes the ephemeral znodes of unknown sessions after a recovery (`ZooKeeperServer.loadData`).
   * @returns their number
   */
  removeOrphans(zxid: number = this.#state.lastProcessedZxid): number {
    const { tree, sessions } = this.#state;
    let removed = 0;
    for (const { hi, lo } of Array.from(tree.ephemerals.sessions())) {
      if (sessions.get(hi, lo) !== undefined) continue;
      removed += tree.killSession(hi, lo, zxid);
    }
    this.#applier.compareDigestsFrom(this.#state.lastProcessedZxid + 1);
    return removed;
  }

  /** Whether the tree may be ahead of its last transaction; see `TransactionApplier`. */
  get isFuzzy(): boolean {
    return this.#applier.isFuzzy;
  }

  lastZxid(): Zxid {
    return this.#state.lastProcessedZxid as Zxid;
  }

  writeSessions(writer: JuteWriter): void {
    const countAt = writer.reserve(4);
    let count = 0;
    for (const session of this.#state.sessions.all()) {
      if (!session.committed) continue;
      writer.writeLong(session.idHi, session.idLo);
      writer.writeInt(session.timeoutMs);
      count++;
    }
    assert(count <= this.#state.sessions.count, 'sessions are counted', count);
    writer.view.setInt32(countAt, count);
  }

  writeAcls(writer: JuteWriter): void {
    this.#state.tree.acls.serialize(writer);
  }

  openAcls(partBytes: number): (writer: JuteWriter) => boolean {
    return this.#state.tree.acls.openTable(partBytes);
  }

  openCursor(): SnapshotCursor {
    return this.#state.tree.walks.openCursor();
  }

  digest(): SnapshotDigest | null {
    if (!this.#state.config.digestEnabled) return null;
    // The digest of a tree that is ahead of its zxid would not match the log in a replay.
    if (this.isFuzzy) return noDigest;
    const { hi: digestHi, lo: digestLo } = this.#state.tree.digest;
    return { zxid: this.lastZxid(), version: digestVersion, digestHi, digestLo };
  }
}

/** Stands for an unknown digest in a snapshot (a new `ZxidDigest`). */
const noDigest: SnapshotDigest = {
  zxid: asZxid(0),
  version: digestVersion,
  digestHi: 0,
  digestLo: 0,
};
