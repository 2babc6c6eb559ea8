import {
  type Acl,
  accessNoticesPath,
  checkStringPath,
  childPageMarker,
  containerTtl,
  decodeUtf8,
  ErrorCode,
  historyIdPath,
  type JuteReader,
  JuteWriter,
  kindMarker,
  linearizableSync,
  OpCode,
  Perms,
  readerZonesPrefix,
  utf8,
  writeAcl,
} from '@meerkat/protocol';
import { writeAclVector } from '../../access/acl-wire.ts';
import { maskedEntry, userName } from '../../access/masking.ts';
import { PathRange } from '../../base/path-range.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { findZnode, readPath } from '../../transactions/request-path.ts';
import { type NodeId, noNode } from '../../tree/tree.ts';
import { writeChildPage } from '../../tree/walks/child-page.ts';
import { inOrderOfHashes } from '../../tree/znodes/child-order.ts';
import { NodeKind, ttlMsOf } from '../../tree/znodes/ephemeral-type.ts';

/**
 * A read, with its one-shot watch (`FinalRequestProcessor.java`). Reads the request, writes the
 * body of the reply and returns an error code. The caller drops the body after an error. An invalid
 * path is a path without a znode.
 */
export type ReadOperation = (
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
  /** False within a multiRead, which ignores watches. */
  mayWatch?: boolean,
  /** Whether a long answer may be written now. Default: always. */
  admitsLong?: (connection: ClientConnection) => boolean,
) => ErrorCode;

/** The result of a read that `admitsLong` has refused. It has had no effect, and gets no reply. */
export const mustWait: ErrorCode = ErrorCode.throttledOp;

/** exists: the Stat, or NONODE. Sets the watch in both cases. */
export function exists(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const path = readPath(reader);
  const watch = reader.readBoolean();
  if (containsNul(reader.bytes, path)) return ErrorCode.badArguments;
  if (isPath(reader.bytes, path, noticesPath)) {
    connection.wantsAccessNotices = true;
    reply.writeBytes(emptyStat, 0, emptyStat.length);
    return ErrorCode.ok;
  }
  if (connection.rules?.maySee(reader.bytes, path.start, path.end) === false) {
    return ErrorCode.noAuth;
  }
  const node = findZnode(state.tree, reader.bytes, path.start, path.end);
  if (node !== noNode && !mayRead(state, connection, node)) return ErrorCode.noAuth;
  if (watch) {
    if (!state.watches.hasRoomFor(connection.slot, path.end - path.start))
      return ErrorCode.systemError;
    state.watches.addData(connection.slot, reader.bytes, path.start, path.end);
  }
  if (node === noNode) return ErrorCode.noNode;
  state.tree.encoder.writeStat(reply, node);
  return ErrorCode.ok;
}

const noticesPath = utf8(accessNoticesPath);
const historyPath = utf8(historyIdPath);
const emptyStat = new Uint8Array(68);

function isPath(bytes: Uint8Array, { start, end }: PathRange, wanted: Uint8Array): boolean {
  return end - start === wanted.length && beginsWith(bytes, start, end, wanted);
}

/** See `protocol/history-id.ts`. */
function writeHistoryId(state: ReplicaState, reply: JuteWriter): ErrorCode {
  const id = state.historyId();
  if (id === null) return ErrorCode.noNode;
  reply.writeBuffer(utf8(id));
  reply.writeBytes(emptyStat, 0, emptyStat.length);
  return ErrorCode.ok;
}

/** getData: data and Stat. */
export function getData(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
  mayWatch = true,
  admitsLong?: (connection: ClientConnection) => boolean,
): ErrorCode {
  const path = readPath(reader);
  const watch = reader.readBoolean();
  const node = findReadable(state, connection, reader.bytes, path);
  if (node < 0)
    return isPath(reader.bytes, path, historyPath)
      ? writeHistoryId(state, reply)
      : (node as ErrorCode);
  const length = state.tree.znodes.dataLength(node);
  if (length > state.limits.shortReplyBytes && admitsLong?.(connection) === false) return mustWait;
  if (watch && mayWatch) {
    if (!state.watches.hasRoomFor(connection.slot, path.end - path.start))
      return ErrorCode.systemError;
    state.watches.addData(connection.slot, reader.bytes, path.start, path.end);
  }
  state.tree.encoder.writeData(reply, node, length);
  state.tree.encoder.writeStat(reply, node);
  return ErrorCode.ok;
}

/** getChildren: names. */
export function getChildren(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
  mayWatch = true,
): ErrorCode {
  const node = writeChildren(state, connection, reader, reply, mayWatch);
  return node < 0 ? (node as ErrorCode) : ErrorCode.ok;
}

/** getChildren2: names and Stat, or a page of the names (`protocol/child-pages.ts`). */
export function getChildren2(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  if (asksForPage(reader)) return getChildPage(state, connection, reader, reply);
  const node = writeChildren(state, connection, reader, reply, true);
  if (node < 0) return node as ErrorCode;
  state.tree.encoder.writeStat(reply, node);
  return ErrorCode.ok;
}

