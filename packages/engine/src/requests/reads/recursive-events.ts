import { type Acl, EventType, WatcherType } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { endOfParent, hiddenPrefixLength } from '../../rules/path-visibility.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';

/**
 * Whether a client may learn the path `bytes[start, end)` from the event of a recursive watch on an
 * ancestor. It has named that ancestor, so only the names below it are checked.
 *
 * @param acl the ACL of the znode at the change
 */
export function mayLearnPath(
  state: ReplicaState,
  connection: ClientConnection,
  type: EventType,
  bytes: Uint8Array,
  start: number,
  end: number,
  acl: readonly Acl[] | undefined,
): boolean {
  const hiddenEnd = start + hiddenPrefixLength(state, connection, bytes, start, end, acl);
  if (hiddenEnd === start) return true;
  const { watches } = state;
  const { slot } = connection;
  // A deletion is one event for all watches of a connection.
  if (
    type === EventType.nodeDeleted &&
    watches.has(slot, bytes, start, end, WatcherType.children)
  ) {
    return true;
  }
  for (let at = end; at >= hiddenEnd; at = endOfParent(bytes, start, at)) {
    if (watches.has(slot, bytes, start, at, WatcherType.persistentRecursive)) return true;
  }
  return false;
}

/** Whether one of `WatchTable.watchersAround` may learn that the ACL of that znode has changed. */
export function mayLearnOfAcl(
  state: ReplicaState,
  connection: ClientConnection,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  if (connection.rules?.mayRead(bytes, start, end) === false) return false;
  const hiddenEnd = start + hiddenPrefixLength(state, connection, bytes, start, end);
  if (hiddenEnd === start) return true;
  for (let at = end; at >= hiddenEnd; at = endOfParent(bytes, start, at)) {
    if (state.watches.has(connection.slot, bytes, start, at, WatcherType.any)) return true;
  }
  return false;
}
