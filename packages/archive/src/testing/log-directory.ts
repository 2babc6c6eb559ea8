import { adler32, type ReadableFile } from '@meerkat/engine';
import { JuteWriter, OpCode, utf8, writeSetDataTxn } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import { folderSource } from '../source/folder-source.ts';
import type { Source } from '../source/source.ts';

/** A data directory in memory, for logs of setData transactions and their indexes. */
export class LogDirectory {
  readonly files = new Map<string, Uint8Array>();
  /** The files that were read from their start. */
  readonly scanned: string[] = [];
  readonly source: Source = folderSource(this, { snapshots: folder, logs: folder });

  /** Writes a log, and returns its path. */
  addLog(writes: readonly Write[]): string {
    const path = `${folder}/log.${writes[0]?.[0].toString(16)}`;
    this.files.set(path, encodeLog(writes));
    return path;
  }

  list(directory: string): string[] {
    const paths = [...this.files.keys()].filter((path) => path.startsWith(`${directory}/`));
    return paths.map((path) => path.slice(directory.length + 1)).sort();
  }

  sizeBytes(path: string): number {
    return this.files.get(path)?.length ?? -1;
  }

  modifiedMs(): number {
    return 0;
  }

  readRange(path: string, start: number, length: number): Uint8Array {
    return this.bytesOf(path).subarray(start, start + length);
  }

  openForReading(path: string): ReadableFile {
    this.scanned.push(path);
    return memoryFile(this.bytesOf(path)).openForReading(path, 'none');
  }

  freeBytes(): number {
    return Infinity;
  }

  makeDirectory(): void {}

  replaceSmallFile(path: string, bytes: Uint8Array): void {
    this.files.set(path, bytes);
  }

  remove(path: string): void {
    this.files.delete(path);
  }

  bytesOf(path: string): Uint8Array {
    return this.files.get(path) ?? new Uint8Array();
  }
}

/** A setData. Its data defaults to its zxid. */
export type Write = readonly [zxid: number, path: string, data?: string];

const folder = 'data/version-2';

function encodeLog(writes: readonly Write[]): Uint8Array {
  const log = new JuteWriter();
  log.writeBytes(utf8('ZKLG'.padEnd(16, '\0')), 0, 16);
  const body = new JuteWriter();
  for (const [zxid, path, data = String(zxid)] of writes) {
    body.clear().writeLong(0, 1);
    body.writeInt(0);
    body.writeLongFromDouble(zxid);
    body.writeLongFromDouble(zxid);
    body.writeInt(OpCode.setData);
    writeSetDataTxn(body, { path, data: utf8(data), version: 1 });
    log.writeLong(0, adler32(body.bytes, 0, body.length) | 0);
    log.writeBuffer(body.written());
    log.writeByte(0x42);
  }
  return log.written();
}
