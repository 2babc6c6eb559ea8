import type { Transform } from 'node:stream';
import type { DiskDone, WritableFile } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { toDiskError } from './disk-error.ts';
import { SnappyStreamWriter } from './snappy/snappy-stream.ts';

/** Compresses a stream of bytes. One operation at a time. */
interface Compressor {
  /** Compresses bytes, which must not change until `done`. It receives the output so far. */
  compress(bytes: Uint8Array, done: CompressDone): void;
  /** Compresses the remaining bytes and the trailer. */
  end(done: CompressDone): void;
}

type CompressDone = (error: Error | null, pieces: readonly Uint8Array[]) => void;

/**
 * A compressed file. Writes append and ignore the position. A sync does not cover the bytes that
 * the compressor buffers, so `close` syncs the whole file.
 */
export class CompressedWritableFile implements WritableFile {
  readonly #path: string;
  readonly #file: WritableFile;
  readonly #compressor: Compressor;
  #position = 0;

  constructor(path: string, file: WritableFile, compression: 'gzip' | 'snappy') {
    this.#path = path;
    this.#file = file;
    this.#compressor = compression === 'gzip' ? new GzipCompressor() : new SnappyCompressor();
  }

  write(
    bytes: Uint8Array,
    start: number,
    end: number,
    _position: number,
    sync: boolean,
    done: DiskDone,
  ): void {
    this.#compressor.compress(bytes.subarray(start, end), (error, pieces) => {
      if (error !== null) return done(toDiskError(error, this.#path, 'compress'));
      this.#append(pieces, (failed) => {
        if (failed !== null || !sync) return done(failed);
        this.#file.sync(done);
      });
    });
  }

  sync(done: DiskDone): void {
    this.#file.sync(done);
  }

  close(done: DiskDone): void {
    this.#compressor.end((error, pieces) => {
      const compressError = error === null ? null : toDiskError(error, this.#path, 'compress');
      this.#append(pieces, (writeError) => {
        this.#file.sync((syncError) => {
          // The descriptor is closed after every error.
          this.#file.close((closeError) => {
            done(compressError ?? writeError ?? syncError ?? closeError);
          });
        });
      });
    });
  }

  #append(pieces: readonly Uint8Array[], done: DiskDone): void {
    const bytes = pieces.length === 1 ? pieces[0] : Buffer.concat(pieces);
    if (bytes === undefined || bytes.length === 0) return done(null);
    const position = this.#position;
    this.#position += bytes.length;
    this.#file.write(bytes, 0, bytes.length, position, false, done);
  }
}

class GzipCompressor implements Compressor {
  // Loaded on demand, because few servers compress their snapshots.
  readonly #gzip: Transform = process.getBuiltinModule('node:zlib').createGzip();
  #pieces: Uint8Array[] = [];
  #failure: Error | null = null;

  constructor() {
    this.#gzip.on('data', (piece: Uint8Array) => this.#pieces.push(piece));
    this.#gzip.on('error', (error) => {
      this.#failure = error;
    });
  }

  compress(bytes: Uint8Array, done: CompressDone): void {
    this.#gzip.write(bytes, () => done(this.#failure, this.#take()));
  }

  end(done: CompressDone): void {
    this.#gzip.once('end', () => done(this.#failure, this.#take()));
    this.#gzip.end();
  }

  #take(): readonly Uint8Array[] {
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces;
  }
}

class SnappyCompressor implements Compressor {
  readonly #writer = new SnappyStreamWriter();
  #ended = false;

  compress(bytes: Uint8Array, done: CompressDone): void {
    assert(!this.#ended, 'nothing is compressed after the end');
    const pieces = this.#writer.write(bytes);
    // Ports never call back before the causing call has returned.
    setImmediate(done, null, pieces);
  }

  end(done: CompressDone): void {
    this.#ended = true;
    setImmediate(done, null, this.#writer.end());
  }
}
