import { existsSync } from 'node:fs';
import type { ReplicaConfig } from '@meerkat/engine';
import { toDiskError } from '../ports/disk-error.ts';
import { createDirectories } from '../ports/make-directories.ts';
import { DataDirectoryLock, DirectoryLockedError, type LockEvents } from './data-directory-lock.ts';

/**
 * Locks the data directories of a server, after creating them if the configuration allows that. A
 * missing directory is not locked: recovery reports it.
 *
 * @throws DirectoryLockedError when another server uses one of them
 * @throws DiskError when a directory cannot be created or written to
 */
export async function lockDataDirectories(
  { dataDir, dataLogDir, snapshot }: ReplicaConfig,
  events: LockEvents,
): Promise<readonly DataDirectoryLock[]> {
  const locks: DataDirectoryLock[] = [];
  try {
    for (const directory of new Set([dataDir, dataLogDir])) {
      if (snapshot.datadirAutocreate) createDirectory(directory);
      if (existsSync(directory)) locks.push(await lockDirectory(directory, events));
    }
  } catch (error) {
    for (const lock of locks) lock.release();
    throw error;
  }
  return locks;
}

function createDirectory(directory: string): void {
  try {
    createDirectories(directory);
  } catch (error) {
    throw toDiskError(error, directory, 'create the directory');
  }
}

async function lockDirectory(directory: string, events: LockEvents): Promise<DataDirectoryLock> {
  try {
    return await DataDirectoryLock.acquire(directory, events);
  } catch (error) {
    if (error instanceof DirectoryLockedError) throw error;
    throw toDiskError(error, directory, 'write to the directory');
  }
}
