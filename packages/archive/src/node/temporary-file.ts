import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveError } from '../base/archive-error.ts';
import type { StagedFile } from '../store/line-source.ts';
import type { Chunks } from '../store/ports.ts';

/**
 * Writes content to a file in `TMPDIR` and makes it readable. The file has no name, so it
 * disappears with the process, even after a crash.
 */
export async function temporaryFile(content: Chunks): Promise<StagedFile> {
  const path = join(tmpdir(), `meerkat-${randomUUID()}`);
  const file = inTemporaryFolder(() => openSync(path, 'wx+', 0o600));
  try {
    unlinkSync(path);
    for await (const chunk of content) inTemporaryFolder(() => writeFileSync(file, chunk));
  } catch (error) {
    closeSync(file);
    throw error;
  }
  return {
    close: () => closeSync(file),
    sizeBytes: () => fstatSync(file).size,
    readRange(_path, position, length) {
      const bytes = new Uint8Array(length);
      return bytes.subarray(0, readSync(file, bytes, 0, length, position));
    },
    openForReading() {
      let position = 0;
      return {
        read(target, offset, length) {
          const count = readSync(file, target, offset, length, position);
          position += count;
          return count;
        },
        close() {},
      };
    },
  };
}

function inTemporaryFolder<Result>(write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    throw new ArchiveError(
      `Cannot write a temporary file in ${tmpdir()}: ${(error as Error).message}. ` +
        'Free some space, or set TMPDIR to a folder with room for an uncompressed snapshot.',
    );
  }
}
