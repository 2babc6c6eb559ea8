import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { StorageDirectory } from '@meerkat/api';
import { versionDirectory } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';
import { diskOf } from '../metrics/machine-figures.ts';

/** Lists the snapshots of `dataDir`, or the logs of `dataLogDir`. */
export function storageDirectory(directory: string, kind: 'snapshot' | 'log'): StorageDirectory {
  const path = resolve(directory, versionDirectory);
  const names = statSync(path, { throwIfNoEntry: false }) === undefined ? [] : readdirSync(path);
  const files = names.flatMap((name) => {
    const [, prefix, zxid] = /^(\w+)\.([0-9a-f]{1,16})(\.gz|\.snappy)?$/.exec(name) ?? [];
    const file =
      prefix === kind ? statSync(join(path, name), { throwIfNoEntry: false }) : undefined;
    if (file === undefined) return [];
    return [
      { name, zxid: `0x${zxid}`, sizeBytes: file.size, modifiedMs: Math.round(file.mtimeMs) },
    ];
  });
  return {
    path,
    fileCount: files.length,
    usedBytes: files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    freeBytes: diskOf(path)?.freeBytes ?? null,
    files: files
      .sort((a, b) => Number(b.zxid) - Number(a.zxid))
      .slice(0, adminLimits.listedFilesMax),
  };
}
