import { dataReader, type Notification, PacketType, type ReceivedPacket } from '@meerkat/engine';
import { JuteReader } from '@meerkat/protocol';
import { memberStream, type StreamDecoder } from '@meerkat/simulator/browser';
import type { MessageContent } from '../recording/events.ts';
import { counterOf } from '../recording/names.ts';
import type { Vote } from '../recording/states.ts';
import { namesByCode, readOperation, readTransaction } from './operations.ts';

/**
 * Adds the messages of a stream between members to a list. A snapshot is one message, SNAP.
 *
 * @param explain adds the reason to a vote, which depends on the state of its sender
 */
export function memberDecoder(
  port: number,
  messages: MessageContent[],
  explain: (notification: Notification, isFromDialler: boolean) => Vote | null,
): StreamDecoder {
  let isUpToDate = false;
  return memberStream(port, {
    onVote(notification, isFromDialler) {
      const vote = explain(notification, isFromDialler);
      messages.push({ channel: 'election', type: 'VOTE', ...(vote !== null && { vote }) });
    },
    onPacket(packet) {
      if (!hiddenTypes.includes(packet.type)) messages.push(describe(packet, isUpToDate));
      if (packet.type === PacketType.upToDate) isUpToDate = true;
    },
  });
}

function describe(packet: ReceivedPacket, isUpToDate: boolean): MessageContent {
  const type = packetNames.get(packet.type)?.toUpperCase() ?? String(packet.type);
  if (packet.type === PacketType.ping) return { channel: 'ping', type };
  // A learner acknowledges UPTODATE with the start of the epoch.
  const endsSync = packet.type === PacketType.ack && counterOf(packet.zxid) === 0;
  const channel = isUpToDate && !endsSync ? 'broadcast' : 'sync';
  return { channel, type, ...(packet.zxid > 0 && { zxid: packet.zxid }), ...readData(packet) };
}

function readData(packet: ReceivedPacket): Partial<MessageContent> {
  const data = dataReader(packet, new JuteReader(packet.bytes, 0, 0));
  if (packet.type === PacketType.proposal || packet.type === PacketType.inform)
    return readTransaction(data);
  if (packet.type !== PacketType.request) return {};
  data.position += sessionAndXidBytes;
  return readOperation(data.readInt(), data);
}

/** The lessons explain ZooKeeper's protocol, which lacks these packets. */
const hiddenTypes: readonly number[] = [
  PacketType.claim,
  PacketType.progress,
  PacketType.confirmEpoch,
  PacketType.leaseHello,
  PacketType.leaseRound,
  PacketType.leaseReport,
  PacketType.leaseGrant,
  PacketType.leaseCrowd,
];
const sessionAndXidBytes = 12;
const packetNames = namesByCode(PacketType);
