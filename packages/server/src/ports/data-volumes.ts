import { statSync } from 'node:fs';
import {
  type DataDirectories,
  type DataFile,
  type Disk,
  listLogs,
  listSnapshots,
} from '@meerkat/engine';

/** The snapshots or the logs of a server, and their volume. */
export interface DataVolume {
  /** Oldest first, with the bytes that they occupy. The padding of a log occupies none. */
  readonly files: readonly {
    readonly path: string;
    readonly zxid: number;
    readonly bytes: number;
  }[];
  /** Size of all snapshots and logs on the volume. */
  readonly usedBytes: number;
  readonly freeBytes: number;
}

/** The volumes of the data directories, which may be the same. */
export type DataVolumes = Readonly<Record<'snapshots' | 'logs', DataVolume>>;

/** Measures the data directories. @throws the system's error, DiskError, StorageError */
export function dataVolumes(disk: Disk, directories: DataDirectories): DataVolumes {
  const snapshots = volumeOf(
    disk,
    directories.snapshots,
    listSnapshots(disk, directories.snapshots),
  );
  const logs = volumeOf(disk, directories.logs, listLogs(disk, directories.logs));
  if (statSync(directories.snapshots).dev !== statSync(directories.logs).dev)
    return { snapshots, logs };
  const usedBytes = snapshots.usedBytes + logs.usedBytes;
  return { snapshots: { ...snapshots, usedBytes }, logs: { ...logs, usedBytes } };
}

function volumeOf(disk: Disk, directory: string, listed: readonly DataFile[]): DataVolume {
  const files = listed.map(({ path, zxid }) => {
    const blocks = statSync(path, { throwIfNoEntry: false })?.blocks ?? 0;
    return { path, zxid, bytes: blocks * 512 };
  });
  const usedBytes = files.reduce((sum, { bytes }) => sum + bytes, 0);
  return { files, usedBytes, freeBytes: disk.freeBytes(directory) };
}
