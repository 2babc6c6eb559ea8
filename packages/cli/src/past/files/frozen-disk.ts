import { type DataFile, LogFileReader } from '@meerkat/engine';
import { NodeDisk } from '@meerkat/server';

/** A disk for rehearsing a recovery: its repairs have no effect, and no file appears or changes. */
export class FrozenDisk extends NodeDisk {
  readonly #listings = new Map<string, readonly string[]>();
  readonly #smallFiles = new Map<string, Uint8Array | null>();
  #growing: { readonly path: string; readonly sizeBytes: number } | undefined;

  /**
   * Hides the transactions that a running server appends to a log from now on. A recovery would
   * take them for data behind the end. A log with a record that stays unreadable is left as it is.
   */
  freezeEnd({ path }: DataFile): void {
    const { offset, ending, endsInRecord } = readToEnd(path);
    const isWhole = (ending === 'clean' && !endsInRecord) || ending === 'empty';
    const isGrowing = isWhole || readToEnd(path).offset > offset;
    if (isGrowing) this.#growing = { path, sizeBytes: offset };
  }

  override list(directory: string): readonly string[] {
    const names = this.#listings.get(directory) ?? super.list(directory);
    this.#listings.set(directory, names);
    return names;
  }

  override readSmallFile(path: string): Uint8Array | null {
    if (!this.#smallFiles.has(path)) this.#smallFiles.set(path, super.readSmallFile(path));
    return this.#smallFiles.get(path) ?? null;
  }

  override sizeBytes(path: string): number {
    return path === this.#growing?.path ? this.#growing.sizeBytes : super.sizeBytes(path);
  }

  override makeDirectory(): void {}
  override replaceSmallFile(): void {}
  override remove(): void {}
  override removeDirectory(): void {}
  override rename(): void {}
  override truncate(): void {}
  override syncFile(): void {}
}

function readToEnd(path: string): LogFileReader {
  const reader = new LogFileReader(new NodeDisk(), path);
  try {
    while (reader.next());
    return reader;
  } finally {
    reader.close();
  }
}
