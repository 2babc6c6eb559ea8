/**
 * Finds what a recovery cannot: files that are each intact, but are not the history that the server
 * has had. The chain, the record and the digests tell. Also knows which faults an operator can
 * accept, and says so in their remedies.
 */
import { asZxid, counterOf, formatZxid } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  type AcceptedTree,
  chainEnd,
  type DataDirectories,
  dataDirectoriesOf,
  type FoundChain,
  findChain,
  findInitializeMarkers,
  type HistoryRecord,
  historyIdFile,
  isChainAhead,
  judgeStep,
  listLogs,
  listSnapshots,
  logFileName,
  logsBetween,
  lossCommand,
  noRecord,
  type RecoveryReport,
  readChainFile,
  readCurrentEpoch,
  readHistoryRecord,
  recover,
  recoveryOptionsOf,
  StorageError,
  type StorageErrorKind,
  salvage,
} from '../storage/index.ts';
import type { Database } from './database.ts';
import { areDigestsWrong } from './wrong-digests.ts';

interface RecoveringReplica {
  /** `Database.contradictedZxid` before the recovery. */
  readonly contradictedZxid: number;
  /** The digests from this transaction on are wrong predictions, and the tree is trusted. */
  onWrongDigests(firstZxid: number): void;
}

/**
 * Recovers a database as `recover` does.
 *
 * @throws StorageError with the remedy that suits this server
 */
export function recoverFiles(
  disk: Disk,
  config: ReplicaConfig,
  database: Database,
  mayBeUnsynced?: (path: string) => boolean,
): RecoveryReport {
  try {
    const { chain, closedZxid } = currentChain(disk, config);
    const options = { ...recoveryOptionsOf(config), chain, closedZxid };
    return recover(disk, options, database, mayBeUnsynced);
  } catch (error) {
    if (!(error instanceof StorageError) || !needsSalvage(error)) throw error;
    throw mixtureOf(disk, config) ?? error.withRemedy(remedyOf(config, error.remedy));
  }
}

/** ZooKeeper cuts logs without a change of the chain. */
function currentChain(disk: Disk, config: ReplicaConfig): FoundChain {
  const directories = dataDirectoriesOf(config);
  const found = findChain(disk, directories);
  const hasOtherRun = laterEpoch(disk, directories, recordIn(disk, directories)) !== null;
  return hasOtherRun ? { chain: null, formerDirectory: null } : found;
}

/** Returns the record of the snapshots, or else that of the logs. */
export function recordIn(disk: Disk, { snapshots, logs }: DataDirectories): HistoryRecord | null {
  return readHistoryRecord(disk, snapshots) ?? readHistoryRecord(disk, logs);
}

/** Returns `currentEpoch` if it is ahead of the record, which only another program leaves. */
export function laterEpoch(
  disk: Disk,
  { snapshots }: DataDirectories,
  record: HistoryRecord | null,
): number | null {
  try {
    const epoch = readCurrentEpoch(disk, snapshots);
    return epoch > (record ?? noRecord).epoch ? epoch : null;
  } catch (error) {
    // A member reports this when it loads its epochs, and a standalone server needs none.
    if (!(error instanceof StorageError)) throw error;
    return null;
  }
}

/**
 * Returns the error for directories that have had logs or snapshots and have none now, unless an
 * operator intends that.
 */
export function lostDatabase(disk: Disk, config: ReplicaConfig): StorageError | null {
  const directories = dataDirectoriesOf(config);
  const { snapshots, logs, dataDir } = directories;
  if (listSnapshots(disk, snapshots).length + listLogs(disk, logs).length > 0) return null;
  if (findInitializeMarkers(disk, directories).length > 0) return null;
  const isMember = config.ensemble !== null;
  const hadLogs = [snapshots, logs].some((each) => {
    const content = readChainFile(disk, each);
    return content !== null && (content.chain === null || chainEnd(content.chain) > 0);
  });
  if (!hadLogs && !(isMember && (recordIn(disk, directories) ?? noRecord).epoch > 0)) return null;
  return new StorageError(
    'databaseMissing',
    { file: snapshots },
    `The snapshots and logs of this ${isMember ? 'member' : 'server'} are gone`,
    isMember
      ? 'Check dataDir and its volume. If the other voters are a quorum, the member takes the data ' +
          'of its leader. If no voter has data, restore a backup, or begin with an empty tree: run ' +
          `${lossCommand('discard', config)}, and the same on the others.`
      : 'Check dataDir and its volume, or restore a backup. To begin with an empty tree, create the ' +
          `empty file ${dataDir}/initialize.`,
  );
}

/** Loads all that can be read of files that need it. Changes no file. */
export function salvageFiles(disk: Disk, config: ReplicaConfig, database: Database): AcceptedTree {
  const withLogs = mixtureOf(disk, config) === null;
  const scope = { withLogs, isMember: config.ensemble !== null };
  return salvage(disk, dataDirectoriesOf(config), recoveryOptionsOf(config), database, scope);
}

