/**
 * The REQUEST with which a learner forwards a write or sync (`Learner.request`,
 * `LearnerHandler.run`).
 *
 * ```
 * data = long session, int xid, int opcode, the client's record
 * ```
 */

import { isKeeperWrite, type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import { isWrite } from '../../requests/operations.ts';
import { proposedType } from '../../requests/writes/lone-keeper-write.ts';
import type { WriteRequest } from '../../requests/writes/write-route.ts';
import { int32At } from '../../transactions/transaction-bytes.ts';
import { PacketType } from './packet-types.ts';
import {
  beginPacket,
  dataBytesOf,
  endPacket,
  type ReceivedPacket,
  requestHeadBytes,
} from './quorum-packet.ts';

/** Writes the request of a client, whose record is `bytes[start, end)`. */
export function writeRequest(
  writer: JuteWriter,
  request: WriteRequest,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  const { sessionHi, sessionLo, xid, type } = request;
  const packet = beginRequest(writer, sessionHi, sessionLo, xid, proposedType(type));
  writer.writeBytes(bytes, start, end);
  endPacket(writer, packet, request.authIds);
}

/** Writes a sync of the learner itself. */
export function writeSyncRequest(writer: JuteWriter): void {
  const packet = beginRequest(writer, 0, 0, 0, OpCode.sync);
  writer.writeString('/');
  endPacket(writer, packet, []);
}

/**
 * Writes a request of the learner itself that becomes a failed transaction. Its xid is the
 * learner's id, because an observer master of ZooKeeper pairs commits with requests by session and
 * xid.
 */
export function writeFailingRequest(writer: JuteWriter, sid: number): void {
  const packet = beginRequest(writer, 0, 0, sid | 0, OpCode.delete);
  writeRootDeletion(writer);
  endPacket(writer, packet, []);
}

/**
 * Writes a request with which the learner itself closes a session. A leader, Java's too, accepts it
 * from any learner. No client waits for it, so its transaction is applied like an expiry.
 */
export function writeCloseRequest(
  writer: JuteWriter,
  sessionHi: number,
  sessionLo: number,
  xid: number,
): void {
  endPacket(writer, beginRequest(writer, sessionHi, sessionLo, xid, OpCode.closeSession), []);
}

/**
 * Passes the request of an observer on.
 *
 * @param mustFail replaces the operation by one that fails on every leader, Java's too: a deletion
 *   of the root. The observer waits for a transaction with this session and xid, so the request
 *   cannot be dropped
 */
export function relayRequest(writer: JuteWriter, request: ReceivedPacket, mustFail: boolean): void {
  const { bytes, dataStart, dataEnd, authStart, end } = request;
  const type = mustFail ? OpCode.delete : opCodeOf(request);
  const packet = beginRequest(
    writer,
    sessionHiOf(request),
    sessionLoOf(request),
    xidOf(request),
    type,
  );
  if (mustFail) writeRootDeletion(writer);
  else writer.writeBytes(bytes, dataStart + requestHeadBytes, dataEnd);
  endPacket(writer, packet, null);
  // The ids are copied without decoding them.
  writer.length -= noIdsBytes;
  writer.writeBytes(bytes, authStart, end);
}

function writeRootDeletion(writer: JuteWriter): void {
  writer.writeString('/');
  writer.writeInt(anyVersion);
}

function beginRequest(
  writer: JuteWriter,
  sessionHi: number,
  sessionLo: number,
  xid: number,
  type: OpCode,
): number {
  const packet = beginPacket(writer, PacketType.request, -1);
  writer.writeLong(sessionHi, sessionLo);
  writer.writeInt(xid);
  writer.writeInt(type);
  return packet;
}

/** Whether a request has the fields that the functions below read. */
export function isWholeRequest(request: ReceivedPacket): boolean {
  return dataBytesOf(request) >= requestHeadBytes;
}

export function sessionHiOf({ bytes, dataStart }: ReceivedPacket): number {
  return int32At(bytes, dataStart);
}

export function sessionLoOf({ bytes, dataStart }: ReceivedPacket): number {
  return int32At(bytes, dataStart + 4);
}

export function xidOf({ bytes, dataStart }: ReceivedPacket): number {
  return int32At(bytes, dataStart + 8);
}

/** Any number, until `forwardRefusal` has accepted it. */
export function opCodeOf({ bytes, dataStart }: ReceivedPacket): OpCode {
  return int32At(bytes, dataStart + 12) as OpCode;
}

/** Resets `reader` to the client's record. */
export function recordReader(request: ReceivedPacket, reader: JuteReader): JuteReader {
  return reader.reset(request.bytes, request.dataStart + requestHeadBytes, request.dataEnd);
}

/**
 * Returns why a learner must not forward a request; null when it may. A leader applies this rule to
 * its followers, and a follower to its observers, so that an observer cannot make the leader
 * disconnect the follower.
 *
 * @param hasExtendedTypes `zookeeper.extendedTypesEnabled`
 */
export function forwardRefusal(request: ReceivedPacket, hasExtendedTypes: boolean): string | null {
  const type = opCodeOf(request);
  if (!isForwarded(type)) return `it has forwarded a request with operation code ${type}`;
  if (type === OpCode.createSession && hasExtendedTypes && sessionHiOf(request) >>> 24 === 0xff) {
    return 'it has created a session whose id marks an extended type';
  }
  return null;
}

/**
 * Whether a Java learner forwards this operation although no client may ask for it. The request
 * fails.
 */
export function isUnanswerable(type: OpCode): boolean {
  return type === OpCode.check || type === OpCode.deleteContainer;
}

function isForwarded(type: OpCode): boolean {
  const isOfSession = type === OpCode.createSession || type === OpCode.sync;
  return (isWrite(type) && !isKeeperWrite(type)) || isOfSession || isUnanswerable(type);
}

const anyVersion = -1;
/** A null vector of ids. */
const noIdsBytes = 4;
