/**
 * Replaces the files on disk by a snapshot that a leader has sent. The marker file `adopting` says
 * that a replacement is in progress. Every start of Meerkat completes it first, so that no mixture
 * of two histories is ever recovered. The old files are set aside.
 *
 * ZooKeeper does not know the marker. Everything that it would replay on top of the snapshot is
 * therefore cut before the snapshot gets its name, if the remaining files lose nothing before it.
 */

import { asZxid, formatZxid, utf8, type Zxid } from '@meerkat/protocol';
import type { Disk, DiskChanger } from '../base/ports.ts';
import { removeChain } from './chain/chain-file.ts';
import type { DataDirectories } from './files/data-directories.ts';
import { type DataFile, listLogs, listSnapshots, versionDirectory } from './files/file-names.ts';
import { readSideFile } from './files/side-files.ts';
import { StorageError } from './files/storage-error.ts';
import { lastLoggedZxid, logsFrom } from './log/log-replay.ts';
import { SetAside } from './set-aside.ts';
import { looksWhole } from './snapshot/snapshot-reader.ts';
import { canCutAfter } from './truncate-log.ts';

/**
 * Announces that a snapshot of `zxid` will replace the files, before it gets its name. Without
 * that, a crash before the old logs are moved would replay them on top of it. Logs of the same
 * history that end before `zxid` stay: they lead up to it or to older snapshots.
 *
 * Transactions after `zxid` are cut from a trusted history now. The leader has everything that was
 * committed, so they are not needed for votes.
 *
 * @param isDistrusted whether nothing of the old history is trusted, so that all of it is replaced
 * @param sharedZxid the last transaction that the leader has too, if it knows that later ones
 * differ
 * @returns the zxid at which the old history ends after a cut; null if it stays whole
 * @throws DiskError
 */
export function announceAdoption(
  disk: Disk,
  directories: DataDirectories,
  zxid: Zxid,
  isDistrusted: boolean,
  sharedZxid: Zxid | null = null,
  changer: DiskChanger = disk,
): Zxid | null {
  const aside = new SetAside(disk, 'cut', directories, changer);
  if (!isDistrusted && !isAhead(disk, directories, zxid)) {
    if (sharedZxid !== null) copyBeyond(disk, directories, sharedZxid, aside);
    return null;
  }
  // A snapshot of the same zxid would be overwritten, or be taken for the new one after a crash.
  for (const file of listSnapshots(disk, directories.snapshots)) {
    if (file.zxid !== zxid || isOutgoing(file)) continue;
    const name = file.name.replace(/^snapshot\.[^.]+/, `$&${outgoing}`);
    changer.rename(file.path, `${directories.snapshots}/${name}`);
  }
  changer.replaceSmallFile(`${directories.snapshots}/${marker}`, utf8(formatZxid(zxid)));
  // After a cut, the rest of a damaged history could look complete, and would vote without the
  // transactions that it had acknowledged.
  return isDistrusted ? null : cutBeyond(disk, directories, zxid, aside);
}

/** The logs stay, but a purge will remove them. */
function copyBeyond(disk: Disk, directories: DataDirectories, zxid: Zxid, aside: SetAside): void {
  for (const { path } of logsFrom(listLogs(disk, directories.logs), zxid)) {
    aside.copyAfter(path, zxid);
  }
}

/**
 * Cuts a history after `zxid`, so that a crash at any time leaves a prefix of it. Does nothing if
 * that prefix would lack transactions up to `zxid`.
 *
 * @returns the end of the prefix, which is before `zxid` if the files lack that; null without a cut
 */
function cutBeyond(
  disk: Disk,
  directories: DataDirectories,
  zxid: Zxid,
  aside: SetAside,
): Zxid | null {
  const { logs, snapshots } = directories;
  const files = listSnapshots(disk, snapshots);
  const base = files.findLast((file) => file.zxid <= zxid && looksWhole(disk, file));
  if (base === undefined) return null;
  const later = files.filter((file) => file.zxid > zxid);
  // A snapshot from an earlier leader has no logs before it, so it can be the only copy of
  // committed transactions, although its name is beyond `zxid`.
  if (later.length > 0 && !canCutAfter(disk, snapshots, logs, zxid)) return null;
  for (const file of later.reverse()) aside.move(file.path);
  return asZxid(Math.max(base.zxid, aside.cutLogs(logs, zxid)));
}

function isAhead(disk: Disk, { logs, snapshots }: DataDirectories, zxid: Zxid): boolean {
  const isLater = (file: DataFile): boolean =>
    file.zxid > zxid || (file.zxid === zxid && isOutgoing(file));
  if (listSnapshots(disk, snapshots).some(isLater)) return true;
  try {
    // A log that ends at `zxid` would not be replaced if it were the same history.
    return lastLoggedZxid(disk, logs) >= zxid;
  } catch (error) {
    if (error instanceof StorageError) return true;
    throw error;
  }
}

/**
 * Completes the replacement once the announced snapshot has its name: sets all other logs and
 * snapshots aside. Also called at the start, after a crash. Does nothing when none was announced.
 *
 * @throws DiskError; StorageError `formatUnknown`
 */
export function finishAdoption(
  disk: Disk,
  dataDir: string,
  dataLogDir: string,
  changer: DiskChanger = disk,
): void {
  const snapshots = `${dataDir}/${versionDirectory}`;
  const text = readSideFile(disk, `${snapshots}/${marker}`);
  if (text === null) return;
  const zxid = /^0x[0-9a-f]{1,14}$/.test(text) ? Number.parseInt(text, 16) : Number.NaN;
  const files = listSnapshots(disk, snapshots);
  const adopted = files.find((file) => file.zxid === zxid && !isOutgoing(file));
  // Without the snapshot nothing was replaced, and the old history stays.
  if (adopted !== undefined) {
    const aside = new SetAside(disk, 'replaced', { dataDir, dataLogDir }, changer);
    const logs = listLogs(disk, `${dataLogDir}/${versionDirectory}`);
    for (const file of [...files, ...logs].reverse()) if (file !== adopted) aside.move(file.path);
    removeChain(disk, { dataDir, dataLogDir }, changer);
  }
  changer.remove(`${snapshots}/${marker}`);
}

/** Whether `finishAdoption` has work to do. @throws StorageError `formatUnknown` */
export function isAdoptionBegun(disk: Disk, dataDir: string): boolean {
  return readSideFile(disk, `${dataDir}/${versionDirectory}/${marker}`) !== null;
}

function isOutgoing({ name }: DataFile): boolean {
  return name.includes(outgoing);
}

/** Format 1 has only the zxid: with a `formatLine`, earlier releases would mix two histories. */
const marker = 'adopting';
/** Follows the zxid in the name of a snapshot. Meerkat and ZooKeeper still recover from it. */
const outgoing = '.old';
