import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { versionDirectory } from '@meerkat/engine';
import type { AdminSettings } from '../base/admin-settings.ts';
import type { FileFigures } from './command.ts';

/**
 * Reads the sizes of the data directories, and finds the newest snapshot. The calls are synchronous
 * because the others would share their threads with the writes of the transaction log.
 */
export function readFileFigures({ dataDir, dataLogDir }: AdminSettings): FileFigures {
  const files = listFiles(dataDir);
  const figures = {
    ...unknownFileFigures,
    dataDirBytes: totalBytes(files),
    logDirBytes: totalBytes(dataLogDir === dataDir ? files : listFiles(dataLogDir)),
  };
  for (const { name, modifiedMs } of files) {
    const zxid = Number.parseInt(/^snapshot\.([\da-f]+)/.exec(name)?.[1] ?? '-1', 16);
    if (zxid <= figures.snapshotZxid) continue;
    figures.snapshotZxid = zxid;
    figures.snapshotTimeSeconds = Math.floor(modifiedMs / 1000);
  }
  return figures;
}

/** For commands that need no figures. */
export const unknownFileFigures: FileFigures = {
  dataDirBytes: -1,
  logDirBytes: -1,
  snapshotZxid: -1,
  snapshotTimeSeconds: -1,
};

function listFiles(parent: string): { name: string; bytes: number; modifiedMs: number }[] {
  const directory = join(parent, versionDirectory);
  return readdirSync(directory).flatMap((name) => {
    const file = statSync(join(directory, name), { throwIfNoEntry: false });
    return file?.isFile() === true ? { name, bytes: file.size, modifiedMs: file.mtimeMs } : [];
  });
}

function totalBytes(files: readonly { bytes: number }[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}
