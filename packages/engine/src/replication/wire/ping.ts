/**
 * The PING of a leader or observer master. ZooKeeper's has no data. Meerkat's has a long when the
 * learner's reports of sessions are overdue at a leader with a quorum: for how long, in ms.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import { beginPacket, endPacket, PacketType, writeBarePacket } from './quorum-packet.ts';

export function writePing(writer: JuteWriter, zxid: number, overdueMs: number): void {
  if (overdueMs <= 0) return writeBarePacket(writer, PacketType.ping, zxid);
  const packet = beginPacket(writer, PacketType.ping, zxid);
  writer.writeLongFromDouble(overdueMs);
  endPacket(writer, packet, null);
}

/** Reads the data of a PING. */
export function readOverdueMs(data: JuteReader): number {
  return data.remaining < 8 ? 0 : Math.max(0, data.readLongAsDouble());
}
