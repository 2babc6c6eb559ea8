import {
  JuteError,
  type JuteReader,
  OpCode,
  skipKeeperFields,
  skipRaiseHeader,
} from '@meerkat/protocol';
import { skipAclVector } from '../../access/acl-wire.ts';
import { keeperLimits } from '../../base/limits.ts';
import { findZnode, readPath } from '../../transactions/request-path.ts';
import { noNode, type Tree } from '../../tree/tree.ts';

/**
 * Returns the number of operations in a multi or multiRead, up to the first malformed one. Decodes
 * no path, so it takes a small part of the time that the operations will take.
 *
 * @param reader positioned at the record, before and after the call
 * @param tree if given, a recursive removal counts as the deletions that it would be in this tree
 */
export function multiLength(reader: JuteReader, tree: Tree | null = null): number {
  const start = reader.position;
  let count = 0;
  try {
    for (;;) {
      const named = reader.readInt();
      if (reader.readBoolean()) break;
      reader.readInt();
      const type = skipRaiseHeader(reader, named);
      const length = type === OpCode.removeRecursive ? removalLength(reader, tree) : 1;
      skipOperation(reader, type);
      count += length;
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
  }
  reader.position = start;
  return count;
}

/** Like `multiLength`, for one recursive removal. */
export function removalLength(reader: JuteReader, tree: Tree | null): number {
  if (tree === null) return 1;
  const record = reader.position;
  try {
    const { start, end } = readPath(reader);
    const limit = Math.min(reader.readInt() >>> 0, keeperLimits.removedZnodesMax);
    const node = findZnode(tree, reader.bytes, start, end);
    return node === noNode ? 1 : 1 + Math.min(limit, tree.znodes.allChildrenCount(node));
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return 1;
  } finally {
    reader.position = record;
  }
}

function skipOperation(reader: JuteReader, type: OpCode): void {
  reader.skipBuffer();
  if (skipKeeperFields(reader, type)) return;
  const isList = type === OpCode.getChildren || type === OpCode.getChildren2;
  if (isList || type === OpCode.getData || type === OpCode.exists) {
    reader.readBoolean();
    return;
  }
  if (type !== OpCode.delete && type !== OpCode.check) {
    reader.skipBuffer();
    if (type !== OpCode.setData) skipAclVector(reader);
  }
  // The version, or the flags of a create.
  reader.readInt();
  if (type === OpCode.createTTL) reader.readLongAsDouble();
}
