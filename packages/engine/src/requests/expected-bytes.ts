import { type JuteReader, OpCode, watchReplayMarker } from '@meerkat/protocol';
import { PathRange } from '../base/path-range.ts';
import type { ClientConnection } from '../connections/client-connection.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { findReadable } from './reads/read-operations.ts';
import { watchPart } from './watch-parts.ts';

/**
 * Estimates the size of a request's answer, or of the lists of a setWatches, without any effect. An
 * error, and a request that is always short, count as 0. A size that shows only when the answer is
 * written counts as infinite.
 *
 * @param reader positioned at the record; it is not advanced
 */
export function expectedBytes(
  state: ReplicaState,
  connection: ClientConnection,
  type: OpCode,
  reader: JuteReader,
): number {
  const { bytes, view, position, end } = reader;
  switch (type) {
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
    case OpCode.filteredList:
      // The record begins with the length of the path, and the path.
      path.start = position + 4;
      path.end = path.start > end ? end : path.start + view.getInt32(position);
      return path.end < path.start || path.end > end
        ? 0
        : znodeBytes(state, connection, type, bytes);
    case OpCode.multiRead:
      return multiReadBytes(state, connection, reader);
    case OpCode.getEphemerals: {
      const { session } = connection;
      const { ephemerals } = state.tree;
      return session === null ? 0 : ephemerals.countOf(session.idHi, session.idLo) * nameBytes;
    }
    case OpCode.setWatches:
    case watchPart:
      return end - position;
    case OpCode.setWatches2: {
      const mayAsk = end - position >= 4 && view.getInt32(end - 4) === watchReplayMarker;
      return mayAsk && state.config.watchReplay ? Infinity : end - position;
    }
    case OpCode.listWithStatsAndData:
    case OpCode.listRecursive:
      return Infinity;
    default:
      return 0;
  }
}

/** Sums up a few reads of ZooKeeper's two kinds. Each has a header, a path and a watch. */
function multiReadBytes(
  state: ReplicaState,
  connection: ClientConnection,
  { bytes, view, position, end }: JuteReader,
): number {
  let sum = 0;
  for (let at = position, reads = 0; at + multiHeaderBytes + 4 < end; at = path.end + 1) {
    const type = view.getInt32(at);
    if (type !== OpCode.getData && type !== OpCode.getChildren) return Infinity;
    if (++reads > state.limits.longReadDeferredMax) return Infinity;
    path.start = at + multiHeaderBytes + 4;
    path.end = path.start + view.getInt32(at + multiHeaderBytes);
    if (path.end < path.start || path.end > end) break;
    sum += znodeBytes(state, connection, type, bytes);
  }
  return sum;
}

/** The size of the data or the list of the znode at `path`. */
function znodeBytes(
  state: ReplicaState,
  connection: ClientConnection,
  type: OpCode,
  bytes: Uint8Array,
): number {
  const { znodes } = state.tree;
  const node = findReadable(state, connection, bytes, path);
  if (node < 0) return 0;
  return type === OpCode.getData ? znodes.dataLength(node) : znodes.childCount(node) * nameBytes;
}

const multiHeaderBytes = 9;
/** The usual size of a name in a list. */
const nameBytes = 32;
const path = new PathRange();
