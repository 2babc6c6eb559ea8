import type { JuteReader } from './jute/jute-reader.ts';
import type { OpCode } from './opcodes.ts';
import { readRaiseHeader } from './records/generated.ts';

/**
 * The type of Meerkat's `raise` in a MultiHeader. A `RaiseHeader` and the record of a create or a
 * setData follow. The operation runs as usual, but the parent's create counter or the znode's
 * version becomes at least the header's minimum. The transaction is that of the plain operation, so
 * Java members apply it.
 *
 * As a request of its own, it would let a client take a low number between a create and its raise.
 * A Java follower would not forward it, and a Java leader would not answer it.
 *
 * It is no `OpCode`, because neither requests nor transactions have this type.
 */
export const raiseType = 0x4d01;

/** The child that Meerkat's tools create and delete in one transaction, to advance a counter. */
export const temporaryChildName = '.meerkat-raise';

/**
 * Returns the code of an operation in a multi, and skips its `RaiseHeader` if it has one.
 *
 * @param reader positioned after the MultiHeader
 * @param type the type in the MultiHeader
 */
export function skipRaiseHeader(reader: JuteReader, type: number): OpCode {
  return (type === raiseType ? readRaiseHeader(reader).type : type) as OpCode;
}
