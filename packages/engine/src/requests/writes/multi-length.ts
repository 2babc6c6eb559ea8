import { JuteError, type JuteReader, OpCode, skipRaiseHeader } from '@meerkat/protocol';
import { skipAclVector } from '../../access/acl-wire.ts';

/**
 * Returns the number of operations in a multi or multiRead, up to the first malformed one. Decodes
 * no path, so it takes a small part of the time that the operations will take.
 *
 * @param reader positioned at the record, before and after the call
 */
export function multiLength(reader: JuteReader): number {
  const start = reader.position;
  let count = 0;
  try {
    while (skipOperation(reader)) count++;
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
  }
  reader.position = start;
  return count;
}

/** Returns false at the end of the list. */
function skipOperation(reader: JuteReader): boolean {
  const named = reader.readInt();
  if (reader.readBoolean()) return false;
  reader.readInt();
  const type = skipRaiseHeader(reader, named);
  reader.skipBuffer();
  if (type === OpCode.getData || type === OpCode.getChildren) {
    reader.readBoolean();
    return true;
  }
  if (type !== OpCode.delete && type !== OpCode.check) {
    reader.skipBuffer();
    if (type !== OpCode.setData) skipAclVector(reader);
  }
  // The version, or the flags of a create.
  reader.readInt();
  if (type === OpCode.createTTL) reader.readLongAsDouble();
  return true;
}
