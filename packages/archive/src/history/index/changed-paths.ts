import { transactionBytesMin, typeIn } from '@meerkat/engine';
import { JuteReader, OpCode, utf8 } from '@meerkat/protocol';
import { decodeTransaction, hasUnlistedChanges } from '../../base/transaction.ts';
import type { LogRecord } from '../../source/read-records.ts';

/** Receives the path at `bytes[start, start + length)`, and the number of its record. */
export type PathVisitor = (
  bytes: Uint8Array,
  start: number,
  length: number,
  record: number,
) => void;

/**
 * Visits the paths that a record changes, the frequent ones without allocation. Returns false for a
 * closeSession that does not list them.
 *
 * @throws JuteError
 */
export function visitPaths(body: LogRecord, record: number, visit: PathVisitor): boolean {
  const { bytes, start, end } = body;
  const type = typeIn(bytes, start);
  reader.reset(bytes, start + transactionBytesMin, end);
  if (typesWithPathFirst.has(type)) visitFirst(reader, record, visit);
  else if (type === OpCode.multi && hasOnlyPlainParts()) {
    reader.position = start + transactionBytesMin;
    for (let left = reader.readInt(); left > 0; left--) {
      const isCheck = reader.readInt() === OpCode.check;
      const length = Math.max(0, reader.skipBuffer());
      part.reset(bytes, reader.position - length, reader.position);
      if (!isCheck) visitFirst(part, record, visit);
    }
  } else {
    if (hasUnlistedChanges(bytes.subarray(start, end))) return false;
    for (const change of decodeTransaction(bytes, start, end).changes) {
      const path = utf8(change.path);
      visit(path, 0, path.length, record);
    }
  }
  return true;
}

const reader = new JuteReader();
const part = new JuteReader();

const typesWithPathFirst = new Set<number>([
  OpCode.setData,
  OpCode.create,
  OpCode.create2,
  OpCode.delete,
]);

function visitFirst(from: JuteReader, record: number, visit: PathVisitor): void {
  const length = Math.max(0, from.skipBuffer());
  visit(from.bytes, from.position - length, length, record);
}

/** A multi that has failed, for example, changes nothing. */
function hasOnlyPlainParts(): boolean {
  for (let left = reader.readVectorCount(8); left > 0; left--) {
    const type = reader.readInt();
    if (type !== OpCode.check && !typesWithPathFirst.has(type)) return false;
    reader.skipBuffer();
  }
  return true;
}
