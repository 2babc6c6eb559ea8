/**
 * The index of a log as a file. A query reads the head, and the blocks that can have its paths.
 *
 * ```
 * file  = "MKI1", int length of head, int Adler-32 of head, head, block*
 * head  = runs, offsets, last offset, bare closes, fingerprint of the log,
 *         for each block: first path, length, Adler-32
 * block = for each path, sorted: path, numbers of its records
 * ```
 *
 * Other numbers are varints, and paths are front-coded.
 */
import { adler32, type LogSource } from '@meerkat/engine';
import { JuteError, JuteReader, JuteWriter } from '@meerkat/protocol';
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
  readonly #disk: LogSource;
  readonly #path: string;
  readonly #fileBytes: number;
  readonly #blocks: readonly Block[];

  constructor(disk: LogSource, path: string) {
    this.#disk = disk;
    this.#path = path;
    this.#fileBytes = disk.sizeBytes(path);
    const prefix = new JuteReader(disk.readRange(path, 0, prefixBytes));
    if (prefix.readInt() !== magic) throw new JuteError('The index has another format');
    const headBytes = prefix.readInt() >>> 0;
    const checksum = prefix.readInt() >>> 0;
    const head = this.#read({ start: prefixBytes, length: headBytes, checksum });
    this.layout = readLayout(head);
    this.fingerprint = readVarint(head);
    let previous: Block = { firstPath: '', start: prefixBytes, length: headBytes, checksum };
    this.#blocks = readList(head, () => {
      previous = {
        firstPath: readFrontCoded(head, previous.firstPath),
        start: previous.start + previous.length,
        length: readVarint(head),
        checksum: readVarint(head),
      };
      return previous;
    });
  }

  /** Yields the paths and record numbers of all blocks that can contain selected paths. */
  *entries(selection: PathSelection): Generator<[string, number[]]> {
    const blocks = selection.ranges().flatMap(([first, last]) => {
      return this.#blocks.slice(Math.max(0, this.#blockOf(first)), this.#blockOf(last) + 1);
    });
    for (const block of new Set(blocks)) {
      const reader = this.#read(block);
      for (let path = block.firstPath; reader.remaining > 0; ) {
        path = readFrontCoded(reader, path);
        yield [path, readAscending(reader)];
      }
    }
  }

  #blockOf(path: string): number {
    return this.#blocks.findLastIndex(({ firstPath }) => firstPath <= path);
  }

  #read({ start, length, checksum }: Omit<Block, 'firstPath'>): JuteReader {
    if (start + length > this.#fileBytes) throw new JuteError('The index is incomplete');
    const bytes = this.#disk.readRange(this.#path, start, length);
    if (adler32(bytes, 0, bytes.length) === checksum) return new JuteReader(bytes);
    throw new JuteError('The index has a wrong checksum');
  }
}

/** Returns the content of an index file. */
export function encodeIndex(
  { layout, recordsByPath }: ScannedLog,
  fingerprint: number,
): Uint8Array {
  const body = new JuteWriter();
  const blocks = writeBlocks(body, recordsByPath);
  const head = new JuteWriter();
  writeLayout(head, layout);
  writeVarint(head, fingerprint);
  writeVarint(head, blocks.length);
  for (const [at, { firstPath, start }] of blocks.entries()) {
    const end = blocks[at + 1]?.start ?? body.length;
    writeFrontCoded(head, firstPath, blocks[at - 1]?.firstPath ?? '');
    writeVarint(head, end - start);
    writeVarint(head, adler32(body.bytes, start, end));
  }
  const file = new JuteWriter(prefixBytes + head.length + body.length);
  for (const int of [magic, head.length, adler32(head.bytes, 0, head.length) | 0])
    file.writeInt(int);
  for (const part of [head, body]) file.writeBytes(part.bytes, 0, part.length);
  return file.written();
}

interface Block {
  readonly firstPath: string;
  readonly start: number;
  readonly length: number;
  readonly checksum: number;
}

/** "MKI1". */
const magic = 0x4d4b4931;
const prefixBytes = 12;
/** A block ends with the path that makes it reach this size. */
const blockBytes = 4096;

function writeBlocks(writer: JuteWriter, recordsByPath: ScannedLog['recordsByPath']) {
  const blocks: Pick<Block, 'firstPath' | 'start'>[] = [];
  let previous = '';
  for (const path of [...recordsByPath.keys()].sort()) {
    const block = blocks.at(-1);
    if (block === undefined || writer.length - block.start >= blockBytes) {
      blocks.push({ firstPath: path, start: writer.length });
      previous = path;
    }
    writeFrontCoded(writer, path, previous);
    writeAscending(writer, recordsByPath.get(path) ?? []);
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
