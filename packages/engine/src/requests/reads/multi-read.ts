import { ErrorCode, JuteError, type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { getChildren, getData } from './read-operations.ts';

/**
 * multiRead: runs several getData and getChildren. Each has its own result; the reply itself
 * fails only at a limit (`FinalRequestProcessor`, case multiRead).
 */
export function multiRead(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const { multiReadOperationsMax: countMax, multiReadBytesMax: bytesMax } = state.limits;
  const replyStart = reply.length;
  let contentBytes = 0;
  // The rest of a refused request is still decoded: a malformed one is MARSHALLINGERROR.
  let isRefused = false;
  for (let count = 1; ; count++) {
    const type = reader.readInt();
    const done = reader.readBoolean();
    reader.readInt();
    if (done) break;
    if (type !== OpCode.getData && type !== OpCode.getChildren) {
      throw new JuteError(`A multiRead contains operation code ${type}`);
    }
    isRefused ||= countMax > 0 && count > countMax;
    if (!isRefused) {
      const start = reader.position;
      const header = reply.length;
      writeHeader(reply, type, false, 0);
      const body = reply.length;
      const read = type === OpCode.getData ? getData : getChildren;
      const error = read(state, connection, reader, reply, false);
      if (error !== ErrorCode.ok) {
        reply.length = header;
        writeHeader(reply, OpCode.error, false, error);
        reply.writeInt(error);
      } else if (bytesMax > 0) {
        contentBytes += contentSize(type, reply, body);
        isRefused = contentBytes > bytesMax;
      }
      reader.position = start;
    }
    reader.skipBuffer();
    reader.readBoolean();
    // The reply is too long already and will become an error.
    if (reply.length - replyStart > state.limits.responseBytesMax) break;
  }
  writeHeader(reply, -1, true, -1);
  return isRefused ? ErrorCode.badArguments : ErrorCode.ok;
}

/**
 * Returns the size of the last result as ZooKeeper counts it: the bytes of the data, or four for
 * each name and its length in UTF-16.
 */
function contentSize(type: number, { bytes, view, length }: JuteWriter, start: number): number {
  if (type === OpCode.getData) return Math.max(0, view.getInt32(start));
  let size = 0;
  for (let at = start + 4; at < length;) {
    const end = at + 4 + view.getInt32(at);
    size += 4;
    // Paths have no surrogates, so each first byte of a sequence is one unit.
    for (at += 4; at < end; at++) if (((bytes[at] as number) & 0xc0) !== 0x80) size++;
  }
  return size;
}

function writeHeader(reply: JuteWriter, type: number, done: boolean, error: number): void {
  reply.writeInt(type);
  reply.writeBoolean(done);
  reply.writeInt(error);
}
