import { type JuteWriter, OpCode } from '@meerkat/protocol';
import type { Session } from '../../sessions/session.ts';
import { beginPacket, endPacket, PacketType } from '../wire/quorum-packet.ts';

/**
 * Writes a REQUEST that closes a session on behalf of this member. A leader, Java's too, accepts it
 * from any learner. No client waits for it, so its transaction is applied like an expiry.
 */
export function writeCloseRequest(writer: JuteWriter, session: Session, xid: number): void {
  const packet = beginPacket(writer, PacketType.request, -1);
  writer.writeLong(session.idHi, session.idLo);
  writer.writeInt(xid);
  writer.writeInt(OpCode.closeSession);
  endPacket(writer, packet, []);
}
