import { type JuteReader, OpCode } from '@meerkat/protocol';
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
  { bytes, position, end }: JuteReader,
): number {
  const { znodes, ephemerals } = state.tree;
  switch (type) {
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
    case OpCode.filteredList: {
      // The record has the length of the path, the path, and a byte each for a watch and a filter.
      path.start = position + 4;
      path.end = end - (type === OpCode.filteredList ? 2 : 1);
      if (path.end < path.start) return 0;
      const node = findReadable(state, connection, bytes, path);
      if (node < 0) return 0;
      return type === OpCode.getData
        ? znodes.dataLength(node)
        : znodes.childCount(node) * nameBytes;
    }
    case OpCode.getEphemerals: {
      const { session } = connection;
      return session === null ? 0 : ephemerals.countOf(session.idHi, session.idLo) * nameBytes;
    }
    case OpCode.setWatches:
    case watchPart:
      return end - position;
    case OpCode.setWatches2: {
      // The record ends with the two lists of persistent watches, whose events are replayed.
      const hasPersistent = bytes.subarray(end - 8, end).some((byte) => byte !== 0);
      return hasPersistent && state.config.watchReplay ? Infinity : end - position;
    }
    case OpCode.multiRead:
    case OpCode.listWithStatsAndData:
    case OpCode.listRecursive:
      return Infinity;
    default:
      return 0;
  }
}

/** The usual size of a name in a list. */
const nameBytes = 32;
const path = { start: 0, end: 0 };
