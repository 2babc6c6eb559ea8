/**
 * The requests about watches: addWatch, removeWatches, checkWatches, and the setWatches of a client
 * that reconnects.
 */
import {
  AddWatchMode,
  ErrorCode,
  EventType,
  JuteError,
  type JuteReader,
  type JuteWriter,
  WatcherType,
} from '@meerkat/protocol';
import { PathRange } from '../../base/path-range.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { writeNotification } from '../../connections/notification.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { findZnode, readPath } from '../../transactions/request-path.ts';
import { type NodeId, noNode } from '../../tree/tree.ts';
import type { WatchTable } from '../../watches/watch-table.ts';
import { findReadable } from './read-operations.ts';

/** addWatch: sets a persistent watch on a path, with or without a znode. */
export function addWatch(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const path = readPath(reader);
  const mode = reader.readInt();
  const { slot } = connection;
  if (mode !== AddWatchMode.persistent && mode !== AddWatchMode.persistentRecursive) {
    throw new JuteError(`Unknown watch mode ${mode}`);
  }
  if (!state.watches.hasRoomFor(connection.slot, path.end - path.start))
    return ErrorCode.systemError;
  if (mode === AddWatchMode.persistent) {
    state.watches.addPersistent(slot, reader.bytes, path.start, path.end);
  } else {
    state.watches.addPersistentRecursive(slot, reader.bytes, path.start, path.end);
  }
  reply.writeInt(ErrorCode.ok);
  return ErrorCode.ok;
}

/** removeWatches: NOWATCHER when there is no watch of that kind. */
export function removeWatches(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
): ErrorCode {
  const path = readPath(reader);
  const type = readWatcherType(reader);
  const removed = state.watches.remove(connection.slot, reader.bytes, path.start, path.end, type);
  return removed ? ErrorCode.ok : ErrorCode.noWatcher;
}

/** checkWatches: NOWATCHER when there is no watch of that kind. */
export function checkWatches(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
): ErrorCode {
  const path = readPath(reader);
  const type = readWatcherType(reader);
  const has = state.watches.has(connection.slot, reader.bytes, path.start, path.end, type);
  return has ? ErrorCode.ok : ErrorCode.noWatcher;
}

/**
 * setWatches and setWatches2: sets the watches of a client that has reconnected, and sends the
 * events that it has missed (`DataTree.setWatches`).
 *
 * A znode that the client may not read always counts as changed. Otherwise the choice of
 * `relativeZxid` would reveal when it was changed. Sending no event would hide that too, but a
 * client that proves its identity only afterwards would wait forever.
 *
 * Events are written to `events`, which is sent before the reply. A null list, or a null path in
 * the first three lists, ends the request with MARSHALLINGERROR. Everything before it has taken
 * effect, as in ZooKeeper.
 *
 * @returns SYSTEMERROR if a watch exceeds a limit. The caller has to close the connection then.
 */
export function setWatches(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  events: JuteWriter,
  listCount: 3 | 5,
): ErrorCode {
  const relativeZxid = reader.readLongAsDouble();
  checkLists(reader, listCount);
  const { slot } = connection;
  const { watches } = state;
  let isFull = false;
  /** Whether there is room for a watch on a path. */
  const fits = (start: number, end: number): boolean => {
    if (watches.hasRoomFor(slot, end - start, true)) return true;
    isFull = true;
    return false;
  };
  const missed = (bytes: Uint8Array, start: number, end: number, change: EventType): EventType =>
    missedEvent(
      state,
      findReadable(state, connection, bytes, new PathRange(start, end)),
      change,
      relativeZxid,
    );
  const isComplete =
    forEachPath(reader, (bytes, start, end) => {
      const event = missed(bytes, start, end, EventType.nodeDataChanged);
      if (event !== EventType.none) writeNotification(events, event, bytes, start, end, -1);
      else if (fits(start, end)) watches.addData(slot, bytes, start, end);
    }) &&
    forEachPath(reader, (bytes, start, end) => {
      const maySee = connection.rules?.maySee(bytes, start, end) !== false;
      if (!maySee) connection.awaitsHiddenZnode = true;
      const exists = maySee && findZnode(state.tree, bytes, start, end) !== noNode;
      if (exists) writeNotification(events, EventType.nodeCreated, bytes, start, end, -1);
      else if (fits(start, end)) watches.addData(slot, bytes, start, end);
    }) &&
    forEachPath(reader, (bytes, start, end) => {
      const event = missed(bytes, start, end, EventType.nodeChildrenChanged);
      if (event !== EventType.none) writeNotification(events, event, bytes, start, end, -1);
      else if (fits(start, end)) watches.addChild(slot, bytes, start, end);
    }) &&
    (listCount === 3 || setPersistentWatches(reader, slot, watches, fits));
  if (isFull) return ErrorCode.systemError;
  return isComplete ? ErrorCode.ok : ErrorCode.marshallingError;
}

/** Sets the watches of the two lists that only setWatches2 has. `WatchReplay` has their events. */
function setPersistentWatches(
  reader: JuteReader,
  slot: number,
  watches: WatchTable,
  fits: (start: number, end: number) => boolean,
): boolean {
  const skipsNull = true;
  const plain = forEachPath(
    reader,
    (bytes, start, end) => {
      if (fits(start, end)) watches.addPersistent(slot, bytes, start, end);
    },
    skipsNull,
  );
  if (!plain) return false;
  return forEachPath(
    reader,
    (bytes, start, end) => {
      if (fits(start, end)) watches.addPersistentRecursive(slot, bytes, start, end);
    },
    skipsNull,
  );
}

function readWatcherType(reader: JuteReader): WatcherType {
  const type = reader.readInt();
  if (type < WatcherType.children || type > WatcherType.persistentRecursive) {
    throw new JuteError(`Unknown watcher type ${type}`);
  }
  return type as WatcherType;
}

/** Reads all lists once, so that an incomplete request is refused before any watch is set. */
function checkLists(reader: JuteReader, listCount: number): void {
  const start = reader.position;
  skipLists(reader, listCount);
  reader.position = start;
}

/**
 * Skips lists of paths.
 * @throws JuteError when they are incomplete
 */
export function skipLists(reader: JuteReader, listCount: number): void {
  for (let list = 0; list < listCount; list++) {
    for (let count = reader.readVectorCount(4); count > 0; count--) reader.skipBuffer();
  }
}

/**
 * Calls back for each path of a list. Returns false at a null list, or at a null path unless
 * `skipsNull` is set, and skips the rest.
 */
export function forEachPath(
  reader: JuteReader,
  visit: (bytes: Uint8Array, start: number, end: number) => void,
  skipsNull = false,
): boolean {
  const count = reader.readVectorCount(4);
  for (let i = 0; i < count; i++) {
    const length = reader.skipBuffer();
    if (length >= 0) visit(reader.bytes, reader.position - length, reader.position);
    else if (!skipsNull) return false;
  }
  return count >= 0;
}

/**
 * Returns the event that a watch has missed.
 *
 * @param node the result of `findReadable`
 * @param change the event of the watch for a changed znode
 */
function missedEvent(
  { tree }: ReplicaState,
  node: NodeId,
  change: EventType,
  relativeZxid: number,
): EventType {
  if (node < 0) return node === ErrorCode.noNode ? EventType.nodeDeleted : change;
  const isOfData = change === EventType.nodeDataChanged;
  const zxid = isOfData ? tree.znodes.mzxid(node) : tree.znodes.childListZxid(node);
  return zxid > relativeZxid ? change : EventType.none;
}
