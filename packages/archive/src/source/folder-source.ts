import {
  compressionOf,
  type Disk,
  type LogSource,
  listLogs,
  listSnapshots,
  versionDirectory,
} from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import { memoryFile } from '../base/memory-file.ts';
import type { Source } from './source.ts';

/** The methods of a disk that a folder source uses. */
export type SourceDisk = LogSource & Pick<Disk, 'list' | 'modifiedMs'>;

/**
 * Returns the source of a server's files, which it never changes. The server may be running; the
 * newest transactions of its log may not be committed.
 *
 * @param folders contain the files directly: usually the `version-2` directories
 */
export function folderSource(
  disk: SourceDisk,
  folders: { readonly snapshots: string; readonly logs: string },
): Source {
  const parent = folders.logs.slice(0, -versionDirectory.length - 1);
  return {
    name: folders.logs,
    ...(folders.logs.endsWith(versionDirectory) ? { dataLogDir: parent } : {}),
    snapshots: async () =>
      listSnapshots(disk, folders.snapshots).map((file) => ({
        ...file,
        timeMs: disk.modifiedMs(file.path),
        open: async () => disk,
      })),
    logs: async () =>
      listLogs(disk, folders.logs)
        .filter(({ name }) => !toolOutput.test(name))
        .map((file, index, { length }) => ({
          ...file,
          isNewest: index === length - 1,
          open: async () => openLogFile(disk, file.path),
        })),
  };
}

/** The copies that `meerkat log` and zkTxnLogToolkit write beside a log. */
const toolOutput = /\.(fixed|chopped\d+)$/;

/**
 * Makes a log readable. A compressed one is decompressed into memory.
 *
 * @throws ArchiveError when it is too large for that
 */
export function openLogFile(disk: LogSource, path: string): LogSource {
  const compression = compressionOf(path);
  if (compression === 'none') return disk;
  const file = disk.openForReading(path, compression);
  try {
    const piece = new Uint8Array(65_536);
    const whole = new JuteWriter(piece.length);
    for (;;) {
      const count = file.read(piece, 0, piece.length);
      if (count === 0) return memoryFile(whole.bytes.subarray(0, whole.length));
      if (whole.length + count > archiveLimits.unpackedLogBytesMax) {
        throw new ArchiveError(`${path} is too large to decompress in memory. Use gunzip first.`);
      }
      whole.writeBytes(piece, 0, count);
    }
  } finally {
    file.close();
  }
}
