/**
 * The index of a log as a file. A query reads the head, and the blocks that can have its paths.
 *
 * ```
 * file  = "MKI2", int length of head, int Adler-32 of head, head, block*
 * head  = runs, offsets, last offset, bare closes, fingerprint of the log,
 *         long earliest time, long latest time, part*
 * part  = for each block: first path, length, Adler-32
 * block = for each path, sorted: path, numbers of its records
 * ```
 *
 * Each part has the paths of a stretch of the log, so that they are sorted in bounded memory.
 * "MKI1" has no times, and exactly one part, without a number of parts before it.
 * Other numbers are varints, and paths are front-coded.
 */
import { adler32, type LogSource } from '@meerkat/engine';
import { JuteError, JuteReader, JuteWriter, PathMap } from '@meerkat/protocol';
import { archiveLimits } from '../../base/limits.ts';
import { pathAt } from '../../base/transaction.ts';
import type { LogTimes } from '../../source/source.ts';
import type { PathVisitor } from './changed-paths.ts';
import type { PathSelection } from './path-selection.ts';
import type { LogLayout, ScannedLog } from './scan-log.ts';
import {
  readAscending,
  readFrontCoded,
  readList,
  readVarint,
  writeAscending,
  writeFrontCoded,
  writeVarint,
} from './varints.ts';

/** Reads an index file. Constructor and methods throw JuteError when it is damaged. */
export class IndexFile {
  readonly layout: LogLayout;
  readonly fingerprint: number;
  /** Undefined in the first format. */
  readonly times: LogTimes | undefined;
  readonly #disk: LogSource;
  readonly #path: string;
  readonly #fileBytes: number;
  readonly #parts: readonly (readonly Block[])[];

  constructor(disk: LogSource, path: string) {
    this.#disk = disk;
    this.#path = path;
    this.#fileBytes = disk.sizeBytes(path);
    const prefix = new JuteReader(disk.readRange(path, 0, prefixBytes));
    const format = prefix.readInt();
    if (format !== magic && format !== firstMagic)
      throw new JuteError('The index has another format');
    const headBytes = prefix.readInt() >>> 0;
    const checksum = prefix.readInt() >>> 0;
    const head = this.#read({ start: prefixBytes, length: headBytes, checksum });
    this.layout = readLayout(head);
    this.fingerprint = readVarint(head);
    let start = prefixBytes + headBytes;
    const readPart = (): Block[] => {
      let firstPath = '';
      return readList(head, () => {
        firstPath = readFrontCoded(head, firstPath);
        const block = { firstPath, start, length: readVarint(head), checksum: readVarint(head) };
        start += block.length;
        return block;
      });
    };
    this.times =
      format === firstMagic
        ? undefined
        : { earliestMs: head.readLongAsDouble(), latestMs: head.readLongAsDouble() };
    this.#parts = format === firstMagic ? [readPart()] : readList(head, readPart);
  }

  /**
   * Yields the paths and record numbers of all blocks that can contain selected paths. A path comes
   * once for each part that has it.
   */
  *entries(selection: PathSelection): Generator<[string, number[]]> {
    const ranges = selection.ranges();
    for (const blocks of this.#parts) {
      const wanted = ranges.flatMap(([first, last]) =>
        blocks.slice(Math.max(0, countThrough(blocks, first) - 1), countThrough(blocks, last)),
      );
      for (const block of new Set(wanted)) {
        const reader = this.#read(block);
        for (let path = block.firstPath; reader.remaining > 0;) {
          path = readFrontCoded(reader, path);
          yield [path, readAscending(reader)];
        }
      }
    }
  }

  #read({ start, length, checksum }: Omit<Block, 'firstPath'>): JuteReader {
    if (start + length > this.#fileBytes) throw new JuteError('The index is incomplete');
    const bytes = this.#disk.readRange(this.#path, start, length);
    if (adler32(bytes, 0, bytes.length) === checksum) return new JuteReader(bytes);
    throw new JuteError('The index has a wrong checksum');
  }
}

/** Builds the content of an index file from the paths of a scan. */
export class IndexBuilder {
  readonly #partBytesMax: number;
  /** The present part. Most paths have a single record. */
  readonly #records = new PathMap<number | number[]>();
  #partBytes = 0;
  #partCount = 0;
  /** The finished parts: their entries in the head, and their blocks. */
  readonly #directory = new JuteWriter();
  readonly #body = new JuteWriter();

  constructor(partBytesMax: number = archiveLimits.indexPartBytesMax) {
    this.#partBytesMax = partBytesMax;
  }

