import {
  dataReader,
  PacketReader,
  type PacketReceiver,
  PacketType,
  type ReceivedPacket,
} from '@meerkat/engine';
import { JuteReader, utf8 } from '@meerkat/protocol';
import type { MessageContent } from '../recording/events.ts';
import { limits } from '../recording/limits.ts';
import { counterOf } from '../recording/names.ts';
import { namesByCode, readOperation, readTransaction } from './operations.ts';
import type { StreamDecoder } from './stream-decoder.ts';

/** Decodes the stream from a learner to its leader. A snapshot is one message, SNAP. */
export class QuorumDecoder implements StreamDecoder {
  readonly #fromLearner = new Direction((packet) => this.#describe(packet));
  readonly #fromLeader = new Direction((packet) => this.#describe(packet));
  #isUpToDate = false;

  decode(bytes: Uint8Array, isFromDialler: boolean): MessageContent[] {
    return (isFromDialler ? this.#fromLearner : this.#fromLeader).decode(bytes);
  }

  #describe(packet: ReceivedPacket): MessageContent {
    const type = packetNames.get(packet.type)?.toUpperCase() ?? String(packet.type);
    if (packet.type === PacketType.ping) return { channel: 'ping', type };
    // A learner acknowledges UPTODATE with the start of the epoch.
    const endsSync = packet.type === PacketType.ack && counterOf(packet.zxid) === 0;
    const channel = this.#isUpToDate && !endsSync ? 'broadcast' : 'sync';
    if (packet.type === PacketType.upToDate) this.#isUpToDate = true;
    return { channel, type, ...(packet.zxid > 0 && { zxid: packet.zxid }), ...readData(packet) };
  }
}

function readData(packet: ReceivedPacket): Partial<MessageContent> {
  const data = dataReader(packet, new JuteReader(packet.bytes, 0, 0));
  if (packet.type === PacketType.proposal || packet.type === PacketType.inform)
    return readTransaction(data);
  if (packet.type !== PacketType.request) return {};
  data.position += sessionAndXidBytes;
  return readOperation(data.readInt(), data);
}

class Direction implements PacketReceiver {
  readonly isPaused = false;
  isRaw = false;
  readonly #reader = new PacketReader(packetLimits, this);
  readonly #describe: (packet: ReceivedPacket) => MessageContent;
  readonly #messages: MessageContent[] = [];
  /** The number of bytes of `snapshotEnd` that the snapshot ends with so far. */
  #matched = 0;

  constructor(describe: (packet: ReceivedPacket) => MessageContent) {
    this.#describe = describe;
  }

  decode(bytes: Uint8Array): MessageContent[] {
    this.#reader.push(bytes, 0, bytes.length);
    return this.#messages.splice(0);
  }

  onPacket(packet: ReceivedPacket): void {
    this.isRaw = packet.type === PacketType.snap;
    if (hiddenTypes.includes(packet.type)) return;
    this.#messages.push(this.#describe(packet));
  }

  onRaw(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    for (; at < end && this.isRaw; at++) {
      if (bytes[at] !== snapshotEnd[this.#matched]) this.#matched = 0;
      if (bytes[at] === snapshotEnd[this.#matched]) this.#matched++;
      this.isRaw = this.#matched < snapshotEnd.length;
    }
    return at - start;
  }
}

/** The path "/" and the signature, each after its length. The first byte occurs only once. */
const snapshotEnd = utf8('\x01/\0\0\0\x0aBenWasHere');
/** The lessons explain ZooKeeper's protocol, which lacks these packets. */
const hiddenTypes: readonly number[] = [
  PacketType.claim,
  PacketType.progress,
  PacketType.confirmEpoch,
];
const sessionAndXidBytes = 12;
const packetNames = namesByCode(PacketType);
const packetLimits = {
  dataBytesMax: limits.messageBytesMax,
  authIdsMax: limits.messageBytesMax,
  authBytesMax: limits.messageBytesMax,
};