/**
 * Checks a recovered database against its chain, the files `historyId`, and the digests in its log.
 *
 * @param replica absent for a tool that only reads the files
 * @returns why it cannot be trusted; null when it can
 */
export function doubtOf(
  disk: Disk,
  config: ReplicaConfig,
  database: Database,
  report: RecoveryReport,
  replica?: RecoveringReplica,
): StorageError | null {
  if (report.files.length === 0) return null;
  const mixture = mixtureOf(disk, config);
  if (mixture !== null) return mixture;
  const { snapshots, logs } = report.directories;
  const record = readHistoryRecord(disk, snapshots);
  const ofLogs = logs === snapshots ? record : readHistoryRecord(disk, logs);
  const isMember = config.ensemble !== null;
  const exists = (path: string): boolean => disk.sizeBytes(path) >= 0;
  const file = [snapshots, logs].map((directory) => `${directory}/${historyIdFile}`).find(exists);
  // Without the file, those of a member would pass for ZooKeeper's, which may vote.
  const areOfMember = isMember || exists(`${snapshots}/currentEpoch`);
  if (areOfMember && file !== undefined && (record ?? ofLogs) === null)
    return historyIdDamaged(config, file);
  const moved = movedLogs(disk, config);
  if (moved !== null) return moved;
  if (record !== null && ofLogs === null && listLogs(disk, logs).length === 0) {
    return logsMissing(config, logs, newDirectoryText);
  }
  const short = missingEnd(config, report) ?? outdatedLogs(disk, config, report);
  if (short !== null) return short;
  const known = record ?? ofLogs ?? noRecord;
  const missing = known.durableZxids.find((zxid) => !database.hasRecovered(zxid));
  // ZooKeeper and earlier releases cut logs without a change of the record.
  if (isMember && missing !== undefined && known.epoch >= readCurrentEpoch(disk, snapshots)) {
    return logsMissing(
      config,
      logs,
      `The files have had transaction ${formatZxid(missing)}, but it is gone`,
    );
  }
  if (report.snapshot?.zxid === known.fuzzyZxid) return null;
  const difference = database.findDifference(report.snapshot, isMember);
  if (difference === null || difference.lastZxid <= known.acceptedZxid) return null;
  const contradictedZxid = replica?.contradictedZxid ?? 0;
  if (areDigestsWrong(difference, { disk, report, record: known, contradictedZxid })) {
    replica?.onWrongDigests(difference.firstZxid);
    return null;
  }
  return new StorageError(
    'digestMismatch',
    { file: report.files.at(-1) ?? logs },
    `The tree differs from the digests in the log since ${formatZxid(difference.firstZxid)}: ` +
      'transactions before it are missing, or the snapshot is wrong',
    remedyOf(config, 'Put the missing log back, or restore a backup.'),
  );
}

const newDirectoryText = 'The directory of the logs is new, but that of the snapshots is not';

/** Returns the error for a `dataLogDir` that is not the one with the latest logs. */
function movedLogs(disk: Disk, config: ReplicaConfig): StorageError | null {
  const { formerDirectory } = currentChain(disk, config);
  if (formerDirectory === null) return null;
  const { logs } = dataDirectoriesOf(config);
  if (formerDirectory === config.dataLogDir) return logsMissing(config, logs, newDirectoryText);
  return new StorageError(
    'logsMissing',
    { file: logs },
    `The logs were last written to dataLogDir=${formerDirectory}, and this directory lacks them`,
    remedyOf(config, 'Put that line back into zoo.cfg, or move all files of its version-2 here.'),
  );
}

/** Returns the error for logs that end before their chain. The replay has checked all before. */
function missingEnd(config: ReplicaConfig, report: RecoveryReport): StorageError | null {
  const { chain, lastZxid, replay, directories } = report;
  if (chain === null) return null;
  const isShort = judgeStep(chain, lastZxid, Number.POSITIVE_INFINITY) === 'gap';
  const [log] = logsBetween(chain, lastZxid);
  const isRead = replay?.logs.some(({ firstZxid }) => firstZxid === log?.firstZxid) === true;
  if (!isShort && (log === undefined || isRead)) return null;
  const end = `${formatZxid(chainEnd(chain))}${chain.isOpen ? ' or later' : ''}`;
  const what =
    log === undefined || lastZxid < chain.startZxid
      ? `The snapshot at ${formatZxid(chain.startZxid)} is missing`
      : `The log ${logFileName(asZxid(log.firstZxid))} is ${isRead ? 'cut short' : 'missing or empty'}`;
  const extent = isShort
    ? `the files end at ${formatZxid(lastZxid)}, but have reached ${end}`
    : `it may have had transactions after ${formatZxid(lastZxid)}`;
  return logsMissing(config, directories.logs, `${what}: ${extent}`);
}

