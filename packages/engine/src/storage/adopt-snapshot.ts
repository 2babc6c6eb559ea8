/**
 * Replaces the files on disk by a snapshot that a leader has sent. The marker file `adopting` says
 * that a replacement is in progress. Every start of Meerkat completes it first, so that no mixture
 * of two histories is ever recovered.
 *
 * ZooKeeper does not know the marker. Everything that it would replay on top of the snapshot is
 * therefore cut before the snapshot gets its name, if the remaining files lose nothing before it.
 */
import { decodeUtf8, formatZxid, utf8, type Zxid } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import type { DataDirectories } from './files/data-directories.ts';
import { listLogs, listSnapshots, versionDirectory } from './files/file-names.ts';
import { StorageError } from './files/storage-error.ts';
import { LogFileReader } from './log/log-file-reader.ts';
import { lastLoggedZxid } from './log/log-replay.ts';
import { canCutAfter } from './log/truncate-log.ts';
import { looksWhole } from './snapshot/snapshot-reader.ts';

/**
 * Announces that a snapshot of `zxid` will replace the files, before it gets its name. Without
 * that, a crash before the old logs are removed would replay them on top of it. Logs that end
 * before `zxid` stay: they lead up to it or to older snapshots.
 *
 * Transactions after `zxid` are cut from a trusted history now. The leader has everything that was
 * committed, so they are not needed for votes.
 *
 * @param isDistrusted whether nothing of the old history is trusted, so that all of it is removed
 * @throws DiskError
 */
export function announceAdoption(
  disk: Disk,
  directories: DataDirectories,
  zxid: Zxid,
  isDistrusted: boolean,
): void {
  if (!isDistrusted && !isAhead(disk, directories, zxid)) return;
  disk.replaceSmallFile(`${directories.snapshots}/${marker}`, utf8(formatZxid(zxid)));
  // After a cut, the rest of a damaged history could look complete, and would vote without the
  // transactions that it had acknowledged.
  if (!isDistrusted) cutBeyond(disk, directories, zxid);
}

/**
 * Cuts a history after `zxid`, so that a crash at any time leaves a prefix of it. Does nothing if
 * that prefix would lack transactions up to `zxid`.
 */
function cutBeyond(disk: Disk, { logs, snapshots }: DataDirectories, zxid: Zxid): void {
  const files = listSnapshots(disk, snapshots);
  if (!files.some((file) => file.zxid <= zxid && looksWhole(disk, file))) return;
  const later = files.filter((file) => file.zxid > zxid);
  // A snapshot from an earlier leader has no logs before it, so it can be the only copy of
  // committed transactions, although its name is beyond `zxid`.
  if (later.length > 0 && !canCutAfter(disk, snapshots, logs, zxid)) return;
  for (const file of later.reverse()) disk.remove(file.path);
  for (const { path, zxid: firstZxid } of listLogs(disk, logs).reverse()) {
    if (firstZxid > zxid) disk.remove(path);
    else return cutLog(disk, path, zxid);
  }
}

function cutLog(disk: Disk, path: string, zxid: Zxid): void {
  const reader = new LogFileReader(disk, path);
  try {
    while (reader.next()) {
      if (reader.zxid > zxid) return disk.truncate(path, reader.offset);
    }
  } finally {
    reader.close();
  }
}

function isAhead(disk: Disk, { logs, snapshots }: DataDirectories, zxid: Zxid): boolean {
  if (listSnapshots(disk, snapshots).some((snapshot) => snapshot.zxid > zxid)) return true;
  try {
    // A log that ends at `zxid` would not be replaced if it were the same history.
    return lastLoggedZxid(disk, logs) >= zxid;
  } catch (error) {
    if (error instanceof StorageError) return true;
    throw error;
  }
}

/**
 * Completes the replacement once the announced snapshot has its name: removes logs and snapshots
 * beyond it. Also called at the start, after a crash. Does nothing when none was announced.
 *
 * @throws DiskError
 */
export function finishAdoption(disk: Disk, dataDir: string, dataLogDir: string): void {
  const snapshots = `${dataDir}/${versionDirectory}`;
  const bytes = disk.readSmallFile(`${snapshots}/${marker}`);
  if (bytes === null) return;
  const text = decodeUtf8(bytes, 0, bytes.length);
  const zxid = /^0x[0-9a-f]{1,14}$/.test(text) ? Number.parseInt(text, 16) : Number.NaN;
  const isThere = listSnapshots(disk, snapshots).some((snapshot) => snapshot.zxid === zxid);
  // Without the snapshot nothing was replaced, and the old history stays.
  if (isThere) removeOthers(disk, snapshots, `${dataLogDir}/${versionDirectory}`, zxid as Zxid);
  else disk.remove(`${snapshots}/${marker}`);
}

function removeOthers(disk: Disk, snapshots: string, logs: string, zxid: Zxid): void {
  for (const log of listLogs(disk, logs).reverse()) disk.remove(log.path);
  for (const snapshot of listSnapshots(disk, snapshots).reverse()) {
    if (snapshot.zxid !== zxid) disk.remove(snapshot.path);
  }
  disk.remove(`${snapshots}/${marker}`);
}

const marker = 'adopting';
