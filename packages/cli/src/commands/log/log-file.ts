import { ArchiveError, hidesRecords } from '@meerkat/archive';
import { fileHeaderBytes, LogFileReader, type LogSource, recordHeadBytes } from '@meerkat/engine';
import { printable } from '../../base/terminal/printable.ts';

/** A record of a log. Its bytes are valid until the next one is read. */
export interface RawRecord {
  /** Checksum, length, body and end mark. */
  readonly bytes: Uint8Array;
  readonly body: Uint8Array;
  /** Whether the checksum is correct. */
  readonly isSound: boolean;
}

/**
 * A log that may be damaged. In contrast to a server, this reader continues after a wrong checksum.
 */
export class LogFile {
  readonly path: string;
  readonly header: Buffer;
  readonly #disk: LogSource;

  /** @throws ArchiveError when the file is no log */
  constructor(disk: LogSource, path: string) {
    this.#disk = disk;
    this.path = path;
    this.header = Buffer.from(disk.readRange(path, 0, fileHeaderBytes));
    if (this.header.length < fileHeaderBytes || this.header.toString('latin1', 0, 4) !== 'ZKLG') {
      throw new ArchiveError(`Invalid magic number for ${path}. Pass a transaction log.`);
    }
  }

  /** The first line of Java's output. */
  get title(): string {
    const [dbid, version] = [this.header.readBigInt64BE(8), this.header.readInt32BE(4)];
    return `ZooKeeper Transactional Log File with dbid ${dbid} txnlog format version ${version}`;
  }

  /**
   * Yields all complete records.
   *
   * @throws PartialRecordError when a record lacks its end mark, or records follow after zeros
   */
  *records(): Generator<RawRecord> {
    let reader = new LogFileReader(this.#disk, this.path);
    try {
      for (;;) {
        const isSound = reader.next();
        if (!isSound && reader.ending !== 'mismatch') break;
        const bytes = reader.bytes.subarray(reader.start - recordHeadBytes, reader.end + 1);
        yield { bytes, body: bytes.subarray(recordHeadBytes, -1), isSound };
        if (isSound) continue;
        reader.close();
        const from = { offset: reader.offset + bytes.length, record: reader.record + 1 };
        reader = new LogFileReader(this.#disk, this.path, from);
      }
      if (reader.ending === 'partial') this.#reportPartial(reader.offset);
      if (hidesRecords(this.#disk, this.path, reader)) {
        throw new PartialRecordError(
          `${this.path} is damaged at offset ${reader.offset}, and has later transactions.`,
        );
      }
    } finally {
      reader.close();
    }
  }

  /** As in Java, a record that the end of the file cuts off is no error. */
  #reportPartial(offset: number): void {
    const head = Buffer.from(this.#disk.readRange(this.path, offset, recordHeadBytes));
    const restBytes = this.#disk.sizeBytes(this.path) - offset - recordHeadBytes;
    const message = `Last transaction was partial. It starts at offset ${offset} of ${this.path}.`;
    if (restBytes > 0 && head.readInt32BE(8) < restBytes) throw new PartialRecordError(message);
    process.stderr.write(`${printable(message)}\n`);
  }
}

/** A log cannot be read beyond a record, whose length or end is wrong. */
export class PartialRecordError extends ArchiveError {}

/** Returns the last line of Java's output. */
export function endLine(count: number): string {
  return `EOF reached after ${count} txns.`;
}
