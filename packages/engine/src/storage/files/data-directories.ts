import type { Disk } from '../../base/ports.ts';
import { DiskError } from '../../base/ports.ts';
import { isUnfinishedSnapshot, versionDirectory } from './file-names.ts';
import { StorageError } from './storage-error.ts';

/** The `version-2` directories and their parents. */
export interface DataDirectories {
  /** `<dataDir>/version-2`: snapshots and epoch files. */
  readonly snapshots: string;
  /** `<dataLogDir>/version-2`: logs. */
  readonly logs: string;
  readonly dataDir: string;
  readonly dataLogDir: string;
}

/** Returns the directories of a replica, whether or not they exist. */
export function dataDirectoriesOf({
  dataDir,
  dataLogDir,
}: Pick<DataDirectories, 'dataDir' | 'dataLogDir'>): DataDirectories {
  const snapshots = `${dataDir}/${versionDirectory}`;
  return { snapshots, logs: `${dataLogDir}/${versionDirectory}`, dataDir, dataLogDir };
}

/**
 * Checks the data directories at the start, like the constructor of `FileTxnSnapLog.java`.
 *
 * @param autocreate `datadir.autocreate`
 * @throws StorageError `directoryMissing`, `misplacedFiles`
 */
export function checkDataDirectories(
  disk: Disk,
  { snapshots, logs }: DataDirectories,
  autocreate: boolean,
): void {
  for (const [key, path] of Object.entries({ dataLogDir: logs, dataDir: snapshots })) {
    if (autocreate || disk.sizeBytes(path) >= 0) continue;
    throw new StorageError(
      'directoryMissing',
      { file: path },
      'The data directory does not exist, and datadir.autocreate is false',
      `Check that its disk is mounted and that ${key} is correct. If so, create the directory.`,
    );
  }
  if (snapshots !== logs) refuseMisplacedFiles(disk, snapshots, logs);
}

/** Creates the directories that are missing. @throws DiskError */
export function makeDataDirectories(disk: Disk, { snapshots, logs }: DataDirectories): void {
  for (const path of [logs, snapshots]) if (disk.sizeBytes(path) < 0) disk.makeDirectory(path);
}

/** ZOOKEEPER-2967: with swapped directories the database would look empty. */
function refuseMisplacedFiles(disk: Disk, snapshots: string, logs: string): void {
  const snapshot = disk.list(logs).find((name) => name.startsWith('snapshot.'));
  const log = disk.list(snapshots).find((name) => name.startsWith('log.'));
  if (snapshot !== undefined) misplaced(`${logs}/${snapshot}`, 'a snapshot in the log directory');
  if (log !== undefined) misplaced(`${snapshots}/${log}`, 'a log in the snapshot directory');
}

function misplaced(file: string, what: string): never {
  throw new StorageError(
    'misplacedFiles',
    { file },
    `There is ${what}`,
    'Check dataDir and dataLogDir. If they were the same directory before, move the file to the other one.',
  );
}

/**
 * Removes incomplete snapshots that a crash has left, because the next snapshot may have the same
 * name. A failure is harmless.
 */
export function removeLeftovers(disk: Disk, directories: DataDirectories): void {
  const { snapshots } = directories;
  removeQuietly(
    disk,
    disk
      .list(snapshots)
      .filter(isUnfinishedSnapshot)
      .map((name) => `${snapshots}/${name}`),
  );
}

/**
 * Returns the `initialize` files, which say that an empty database is intended. Java looks for one
 * beside the logs, while its own `zkServer-initialize.sh` creates it in `dataDir`. Both places
 * count here.
 */
export function findInitializeMarkers(disk: Disk, directories: DataDirectories): string[] {
  const paths = [`${directories.dataLogDir}/initialize`, `${directories.dataDir}/initialize`];
  return [...new Set(paths)].filter((path) => disk.sizeBytes(path) >= 0);
}

/** Removes files that do no harm if they stay. */
export function removeQuietly(disk: Disk, paths: readonly string[]): void {
  for (const path of paths) {
    try {
      disk.remove(path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
