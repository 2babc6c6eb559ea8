/**
 * A write of Keeper outside a multi travels as a multi of one operation. So members exchange no new
 * kind of request, and a leader that does not know the operation, ZooKeeper's too, fails it like
 * any multi that does not decode. For an unknown request it would drop the learner, or not answer.
 */
import {
  ErrorCode,
  isKeeperWrite,
  JuteReader,
  JuteWriter,
  OpCode,
  writeMultiHeader,
} from '@meerkat/protocol';
import { skipOperation } from './prepare-multi.ts';

/** Returns the code with which a write reaches the leader and the log. */
export function proposedType(type: OpCode): OpCode {
  return isKeeperWrite(type) ? OpCode.multi : type;
}

/**
 * Returns the record of the multi. It leaves out bytes after the operation, which could be read as
 * further operations.
 *
 * @param reader positioned at the record
 * @throws JuteError
 */
export function wrapInMulti(type: OpCode, reader: JuteReader): JuteReader {
  const start = reader.position;
  skipOperation(reader, type, true);
  const multi = new JuteWriter(reader.position - start + 2 * multiHeaderBytes);
  writeMultiHeader(multi, { type, done: false, err: -1 });
  multi.writeBytes(reader.bytes, start, reader.position);
  writeMultiHeader(multi, { type: -1, done: true, err: -1 });
  return new JuteReader(multi.bytes, 0, multi.length);
}

/** Turns the reply to the multi into that of its operation, and returns its result. */
export function unwrapReply(body: JuteWriter): ErrorCode {
  const error = body.view.getInt32(multiHeaderBytes - 4) as ErrorCode;
  body.bytes.copyWithin(0, multiHeaderBytes, body.length);
  body.length = error === ErrorCode.ok ? body.length - 2 * multiHeaderBytes : 0;
  return error;
}

/** Type, done and error. */
const multiHeaderBytes = 9;
