import { counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import type { Disk, DiskChanger } from '../base/ports.ts';
import { listLogs, listSnapshots } from './files/file-names.ts';
import { StorageError } from './files/storage-error.ts';
import { LogFileReader } from './log/log-file-reader.ts';
import { parentOf, SetAside } from './set-aside.ts';

/** The result of `truncateLog`. */
export interface TruncatedLog {
  /** The last remaining transaction in the logs. */
  readonly lastZxid: Zxid;
  /** The files that were set aside as a whole, newest first. */
  readonly removed: readonly string[];
}

/**
 * Cuts the logs after transaction `zxid`, when a leader tells a learner that is ahead to do so. The
 * log must be closed. A state that has any of the later transactions has to be recovered
 * afterwards.
 *
 * If `zxid` itself is missing, `FileTxnLog.truncate` keeps the next larger transaction. This
 * function refuses, and the caller then needs a snapshot. Everything that is cut is set aside,
 * newest first, so that a crash leaves no gap. Snapshots newer than `zxid`, which Java keeps, would
 * bring the cut transactions back; they go first.
 *
 * @param isSaved whether a snapshot at `zxid` is known to have the state that stays
 * @throws StorageError `truncateImpossible` when `zxid` is neither in the logs nor that of a
 *   snapshot, or when no snapshot is as old
 */
export function truncateLog(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  zxid: Zxid,
  changer: DiskChanger = disk,
  isSaved = false,
): TruncatedLog {
  const snapshots = listSnapshots(disk, snapshotDirectory).reverse();
  const older = snapshots.some((snapshot) => snapshot.zxid <= zxid);
  if (!older || !(isSaved || canCutAfter(disk, snapshotDirectory, logDirectory, zxid))) {
    throw impossible(logDirectory, zxid, older);
  }
  const laterSnapshots = snapshots.filter((file) => file.zxid > zxid);
  const laterLogs = listLogs(disk, logDirectory).filter((file) => file.zxid > zxid);
  const parents = { dataDir: parentOf(snapshotDirectory), dataLogDir: parentOf(logDirectory) };
  const aside = new SetAside(disk, 'cut', parents, changer);
  for (const { path } of laterSnapshots) aside.move(path);
  aside.cutLogs(logDirectory, zxid);
  const removed = [...laterSnapshots, ...laterLogs.reverse()].map(({ path }) => path);
  return { lastZxid: zxid, removed };
}

/**
 * Returns where to cut for a leader whose history has nothing between `zxid` and this member's last
 * transaction. A snapshot that a leader has sent at the start of its epoch has no logs before it.
 * All later leaders have what that epoch began with, so the snapshot is the state at `zxid`.
 */
export function cutPoint(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  zxid: Zxid,
): Zxid {
  const later = listSnapshots(disk, snapshotDirectory).filter((file) => file.zxid > zxid);
  const start = later.find((file) => counterOf(file.zxid) === 0)?.zxid ?? zxid;
  return start === zxid || canCutAfter(disk, snapshotDirectory, logDirectory, zxid) ? zxid : start;
}

/** Whether a log has transaction `zxid`, or a snapshot was taken at it. */
export function canCutAfter(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  zxid: Zxid,
): boolean {
  const isSnapshot = listSnapshots(disk, snapshotDirectory).some((file) => file.zxid === zxid);
  const log = listLogs(disk, logDirectory).findLast((file) => file.zxid <= zxid);
  if (log === undefined) return isSnapshot;
  const reader = new LogFileReader(disk, log.path);
  try {
    while (reader.next()) if (reader.zxid >= zxid) return reader.zxid === zxid;
    // With a snapshot at `zxid`, it is enough that the logs end before it.
    return isSnapshot;
  } finally {
    reader.close();
  }
}

function impossible(logDirectory: string, zxid: Zxid, older: boolean): StorageError {
  const lack = older
    ? 'the transaction is not in the logs'
    : 'there is no snapshot that is old enough';
  return new StorageError(
    'truncateImpossible',
    { file: logDirectory },
    `Cannot cut the log after transaction ${formatZxid(zxid)}: ${lack}`,
    'The member gets a snapshot from its leader instead.',
  );
}
