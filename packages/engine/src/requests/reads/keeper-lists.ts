/**
 * Keeper's lists. They are written in one turn, so the children that one request may visit are
 * limited: above `listedZnodesMax`, it fails with BADARGUMENTS.
 */
import { ErrorCode, type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import { keeperLimits } from '../../base/limits.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { readPath } from '../../transactions/request-path.ts';
import { type NodeId, NodeKind } from '../../tree/tree.ts';
import { findReadable, mayRead } from './read-operations.ts';

/** filteredList: the names of all, the persistent or the ephemeral children, and a Stat. */
export function filteredList(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  return list(state, connection, reader, reply, false);
}

/** listWithStatsAndData: like filteredList, then the Stats and the data of the children. */
export function listWithStatsAndData(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  return list(state, connection, reader, reply, true);
}

/**
 * listRecursive: the paths of the descendants, breadth first, up to the limit of the request.
 * Leaves out the subtrees of znodes that the client may not read.
 */
export function listRecursive(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const path = readPath(reader);
  const limit = reader.readInt() >>> 0;
  const root = findReadable(state, connection, reader.bytes, path);
  if (root < 0) return root as ErrorCode;
  const { znodes, encoder } = state.tree;
  const countAt = reply.reserve(4);
  const nodes = [root];
  for (const parent of nodes) {
    let child = znodes.oldestChild(parent);
    for (let left = znodes.childCount(parent); left > 0 && nodes.length <= limit; left--) {
      connection.listedZnodes++;
      if (hasListedTooMany(connection)) return ErrorCode.badArguments;
      // The reply is too long already and will become an error.
      if (reply.length - countAt > state.limits.responseBytesMax) return ErrorCode.ok;
      if (mayRead(state, connection, child)) {
        nodes.push(child);
        encoder.writePath(reply, child);
      }
      if (left > 1) child = znodes.youngerSibling(child);
    }
  }
  reply.view.setInt32(countAt, nodes.length - 1);
  return ErrorCode.ok;
}

/** Whether the present request of a connection is over the limit. */
export function hasListedTooMany({ listedZnodes }: ClientConnection): boolean {
  return listedZnodes > keeperLimits.listedZnodesMax;
}

function list(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
  hasDetails: boolean,
): ErrorCode {
  const path = readPath(reader);
  const watch = reader.readBoolean();
  const filter = reader.readByte();
  const withStats = hasDetails && reader.readBoolean();
  const withData = hasDetails && reader.readBoolean();
  if (filter < Filter.all || filter > Filter.ephemeral) return ErrorCode.badArguments;
  const parent = findReadable(state, connection, reader.bytes, path);
  if (parent < 0) return parent as ErrorCode;
  const { znodes, encoder } = state.tree;
  connection.listedZnodes += znodes.childCount(parent);
  if (hasListedTooMany(connection)) return ErrorCode.badArguments;
  const showsChildren = filter !== Filter.all || withStats || withData;
  const children: NodeId[] = [];
  let child = znodes.oldestChild(parent);
  for (let left = znodes.childCount(parent); left > 0; left--) {
    if (showsChildren && !mayRead(state, connection, child)) return ErrorCode.noAuth;
    const kind = znodes.kind(child) === NodeKind.ephemeral ? Filter.ephemeral : Filter.persistent;
    if (filter === Filter.all || filter === kind) children.push(child);
    if (left > 1) child = znodes.youngerSibling(child);
  }
  if (watch) {
    const { slot } = connection;
    if (!state.watches.hasRoomFor(slot, path.end - path.start)) return ErrorCode.systemError;
    state.watches.addChild(slot, reader.bytes, path.start, path.end);
  }
  const lengthMax = reply.length + state.limits.responseBytesMax;
  writeVector(reply, lengthMax, children, (node) => encoder.writeName(reply, node));
  encoder.writeStat(reply, parent);
  if (!hasDetails) return ErrorCode.ok;
  writeVector(reply, lengthMax, withStats ? children : [], (node) =>
    encoder.writeStat(reply, node),
  );
  writeVector(reply, lengthMax, withData ? children : [], (node) => {
    // Keeper has no null data.
    if (znodes.dataLength(node) < 0) reply.writeInt(0);
    else encoder.writeData(reply, node);
  });
  return ErrorCode.ok;
}

/** Stops above `lengthMax`, where the reply will become an error. */
function writeVector(
  reply: JuteWriter,
  lengthMax: number,
  nodes: readonly NodeId[],
  write: (node: NodeId) => void,
): void {
  reply.writeInt(nodes.length);
  for (const node of nodes) {
    if (reply.length > lengthMax) return;
    write(node);
  }
}

const Filter = { all: 0, persistent: 1, ephemeral: 2 } as const;

/** Whether a request is one of these lists, or can contain them. */
export function isKeeperList(type: OpCode, { speaksKeeper }: ClientConnection): boolean {
  if (type === OpCode.multiRead) return speaksKeeper;
  return (
    type === OpCode.filteredList ||
    type === OpCode.listWithStatsAndData ||
    type === OpCode.listRecursive
  );
}
