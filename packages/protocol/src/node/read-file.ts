/** Reads the files that users write. Any of them may be a pipe. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { FileContentError } from './file-content-error.ts';
import { fileLimits } from './limits.ts';
import { decodeText } from './text.ts';

/** Reads a text as `decodeText` does. @throws FileContentError, or the system's error */
export function readText(path: string, bytesMax: number = fileLimits.settingsBytesMax): string {
  return decodeText(readBytesSync(path, bytesMax));
}

/** @throws FileContentError as soon as the file exceeds `bytesMax`, or the system's error */
export function readBytesSync(path: string, bytesMax: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const content = new Content(fstatSync(file).size, bytesMax);
    while (content.add(readSync(file, content.chunk)));
    return content.bytes();
  } finally {
    closeSync(file);
  }
}

/** Like `readBytesSync`, without blocking the thread. */
export async function readBytes(path: string | URL, bytesMax: number): Promise<Buffer> {
  const file = await open(path);
  try {
    const content = new Content((await file.stat()).size, bytesMax);
    while (content.add((await file.read(content.chunk)).bytesRead));
    return content.bytes();
  } finally {
    await file.close();
  }
}

/** Collects the chunks of a file. They are counted, because a pipe reports no size. */
class Content {
  readonly chunk = Buffer.allocUnsafe(65_536);
  readonly #chunks: Buffer[] = [];
  readonly #bytesMax: number;
  #length = 0;

  constructor(sizeBytes: number, bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#check(sizeBytes);
  }

  /** Keeps the first bytes of `chunk`. Returns false at the end of the file. */
  add(count: number): boolean {
    this.#length += count;
    this.#check(this.#length);
    this.#chunks.push(Buffer.from(this.chunk.subarray(0, count)));
    return count > 0;
  }

  bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  #check(length: number): void {
    if (length <= this.#bytesMax) return;
    throw new FileContentError(
      `it has more than ${this.#bytesMax} bytes; check that it is the right file`,
    );
  }
}
