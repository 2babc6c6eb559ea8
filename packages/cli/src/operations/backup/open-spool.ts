import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { CheckedStore, type Codec, Spool } from '@meerkat/archive';
import { NodeDisk } from '@meerkat/server';
import { FolderStore } from '../stores/folder-store.ts';

/** Returns the spool in a folder, which it creates if necessary. */
export function openSpool(folder: string, codec: Codec, bytesMax: number): Spool {
  const disk = new NodeDisk();
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return new Spool(new CheckedStore(new FolderStore(folder), codec), {
    bytesMax,
    usedBytes: () =>
      disk
        .list(folder)
        .reduce((sum, name) => sum + Math.max(0, disk.sizeBytes(join(folder, name))), 0),
    freeBytes: () => disk.freeBytes(folder),
  });
}
