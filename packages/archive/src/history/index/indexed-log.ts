import { LogFileReader, type LogSource } from '@meerkat/engine';
import { assert, formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../../base/archive-error.ts';
import { archiveLimits } from '../../base/limits.ts';
import { memoryFile } from '../../base/memory-file.ts';
import { encodeRoot, isEncodedInSubtree } from '../../base/paths.ts';
import { isPauseDue, pause } from '../../base/pauses.ts';
import { decodeTransaction, pathAt, type Transaction } from '../../base/transaction.ts';
import type { SourceLog } from '../../source/source.ts';
import type { PathVisitor } from './changed-paths.ts';
import type { IndexFile } from './index-file.ts';
import { type IndexFolder, unlessUnusable } from './index-folder.ts';
import type { PathSelection } from './path-selection.ts';
import { type LogLayout, recordsPerOffset, type ScannedLog, scanLog } from './scan-log.ts';

/** File offsets: of a record, and behind it or a later one. */
type Range = readonly [start: number, end: number];

/** Finds and reads the records of one log by path. Without a valid index, it scans the log. */
export class IndexedLog {
  readonly #log: SourceLog;
  readonly #file: LogSource;
  /** Until the first scan. */
  #folder: IndexFolder | undefined;
  #index: IndexFile | undefined;
  /** The first scan. Records that are appended later are not part of the search. */
  #scanned: ScannedLog | undefined;
  /** The records between two offsets of the layout that were read last, by zxid. */
  #bodies = new Map<number, Uint8Array>();
  /** The same for records that are too large to keep together: only their places. */
  #places = new Map<number, Range>();

  /** @param folder absent for a log that is still written */
  constructor(log: SourceLog, file: LogSource, folder: IndexFolder | undefined) {
    this.#log = log;
    this.#file = file;
    this.#folder = folder;
    this.#index = folder?.load(log, file);
  }

  /** Is known after `find`. */
  get layout(): LogLayout {
    const known = this.#scanned ?? this.#index;
    assert(known !== undefined, 'a log is searched before it is read');
    return known.layout;
  }

  /** The reason why the log cannot be read beyond its layout. */
  get damage(): ArchiveError | null {
    return this.#scanned?.damage ?? null;
  }

  /** Returns the ascending numbers of the records that name selected paths, or are bare closes. */
  async find(selection: PathSelection): Promise<Uint32Array> {
    const records = (await this.#lookUp(selection)) ?? (await this.#scan(selection));
    const all = Uint32Array.from(records.concat(this.layout.bareCloses)).sort();
    return all.filter((record, at) => record !== all[at - 1]);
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
      for (let hasNext = reader.next(false); hasNext && reader.offset < end;) {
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

  /** Returns undefined without an index, or if that turns out to be damaged. */
  async #lookUp(selection: PathSelection): Promise<number[] | undefined> {
    const entries = this.#index?.entries(selection);
    if (entries === undefined) return undefined;
    const selected: number[] = [];
    for (;;) {
      const entry = unlessUnusable(() => entries.next());
      if (entry === undefined) return undefined;
      if (entry.done) return selected;
      const [path, records] = entry.value;
      if (!selection.has(path)) continue;
      for (const record of records) if (record !== selected.at(-1)) selected.push(record);
      if (isPauseDue()) await pause();
    }
  }

  async #scan(selection: PathSelection): Promise<number[]> {
    const [log, file, folder] = [this.#log, this.#file, this.#folder];
    const root = encodeRoot(selection.root);
    const selected: number[] = [];
    const visit: PathVisitor = (bytes, start, length, record) => {
      if (record === selected.at(-1) || !isEncodedInSubtree(bytes, start, length, root)) return;
      if (selection.has(pathAt(bytes, start, length))) selected.push(record);
    };
    const scanned = await (folder?.scan(log, file, visit) ?? scanLog(log, file, visit));
    this.#scanned ??= scanned;
    this.#index = folder?.load(log, file);
    this.#folder = undefined;
    return selected;
  }
}
