import {
  ErrorCode,
  JuteError,
  type JuteReader,
  type JuteWriter,
  OpCode,
  readMultiHeader,
  skipKeeperFields,
  writeMultiHeader,
} from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { readPath } from '../../transactions/request-path.ts';
import { keeperExists, keeperGetData } from './keeper-discovery.ts';
import {
  filteredList,
  hasListedTooMany,
  listRecursive,
  listWithStatsAndData,
} from './keeper-lists.ts';
import { multiRead } from './multi-read.ts';
import { getChildren, getChildren2, type ReadOperation } from './read-operations.ts';

/**
 * multiRead in the dialect of the connection. Keeper's has more kinds of reads and sets their
 * watches, and a failed read keeps its code and has no body. The client of each dialect fails on
 * the other one's.
 */
export function keeperMultiRead(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  if (!connection.speaksKeeper) return multiRead(state, connection, reader, reply);
  const { multiReadOperationsMax: countMax = 0, multiReadBytesMax: bytesMax = 0 } = state.limits;
  const count = countReads(reader);
  if (countMax > 0 && count > countMax) return ErrorCode.badArguments;
  const replyStart = reply.length;
  for (let i = 0; i < count; i++) {
    const { type } = readMultiHeader(reader);
    const label = type === OpCode.filteredList ? OpCode.getChildren2 : type;
    writeMultiHeader(reply, { type: label, done: false, err: ErrorCode.ok });
    const body = reply.length;
    const error = (reads.get(type) as ReadOperation)(state, connection, reader, reply);
    if (error !== ErrorCode.ok) {
      reply.length = body;
      reply.view.setInt32(body - 4, error);
    }
    const bytes = reply.length - replyStart;
    if (hasListedTooMany(connection) || (bytesMax > 0 && bytes > bytesMax)) {
      return ErrorCode.badArguments;
    }
    // The reply is too long already and will become an error.
    if (bytes > state.limits.responseBytesMax) break;
  }
  writeMultiHeader(reply, { type: -1, done: true, err: -1 });
  return ErrorCode.ok;
}

/** Decodes the whole request first, so that a malformed one sets no watch. */
function countReads(reader: JuteReader): number {
  const start = reader.position;
  for (let count = 0; ; count++) {
    const { type, done } = readMultiHeader(reader);
    if (done) {
      reader.position = start;
      return count;
    }
    if (!reads.has(type)) throw new JuteError(`A multiRead contains operation code ${type}`);
    readPath(reader);
    if (!skipKeeperFields(reader, type)) reader.readBoolean();
  }
}

const reads = new Map<number, ReadOperation>([
  [OpCode.exists, keeperExists],
  [OpCode.getData, keeperGetData],
  [OpCode.getChildren, getChildren],
  [OpCode.getChildren2, getChildren2],
  [OpCode.filteredList, filteredList],
  [OpCode.listWithStatsAndData, listWithStatsAndData],
  [OpCode.listRecursive, listRecursive],
]);