/** Whether the marker of a page follows a path without a watch. */
function asksForPage({ view, position, end }: JuteReader): boolean {
  if (position + 4 > end) return false;
  const watchAt = position + 4 + view.getInt32(position);
  if (watchAt < position + 4 || watchAt + 5 > end) return false;
  return view.getUint8(watchAt) === 0 && view.getInt32(watchAt + 1) === childPageMarker;
}

function getChildPage(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const { tree, limits } = state;
  const node = findReadable(state, connection, reader.bytes, readPath(reader));
  // The watch and the marker.
  reader.position += 5;
  const [afterCzxid, endCzxid] = [reader.readLongAsDouble(), reader.readLongAsDouble()];
  const { start, end } = readPath(reader);
  if (node < 0) return node as ErrorCode;
  const hint = findZnode(tree, reader.bytes, start, end);
  const bytesMax = Math.min(limits.childPageBytes, limits.responseBytesMax / 2);
  const next = writeChildPage(tree, reply, node, { afterCzxid, endCzxid, hint, bytesMax });
  tree.encoder.writeStat(reply, node);
  if (next === null) return ErrorCode.ok;
  reply.writeLongFromDouble(next.afterCzxid);
  reply.writeLongFromDouble(next.endCzxid);
  return ErrorCode.ok;
}

/**
 * Writes the names of a znode's children. Returns the znode, or an error code, which is negative.
 */
function writeChildren(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
  mayWatch: boolean,
): NodeId {
  const path = readPath(reader);
  const watch = reader.readBoolean();
  const node = findReadable(state, connection, reader.bytes, path);
  if (node < 0) return node;
  if (state.longLists.exceeds(node, state.memory.listBytesMax)) return ErrorCode.marshallingError;
  if (watch && mayWatch) {
    if (!state.watches.hasRoomFor(connection.slot, path.end - path.start))
      return ErrorCode.systemError;
    state.watches.addChild(connection.slot, reader.bytes, path.start, path.end);
  }
  const list = state.longLists.size === 0 ? undefined : state.longLists.find(node);
  if (list === undefined) state.tree.encoder.writeChildNames(reply, node);
  else list.write(reply);
  return node;
}

/**
 * Whether the answer can be written now. A long list of children is collected in parts, one per
 * call.
 *
 * @param type operation code of the request; its record is `bytes[start, end)`
 */
export function isAnswerReady(
  state: ReplicaState,
  connection: ClientConnection,
  type: OpCode,
  bytes: Uint8Array,
  start: number,
  end: number,
  nowMs: number,
): boolean {
  if (type !== OpCode.getChildren && type !== OpCode.getChildren2) return true;
  // Length, path and watch. Anything else names no znode here: it is a page or an error, both
  // short.
  const pathEnd = end - 1;
  if (pathEnd < start + 4) return true;
  const node = findReadable(state, connection, bytes, new PathRange(start + 4, pathEnd));
  if (node < 0 || state.longLists.exceeds(node, state.memory.listBytesMax)) return true;
  return state.longLists.prepare(node, nowMs, state.limits.responseBytesMax);
}

/**
 * getAllChildrenNumber: the number of descendants. For an empty path it includes the root, as in
 * ZooKeeper.
 */
export function getAllChildrenNumber(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const path = readPath(reader);
  const node = findReadable(state, connection, reader.bytes, path);
  if (node < 0) return node as ErrorCode;
  const root = path.start === path.end ? 1 : 0;
  reply.writeInt(state.tree.znodes.allChildrenCount(node) + root);
  return ErrorCode.ok;
}

/**
 * getACL: needs READ or ADMIN. Without ADMIN, digests are masked. It also answers the requests of
 * `protocol/descriptions.ts`.
 */
export function getAcl(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const path = readPath(reader);
  if (beginsWith(reader.bytes, path.start, path.end, zonesPrefix)) {
    const root = decodeUtf8(reader.bytes, path.start + zonesPrefix.length, path.end);
    return writeReaderZones(state, connection, root, reply);
  }
  if (connection.rules?.mayRead(reader.bytes, path.start, path.end) === false) {
    return ErrorCode.noAuth;
  }
  const node = findZnode(state.tree, reader.bytes, path.start, path.end);
  if (node === noNode) return ErrorCode.noNode;
  const acl = aclOf(state, node);
  const { authIds } = connection;
  if (!state.permissions.isPermitted(acl, Perms.read | Perms.admin, authIds)) {
    return ErrorCode.noAuth;
  }
  if (state.permissions.isPermitted(acl, Perms.admin, authIds)) {
    writeAclVector(reply, acl);
  } else {
    reply.writeInt(acl.length);
    for (const entry of acl) writeAcl(reply, maskedEntry(entry));
  }
  state.tree.encoder.writeStat(reply, node);
  if (reader.remaining >= 4 && reader.readInt() === kindMarker) writeKind(state, node, reply);
  return ErrorCode.ok;
}

