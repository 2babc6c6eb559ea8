import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { memoryFile } from '../base/memory-file.ts';
import { folderSource, type SourceDisk } from '../source/folder-source.ts';
import type { Source } from '../source/source.ts';

/** The folder with data directories of a Java server. */
export const golden: string = fileURLToPath(
  new URL('../../../engine/src/storage/testdata/java-3.8.0', import.meta.url),
);

/** Returns files of a Java server, optionally with only one of its snapshots. */
export function javaFiles(name: string, snapshot = 'snapshot', modifiedMs = 2e12): Source {
  const folder = `${golden}/${name}/version-2`;
  const disk: SourceDisk = {
    list: () =>
      readdirSync(folder).filter((file) => file.startsWith('log') || file.startsWith(snapshot)),
    modifiedMs: () => modifiedMs,
    sizeBytes: (path) => readFileSync(path).length,
    readRange: (path, start, length) => readFileSync(path).subarray(start, start + length),
    openForReading: (path) => memoryFile(readFileSync(path)).openForReading(path, 'none'),
  };
  return folderSource(disk, { snapshots: folder, logs: folder });
}
