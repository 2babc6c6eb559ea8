import { ftruncateSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../support/paths.ts';

/** A temporary file for a parser that takes a path. It stays open until the process ends. */
export class InputFile {
  readonly path: string;
  readonly #descriptor: number;

  constructor(name: string, directory = temporaryDirectory('fuzz')) {
    this.path = join(directory, name);
    this.#descriptor = openSync(this.path, 'w', 0o600);
  }

  /** Replaces the content and returns the path. In place, since ext4 flushes a rewritten file. */
  write(bytes: Uint8Array): string {
    writeSync(this.#descriptor, bytes, 0, bytes.length, 0);
    ftruncateSync(this.#descriptor, bytes.length);
    return this.path;
  }
}
