import * as fs from 'node:fs';
import { dirname } from 'node:path';
import {
  type Compression,
  type CreateOptions,
  type Disk,
  type DiskChange,
  type DiskDone,
  DiskError,
  type ReadableFile,
  type SmallFile,
  type WritableFile,
} from '@meerkat/engine';
import { syncDirectory, syncDirectoryLater } from '@meerkat/protocol/node';
import { changeInBackground } from './background-changes.ts';
import { CompressedWritableFile } from './compressed-writable-file.ts';
import { errorCodeOf, toDiskError } from './disk-error.ts';
import { diskSpaceOf } from './disk-space.ts';
import { fileModes } from './file-modes.ts';
import { createDirectories } from './make-directories.ts';
import { PlainWritableFile } from './plain-writable-file.ts';
import { openReadableFile } from './readable-files.ts';
import { replaceTogether } from './small-files.ts';

/** The file system, through `node:fs`. */
export class NodeDisk implements Disk {
  readonly #onRead: (bytes: number) => void;
  readonly #onBlocked: (isBlocked: boolean) => void;

  /**
   * @param onRead receives the progress of reading snapshots and logs
   * @param onBlocked called before and after each change that blocks the thread, and some reads
   */
  constructor(
    onRead: (bytes: number) => void = () => {},
    onBlocked: (isBlocked: boolean) => void = () => {},
  ) {
    this.#onBlocked = onBlocked;
    this.#onRead = onRead;
  }

  list(directory: string): readonly string[] {
    try {
      return fs.readdirSync(directory).sort();
    } catch (error) {
      if (isMissing(error)) return [];
      throw toDiskError(error, directory, 'list');
    }
  }

  sizeBytes(path: string): number {
    return this.#attempt(
      path,
      'stat',
      () => fs.statSync(path, { throwIfNoEntry: false })?.size ?? -1,
    );
  }

  modifiedMs(path: string): number {
    return this.#attempt(path, 'stat', () => {
      return fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    });
  }

  deviceOf(path: string): number {
    return this.#attempt(
      path,
      'stat',
      () => fs.statSync(path, { throwIfNoEntry: false })?.dev ?? -1,
    );
  }

  makeDirectory(path: string): void {
    this.#attempt(path, 'create the directory', () => {
      const first = createDirectories(path);
      if (first !== null) syncDirectory(dirname(first));
    });
  }

  readSmallFile(path: string): Uint8Array | null {
    try {
      return fs.readFileSync(path);
    } catch (error) {
      if (isMissing(error)) return null;
      throw toDiskError(error, path, 'read');
    }
  }

  replaceSmallFile(path: string, bytes: Uint8Array): void {
    this.#attempt(path, 'replace', () => {
      const temporary = `${path}.tmp`;
      const file = fs.openSync(temporary, 'w', fileModes.file);
      try {
        fs.writeFileSync(file, bytes);
        fs.fsyncSync(file);
      } finally {
        fs.closeSync(file);
      }
      fs.renameSync(temporary, path);
      syncDirectory(dirname(path));
    });
  }

  replaceSmallFilesLater(steps: readonly (readonly SmallFile[])[], done: DiskDone): void {
    callBack(replaceTogether(steps), done);
  }

  changeLater(change: DiskChange, done: DiskDone): void {
    callBack(changeInBackground(change), done);
  }

  remove(path: string): void {
    this.#attempt(path, 'remove', () => {
      fs.unlinkSync(path);
      syncDirectory(dirname(path));
    });
  }

  removeDirectory(path: string): void {
    this.#attempt(path, 'remove', () => fs.rmSync(path, { recursive: true, force: true }));
  }

  rename(from: string, to: string): void {
    this.#attempt(from, 'rename', () => {
      fs.renameSync(from, to);
      for (const directory of new Set([dirname(to), dirname(from)])) syncDirectory(directory);
    });
  }

  removeLater(path: string, done: DiskDone): void {
    fs.unlink(path, (error) => {
      done(error === null ? null : toDiskError(error, path, 'remove'));
    });
  }

  truncate(path: string, sizeBytes: number): void {
    this.#attempt(path, 'truncate', () => {
      const file = fs.openSync(path, 'r+');
      try {
        fs.ftruncateSync(file, sizeBytes);
        fs.fsyncSync(file);
      } finally {
        fs.closeSync(file);
      }
    });
  }

  syncFile(path: string): void {
    this.#attempt(path, 'sync', () => {
      const file = fs.openSync(path, 'r+');
      try {
        fs.fsyncSync(file);
      } finally {
        fs.closeSync(file);
      }
      syncDirectory(dirname(path));
    });
  }

  renameLater(from: string, to: string, done: DiskDone): void {
    fs.rename(from, to, (failure) => {
      if (failure !== null) return done(toDiskError(failure, from, 'rename'));
      syncDirectoryLater(dirname(to), (error) => {
        done(error === null ? null : toDiskError(error, to, 'sync the directory of'));
      });
    });
  }

  readRange(path: string, position: number, length: number): Uint8Array {
    return this.#attempt(path, 'read', () => {
      const file = fs.openSync(path, 'r');
      try {
        const bytes = new Uint8Array(length);
        let count = 0;
        for (;;) {
          const read = fs.readSync(file, bytes, count, length - count, position + count);
          count += read;
          if (read === 0 || count === length) return bytes.subarray(0, count);
        }
      } finally {
        fs.closeSync(file);
      }
    });
  }

  openForReading(path: string, compression: Compression): ReadableFile {
    const file = openReadableFile(path, compression);
    return {
      read: (target, offset, length) => {
        const bytes = file.read(target, offset, length);
        this.#onRead(bytes);
        return bytes;
      },
      close: () => file.close(),
    };
  }

  create(path: string, options: CreateOptions): WritableFile {
    const { compression } = options;
    const flags = options.replace ? 'w' : 'wx';
    const file = this.#attempt(path, 'create', () => fs.openSync(path, flags, fileModes.file));
    const plain = new PlainWritableFile(path, file);
    if (compression === 'none') return plain;
    return new CompressedWritableFile(path, plain, compression);
  }

  freeBytes(path: string): number {
    try {
      return diskSpaceOf(path).freeBytes;
    } catch {
      return Number.POSITIVE_INFINITY;
    }
  }

  #attempt<Result>(path: string, action: string, run: () => Result): Result {
    this.#onBlocked(true);
    try {
      return run();
    } catch (error) {
      throw error instanceof DiskError ? error : toDiskError(error, path, action);
    } finally {
      this.#onBlocked(false);
    }
  }
}

/** The callback runs outside of the promise, so that its errors end the process as usual. */
function callBack(work: Promise<void>, done: DiskDone): void {
  work.then(
    () => process.nextTick(done, null),
    (error) => process.nextTick(done, error),
  );
}

function isMissing(error: unknown): boolean {
  return errorCodeOf(error) === 'ENOENT';
}
