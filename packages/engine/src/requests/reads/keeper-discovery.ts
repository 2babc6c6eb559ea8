/** Answers the znodes from which ClickHouse learns what this member offers. */
import { ErrorCode, type JuteReader, type JuteWriter, utf8 } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { type KeeperZnode, keeperZnodeAt } from '../../transactions/keeper-znodes.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { readPath } from '../../transactions/request-path.ts';
import { exists, getData } from './read-operations.ts';

/** getData. A client that reads the flags or the version speaks Keeper's dialect from then on. */
export function keeperGetData(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const znode = readKeeperZnode(reader);
  if (znode === null) return getData(state, connection, reader, reply);
  if (znode !== 'max_request_size') {
    const { frameBytesMax, keeperFrameBytesMax } = state.limits;
    connection.speaksKeeper = true;
    // A request has run, so the client has a session and the identity that is required.
    connection.frames.frameBytesMax = Math.max(frameBytesMax, keeperFrameBytesMax);
  }
  if (znode === 'feature_flags') connection.expectsKeeperWrites ||= state.offersKeeperWrites();
  const data = dataOf(state, connection, znode);
  reply.writeBuffer(data);
  writeStat(reply, data.length);
  return ErrorCode.ok;
}

/** exists. */
export function keeperExists(
  state: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
  reply: JuteWriter,
): ErrorCode {
  const znode = readKeeperZnode(reader);
  if (znode === null) return exists(state, connection, reader, reply);
  writeStat(reply, dataOf(state, connection, znode).length);
  return ErrorCode.ok;
}

/** Reads a request for such a znode, and ignores its watch. Leaves other requests unread. */
function readKeeperZnode(reader: JuteReader): KeeperZnode | null {
  const record = reader.position;
  const { start, end } = readPath(reader);
  const znode = keeperZnodeAt(reader.bytes, start, end);
  if (znode === null) reader.position = record;
  else reader.readBoolean();
  return znode;
}

function dataOf(state: ReplicaState, connection: ClientConnection, znode: KeeperZnode): Uint8Array {
  if (znode === 'feature_flags') return state.offersKeeperWrites() ? allFlags : memberFlags;
  // For clients from before the flags: filtered lists and multiRead.
  if (znode === 'api_version') return utf8('2');
  return utf8(String(connection.frames.frameBytesMax));
}

/** Writes a Stat of zeros, except for the length of the data. */
function writeStat(reply: JuteWriter, dataLength: number): void {
  const at = reply.reserve(68);
  reply.bytes.fill(0, at, reply.length);
  reply.view.setInt32(at + 52, dataLength);
}

/** The numbers of Keeper's flags for what a member does alone. */
const ofMember = {
  filteredList: 0,
  multiRead: 1,
  multiWatches: 5,
  listWithStatAndData: 10,
  getChildrenRecursive: 11,
  maxRequestSize: 14,
};
/** Those for what needs the leader. */
const ofLeader = {
  checkNotExists: 2,
  createIfNotExists: 3,
  removeRecursive: 4,
  checkStat: 6,
  tryRemove: 9,
};
const memberFlags = bitsOf(ofMember);
const allFlags = bitsOf({ ...ofMember, ...ofLeader });

/** Flag 0 is the highest bit of the first byte. */
function bitsOf(flags: Readonly<Record<string, number>>): Uint8Array {
  const bits = Object.values(flags).reduce((sum, flag) => sum | (0x8000 >> flag), 0);
  return Uint8Array.of(bits >> 8, bits & 0xff);
}