function writeKind({ tree: { znodes } }: ReplicaState, node: NodeId, reply: JuteWriter): void {
  const kind = znodes.kind(node);
  const ttlMs = kind === NodeKind.ttl ? ttlMsOf(znodes.ownerHi(node), znodes.ownerLo(node)) : 0;
  reply.writeLongFromDouble(kind === NodeKind.container ? containerTtl : ttlMs);
}

const zonesPrefix = utf8(readerZonesPrefix);

function writeReaderZones(
  state: ReplicaState,
  connection: ClientConnection,
  root: string,
  reply: JuteWriter,
): ErrorCode {
  if (checkStringPath(root) !== 0) return ErrorCode.noNode;
  const zones = state.rules.inForce.readerZones.within(root, connection.rules);
  reply.writeInt(zones.length);
  for (const { path, readers } of zones) {
    reply.writeString(path);
    reply.writeInt(readers.length);
    for (const reader of readers) reply.writeString(reader);
  }
  return ErrorCode.ok;
}

/** getEphemerals: the session's own ephemeral znodes below a prefix. */
export function getEphemerals(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const prefix = reader.readNullableString() ?? '';
  const isAll = prefix.trim() === '' || prefix.trim() === '/';
  const start = isAll ? noBytes : utf8(prefix);
  const { session } = connection;
  const countAt = reply.reserve(4);
  let count = 0;
  if (session !== null) {
    const owned = state.tree.ephemerals.of(session.idHi, session.idLo);
    for (const node of inOrderOfHashes(owned, (each) => state.tree.znodes.pathOf(each))) {
      const before = reply.length;
      state.tree.encoder.writePath(reply, node);
      const isHidden = connection.rules?.mayRead(reply.bytes, before + 4, reply.length) === false;
      if (!isHidden && beginsWith(reply.bytes, before + 4, reply.length, start)) count++;
      else reply.length = before;
    }
  }
  reply.view.setInt32(countAt, count);
  return ErrorCode.ok;
}

function beginsWith(bytes: Uint8Array, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) if (bytes[start + i] !== prefix[i]) return false;
  return true;
}

const noBytes = new Uint8Array(0);

const linearizableRecord = new JuteWriter();
linearizableRecord.writeString(linearizableSync.request);
const linearizableBytes = linearizableRecord.toBytes();

/** Whether `bytes[start, end)` is the record of a `linearizableSync`. */
export function isLinearizableSync(bytes: Uint8Array, start: number, end: number): boolean {
  return beginsWith(bytes, start, end, linearizableBytes);
}

/** sync on a standalone server, and a `linearizableSync`. Returns the path, which may be null. */
export function sync(
  _state: ReplicaState,
  _connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const start = reader.position;
  const length = reader.skipBuffer();
  const { bytes, position: end } = reader;
  if (isLinearizableSync(bytes, start, end)) {
    reply.writeString(linearizableSync.answer);
  } else if (isAscii(bytes, end - Math.max(0, length), end)) {
    reply.writeBytes(bytes, start, end);
  } else {
    // Java decodes the path and encodes it again in its own way.
    reader.position = start;
    reply.writeString(reader.readString());
  }
  return ErrorCode.ok;
}

/** whoAmI: the connection's identities without secrets (`AuthUtil.getClientInfos`). */
export function whoAmI(
  _state: ReplicaState,
  connection: ClientConnection,
  _reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  reply.writeInt(connection.authIds.length);
  for (const id of connection.authIds) {
    reply.writeString(id.scheme);
    reply.writeString(userName(id));
  }
  return ErrorCode.ok;
}

/** Whether the ACL of a znode lets the connection read it. */
export function mayRead(state: ReplicaState, connection: ClientConnection, node: NodeId): boolean {
  if (state.tree.znodes.aclId(node) === -1) return true;
  return state.permissions.isPermitted(aclOf(state, node), Perms.read, connection.authIds);
}

/** Returns the znode at `path`; an error code, which is negative, when it cannot be read. */
export function findReadable(
  state: ReplicaState,
  connection: ClientConnection,
  bytes: Uint8Array,
  { start, end }: PathRange,
): NodeId {
  if (connection.rules?.mayRead(bytes, start, end) === false) return ErrorCode.noAuth;
  const node = findZnode(state.tree, bytes, start, end);
  if (node === noNode) return ErrorCode.noNode;
  return mayRead(state, connection, node) ? node : ErrorCode.noAuth;
}

function isAscii(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if ((bytes[at] as number) > 0x7f) return false;
  return true;
}

function containsNul(bytes: Uint8Array, { start, end }: PathRange): boolean {
  for (let at = start; at < end; at++) if (bytes[at] === 0) return true;
  return false;
}

function aclOf(state: ReplicaState, node: NodeId): readonly Acl[] {
  return state.tree.acls.get(state.tree.znodes.aclId(node));
}
