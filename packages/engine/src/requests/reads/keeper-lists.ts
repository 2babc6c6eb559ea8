/** Keeper's lists. They are generators that yield after each child, so they can run in slices. */
import { ErrorCode, type JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { PathRange } from '../../base/path-range.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { readPath } from '../../transactions/request-path.ts';
import { type NodeId, NodeKind } from '../../tree/tree.ts';
import type { ZnodeReader } from '../../tree/znodes/znode-reader.ts';
import { findReadable, mayRead } from './read-operations.ts';

/** The request that a list belongs to. */
export interface ListHost {
  readonly state: ReplicaState;
  readonly connection: ClientConnection;
  /** Number of children that its lists have examined for more than their names. */
  listedZnodes: number;
}

/**
 * Checks a list without writing anything. Its first step reads the request. It returns an error, or
 * the steps that write the body. The listed znodes must not change until these have ended.
 */
export type ListSteps = Generator<void, ErrorCode | Iterable<void>>;

/**
 * Lists the names of all, the persistent or the ephemeral children. Depending on `type`, the Stat
 * of the parent follows, and the Stats and the data of the children.
 */
export function* listChildren(
  host: ListHost,
  type: OpCode,
  reader: JuteReader,
  reply: JuteWriter,
): ListSteps {
  const { state, connection } = host;
  const { bytes } = reader;
  const { start, end } = readPath(reader);
  const watch = reader.readBoolean();
  const hasDetails = type === OpCode.listWithStatsAndData;
  const filter = hasDetails || type === OpCode.filteredList ? reader.readByte() : Filter.all;
  const withStats = hasDetails && reader.readBoolean();
  const withData = hasDetails && reader.readBoolean();
  if (filter < Filter.all || filter > Filter.ephemeral) return ErrorCode.badArguments;
  const parent = findReadable(state, connection, bytes, new PathRange(start, end));
  if (parent < 0) return parent as ErrorCode;
  const { znodes, encoder } = state.tree;
  const isShown = (child: NodeId): boolean =>
    filter === Filter.all ||
    (filter === Filter.ephemeral) === (znodes.kind(child) === NodeKind.ephemeral);
  let count = znodes.childCount(parent);
  if (filter !== Filter.all || withStats || withData) {
    host.listedZnodes += count;
    for (const child of childrenOf(znodes, parent)) {
      if (!mayReadChild(host, child)) return ErrorCode.noAuth;
      if (!isShown(child)) count--;
      yield;
    }
  }
  if (watch) {
    if (!state.watches.hasRoomFor(connection.slot, end - start)) return ErrorCode.systemError;
    state.watches.addChild(connection.slot, bytes, start, end);
  }

  function* writeVector(length: number, write: (child: NodeId) => void): Iterable<void> {
    reply.writeInt(length);
    if (length === 0) return;
    for (const child of childrenOf(znodes, parent)) {
      if (isShown(child)) write(child);
      yield;
    }
  }
  function* writeBody(): Iterable<void> {
    yield* writeVector(count, (child) => encoder.writeName(reply, child));
    if (type !== OpCode.getChildren) encoder.writeStat(reply, parent);
    if (!hasDetails) return;
    yield* writeVector(withStats ? count : 0, (child) => encoder.writeStat(reply, child));
    yield* writeVector(withData ? count : 0, (child) => {
      // Keeper has no null data.
      if (znodes.dataLength(child) < 0) reply.writeInt(0);
      else encoder.writeData(reply, child);
    });
  }
  return writeBody();
}

/**
 * Lists the paths of the descendants, breadth first, up to the limit of the request. Leaves out the
 * subtrees of znodes that the client may not read.
 */
export function* listRecursive(host: ListHost, reader: JuteReader, reply: JuteWriter): ListSteps {
  const { state, connection } = host;
  const path = readPath(reader);
  const limit = reader.readInt() >>> 0;
  const root = findReadable(state, connection, reader.bytes, path);
  if (root < 0) return root as ErrorCode;
  const { znodes, encoder } = state.tree;
  const nodes = [root];
  for (const parent of nodes) {
    for (const child of childrenOf(znodes, parent)) {
      if (nodes.length > limit) break;
      host.listedZnodes++;
      if (mayReadChild(host, child)) nodes.push(child);
      yield;
    }
    yield;
  }

  function* writeBody(): Iterable<void> {
    reply.writeInt(nodes.length - 1);
    for (let i = 1; i < nodes.length; i++) {
      encoder.writePath(reply, nodes[i] as NodeId);
      yield;
    }
  }
  return writeBody();
}

/**
 * Whether the filteredList whose record is at the reader asks for all children. ClickHouse sends
 * this in place of each getChildren2, so it is answered as one.
 */
export function isUnfiltered({ bytes, view, position, end }: JuteReader): boolean {
  // Besides the path, the record has its length, the watch and the filter.
  const pathBytes = end - position - 6;
  return pathBytes >= 0 && view.getInt32(position) === pathBytes && bytes[end - 1] === Filter.all;
}

/** The subtree of another user can begin below a znode that the client may read. */
function mayReadChild({ state, connection }: ListHost, child: NodeId): boolean {
  if (!mayRead(state, connection, child)) return false;
  const { rules } = connection;
  if (rules?.hidesPaths !== true) return true;
  state.tree.encoder.writePath(childPath.clear(), child);
  return rules.mayRead(childPath.bytes, 4, childPath.length);
}

/** A path with its length. No list yields while it uses it, so one is enough. */
const childPath = new JuteWriter(256);

/** Returns the children, oldest first. */
function* childrenOf(znodes: ZnodeReader, parent: NodeId): Iterable<NodeId> {
  let child = znodes.oldestChild(parent);
  for (let left = znodes.childCount(parent); left > 0; left--) {
    yield child;
    if (left > 1) child = znodes.youngerSibling(child);
  }
}

const Filter = { all: 0, persistent: 1, ephemeral: 2 } as const;
