/**
 * Splits a long setWatches, so that a client that reconnects with ten thousands of watches does not
 * block the others. Each part sets some watches and has no reply. The last one is answered. It
 * has all persistent watches, because they are replayed together, unless there are too many.
 */
import { JuteError, type JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import type { ReplicaConfig } from '../base/replica-config.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { ClientRequest } from '../connections/client-request.ts';
import { skipLists } from './reads/watch-operations.ts';
import type { WaitingRequests } from './waiting-requests.ts';

/** The operation code of a part: a setWatches2 without a reply. Clients cannot use it. */
export const watchPart: OpCode = -7001 as OpCode;

/** Whether a request is a setWatches, or a part of one. */
export function hasWatchLists(type: OpCode): boolean {
  return type === OpCode.setWatches || type === OpCode.setWatches2 || type === watchPart;
}

/**
 * Stores a request in parts if it is a long setWatches. Each part is a long request.
 *
 * @returns false for other requests, and for malformed ones
 */
export function deferInParts(
  waiting: WaitingRequests,
  connection: ClientConnection,
  request: ClientRequest,
  config: ReplicaConfig,
): boolean {
  // Each read comes here, so the rest is apart: V8 inlines only so much code into a request.
  const { type } = request;
  if (type !== OpCode.setWatches && type !== OpCode.setWatches2) return false;
  return deferSetWatches(waiting, connection, request, config);
}

function deferSetWatches(
  waiting: WaitingRequests,
  connection: ClientConnection,
  request: ClientRequest,
  { watchReplay, limits }: ReplicaConfig,
): boolean {
  const { reader, xid, type, receivedMs } = request;
  if (reader.remaining <= limits.watchPartBytes) return false;
  const start = reader.position;
  try {
    // Later writes wait too: their answers must not overtake the answer of the setWatches.
    const blocksWrites = true;
    const replayBytesMax = watchReplay ? limits.replayListBytesMax : 0;
    for (const part of partsOf(xid, type, reader, limits.watchPartBytes, replayBytesMax)) {
      const stored = new ClientRequest().reset(part, 0, part.length, receivedMs);
      waiting.defer(connection, stored, blocksWrites);
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    reader.position = start;
    return false;
  }
  const isOpen = connection.phase === ConnectionPhase.open;
  if (isOpen && connection.pendingWrites === 0) waiting.stallLong(connection);
  return true;
}

/**
 * Returns the parts of a request, as frames without lengths.
 *
 * @param xid xid of the request
 * @param type `setWatches` or `setWatches2`
 * @param reader positioned at the record
 * @param partBytes size of the lists in a part
 * @param replayBytesMax size up to which the persistent lists stay together
 * @throws JuteError when the record does not decode
 */
function partsOf(
  xid: number,
  type: OpCode,
  reader: JuteReader,
  partBytes: number,
  replayBytesMax: number,
): Uint8Array[] {
  const parts: Uint8Array[] = [];
  const [relativeHi, relativeLo] = [reader.readInt(), reader.readInt()];
  const begin = (partType: OpCode, zxidHi = relativeHi): JuteWriter => {
    const writer = new JuteWriter(partBytes + 64);
    writer.writeInt(xid);
    writer.writeInt(partType);
    writer.writeLong(zxidHi, relativeLo);
    return writer;
  };
  const listCount = type === OpCode.setWatches ? 3 : 5;
  for (let list = 0; list < listCount; list++) {
    if (list === 3 && reader.remaining <= replayBytesMax) {
      return [...parts, withPersistentLists(begin(type), reader)];
    }
    for (let left = reader.readVectorCount(4); left > 0;) {
      const start = reader.position;
      let count = 0;
      for (; left > 0 && reader.position - start < partBytes; left--, count++) {
        reader.skipBuffer();
      }
      const writer = begin(watchPart);
      for (let each = 0; each < 5; each++) {
        writer.writeInt(each === list ? count : 0);
        if (each === list) writer.writeBytes(reader.bytes, start, reader.position);
      }
      parts.push(writer.toBytes());
    }
  }
  // A negative zxid is out of reach, so the reply does not announce a replay.
  const last = begin(type, -1);
  for (let list = 0; list < listCount; list++) last.writeInt(0);
  parts.push(last.toBytes());
  return parts;
}

/** Completes a part with the two lists at `reader`, and the marker that may follow them. */
function withPersistentLists(part: JuteWriter, reader: JuteReader): Uint8Array {
  const start = reader.position;
  skipLists(reader, 2);
  for (let list = 0; list < 3; list++) part.writeInt(0);
  part.writeBytes(reader.bytes, start, reader.end);
  return part.toBytes();
}