/**
 * Returns the error for an older copy of a separate `dataLogDir`. A server names its snapshot only
 * when its logs have reached it. The start of an epoch is in no log. Neither is a leader's
 * snapshot, so the chain is ahead of `dataDir` until it starts there (`beforeAdoption`).
 */
function outdatedLogs(
  disk: Disk,
  config: ReplicaConfig,
  report: RecoveryReport,
): StorageError | null {
  const { chain, snapshot, replay, directories } = report;
  if (chain === null || snapshot === null || directories.logs === directories.snapshots)
    return null;
  const endZxid = Math.max(chainEnd(chain), replay?.logs.at(-1)?.lastZxid ?? 0);
  if (endZxid === 0 || endZxid >= snapshot.zxid || counterOf(snapshot.zxid) === 0) return null;
  if (isChainAhead(disk, directories)) return null;
  const what = `The logs are an older copy: they end at ${formatZxid(endZxid)}, before the snapshot at ${formatZxid(snapshot.zxid)}`;
  return logsMissing(config, directories.logs, what);
}

/**
 * The faults that an operator can accept. With `tree`, the server keeps the recovered tree and its
 * files. With `salvage` there is none, so it makes one of all that can be read.
 */
const acceptances: Partial<Record<StorageErrorKind, 'tree' | 'salvage'>> = {
  digestMismatch: 'tree',
  logsMissing: 'tree',
  historyIdDamaged: 'tree',
  logGap: 'salvage',
  logHeaderDamaged: 'salvage',
  logRecordDamaged: 'salvage',
  logWithoutSnapshot: 'salvage',
  snapshotDamaged: 'salvage',
  historiesMixed: 'salvage',
};

/**
 * Whether an error means that the files have changed since they were written, not that the server
 * is configured wrongly.
 */
export function isDamage({ kind }: StorageError): boolean {
  return kind !== 'directoryMissing' && kind !== 'misplacedFiles' && kind !== 'formatUnknown';
}

/** Whether an operator can accept a database in spite of this error. */
export function isAcceptable({ kind }: StorageError): boolean {
  return acceptances[kind] !== undefined;
}

/** Whether the tree that an operator can accept comes from `salvageFiles`. */
export function needsSalvage({ kind }: StorageError): boolean {
  return acceptances[kind] === 'salvage';
}

/**
 * Whether the two data directories belong to different histories. A provisional id may differ after
 * a crash, and so may the one that a restore replaces.
 */
export function areMixed(ofSnapshots: HistoryRecord | null, ofLogs: HistoryRecord | null): boolean {
  if (ofSnapshots === null || ofLogs === null || ofSnapshots.id === ofLogs.id) return false;
  return ofSnapshots.isFinal && ofLogs.isFinal;
}

function mixtureOf(disk: Disk, config: ReplicaConfig): StorageError | null {
  const { snapshots, logs } = dataDirectoriesOf(config);
  if (logs === snapshots) return null;
  const [ofSnapshots, ofLogs] = [readHistoryRecord(disk, snapshots), readHistoryRecord(disk, logs)];
  if (!areMixed(ofSnapshots, ofLogs)) return null;
  return new StorageError(
    'historiesMixed',
    { file: `${logs}/${historyIdFile}` },
    `The logs belong to history ${ofLogs?.id}, but the snapshots to history ${ofSnapshots?.id}`,
    remedyOf(config, 'Check dataDir and dataLogDir, and which volumes are mounted there.'),
  );
}

function logsMissing(config: ReplicaConfig, directory: string, what: string): StorageError {
  return new StorageError(
    'logsMissing',
    { file: directory },
    what,
    remedyOf(config, 'Check dataLogDir and its volume, or put the missing logs back.'),
  );
}

function historyIdDamaged(config: ReplicaConfig, file: string): StorageError {
  const command = lossCommand('accept', config);
  return new StorageError(
    'historyIdDamaged',
    { file },
    `The file ${historyIdFile} is damaged, so the history of the data is unknown`,
    config.ensemble === null
      ? `These are the files of a member. To use them outside of its ensemble, run ${command}.`
      : 'Meerkat takes the data of its leader instead, if the other voters are a quorum. Only if no ' +
          `voter has an intact file, run ${command}.`,
  );
}

function remedyOf(config: ReplicaConfig, repair: string): string {
  const command = lossCommand('accept', config);
  const accept = `run ${command}. With --dry-run, it only says which transactions it gives up.`;
  if (config.ensemble === null) return `${repair} To continue with what is left, ${accept}`;
  return (
    'If the other voters are a quorum, Meerkat takes the data of its leader instead; ZooKeeper may ' +
    `serve these files as they are. ${repair} Only if no member has better files, ${accept}`
  );
}

/** A standalone server cannot get its state from a leader. */
export function databaseMissing(directories: DataDirectories): StorageError {
  return new StorageError(
    'databaseMissing',
    { file: directories.snapshots },
    'There is no database, and db.autocreate is false',
    'Restore the data. For a new database, create an empty file named initialize beside version-2, as ' +
      'zkServer-initialize.sh does.',
  );
}
