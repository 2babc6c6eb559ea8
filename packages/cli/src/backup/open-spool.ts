import { existsSync, mkdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CheckedStore, type Codec, Spool } from '@meerkat/archive';
import { FolderStore } from '@meerkat/archive/node';
import { NodeDisk } from '@meerkat/server';

/** Returns the spool in a folder, which it creates if necessary. */
export function openSpool(folder: string, codec: Codec, bytesMax: number): Spool {
  const disk = new NodeDisk();
  mkdirSync(folder, folderOptions);
  return new Spool(new CheckedStore(new SpoolFolder(folder), codec), {
    bytesMax,
    usedBytes: () =>
      disk
        .list(folder)
        .reduce((sum, name) => sum + Math.max(0, disk.sizeBytes(join(folder, name))), 0),
    freeBytes: () => (existsSync(folder) ? disk.freeBytes(folder) : 0),
  });
}

const folderOptions = { recursive: true, mode: 0o700 };

/** Every round lists the spool first. A folder that was deleted must not stop the backup. */
class SpoolFolder extends FolderStore {
  override async *list(prefix: string, afterKey?: string): AsyncGenerator<string> {
    await mkdir(this.address, folderOptions).catch(() => {});
    if (existsSync(this.address)) yield* super.list(prefix, afterKey);
  }
}
