/** Replaces small files in the background: see `Disk.replaceSmallFilesLater`. */
import { open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { inPlaceOffset, type SmallFile } from '@meerkat/engine';
import { syncDirectoryLater } from '@meerkat/protocol/node';
import { toDiskError } from './disk-error.ts';
import { fileModes } from './file-modes.ts';

/** @throws DiskError */
export async function replaceTogether(steps: readonly (readonly SmallFile[])[]): Promise<void> {
  const offsets = new Map<SmallFile, number>();
  await forAll(steps.flat(), async (file) => {
    const offset = await writableOffset(file);
    if (offset >= 0) offsets.set(file, offset);
    else await write(`${file.path}.tmp`, 'w', file.bytes, 0);
  });
  for (const files of steps) {
    await forAll(files, async (file) => {
      const { path, bytes } = file;
      const offset = offsets.get(file);
      if (offset !== undefined) return write(path, 'r+', bytes, offset);
      await rename(`${path}.tmp`, path);
      await promisify(syncDirectoryLater)(dirname(path));
    });
  }
}

/**
 * Returns the `inPlaceOffset` of a file. It is -1 if the file cannot be opened for writing, or has
 * a second name: a copy by hard links must keep its epochs.
 */
async function writableOffset(file: SmallFile): Promise<number> {
  const handle = await open(file.path, 'r+').catch(() => null);
  if (handle === null) return -1;
  try {
    return (await handle.stat()).nlink > 1 ? -1 : inPlaceOffset(await handle.readFile(), file);
  } finally {
    await handle.close();
  }
}

/** Writes `bytes` from `offset` on to the same place of a file, durably. */
async function write(
  path: string,
  flags: 'w' | 'r+',
  bytes: Uint8Array,
  offset: number,
): Promise<void> {
  const handle = await open(path, flags, fileModes.file);
  try {
    for (let at = offset; at < bytes.length; ) {
      at += (await handle.write(bytes, at, bytes.length - at, at)).bytesWritten;
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Runs an action for all files at once, and waits for all of them. */
async function forAll(
  files: readonly SmallFile[],
  action: (file: SmallFile) => Promise<void>,
): Promise<void> {
  const results = await Promise.allSettled(files.map(action));
  for (const [at, result] of results.entries()) {
    if (result.status === 'rejected')
      throw toDiskError(result.reason, files[at]?.path ?? '', 'replace');
  }
}
