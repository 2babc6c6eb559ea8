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
  const contents = new Map<SmallFile, Buffer>();
  await forAll(steps.flat(), async (file) => {
    const old = await writableContent(file.path);
    if (old !== null && inPlaceOffset(old, file) >= 0) contents.set(file, old);
    else await write(`${file.path}.tmp`, 'w', file.bytes, 0);
  });
  for (const files of steps) {
    await forAll(files, async (file) => {
      const { path, bytes } = file;
      const old = contents.get(file);
      if (old === undefined) await rename(`${path}.tmp`, path);
      else await write(path, 'r+', bytes, inPlaceOffset(old, file));
      // An earlier process may have ended between the rename of an unchanged file and this sync.
      if (old?.equals(bytes) !== false) await promisify(syncDirectoryLater)(dirname(path));
    });
  }
}

/**
 * Returns the content of a file that may be changed in place. It is null if the file cannot be
 * opened for writing, or has a second name: a copy by hard links must keep its epochs.
 */
async function writableContent(path: string): Promise<Buffer | null> {
  const handle = await open(path, 'r+').catch(() => null);
  if (handle === null) return null;
  try {
    return (await handle.stat()).nlink > 1 ? null : await handle.readFile();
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
    for (let at = offset; at < bytes.length;) {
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
