import { renameSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DataDirectories,
  type DataFile,
  type Disk,
  lastLoggedZxid,
  listLogs,
  listSnapshots,
  noRecord,
  type Replica,
  removeChain,
  snapshotFileName,
  writeAcceptedEpoch,
  writeHistoryRecord,
} from '@meerkat/engine';
import { assert, asZxid, counterOf, epochOf, makeZxid, type Zxid } from '@meerkat/protocol';
import { syncDirectory } from '@meerkat/protocol/node';

/**
 * Makes a snapshot the database of a closed replica, and moves the previous files aside.
 *
 * The snapshot gets a zxid after all others. So one rename decides between the old and the new
 * database, also in a crash, and zxids never go back for clients that use them as fencing tokens.
 *
 * @returns the name of the directories with the previous files, in `dataDir` and `dataLogDir`
 */
export function installSnapshot(
  disk: Disk,
  { directories, member, state }: Replica,
  snapshot: DataFile,
  nowMs: number,
): string {
  assert(directories !== null, 'a restore follows the recovery');
  const { snapshots, logs } = directories;
  let zxid: Zxid;
  if (member === null) {
    zxid = asZxid(Math.max(snapshot.zxid, state.lastProcessedZxid, lastLoggedZxid(disk, logs)) + 1);
  } else {
    zxid = zxidInDistantEpoch(snapshot.zxid, member.context.epochs.acceptedEpoch);
    // The next start derives `currentEpoch` from this file and the snapshot.
    writeAcceptedEpoch(disk, snapshots, epochOf(zxid));
  }
  removeChain(disk, directories);
  renameSync(snapshot.path, join(snapshots, snapshotFileName(zxid, 'none')));
  syncDirectory(snapshots);
  const name = `${previousPrefix}${Math.floor(nowMs)}`;
  moveOthers(disk, directories, zxid, name);
  if (member !== null) {
    // As after `meerkat restore`, the restored members agree on a new id.
    const { id, formerId } = member.context.trust.claim;
    writeHistoryRecord(disk, directories, {
      ...noRecord,
      formerId: id ?? formerId,
      epoch: epochOf(zxid),
    });
  }
  return name;
}

/** The time of the last restore whose previous files still exist, ms since 1970; or 0. */
export function lastRestoreMs(disk: Disk, dataDir: string): number {
  const names = disk.list(dataDir).filter((name) => name.startsWith(previousPrefix));
  return Math.max(0, ...names.map((name) => Number(name.slice(previousPrefix.length)) || 0));
}

const previousPrefix = 'before-restore-';
const epochStep = 100;

/**
 * Members that still run must not reach the epoch by elections: their transactions would look like
 * a continuation of the snapshot. It is rounded so that all members choose the same one.
 */
function zxidInDistantEpoch(zxid: Zxid, acceptedEpoch: number): Zxid {
  const steps = Math.floor(Math.max(epochOf(zxid), acceptedEpoch) / epochStep) + 2;
  return makeZxid(steps * epochStep, Math.max(1, counterOf(zxid)));
}

function moveOthers(disk: Disk, directories: DataDirectories, zxid: Zxid, name: string): void {
  const { dataDir, dataLogDir, snapshots, logs } = directories;
  const move = (files: readonly DataFile[], target: string): void => {
    disk.makeDirectory(target);
    for (const file of files) renameSync(file.path, join(target, file.name));
    syncDirectory(target);
  };
  move(listLogs(disk, logs), join(dataLogDir, name));
  move(
    listSnapshots(disk, snapshots).filter((file) => file.zxid !== zxid),
    join(dataDir, name),
  );
}
