import { type JuteReader, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { watchPart } from '../watch-parts.ts';
import { findReadable } from './read-operations.ts';

/**
 * Estimates the size of a request's answer, or of the lists of a setWatches, without any effect. An
 * error, and a request that is always short, count as 0.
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
    case OpCode.getChildren2: {
      // The record has the length of the path, the path, and a byte for the watch.
      if (end - position < 5) return 0;
      const node = findReadable(state, connection, bytes, { start: position + 4, end: end - 1 });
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
    case OpCode.setWatches2:
    case OpCode.multiRead:
    case OpCode.filteredList:
    case OpCode.listWithStatsAndData:
    case OpCode.listRecursive:
      return unknownBytes;
    default:
      return 0;
  }
}

/** The usual size of a name in a list. */
const nameBytes = 32;
/** Stands for an answer whose size shows only when it is written. */
const unknownBytes = 16 * 1024;
