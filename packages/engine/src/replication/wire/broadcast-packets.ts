/**
 * The packets that carry a transaction or name the next leader (`Leader.propose`, `Leader.inform`,
 * `Leader.commitAndActivate`). `packet-types.ts` says what they mean.
 */
import type { JuteWriter, Zxid } from '@meerkat/protocol';
import { transactionBytesMin, zxidIn } from '../../transactions/transaction-bytes.ts';
import { PacketType } from './packet-types.ts';
import {
  beginPacket,
  dataBytesOf,
  dataReader,
  endPacket,
  framePacket,
  type ReceivedPacket,
} from './quorum-packet.ts';

/** Writes the PROPOSAL of the transaction `bytes[start, end)`. */
export function writeProposal(
  writer: JuteWriter,
  bytes: Uint8Array,
  start: number,
  end: number,
  zxid: Zxid,
): void {
  const packet = beginPacket(writer, PacketType.proposal, zxid);
  writer.writeBytes(bytes, start, end);
  endPacket(writer, packet, null);
}

/** Makes a PROPOSAL at `at` out of the transaction that lies `headBytes` later. */
export function frameProposal(view: DataView, at: number, zxid: Zxid, sizeBytes: number): void {
  framePacket(view, at, PacketType.proposal, zxid, sizeBytes);
}

/**
 * Writes the INFORM or INFORMANDACTIVATE of the transaction `bytes[start, end)`.
 *
 * @param nextLeader the leader after a reconfiguration; null for other transactions
 */
export function writeInform(
  writer: JuteWriter,
  bytes: Uint8Array,
  start: number,
  end: number,
  zxid: Zxid,
  nextLeader: number | null,
): void {
  const type = nextLeader === null ? PacketType.inform : PacketType.informAndActivate;
  const packet = beginPacket(writer, type, zxid);
  if (nextLeader !== null) writer.writeLongFromDouble(nextLeader);
  writer.writeBytes(bytes, start, end);
  endPacket(writer, packet, null);
}

/**
 * Returns where the transaction of one of these packets starts. It ends with the data. Returns -1
 * unless it has a whole header, with the zxid of the packet.
 */
export function transactionStartOf(packet: ReceivedPacket): number {
  const offset = packet.type === PacketType.informAndActivate ? sidBytes : 0;
  if (dataBytesOf(packet) - offset < transactionBytesMin) return -1;
  const start = packet.dataStart + offset;
  return zxidIn(packet.bytes, start) === packet.zxid ? start : -1;
}

export function writeCommitAndActivate(writer: JuteWriter, zxid: Zxid, nextLeader: number): void {
  const packet = beginPacket(writer, PacketType.commitAndActivate, zxid);
  writer.writeLongFromDouble(nextLeader);
  endPacket(writer, packet, null);
}

/** Reads COMMITANDACTIVATE or INFORMANDACTIVATE. Returns null when it is too short. */
export function readNextLeader(packet: ReceivedPacket): number | null {
  return dataBytesOf(packet) < sidBytes ? null : dataReader(packet).readLongAsDouble();
}

export function writeHandover(writer: JuteWriter, successor: number): void {
  const packet = beginPacket(writer, PacketType.handover, 0);
  writer.writeLongFromDouble(successor);
  endPacket(writer, packet, null);
}

/** @throws JuteError */
export function readSuccessor(packet: ReceivedPacket): number {
  return dataReader(packet).readLongAsDouble();
}

const sidBytes = 8;
