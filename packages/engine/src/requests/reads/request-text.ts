import { JuteError, JuteReader, OpCode } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';

/**
 * Describes a request for a log line: the operation, and the path if the record starts with one.
 *
 * @param bytes contains the record in `bytes[start, end)`
 */
export function describeRequest(
  type: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): string {
  const [name = `operation ${type}`] =
    Object.entries(OpCode).find(([, code]) => code === type) ?? [];
  if (type === OpCode.multiRead || type === OpCode.whoAmI) return name;
  try {
    const path = new JuteReader(bytes, start, end).readNullableString() ?? '';
    return `${name} ${path.length > pathCharactersMax ? `${path.slice(0, pathCharactersMax)}…` : path}`;
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return name;
  }
}

/** Describes for a log line why a client gets no further watch. */
export function watchesFullText({ watches }: ReplicaState, { slot }: ClientConnection): string {
  return (
    `the client has ${watches.watchCountOf(slot)} of ${watches.watchCount} watches, ` +
    `whose paths take ${watches.pathBytes} bytes. Restart a client that leaks watches, ` +
    'or raise maxWatchesPerCnxn, maxWatches or the memory'
  );
}

const pathCharactersMax = 1000;
