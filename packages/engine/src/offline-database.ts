import { asZxid, counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { storedItemBytesMax } from './base/limits.ts';
import type { Disk, Ports } from './base/ports.ts';
import type { ReplicaConfig } from './base/replica-config.ts';
import { createReplicaState } from './create-replica-state.ts';
import { Database } from './database/database.ts';
import { loadSalvage, observeFiles, observeRecords } from './database/start-facts.ts';
import { chooseRow, fileFault, memberFault } from './database/start-table.ts';
import {
  type AcceptedTree,
  checkDataDirectories,
  type DataFile,
  dataDirectoriesOf,
  type LoadedSnapshot,
  LogFileReader,
  listLogs,
  logsFrom,
  type RecoveryReport,
  readSnapshot,
  type SnapshotSource,
  type SnapshotTarget,
  StorageError,
} from './storage/index.ts';
import type { ReplicaState } from './transactions/replica-state.ts';
import { TransactionApplier } from './transactions/transaction-applier.ts';
import type { Tree } from './tree/tree.ts';

/** Returns why a standalone server refuses these files as those of a member; else null. */
export function memberFilesError(disk: Disk, config: ReplicaConfig): StorageError | null {
  return memberFault(observeRecords(disk, config));
}

/** A tree and its sessions outside of a replica, for backups. No method changes a file. */
export class OfflineDatabase {
  readonly #disk: Disk;
  readonly #state: ReplicaState;
  readonly #applier: TransactionApplier;
  readonly #database: Database;

  constructor(ports: Pick<Ports, 'disk' | 'clock' | 'random'>, config: ReplicaConfig) {
    const events = { onSoftQuotaExceeded() {}, onWriteRefused() {} };
    this.#disk = ports.disk;
    this.#state = createReplicaState(ports, config, events, new Map(), undefined);
    this.#applier = new TransactionApplier(this.#state, {
      deliver() {},
      disconnect() {},
      onAclChanged() {},
    });
    this.#database = new Database(this.#state, this.#applier, ports.clock);
  }

  /** The content, for a `SnapshotWriter`. */
  get source(): SnapshotSource {
    return this.#database;
  }

  /** The receiver of a snapshot, for `readSnapshot`. */
  get target(): SnapshotTarget {
    return this.#database;
  }

  get tree(): Tree {
    return this.#state.tree;
  }

  get sessionCount(): number {
    return this.#state.sessions.count;
  }

  /**
   * Applies the transaction `bytes[start, end)`, and compares the tree with its digest.
   *
   * @returns whether they agree; null when one of them has no digest
   * @throws JuteError when the bytes are no transaction
   */
  apply(bytes: Uint8Array, start: number, end: number): boolean | null {
    const applier = this.#applier;
    const { digestComparisons, digestMismatches } = applier;
    applier.compareDigestsFrom(0);
    applier.apply(bytes, start, end, null);
    if (applier.digestComparisons === digestComparisons) return null;
    return applier.digestMismatches === digestMismatches;
  }

  /** Declares that the content is exactly the state at `zxid`. */
  settleAt(zxid: number): void {
    this.#database.settleAt(zxid);
  }

  /** Removes all sessions and their ephemeral znodes, as if at `zxid`, the new last zxid. */
  removeSessions(zxid: number): void {
    this.settleAt(zxid);
    this.#state.sessions.clear();
    this.#database.removeOrphans();
  }

  /**
   * Loads the data directories like a start without a pending decision. `row` is the row of that
   * start, and `doubt` says why it would not trust the tree.
   *
   * @throws StorageError if there is no tree; DiskError
   */
  recover(): RecoveryReport & {
    readonly digestMismatches: number;
    readonly row: string | null;
    readonly doubt: StorageError | null;
  } {
    const [disk, { config }] = [this.#disk, this.#state];
    checkDataDirectories(disk, dataDirectoriesOf(config), config.snapshot.datadirAutocreate);
    const facts = observeFiles(disk, config, this.#database, null);
    const doubt = fileFault(facts) ?? memberFault(facts);
    if (doubt?.kind === 'databaseMissing') throw doubt;
    if (facts.recovery instanceof StorageError) throw doubt ?? facts.recovery;
    const chosen = chooseRow(facts);
    const row = chosen.action === 'open' ? chosen.number : null;
    return { ...facts.recovery, digestMismatches: this.#applier.digestMismatches, row, doubt };
  }

  /** Loads the tree that `meerkat accept-loss` makes of files that `recover` refuses. */
  salvage(): AcceptedTree {
    return loadSalvage(this.#disk, observeRecords(this.#disk, this.#state.config), this.#database);
  }

  /** @throws Error when the file is no valid snapshot */
  load(file: DataFile): LoadedSnapshot {
    const itemBytesMax = storedItemBytesMax(this.#state.limits);
    const loaded = readSnapshot(this.#disk, file, this.#database, itemBytesMax);
    if ('reason' in loaded) throw new Error(`${loaded.reason} (offset ${loaded.offset})`);
    return loaded;
  }

  /**
   * Applies transactions up to one that is not before the end of the snapshot. Nothing after it is
   * read, so a replica may be appending to the log.
   *
   * @throws Error when a transaction is missing
   */
  replay(directory: string, throughZxid: Zxid): void {
    const database = this.#database;
    for (const { path } of logsFrom(listLogs(this.#disk, directory), database.lastZxid())) {
      const reader = new LogFileReader(this.#disk, path);
      try {
        while (database.lastZxid() < throughZxid && reader.next() && reader.zxid <= throughZxid) {
          const { bytes, start, end, zxid } = reader;
          if (zxid <= database.lastZxid()) continue;
          if (zxid !== database.lastZxid() + 1 && counterOf(zxid) !== 1) throw this.#gap();
          database.applyRecord(bytes, start, end, zxid);
        }
      } finally {
        reader.close();
      }
    }
    // A zxid with the counter 0 is the start of an epoch, not a transaction.
    if (database.lastZxid() < throughZxid && counterOf(throughZxid) !== 0) throw this.#gap();
    this.#applier.compareDigestsFrom(throughZxid + 1);
  }

  /**
   * Makes the loaded snapshot the start of a history: removes sessions and ephemeral znodes, and
   * takes the highest zxid in it as the last one.
   */
  startOver(loaded: LoadedSnapshot): void {
    this.removeSessions(this.highestZxid(loaded));
  }

  /** Returns the last transaction that has left a trace in the loaded snapshot. */
  highestZxid({ coveredZxid }: LoadedSnapshot): Zxid {
    return asZxid(Math.max(coveredZxid, this.#database.highestZxid()));
  }

  #gap(): Error {
    return new Error(
      `The log lacks the transaction after ${formatZxid(this.#database.lastZxid())}`,
    );
  }
}
