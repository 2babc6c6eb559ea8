/**
 * The transactions of Keeper's writes. Each operation becomes parts of an ordinary multi: a
 * receipt, then the create or the deletions that it causes, if any.
 *
 * ```
 * receipt = check of "/", version 0, [int operation code, int number of its changes, its reply]
 * ```
 *
 * ZooKeeper reads a check, which has no effect, and not the bytes in brackets.
 * The member of the client answers from these alone, so it keeps no state for the request, and the
 * answer is the same when a held write turns up in the history of another leader.
 */
import { type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';

/**
 * Writes a receipt without changes, and returns the argument of `setChangeCount`.
 *
 * @param reply contains the body of the operation's reply in `[start, end)`
 */
export function writeReceipt(
  writer: JuteWriter,
  type: OpCode,
  reply: DataView,
  start: number,
  end: number,
): number {
  writer.writeInt(OpCode.check);
  writer.writeInt(checkBytes + additionBytes + end - start);
  writer.writeString('/');
  writer.writeInt(0);
  writer.writeInt(type);
  const countAt = writer.length;
  writer.writeInt(0);
  writer.writeView(reply, start, end);
  return countAt;
}

/** Sets the number of parts after a receipt that belong to it. */
export function setChangeCount(writer: JuteWriter, receipt: number, count: number): void {
  writer.view.setInt32(receipt, count);
}

/**
 * Replaces the result of a check, if it is a receipt.
 *
 * @param reader positioned after ZooKeeper's fields; it ends with the part
 * @param resultAt offset of the result's MultiHeader, with which `reply` ends
 * @returns the number of following parts that have no result of their own
 */
export function answerReceipt(reader: JuteReader, reply: JuteWriter, resultAt: number): number {
  if (reader.remaining < additionBytes) return 0;
  reply.view.setInt32(resultAt, reader.readInt());
  const changeCount = reader.readInt();
  reply.writeView(reader.view, reader.position, reader.end);
  return changeCount;
}

/** The path "/" and a version. */
const checkBytes = 9;
/** The code and the count. */
const additionBytes = 8;
