/**
 * The tag by which the multis of one change by Meerkat's tools name each other.
 *
 * ```
 * int marker, int length of the rest, long zxid, string kind, string message
 * ```
 *
 * In a request, the tag follows the record and the expectations. The leader copies the tag behind
 * the record of the first write, inside that part of the transaction. ZooKeeper reads neither
 * place, and its followers log the parts of a multi unchanged.
 */
import { JuteError } from './jute/jute-error.ts';
import type { JuteReader } from './jute/jute-reader.ts';
import type { JuteWriter } from './jute/jute-writer.ts';
import { utf8Bytes } from './jute/utf8.ts';

/** The tools that write changes. */
export const changeKinds = ['delete', 'copy', 'move', 'import', 'undo'] as const;

/** What the author of a change says about it. */
export interface ChangeLabel {
  readonly kind: (typeof changeKinds)[number];
  /** Empty if the author has given none. */
  readonly message: string;
}

/** The label of a change, and its identity. */
export interface ChangeTag extends ChangeLabel {
  /** The first transaction of the change. The request of that transaction has 0. */
  readonly firstZxid: number;
}

/** The length of a message. It is one line of the history, and each multi repeats it. */
export const changeMessageLengthMax = 200;

/** Returns the size of a tag in a request. */
export function changeTagBytes({ kind, message }: ChangeLabel): number {
  return headBytes + 16 + kind.length + utf8Bytes(message);
}

/** Appends a tag to a request. */
export function writeChangeTag(writer: JuteWriter, tag: ChangeTag): void {
  writer.writeInt(marker);
  writer.writeInt(changeTagBytes(tag) - headBytes);
  writer.writeLongFromDouble(tag.firstZxid);
  writer.writeString(tag.kind);
  writer.writeString(tag.message);
}

/** Returns the size of the tag at an offset; 0 if there is none, or if it is too long. */
export function changeTagBytesAt({ view, end }: JuteReader, at: number): number {
  if (at + headBytes > end || view.getInt32(at) !== marker) return 0;
  const bytes = headBytes + view.getUint32(at + 4);
  return bytes <= tagBytesMax && at + bytes <= end ? bytes : 0;
}

/**
 * Reads the tag at the position of a reader. Any client can send one, and the leader does not look
 * inside. So a malformed tag counts as none, and the log stays readable.
 *
 * @param zxid that of the transaction
 */
export function readChangeTag(reader: JuteReader, zxid: number): ChangeTag | undefined {
  if (changeTagBytesAt(reader, reader.position) === 0) return undefined;
  reader.position += headBytes;
  try {
    const firstZxid = reader.readSafeLong() || zxid;
    const [name, message] = [reader.readString(), reader.readString()];
    const kind = changeKinds.find((each) => each === name);
    return kind && firstZxid > 0 && firstZxid <= zxid ? { firstZxid, kind, message } : undefined;
  } catch (error) {
    if (error instanceof JuteError) return undefined;
    throw error;
  }
}

/** `MKT1` */
const marker = 0x4d4b5431;
/** The marker and the length. */
const headBytes = 8;
/** Has room for the longest message in any script. */
const tagBytesMax = 1024;
