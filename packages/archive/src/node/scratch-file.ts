import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, statfsSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { PlanError, type Scratch } from '@meerkat/subtree';
import { archiveLimits } from '../base/limits.ts';

/** A large repair has no room for its temporary file. */
export class ScratchError extends PlanError {
  override readonly name: string = 'ScratchError';
}

/**
 * A scratch in a file that is created at the first `put`. The file has no name, so no other user
 * can open it, and it disappears with the process or the thread, even after a crash.
 */
export class ScratchFile implements Scratch, Disposable {
  readonly heldBytesMax: number = archiveLimits.sortedBytesMax;
  readonly #folder: () => string;
  readonly #advice: string;
  #file: { readonly folder: string; readonly descriptor: number } | undefined;
  #sizeBytes = 0;
  #checkedBytes = 0;

  /**
   * @param folder returns an existing folder
   * @param advice what to do if that has no room
   */
  constructor(folder: () => string, advice: string) {
    this.#folder = folder;
    this.#advice = advice;
  }

  /** @throws ScratchError */
  put<Value>(value: Value): () => Value {
    const [bytes, position] = [serialize(value), this.#sizeBytes];
    const descriptor = this.#append(bytes);
    return readerOf(descriptor, position, bytes.length);
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file.descriptor);
    this.#file = undefined;
  }

  #append(bytes: Uint8Array): number {
    const folder = this.#file?.folder ?? this.#folder();
    try {
      this.#file ??= { folder, descriptor: openNameless(folder) };
      this.#sizeBytes += bytes.length;
      if (this.#sizeBytes > this.#checkedBytes) this.#requireRoom(folder);
      writeFileSync(this.#file.descriptor, bytes);
      return this.#file.descriptor;
    } catch (error) {
      throw new ScratchError(
        `Cannot keep a large plan in a temporary file in ${folder}: ${(error as Error).message}. ${this.#advice}`,
      );
    }
  }

  /** The disk may be that of a server, which stops when it cannot write its log. */
  #requireRoom(folder: string): void {
    const { bavail, bsize } = statfsSync(folder);
    if (bavail * bsize < archiveLimits.scratchDiskFreeBytesMin)
      throw new Error('the disk is nearly full');
    this.#checkedBytes = this.#sizeBytes + this.heldBytesMax;
  }
}

/** Is a function of its own, so that the reader does not keep the value alive. */
function readerOf<Value>(descriptor: number, position: number, length: number): () => Value {
  return () => {
    const bytes = Buffer.allocUnsafe(length);
    for (let at = 0; at < length;) {
      const count = readSync(descriptor, bytes, at, length - at, position + at);
      if (count === 0) throw new ScratchError('Cannot read a temporary file: it is cut off.');
      at += count;
    }
    return deserialize(bytes) as Value;
  };
}

function openNameless(folder: string): number {
  const path = join(folder, `meerkat-${randomUUID()}`);
  const descriptor = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return descriptor;
}
