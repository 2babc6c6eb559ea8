import { ErrorCode, JuteError, type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { getChildren, getData } from './read-operations.ts';

/**
 * multiRead: runs several getData and getChildren. Each has its own result; the reply itself
 * succeeds (`FinalRequestProcessor`, case multiRead).
 */
export function multiRead(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const replyStart = reply.length;
  for (;;) {
    const type = reader.readInt();
    const done = reader.readBoolean();
    reader.readInt();
    if (done) break;
    if (type !== OpCode.getData && type !== OpCode.getChildren) {
      throw new JuteError(`A multiRead contains operation code ${type}`);
    }
    const start = reader.position;
    const header = reply.length;
    writeHeader(reply, type, false, 0);
    const read = type === OpCode.getData ? getData : getChildren;
    const error = read(state, connection, reader, reply, false);
    if (error !== ErrorCode.ok) {
      reply.length = header;
      writeHeader(reply, OpCode.error, false, error);
      reply.writeInt(error);
    }
    reader.position = start;
    reader.skipBuffer();
    reader.readBoolean();
    // The reply is too long already and will become an error.
    if (reply.length - replyStart > state.limits.responseBytesMax) break;
  }
  writeHeader(reply, -1, true, -1);
  return ErrorCode.ok;
}

function writeHeader(reply: JuteWriter, type: number, done: boolean, error: number): void {
  reply.writeInt(type);
  reply.writeBoolean(done);
  reply.writeInt(error);
}
