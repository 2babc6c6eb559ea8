/** Writes the parts of the reply to a multi, without allocating a record for each. */
import { type ErrorCode, type JuteWriter, OpCode } from '@meerkat/protocol';

export function writeMultiHeader(
  reply: JuteWriter,
  type: number,
  done: boolean,
  error: number,
): void {
  reply.writeInt(type);
  reply.writeBoolean(done);
  reply.writeInt(error);
}

export function writeErrorResult(reply: JuteWriter, error: ErrorCode): void {
  writeMultiHeader(reply, OpCode.error, false, error);
  reply.writeInt(error);
}

/** Writes the reply to a multi that is refused as a whole: the error for each operation. */
export function writeRefusedMulti(reply: JuteWriter, count: number, error: ErrorCode): void {
  for (let i = 0; i < count; i++) writeErrorResult(reply, error);
  writeMultiHeader(reply, -1, true, -1);
}