  /** Takes the paths in the order of their records. */
  readonly add: PathVisitor = (bytes, start, length, record) => {
    if (this.#isTooLarge) return;
    const path = pathAt(bytes, start, length);
    const known = this.#records.get(path);
    if (typeof known === 'object') known.push(record);
    else this.#records.set(path, known === undefined ? record : [known, record]);
    this.#partBytes += typeof known === 'object' ? numberBytes : entryBytes + length;
    if (this.#partBytes >= this.#partBytesMax) this.#endPart();
  };

  /** Returns null if the index would be too large. */
  finish({ layout, times }: ScannedLog, fingerprint: number): Uint8Array | null {
    this.#endPart();
    if (this.#isTooLarge) return null;
    const head = new JuteWriter();
    writeLayout(head, layout);
    writeVarint(head, fingerprint);
    for (const timeMs of [times.earliestMs, times.latestMs])
      head.writeLongFromDouble(Number.isFinite(timeMs) ? timeMs : 0);
    writeVarint(head, this.#partCount);
    head.writeBytes(this.#directory.bytes, 0, this.#directory.length);
    const file = new JuteWriter(prefixBytes + head.length + this.#body.length);
    for (const int of [magic, head.length, adler32(head.bytes, 0, head.length) | 0])
      file.writeInt(int);
    for (const each of [head, this.#body]) file.writeBytes(each.bytes, 0, each.length);
    return file.written();
  }

  get #isTooLarge(): boolean {
    return this.#body.length + this.#directory.length > archiveLimits.indexBytesMax;
  }

  #endPart(): void {
    const [body, directory] = [this.#body, this.#directory];
    const blocks = writeBlocks(body, this.#records);
    writeVarint(directory, blocks.length);
    for (const [at, { firstPath, start }] of blocks.entries()) {
      const end = blocks[at + 1]?.start ?? body.length;
      writeFrontCoded(directory, firstPath, blocks[at - 1]?.firstPath ?? '');
      writeVarint(directory, end - start);
      writeVarint(directory, adler32(body.bytes, start, end));
    }
    this.#records.clear();
    this.#partBytes = 0;
    this.#partCount++;
  }
}

/** Estimated memory of an entry of a part without its path, and of a further record in it. */
const entryBytes = 80;
const numberBytes = 12;

/** Returns the number of blocks that begin with a path up to `path`. */
function countThrough(blocks: readonly Block[], path: string): number {
  let [low, high] = [0, blocks.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((blocks[middle] as Block).firstPath <= path) low = middle + 1;
    else high = middle;
  }
  return low;
}

interface Block {
  readonly firstPath: string;
  readonly start: number;
  readonly length: number;
  readonly checksum: number;
}

/** "MKI2" and "MKI1". */
const magic = 0x4d4b4932;
const firstMagic = 0x4d4b4931;
const prefixBytes = 12;
/** A block ends with the path that makes it reach this size. */
const blockBytes = 4096;

function writeBlocks(writer: JuteWriter, recordsByPath: ReadonlyMap<string, number | number[]>) {
  const blocks: Pick<Block, 'firstPath' | 'start'>[] = [];
  let previous = '';
  for (const path of [...recordsByPath.keys()].sort()) {
    const block = blocks.at(-1);
    if (block === undefined || writer.length - block.start >= blockBytes) {
      blocks.push({ firstPath: path, start: writer.length });
      previous = path;
    }
    writeFrontCoded(writer, path, previous);
    const records = recordsByPath.get(path) ?? [];
    writeAscending(writer, typeof records === 'number' ? [records] : records);
    previous = path;
  }
  return blocks;
}

function writeLayout(writer: JuteWriter, layout: LogLayout): void {
  writeVarint(writer, layout.runs.length);
  for (const { firstRecord, firstZxid, lastZxid } of layout.runs) {
    for (const value of [firstRecord, firstZxid, lastZxid]) writeVarint(writer, value);
  }
  writeAscending(writer, layout.offsets);
  writeVarint(writer, layout.lastOffset);
  writeAscending(writer, layout.bareCloses);
}

function readLayout(reader: JuteReader): LogLayout {
  return {
    runs: readList(reader, () => ({
      firstRecord: readVarint(reader),
      firstZxid: readVarint(reader),
      lastZxid: readVarint(reader),
    })),
    offsets: readAscending(reader),
    lastOffset: readVarint(reader),
    bareCloses: readAscending(reader),
  };
}
