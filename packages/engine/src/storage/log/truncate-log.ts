import { asZxid, formatZxid, type Zxid } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import { type DataFile, listLogs, listSnapshots } from '../files/file-names.ts';
import { StorageError } from '../files/storage-error.ts';
import { LogFileReader } from './log-file-reader.ts';

/** The result of `truncateLog`. */
export interface TruncatedLog {
  /** The last remaining transaction in the logs. */
  readonly lastZxid: Zxid;
  /** The removed files, newest first. */
  readonly removed: readonly string[];
}

/**
 * Cuts the logs after transaction `zxid`, when a leader tells a learner that is ahead to do so. The
 * log must be closed, and the state has to be recovered afterwards.
 *
 * If `zxid` itself is missing, `FileTxnLog.truncate` keeps the next larger transaction. This
 * function refuses, and the caller then needs a snapshot. Files are removed newest first, so that a
 * crash leaves no gap. Snapshots newer than `zxid`, which Java keeps, would bring the cut
 * transactions back; they are removed first.
 *
 * @throws StorageError `truncateImpossible` when `zxid` is neither in the logs nor that of a
 *   snapshot, or when no snapshot is as old
 */
export function truncateLog(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  zxid: Zxid,
): TruncatedLog {
  const logs = listLogs(disk, logDirectory);
  const snapshots = listSnapshots(disk, snapshotDirectory).reverse();
  const isSnapshot = snapshots.some((snapshot) => snapshot.zxid === zxid);
  const cut = findCut(disk, logs, zxid, isSnapshot);
  const older = snapshots.some((snapshot) => snapshot.zxid <= zxid);
  if (cut === null || !older) throw impossible(logDirectory, zxid, older);
  const removed: string[] = [];
  for (const snapshot of snapshots) {
    if (snapshot.zxid > zxid) removed.push(snapshot.path);
  }
  for (const log of logs.slice(cut.index + 1).reverse()) removed.push(log.path);
  for (const path of removed) disk.remove(path);
  const file = logs[cut.index];
  if (file !== undefined && cut.endOffset < disk.sizeBytes(file.path)) {
    disk.truncate(file.path, cut.endOffset);
  }
  return { lastZxid: zxid, removed };
}

/** Whether a log has transaction `zxid`, or a snapshot was taken at it. */
export function canCutAfter(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  zxid: Zxid,
): boolean {
  const isSnapshot = listSnapshots(disk, snapshotDirectory).some((file) => file.zxid === zxid);
  return findCut(disk, listLogs(disk, logDirectory), zxid, isSnapshot) !== null;
}

/**
 * Finds the file that contains `zxid`, and the end of its record; null when there is none. If a
 * snapshot exists at `zxid`, it is enough that all logs end before it or start after it; index -1
 * means that no log remains.
 */
function findCut(
  disk: Disk,
  logs: readonly DataFile[],
  zxid: Zxid,
  isSnapshot: boolean,
): { index: number; endOffset: number } | null {
  for (let index = logs.length - 1; index >= 0; index--) {
    const log = logs[index] as DataFile;
    if (log.zxid > zxid) continue;
    const reader = new LogFileReader(disk, log.path);
    try {
      let found = asZxid(-1);
      while (reader.next()) {
        // The reader is at the record after `zxid`.
        if (found === zxid) return { index, endOffset: reader.offset };
        found = reader.zxid;
        if (found > zxid) return null;
      }
      return found === zxid || isSnapshot ? { index, endOffset: reader.offset } : null;
    } finally {
      reader.close();
    }
  }
  return isSnapshot ? { index: -1, endOffset: 0 } : null;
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
