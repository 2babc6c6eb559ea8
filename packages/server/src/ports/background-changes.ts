/** Changes a file or a directory in the background: see `Disk.changeLater`. */
import { open, rename, rm, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { DiskChange } from '@meerkat/engine';
import { syncDirectoryLater } from '@meerkat/protocol/node';
import { toDiskError } from './disk-error.ts';
import { createDirectories } from './make-directories.ts';

/** The words for each change in an error. */
const actions: Readonly<Record<DiskChange['kind'], string>> = {
  makeDirectory: 'create the directory',
  remove: 'remove',
  removeDirectory: 'remove',
  rename: 'rename',
  syncFile: 'sync',
  truncate: 'truncate',
};

/** @throws DiskError */
export async function changeInBackground(change: DiskChange): Promise<void> {
  try {
    const directories = new Set((await apply(change)).map(dirname));
    for (const directory of directories) await promisify(syncDirectoryLater)(directory);
  } catch (error) {
    throw toDiskError(error, change.path, actions[change.kind]);
  }
}

/** Returns the paths whose directories have to be synced, in that order. */
async function apply(change: DiskChange): Promise<string[]> {
  const { path } = change;
  switch (change.kind) {
    case 'makeDirectory': {
      const first = createDirectories(path);
      return first === null ? [] : [first];
    }
    case 'remove':
      await unlink(path);
      return [path];
    case 'removeDirectory':
      await rm(path, { recursive: true, force: true });
      return [];
    case 'rename':
      await rename(path, change.to);
      return [change.to, path];
    case 'syncFile':
      await sync(path);
      return [path];
    case 'truncate':
      await sync(path, change.sizeBytes);
      return [];
  }
}

/** @param sizeBytes the size to cut the file to first */
async function sync(path: string, sizeBytes?: number): Promise<void> {
  const handle = await open(path, 'r+');
  try {
    if (sizeBytes !== undefined) await handle.truncate(sizeBytes);
    await handle.sync();
  } finally {
    await handle.close();
  }
}
