import * as fs from 'node:fs';
import { dirname } from 'node:path';
import type { DiskDone, WritableFile } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { syncDirectoryLater } from '@meerkat/protocol/node';
import { toDiskError } from './disk-error.ts';

/**
 * On Linux, a write through a descriptor with O_DSYNC is durable when it returns, which needs one
 * call in the thread pool instead of two. On macOS, fdatasync is safer than the flag.
 */
const durableWriteFlag = process.platform === 'linux' ? fs.constants.O_DSYNC : 0;

/**
 * Maximum length of a write with O_DSYNC. The disk takes as long for it as for a write and an
 * fdatasync, but the event loop, which may be busy, does not have to start the second call.
 */
const durableWriteBytesMax = 1024 * 1024;

/**
 * A file that is written at given positions. There is only one operation at a time, so its state is
 * in fields, and no closure is created per operation.
 */
export class PlainWritableFile implements WritableFile {
  readonly #path: string;
  readonly #file: number;
  /** A descriptor with O_DSYNC, opened by the first durable write; -1 before. */
  #durableFile = -1;
  /** Whether the directory entry is durable. */
  #isEntryDurable = false;
  /** Whether there are written bytes that were not synced. */
  #isDirty = false;

  #bytes: Uint8Array = nothing;
  #start = 0;
  #end = 0;
  #position = 0;
  #syncAfter = false;
  #usesDurableFile = false;
  #done: DiskDone | null = null;

  readonly #onWritten = (error: Error | null, written: number): void => {
    if (error !== null) return this.#finish(error, 'write');
    this.#start += written;
    this.#position += written;
    // A disk that is almost full writes a part, and the next write fails.
    if (this.#start < this.#end) return this.#writeRest();
    this.#afterWrite();
  };
  readonly #onDataSynced = (error: Error | null): void => {
    if (error !== null) return this.#finish(error, 'sync');
    this.#isDirty = false;
    this.#syncEntry();
  };

  constructor(path: string, file: number) {
    this.#path = path;
    this.#file = file;
  }

  write(
    bytes: Uint8Array,
    start: number,
    end: number,
    position: number,
    sync: boolean,
    done: DiskDone,
  ): void {
    assert(this.#done === null, 'a file has one operation at a time', start, end);
    assert(start <= end && end <= bytes.length, 'a range is inside its bytes', start, end);
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
    this.#position = position;
    this.#syncAfter = sync;
    this.#done = done;
    // O_DSYNC covers only the bytes of this write. Earlier ones without it need a sync of the file.
    const isShort = end - start <= durableWriteBytesMax;
    this.#usesDurableFile =
      sync && isShort && !this.#isDirty && durableWriteFlag !== 0 && this.#openDurable();
    if (!this.#usesDurableFile) this.#isDirty = true;
    this.#writeRest();
  }

  sync(done: DiskDone): void {
    assert(this.#done === null, 'a file has one operation at a time');
    this.#done = done;
    fs.fsync(this.#file, this.#onDataSynced);
  }

  close(done: DiskDone): void {
    assert(this.#done === null, 'a file has no operation when it is closed');
    this.#done = done;
    if (this.#durableFile >= 0) fs.closeSync(this.#durableFile);
    fs.close(this.#file, (error) => this.#finish(error ?? null, 'close'));
  }

  #openDurable(): boolean {
    if (this.#durableFile >= 0) return true;
    try {
      // Through the descriptor, because the path may belong to another file by now.
      const path = `/proc/self/fd/${this.#file}`;
      this.#durableFile = fs.openSync(path, fs.constants.O_WRONLY | durableWriteFlag);
      return true;
    } catch {
      // No free descriptor, or no /proc: a write and an fdatasync do the same.
      return false;
    }
  }

  #writeRest(): void {
    const file = this.#usesDurableFile ? this.#durableFile : this.#file;
    const length = this.#end - this.#start;
    fs.write(file, this.#bytes, this.#start, length, this.#position, this.#onWritten);
  }

  #afterWrite(): void {
    if (!this.#syncAfter) this.#finish(null, 'write');
    else if (this.#usesDurableFile) this.#syncEntry();
    else fs.fdatasync(this.#file, this.#onDataSynced);
  }

  /** The first sync of a new file makes its name durable too. */
  #syncEntry(): void {
    if (this.#isEntryDurable) return this.#finish(null, 'sync');
    syncDirectoryLater(dirname(this.#path), (error) => {
      this.#isEntryDurable = error === null;
      this.#finish(error, 'sync the directory of');
    });
  }

  #finish(error: Error | null, action: string): void {
    const done = this.#done;
    assert(done !== null, 'an operation ends once');
    this.#done = null;
    this.#bytes = nothing;
    done(error === null ? null : toDiskError(error, this.#path, action));
  }
}

const nothing = new Uint8Array(0);
