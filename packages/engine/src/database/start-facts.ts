/** Gathers the facts for the table in `start-table.ts`. Nothing here changes a file. */
import type { Disk } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  type Acceptance,
  type AcceptedTree,
  areMixed,
  checkDataDirectories,
  type DataDirectories,
  dataDirectoriesOf,
  type FoundChain,
  findChain,
  findInitializeMarkers,
  type HistoryRecord,
  historyIdFile,
  isAdoptionBegun,
  isChainRemoved,
  isLossDecided,
  isRestoredEpoch,
  laterEpoch,
  listLogs,
  listSnapshots,
  noRecord,
  type RecoveryReport,
  readAcceptance,
  readHistory,
  readHistoryRecord,
  recoveryOptionsOf,
  StorageError,
  salvage,
} from '../storage/index.ts';
import type { Database } from './database.ts';
import { findTraces, noTraces, type Traces, unrecordedLogs } from './without-chain.ts';

/** The first three leave the other facts unknown: an obstacle, or work that has to come first. */
export type StartFacts = StorageError | 'adopting' | 'discarded' | FileFacts;

/** The facts that need no snapshot to be loaded. */
export interface RecordFacts {
  readonly config: ReplicaConfig;
  readonly directories: DataDirectories;
  /** The files `historyId` of the two directories. */
  readonly ofSnapshots: HistoryRecord | null;
  readonly ofLogs: HistoryRecord | null;
  /** The first of those two, or `noRecord`. */
  readonly record: HistoryRecord;
  /** A file `historyId` that exists although there is no record. */
  readonly damagedRecordFile: string | null;
  /** Whether there is a `currentEpoch`, which only a member writes. */
  readonly hasEpoch: boolean;
  /** See the function of that name. */
  readonly laterEpoch: number | null;
  /** Whether the files are still in the epoch of their restore, so that no member has used them. */
  readonly isJustRestored: boolean;
  readonly hasLogs: boolean;
  /** Whether there is a log or a snapshot. */
  readonly hasData: boolean;
}

export interface FileFacts extends RecordFacts, Omit<FoundChain, 'chain'>, Traces {
  /** Whether the chain is missing or lacks a log, as after ZooKeeper has written. */
  readonly hasUnknownLogs: boolean;
  /** Whether the record has had a chain that no server has removed, and none can be read. */
  readonly isChainLost: boolean;
  /** Whether a file `initialize` says that an empty database is intended. */
  readonly isInitialized: boolean;
  /** The tree that is now in the database, or why none could be loaded. */
  readonly recovery: RecoveryReport | StorageError;
  readonly acceptance: Acceptance | null;
  /** The tree that an acceptance would keep. A salvage is loaded only for an operator's one. */
  readonly tree: AcceptedTree | null;
}

/** Gathers all facts, and loads the database unless other work comes first. @throws DiskError */
export function observe(disk: Disk, config: ReplicaConfig, database: Database): StartFacts {
  return attempt(() => {
    const { dataDir, snapshot, ensemble } = config;
    checkDataDirectories(disk, dataDirectoriesOf(config), snapshot.datadirAutocreate);
    // A standalone server may have the directory of a member, so it finishes an adoption too.
    if (isAdoptionBegun(disk, dataDir)) return 'adopting';
    if (ensemble !== null && isLossDecided(disk, dataDir, 'discard')) return 'discarded';
    return observeFiles(disk, config, database, readAcceptance(disk, dataDir));
  });
}

/** Loads the database from the files as they are. @throws StorageError for row 1.1, DiskError */
export function observeFiles(
  disk: Disk,
  config: ReplicaConfig,
  database: Database,
  acceptance: Acceptance | null,
): FileFacts {
  const records = observeRecords(disk, config);
  const { directories, hasData, ofSnapshots, ofLogs } = records;
  const { chain: recorded, ...found } = findChain(disk, directories);
  const unrecorded = recorded && unrecordedLogs(disk, directories, recorded);
  // ZooKeeper cuts logs without a change of the chain.
  const isOfOtherProgram = records.laterEpoch !== null;
  const isOutdated = isOfOtherProgram || unrecorded !== null;
  const chain = isOutdated || !hasData ? null : recorded;
  const closedZxid = isOfOtherProgram ? undefined : unrecorded?.closedZxid;
  const needsChain = records.record.hasChain && !isOfOtherProgram;
  const { contradictedZxid } = database;
  const options = { ...recoveryOptionsOf(config), chain, closedZxid };
  const recovery = attempt(() => readHistory(disk, options, database));
  const isLoaded = !(recovery instanceof StorageError) && recovery.files.length > 0;
  const traces = isLoaded
    ? findTraces(disk, records, database, recovery, contradictedZxid)
    : noTraces;
  let tree: AcceptedTree | null = null;
  if (!(recovery instanceof StorageError || (isLoaded && areMixed(ofSnapshots, ofLogs))))
    tree = { lastZxid: recovery.lastZxid, gaps: [] };
  else if (acceptance !== null && acceptance !== 'automatic')
    tree = loadSalvage(disk, records, database);
  return {
    ...records,
    ...found,
    ...traces,
    formerDirectory: isOutdated ? null : found.formerDirectory,
    hasUnknownLogs: recorded === null || unrecorded !== null,
    isChainLost: needsChain && recorded === null && !isChainRemoved(disk, directories.logs),
    isInitialized: findInitializeMarkers(disk, directories).length > 0,
    recovery,
    acceptance,
    tree,
  };
}

/** @throws StorageError for row 1.1, DiskError */
export function observeRecords(disk: Disk, config: ReplicaConfig): RecordFacts {
  const directories = dataDirectoriesOf(config);
  const { snapshots, logs } = directories;
  const exists = (path: string): boolean => disk.sizeBytes(path) >= 0;
  const ofSnapshots = readHistoryRecord(disk, snapshots);
  const ofLogs = logs === snapshots ? ofSnapshots : readHistoryRecord(disk, logs);
  const record = ofSnapshots ?? ofLogs ?? noRecord;
  const file = [snapshots, logs].map((each) => `${each}/${historyIdFile}`).find(exists) ?? null;
  const later = laterEpoch(disk, snapshots, record.epoch);
  const hasLogs = listLogs(disk, logs).length > 0;
  return {
    config,
    directories,
    ofSnapshots,
    ofLogs,
    record,
    damagedRecordFile: record === noRecord ? file : null,
    hasEpoch: exists(`${snapshots}/currentEpoch`),
    laterEpoch: later,
    isJustRestored: isRestoredEpoch(disk, snapshots, later ?? record.epoch),
    hasLogs,
    hasData: hasLogs || listSnapshots(disk, snapshots).length > 0,
  };
}

/** Loads all that can be read of files that need a salvage. */
export function loadSalvage(disk: Disk, facts: RecordFacts, database: Database): AcceptedTree {
  const { config, directories, ofSnapshots, ofLogs } = facts;
  const scope = { withLogs: !areMixed(ofSnapshots, ofLogs), isMember: config.ensemble !== null };
  return salvage(disk, directories, recoveryOptionsOf(config), database, scope);
}

function attempt<Result>(read: () => Result): Result | StorageError {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return error;
  }
}
