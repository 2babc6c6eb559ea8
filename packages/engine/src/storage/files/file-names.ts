/**
 * The names of data files (`Util.java`): `log.<hex zxid>` and `snapshot.<hex zxid>[.gz|.snappy]`.
 * As in ZooKeeper, other suffixes are allowed.
 */
import { asZxid, formatZxid, type Zxid } from '@meerkat/protocol';
import type { Compression, Disk } from '../../base/ports.ts';
import { StorageError } from './storage-error.ts';

/**
 * The directory below `dataDir` and `dataLogDir` that contains all files. Its name is the version
 * of the formats.
 */
export const versionDirectory = 'version-2';

/** An existing log or snapshot file. */
export interface DataFile {
  readonly path: string;
  readonly name: string;
  /** The zxid in the name. */
  readonly zxid: Zxid;
}

/** Returns `log.<hex zxid of the first record>`. */
export function logFileName(zxid: Zxid): string {
  return `log.${formatZxid(zxid).slice(2)}`;
}

/** Returns `snapshot.<hex zxid>` with the suffix of its compression. */
export function snapshotFileName(zxid: Zxid, compression: Compression): string {
  const ending = compression === 'gzip' ? '.gz' : compression === 'snappy' ? '.snappy' : '';
  return `snapshot.${formatZxid(zxid).slice(2)}${ending}`;
}

/**
 * Returns the name of a snapshot while it is being written. ZooKeeper ignores names that do not
 * start with `snapshot.`.
 */
export function unfinishedSnapshotFileName(zxid: Zxid, compression: Compression): string {
  return `unfinished-${snapshotFileName(zxid, compression)}`;
}

/**
 * Whether a file is an incomplete snapshot, or the temporary file of a small file that was being
 * replaced (`AtomicFileOutputStream.java`).
 */
export function isUnfinishedSnapshot(name: string): boolean {
  return name.startsWith('unfinished-snapshot.') || /^snapshot\..*\.tmp$/.test(name);
}

/** Returns the compression of a snapshot, by its suffix (`SnapStream.getStreamMode`). */
export function compressionOf(name: string): Compression {
  const ending = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
  return ending === 'gz' ? 'gzip' : ending === 'snappy' ? 'snappy' : 'none';
}

/** Returns the log files of a directory, oldest first. */
export function listLogs(disk: Pick<Disk, 'list'>, directory: string): DataFile[] {
  return listFiles(disk, directory, 'log');
}

/** Returns the snapshots of a directory, valid or not, oldest first. */
export function listSnapshots(disk: Pick<Disk, 'list'>, directory: string): DataFile[] {
  return listFiles(disk, directory, 'snapshot');
}

function listFiles(disk: Pick<Disk, 'list'>, directory: string, prefix: string): DataFile[] {
  const files: DataFile[] = [];
  for (const name of disk.list(directory)) {
    if (isUnfinishedSnapshot(name)) continue;
    const path = `${directory}/${name}`;
    const zxid = zxidOfName(name, prefix, path);
    if (zxid !== null) files.push({ path, name, zxid });
  }
  return files.sort((a, b) => a.zxid - b.zxid || (a.name < b.name ? -1 : 1));
}

/** Names that Java cannot parse are neither logs nor snapshots. */
function zxidOfName(name: string, prefix: string, path: string): Zxid | null {
  const parts = name.split('.');
  const digits = parts[1] ?? '';
  if (parts[0] !== prefix || !/^[0-9a-fA-F]{1,16}$/.test(digits)) return null;
  const zxid = Number.parseInt(digits, 16);
  if (zxid >= 2 ** 63) return null;
  if (!Number.isSafeInteger(zxid)) {
    throw new StorageError(
      'fileNameDamaged',
      { file: path },
      `The zxid in the file name, 0x${digits}, is beyond 2^53`,
      'If the file does not belong to ZooKeeper, move it out of the data directory.',
    );
  }
  return asZxid(zxid);
}
