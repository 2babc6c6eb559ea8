import { assert, asZxid, counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { storedItemBytesMax } from '../base/limits.ts';
import type { Disk } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import type { Thresholds } from '../base/thresholds.ts';
import { type Chain, chainEnd } from './chain/chain.ts';
import {
  type DataDirectories,
  dataDirectoriesOf,
  findInitializeMarkers,
  removeLeftovers,
  removeQuietly,
} from './files/data-directories.ts';
import { type DataFile, listLogs, listSnapshots, snapshotFileName } from './files/file-names.ts';
import { StorageError } from './files/storage-error.ts';
import {
  type LogRepair,
  type RecordSink,
  type ReplayedLogs,
  replayLogs,
} from './log/log-replay.ts';
import type { SnapshotSource, SnapshotTarget } from './snapshot/snapshot-format.ts';
import { type LoadedSnapshot, looksWhole, readSnapshot } from './snapshot/snapshot-reader.ts';
import { snapshotBytes } from './snapshot/snapshot-writer.ts';

/**
 * Loads the state of a replica from its data directories: chooses a snapshot, and replays the logs
 * on it. Changes no file.
 *
 * Refuses a state in which an acknowledged transaction may be missing. An older snapshot is used
 * only if the logs continue it without a gap, at least up to the skipped newer snapshots.
 *
 * @throws StorageError with file, offset, record and remedy
 * @throws DiskError when the disk cannot be read
 */
export function readHistory(
  disk: Disk,
  options: RecoveryOptions,
  state: RecoveryState,
): RecoveryReport {
  return new Recovery(disk, dataDirectoriesOf(options), options, state).run();
}

/**
 * Makes the files of `readHistory` fit for new transactions: writes the snapshot of a new database,
 * removes the remains of a crash, and syncs what an earlier process may have left in the cache.
 *
 * @param unsynced the files that may need a sync. Those that get it are taken out.
 * @throws DiskError
 */
export function repairFiles(
  disk: Disk,
  { withLastZxid }: RecoveryOptions,
  { directories, fresh, repairs, files }: RecoveryReport,
  source: SnapshotSource,
  unsynced: Set<string>,
): void {
  if (fresh) {
    assert(source.lastZxid() === 0, 'a new database has no transactions', source.lastZxid());
    const path = `${directories.snapshots}/${snapshotFileName(asZxid(0), 'none')}`;
    // Written before the first transaction, because logs without a snapshot are refused.
    disk.replaceSmallFile(path, snapshotBytes(source, withLastZxid));
    removeQuietly(disk, findInitializeMarkers(disk, directories));
  }
  for (const { action, file, offset } of repairs) {
    if (action === 'removed') disk.remove(file);
    else disk.truncate(file, offset);
  }
  for (const path of files) if (unsynced.delete(path)) disk.syncFile(path);
  removeLeftovers(disk, directories);
}

/** Options of a recovery, named as in `ReplicaConfig`. */
export interface RecoveryOptions {
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** `db.autocreate`: whether an empty database is intended. */
  readonly dbAutocreate: boolean;
  /** `snapshot.trust.empty`: whether logs without a snapshot are enough. */
  readonly trustEmpty: boolean;
  /** `serializeLastProcessedZxid.enabled`, for the first snapshot of a new database. */
  readonly withLastZxid: boolean;
  /** Limit for a string or data in a snapshot, bytes. See `storedItemBytesMax`. */
  readonly itemBytesMax: number;
  /** `Limits.logGroupBytesMax`. */
  readonly groupBytesMax: number;
  /** `forceSync`. Without it, a crash can damage more than the last group. */
  readonly sync: boolean;
  /** The chain, if it names all logs. Default: the files have none. */
  readonly chain?: Chain | null;
  /** See `unrecordedLogs`. */
  readonly closedZxid?: number | undefined;
  /** Default: `defaultThresholds`. */
  readonly limits?: Thresholds;
}

/** Returns the options for the recovery of a replica. */
export function recoveryOptionsOf(config: ReplicaConfig): RecoveryOptions {
  return {
    dataDir: config.dataDir,
    dataLogDir: config.dataLogDir,
    dbAutocreate: config.snapshot.dbAutocreate,
    trustEmpty: config.snapshot.trustEmpty,
    withLastZxid: config.snapshot.serializeLastProcessedZxid,
    itemBytesMax: storedItemBytesMax(config.limits),
    groupBytesMax: config.limits.logGroupBytesMax,
    sync: config.txnLog.forceSync,
    limits: config.limits,
  };
}

/** The state to recover: sessions and tree. */
export interface RecoveryState extends SnapshotTarget {
  /** Applies a transaction from the log. A fuzzy snapshot may contain a part of it. */
  readonly applyRecord: RecordSink;
  /** Receives a transaction that the snapshot contains. */
  readonly skipRecord?: RecordSink;
  /** The source of a new database's first snapshot. */
  readonly source: SnapshotSource;
}

/** The result of a recovery. `skippedSnapshots` and `repairs` have to be logged. */
export interface RecoveryReport {
  readonly directories: DataDirectories;
  /**
   * The last transaction of the state; 0 for a new database. -1 when there are no files and nothing
   * says that this is intended: a member must not vote then, and a standalone server must not
   * start.
   */
  readonly lastZxid: Zxid;
  /** Whether the database is new, so that `repairFiles` writes its snapshot.0. */
  readonly fresh: boolean;
  readonly snapshot: LoadedSnapshot | null;
  /** The chain that the logs were compared with, except for their end. */
  readonly chain: Chain | null;
  /** Newer snapshots that could not be used, newest first. */
  readonly skippedSnapshots: readonly SkippedSnapshot[];
  readonly replay: ReplayedLogs | null;
  readonly repairs: readonly LogRepair[];
  /** The files from which the state was read. */
  readonly files: readonly string[];
}

/** A snapshot that was skipped, and why. */
export interface SkippedSnapshot {
  readonly file: string;
  readonly zxid: Zxid;
  readonly reason: string;
  readonly offset: number;
  /** Whether it is whole, but has a part of a transaction that no log has. */
  readonly isAhead?: true;
}

/** Java gives up after as many (`FileSnap.deserialize`). */
const candidatesMax = 100;

class Recovery {
  readonly #disk: Disk;
  readonly #directories: DataDirectories;
  readonly #options: RecoveryOptions;
  readonly #state: RecoveryState;
  readonly #skipped: SkippedSnapshot[] = [];
  /** The skipped snapshots whose zxid is in the logs. */
  readonly #passed = new Set<Zxid>();

  constructor(
    disk: Disk,
    directories: DataDirectories,
    options: RecoveryOptions,
    state: RecoveryState,
  ) {
    this.#disk = disk;
    this.#directories = directories;
    this.#options = options;
    this.#state = state;
  }

  run(): RecoveryReport {
    const candidates = listSnapshots(this.#disk, this.#directories.snapshots).reverse();
    for (const file of candidates.slice(0, candidatesMax)) {
      const report = this.#tryCandidate(file);
      if (report !== null) return report;
    }
    this.#state.reset();
    const hasLogs = this.#firstLogZxid() !== null;
    // Only the first start of a server may have left nothing but an unusable `snapshot.0`.
    const hasHadData =
      hasLogs || this.#hasLostFiles() || this.#skipped.some((skipped) => skipped.zxid > 0);
    if (this.#skipped.length > 0 && hasHadData) throw this.#noSnapshot();
    return hasLogs ? this.#fromLogsAlone() : this.#nothing();
  }

  /** Whether the chain has transactions, and no operator has asked for an empty tree. */
  #hasLostFiles(): boolean {
    const { chain = null } = this.#options;
    if (chain === null || chainEnd(chain) === 0) return false;
    return findInitializeMarkers(this.#disk, this.#directories).length === 0;
  }

  /** Returns null when the snapshot cannot be used. */
  #tryCandidate(file: DataFile): RecoveryReport | null {
    if (!looksWhole(this.#disk, file)) {
      const size = this.#disk.sizeBytes(file.path);
      return this.#skip(file, 'it is incomplete, as after a crash while it was written', size);
    }
    this.#state.reset();
    const { itemBytesMax, limits } = this.#options;
    const loaded = readSnapshot(this.#disk, file, this.#state, itemBytesMax, limits);
    if ('reason' in loaded) return this.#skip(file, loaded.reason, loaded.offset);
    const replay = this.#replay(loaded.zxid, true);
    this.#refuseLoss(file, replay.lastZxid);
    if (replay.lastZxid < lastInPart(loaded)) {
      const last = formatZxid(replay.lastZxid);
      const part = formatZxid(lastInPart(loaded));
      const reason = `it contains a part of ${part}, but the logs end at ${last}`;
      const { path, zxid } = file;
      this.#skipped.push({ file: path, zxid, reason, offset: loaded.bytes, isAhead: true });
      return null;
    }
    return this.#report(replay.lastZxid, loaded, replay, file);
  }

  #skip(file: DataFile, reason: string, offset: number): null {
    this.#skipped.push({ file: file.path, zxid: file.zxid, reason, offset });
    return null;
  }

  #replay(fromZxid: Zxid, anchored: boolean): ReplayedLogs {
    const { sync, groupBytesMax, limits, chain, closedZxid } = this.#options;
    const tearBytesMax = sync ? groupBytesMax : Number.POSITIVE_INFINITY;
    const directory = this.#directories.logs;
    const { applyRecord, skipRecord } = this.#state;
    this.#passed.clear();
    const waypoints = new Set(this.#skipped.map((skipped) => skipped.zxid));
    const apply: RecordSink = (bytes, start, end, zxid) => {
      applyRecord(bytes, start, end, zxid);
      if (waypoints.has(zxid)) this.#passed.add(zxid);
    };
    const sink = waypoints.size === 0 ? applyRecord : apply;
    const options = { directory, fromZxid, anchored, tearBytesMax, skipRecord, limits };
    return replayLogs(this.#disk, { ...options, chain, closedZxid }, sink);
  }

  /**
   * Checks that an older snapshot and the logs lead at least as far as the skipped newer ones, and
   * contain the transactions at which those were taken. A snapshot from a leader has no logs before
   * it, and the start of a new epoch would hide the gap.
   */
  #refuseLoss(used: DataFile, lastZxid: Zxid): void {
    const lost = this.#skipped.find(
      ({ zxid }) => zxid > lastZxid || (zxid > used.zxid && !this.#passed.has(zxid)),
    );
    if (lost === undefined) return;
    throw new StorageError(
      'snapshotDamaged',
      { file: lost.file, offset: lost.offset },
      `The snapshot cannot be used: ${lost.reason}. The older ${used.path} and all logs lead only to ` +
        `${formatZxid(lastZxid)}`,
      remedyFor(lost),
    );
  }

  #noSnapshot(): StorageError {
    const newest = this.#skipped[0];
    assert(newest !== undefined, 'there is a skipped snapshot');
    return new StorageError(
      'snapshotDamaged',
      { file: newest.file, offset: newest.offset },
      `None of the ${this.#skipped.length} snapshots can be used. The newest one: ${newest.reason}`,
      remedyFor(newest),
    );
  }

  /** ZOOKEEPER-3056: data directories from before 3.5 may have no snapshot yet. */
  #fromLogsAlone(): RecoveryReport {
    const first = this.#firstLogZxid();
    if (!this.#options.trustEmpty) {
      throw new StorageError(
        'logWithoutSnapshot',
        { file: this.#directories.snapshots },
        `There are logs from ${formatZxid(first ?? 0)} on, but no snapshot`,
        'Check dataDir. If this is an upgrade from before ZooKeeper 3.5, set snapshot.trust.empty=true for ' +
          'one start.',
      );
    }
    const replay = this.#replay(asZxid(0), first === 1);
    return this.#report(replay.lastZxid, null, replay, null);
  }

  #nothing(): RecoveryReport {
    const markers = findInitializeMarkers(this.#disk, this.#directories);
    const fresh = markers.length > 0 || this.#options.dbAutocreate;
    return { ...this.#report(asZxid(fresh ? 0 : -1), null, null, null), fresh };
  }

  #report(
    lastZxid: Zxid,
    snapshot: LoadedSnapshot | null,
    replay: ReplayedLogs | null,
    file: DataFile | null,
  ): RecoveryReport {
    const files = file === null ? [] : [file.path];
    return {
      directories: this.#directories,
      lastZxid,
      fresh: false,
      snapshot,
      chain: this.#options.chain ?? null,
      skippedSnapshots: this.#skipped,
      replay,
      repairs: replay?.repairs ?? [],
      files: [...files, ...(replay?.files ?? [])],
    };
  }

  #firstLogZxid(): Zxid | null {
    return listLogs(this.#disk, this.#directories.logs)[0]?.zxid ?? null;
  }
}

function remedyFor({ isAhead }: SkippedSnapshot): string {
  return isAhead
    ? 'Restore the logs of the time in which it was written.'
    : 'Restore the snapshot, or an older one with all logs since.';
}

/**
 * Returns the last transaction that a snapshot may contain in part. A zxid with counter 0 is the
 * start of an epoch, not a transaction.
 */
function lastInPart(loaded: LoadedSnapshot): Zxid {
  return counterOf(loaded.coveredZxid) === 0 ? loaded.zxid : loaded.coveredZxid;
}
