import type { ZnodeChange } from '@meerkat/api';
import { hasPathList, type TransactionCode, unknownTransaction } from '@meerkat/engine';
import { formatLong, JuteReader, OpCode, readSetACLTxn } from '@meerkat/protocol';
import { bufferOf, readText } from '../base/read-text.ts';

/** A transaction of the log. */
export interface Transaction {
  readonly zxid: number;
  /** Time on the leader, ms since 1970. */
  readonly timeMs: number;
  /** The session id, in hexadecimal. */
  readonly session: string;
  readonly cxid: number;
  readonly type: TransactionCode;
  /** None if the request has failed. */
  readonly changes: readonly LoggedChange[];
}

/** A change, with the data of a create or a set. */
export interface LoggedChange extends Readonly<ZnodeChange> {
  readonly data?: Uint8Array | null;
}

/**
 * Decodes the body of a log record.
 *
 * @throws JuteError
 */
export function decodeTransaction(bytes: Uint8Array, start: number, end: number): Transaction {
  const reader = new JuteReader(bufferOf(bytes), start, end);
  const session = formatLong(reader.readInt(), reader.readInt());
  const cxid = reader.readInt();
  const zxid = reader.readSafeLong();
  const timeMs = reader.readSafeLong();
  const type = reader.readInt() as TransactionCode;
  return { zxid, timeMs, session, cxid, type, changes: changesOf(type, reader) };
}

function changesOf(type: TransactionCode, reader: JuteReader): LoggedChange[] {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return [{ type: 'create', path: readText(reader), version: 0, data: reader.readBuffer() }];
    case OpCode.setData:
    case OpCode.reconfig:
      return [
        {
          type: 'set',
          path: readText(reader),
          data: reader.readBuffer(),
          version: reader.readInt(),
        },
      ];
    case OpCode.setACL: {
      const { path, version } = readSetACLTxn(reader);
      return [{ type: 'setAcl', path, version }];
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
      return [deletion(reader)];
    case OpCode.closeSession:
      if (!hasPathList(reader)) return [];
      return Array.from({ length: reader.readVectorCount(4) }, () => deletion(reader));
    case OpCode.multi:
      return changesOfMulti(reader);
    case OpCode.check:
    case OpCode.createSession:
    case OpCode.error:
      return [];
    default:
      throw unknownTransaction(type);
  }
}

function deletion(reader: JuteReader): LoggedChange {
  return { type: 'delete', path: readText(reader), version: null };
}

/** Java keeps the operations before an error in the record, but they have no effect. */
function changesOfMulti(reader: JuteReader): LoggedChange[] {
  const changes: LoggedChange[] = [];
  const part = new JuteReader();
  for (let left = reader.readVectorCount(8); left > 0; left--) {
    const type = reader.readInt() as TransactionCode;
    if (type === OpCode.error) return [];
    const length = Math.max(0, reader.skipBuffer());
    part.reset(reader.bytes, reader.position - length, reader.position);
    changes.push(...changesOf(type, part));
  }
  return changes;
}
