/**
 * Files that are read synchronously at the start, in parts: a compressed snapshot is never in
 * memory as a whole.
 */
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import type { Compression, ReadableFile } from '@meerkat/engine';
import type * as Minizlib from 'minizlib';
import { toDiskError } from './disk-error.ts';
import { SnappyStreamReader } from './snappy/snappy-stream.ts';

const compressedPieceBytes = 64 * 1024;

/**
 * Opens a file for reading.
 *
 * @throws DiskError when it cannot be opened
 */
export function openReadableFile(path: string, compression: Compression): ReadableFile {
  let file: number;
  try {
    file = fs.openSync(path, 'r');
  } catch (error) {
    throw toDiskError(error, path, 'open');
  }
  switch (compression) {
    case 'none':
      return new PlainReadableFile(path, file);
    case 'gzip':
      return new CompressedReadableFile(path, file, new GzipDecompressor(file));
    case 'snappy':
      return new CompressedReadableFile(
        path,
        file,
        new SnappyStreamReader((t) => readFully(file, t)),
      );
  }
}

class PlainReadableFile implements ReadableFile {
  readonly #path: string;
  readonly #file: number;

  constructor(path: string, file: number) {
    this.#path = path;
    this.#file = file;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    try {
      return fs.readSync(this.#file, target, offset, length, null);
    } catch (error) {
      throw toDiskError(error, this.#path, 'read');
    }
  }

  close(): void {
    fs.closeSync(this.#file);
  }
}

/** Returns decompressed bytes, valid until the next call; null at the end. */
interface Decompressor {
  next(): Uint8Array | null;
}

class CompressedReadableFile implements ReadableFile {
  readonly #path: string;
  readonly #file: number;
  readonly #decompressor: Decompressor;
  #piece: Uint8Array = new Uint8Array(0);
  #at = 0;

  constructor(path: string, file: number, unpacker: Decompressor) {
    this.#path = path;
    this.#file = file;
    this.#decompressor = unpacker;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    while (this.#at === this.#piece.length) {
      const piece = this.#next();
      if (piece === null) return 0;
      this.#piece = piece;
      this.#at = 0;
    }
    const count = Math.min(length, this.#piece.length - this.#at);
    target.set(this.#piece.subarray(this.#at, this.#at + count), offset);
    this.#at += count;
    return count;
  }

  close(): void {
    fs.closeSync(this.#file);
  }

  #next(): Uint8Array | null {
    try {
      return this.#decompressor.next();
    } catch (error) {
      throw toDiskError(error, this.#path, 'decompress');
    }
  }
}

class GzipDecompressor implements Decompressor {
  readonly #file: number;
  readonly #gunzip: Minizlib.Gunzip;
  readonly #compressed = Buffer.alloc(compressedPieceBytes);
  #pieces: Uint8Array[] = [];
  #failure: Error | null = null;
  #ended = false;

  constructor(file: number) {
    this.#file = file;
    this.#gunzip = makeGunzip();
    this.#gunzip.on('data', (piece) => this.#pieces.push(piece as Uint8Array));
    this.#gunzip.on('error', (error) => {
      this.#failure = error as Error;
    });
  }

  next(): Uint8Array | null {
    for (;;) {
      const piece = this.#pieces.shift();
      if (piece !== undefined) return piece;
      if (this.#failure !== null) throw this.#failure;
      if (this.#ended) return null;
      const count = readFully(this.#file, this.#compressed);
      if (count > 0) {
        this.#gunzip.write(this.#compressed.subarray(0, count));
      } else {
        this.#ended = true;
        this.#gunzip.end();
      }
    }
  }
}

/** Loads the library only when it is needed, which it is not on most servers. */
function makeGunzip(): Minizlib.Gunzip {
  const require = createRequire(import.meta.url);
  const minizlib = require('minizlib') as typeof Minizlib;
  return new minizlib.Gunzip({});
}

/** Reads until the target is full or the file ends. */
function readFully(file: number, target: Uint8Array): number {
  let filled = 0;
  while (filled < target.length) {
    const count = fs.readSync(file, target, filled, target.length - filled, null);
    if (count === 0) break;
    filled += count;
  }
  return filled;
}
