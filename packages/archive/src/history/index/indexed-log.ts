import { LogFileReader, type LogSource } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../../base/archive-error.ts';
import { archiveLimits } from '../../base/limits.ts';
import { memoryFile } from '../../base/memory-file.ts';
import { decodeTransaction, type Transaction } from '../../base/transaction.ts';
import type { SourceLog } from '../../source/source.ts';
import { IndexFile } from './index-file.ts';
import { type IndexFolder, unlessUnusable } from './index-folder.ts';
import type { PathSelection } from './path-selection.ts';
import { type LogLayout, recordsPerOffset, type ScannedLog, scanLog } from './scan-log.ts';

/** File offsets: of a record, and behind it or a later one. */
type Range = readonly [start: number, end: number];

/** Finds and reads the records of one log by path. Scans the log unless it has a valid index. */
export class IndexedLog {
  readonly #log: SourceLog;
  readonly #file: LogSource;
  readonly #folder: IndexFolder | undefined;
  #index: IndexFile | ScannedLog;
  /** The records between two offsets of the layout that were read last, by zxid. */
  #bodies = new Map<number, Uint8Array>();
  /** The same for records that are too large to keep together: only their places. */
  #places = new Map<number, Range>();

  /** @param folder absent for a log that is still written */
  constructor(log: SourceLog, file: LogSource, folder: IndexFolder | undefined) {
    this.#log = log;
    this.#file = file;
    this.#folder = folder;
    this.#index = folder?.load(log, file) ?? this.#scan();
  }

  get layout(): LogLayout {
    return this.#index.layout;
  }

  /** The reason why the log cannot be read beyond its layout. */
  get damage(): ArchiveError | null {
    return this.#index instanceof IndexFile ? null : this.#index.damage;
  }

  /** Returns the numbers of the records that name selected paths, in any order. */
  find(selection: PathSelection): Set<number> {
    const index = this.#index;
    if (!(index instanceof IndexFile)) return select(index.recordsByPath, selection);
    const records = unlessUnusable(() => select(index.entries(selection), selection));
    if (records !== undefined) return records;
    this.#index = this.#scan();
    return this.find(selection);
  }

  /** @throws ArchiveError when the record is damaged, or no longer there */
  read(record: number, zxid: number): Transaction {
    if (!this.#bodies.has(zxid)) this.#bodies = this.#read(this.#rangeOf(record, zxid));
    const body = this.#bodies.get(zxid);
    if (body !== undefined) return decodeTransaction(body, 0, body.length);
    throw new ArchiveError(
      `Cannot read ${formatZxid(zxid)} in ${this.#log.path}: the file is damaged or has just ` +
        'been truncated. Try again, or use a backup or the files of another member.',
    );
  }

  /** Returns the part of the file to read for a record: with its neighbours, if they are small. */
  #rangeOf(record: number, zxid: number): Range {
    const at = Math.floor(record / recordsPerOffset);
    const [start = 0, end = start] = this.layout.offsets.slice(at, at + 2);
    if (end - start <= archiveLimits.neighbourBytesMax) return [start, end];
    if (!this.#places.has(zxid)) this.#places = this.#locate([start, end]);
    return this.#places.get(zxid) ?? [start, start];
  }

  #locate([start, end]: Range): Map<number, Range> {
    const reader = new LogFileReader(this.#file, this.#log.path, { offset: start, record: 1 });
    const places = new Map<number, Range>();
    try {
      for (let hasNext = reader.next(false); hasNext && reader.offset < end; ) {
        const { zxid, offset } = reader;
        hasNext = reader.next(false);
        if (!places.has(zxid)) places.set(zxid, [offset, reader.offset]);
      }
    } finally {
      reader.close();
    }
    return places;
  }

  #read([start, end]: Range): Map<number, Uint8Array> {
    const bytes = this.#file.readRange(this.#log.path, start, end - start);
    const reader = new LogFileReader(memoryFile(bytes), this.#log.path, { offset: 0, record: 1 });
    const bodies = new Map<number, Uint8Array>();
    while (reader.next()) {
      if (bodies.has(reader.zxid)) continue;
      bodies.set(reader.zxid, reader.bytes.slice(reader.start, reader.end));
    }
    return bodies;
  }

  #scan(): ScannedLog {
    const scanned = scanLog(this.#log, this.#file);
    this.#folder?.save(this.#log, this.#file, scanned);
    return scanned;
  }
}

function select(
  entries: Iterable<readonly [string, readonly number[]]>,
  selection: PathSelection,
): Set<number> {
  const selected = new Set<number>();
  for (const [path, records] of entries) {
    if (selection.has(path)) for (const record of records) selected.add(record);
  }
  return selected;
}
