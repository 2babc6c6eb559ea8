/**
 * The packets that keep the sessions of a learner's clients alive (`Learner.ping`,
 * `Learner.validateSession`). `packet-types.ts` says what they mean.
 */
import type { JuteWriter } from '@meerkat/protocol';
import { int32At } from '../../transactions/transaction-bytes.ts';
import { PacketType } from './packet-types.ts';
import {
  beginPacket,
  dataBytesOf,
  dataReader,
  endPacket,
  type ReceivedPacket,
  writeBarePacket,
} from './quorum-packet.ts';

/** A session in a packet of a learner. */
export interface SessionReport {
  readonly idHi: number;
  readonly idLo: number;
  readonly timeoutMs: number;
}

export const sessionReportBytes = 12;

/**
 * Writes the PING of a leader.
 *
 * @param overdueMs for how long the learner's reports of sessions have been overdue at a leader
 *   with a quorum. Unless it is positive, the packet has no data, like ZooKeeper's
 */
export function writePing(writer: JuteWriter, zxid: number, overdueMs: number): void {
  if (overdueMs <= 0) return writeBarePacket(writer, PacketType.ping, zxid);
  const packet = beginPacket(writer, PacketType.ping, zxid);
  writer.writeLongFromDouble(overdueMs);
  endPacket(writer, packet, null);
}

export function readOverdueMs(packet: ReceivedPacket): number {
  return dataBytesOf(packet) < 8 ? 0 : Math.max(0, dataReader(packet).readLongAsDouble());
}

/** Writes a learner's PING, with up to `countMax` of the active sessions. */
export function writeActiveSessions(
  writer: JuteWriter,
  zxid: number,
  active: { take(countMax: number, visit: (session: SessionReport) => void): void },
  countMax: number,
): void {
  const packet = beginPacket(writer, PacketType.ping, zxid);
  active.take(countMax, (session) => writeSessionReport(writer, session));
  endPacket(writer, packet, null);
}

/** Visits the sessions in `bytes[start, end)`. Returns false when these end inside one. */
export function readSessionReports(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (sessionHi: number, sessionLo: number, timeoutMs: number) => void,
): boolean {
  let at = start;
  for (; at + sessionReportBytes <= end; at += sessionReportBytes) {
    visit(int32At(bytes, at), int32At(bytes, at + 4), int32At(bytes, at + 8));
  }
  return at === end;
}

/** Writes the REVALIDATE of a learner. */
export function writeRevalidate(writer: JuteWriter, session: SessionReport): void {
  const packet = beginPacket(writer, PacketType.revalidate, -1);
  writeSessionReport(writer, session);
  endPacket(writer, packet, null);
}

/** Returns null when the packet is too short. */
export function readRevalidate(packet: ReceivedPacket): SessionReport | null {
  const data = dataReader(packet);
  if (data.remaining < sessionReportBytes) return null;
  return { idHi: data.readInt(), idLo: data.readInt(), timeoutMs: data.readInt() };
}

/**
 * The state of a session in the REVALIDATE of a leader.
 *
 * `moved` is no answer: an observer master tells an observer to close the session's connection.
 * Java's observers do not read its additional byte, and ignore answers that they have not asked
 * for. One that has asked meanwhile takes it for its answer, so it also says that the session
 * lives.
 *
 * `confirmed` precedes an answer that waits for a commit: the session lives, and a leader with a
 * quorum has moved it to the learner. A learner that runs ZooKeeper does not get it.
 */
export type RevalidationResult = 'lives' | 'expired' | 'moved' | 'confirmed';

export interface Revalidation {
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly result: RevalidationResult;
}

export function writeRevalidation(writer: JuteWriter, revalidation: Revalidation): void {
  const { sessionHi, sessionLo, result } = revalidation;
  const packet = beginPacket(writer, PacketType.revalidate, -1);
  writer.writeLong(sessionHi, sessionLo);
  writer.writeBoolean(result !== 'expired');
  if (result === 'moved' || result === 'confirmed') writer.writeBoolean(result === 'moved');
  if (result === 'confirmed') writer.writeBoolean(true);
  endPacket(writer, packet, null);
}

/** Returns null when the packet is too short. */
export function readRevalidation(packet: ReceivedPacket): Revalidation | null {
  const data = dataReader(packet);
  if (data.remaining < 9) return null;
  const sessionHi = data.readInt();
  const sessionLo = data.readInt();
  const answer = data.readBoolean() ? 'lives' : 'expired';
  const hasMoved = data.remaining > 0 && data.readBoolean();
  if (data.remaining > 0 && data.readBoolean())
    return { sessionHi, sessionLo, result: 'confirmed' };
  return { sessionHi, sessionLo, result: hasMoved ? 'moved' : answer };
}

export function writeSessionReport(
  writer: JuteWriter,
  { idHi, idLo, timeoutMs }: SessionReport,
): void {
  writer.writeLong(idHi, idLo);
  writer.writeInt(timeoutMs);
}
