import { decodeNotification, PacketReader, PacketType, type ReceivedPacket } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import type { Departure } from '@meerkat/world';
import { electionPort, quorumPort } from '../../members/ensemble-member.ts';
import { describePacket, describeVote, type Message } from './packet-texts.ts';

/** Cuts the bytes that members send to each other into messages. */
export class MemberStreams {
  readonly #streams = new WeakMap<object, readonly [fromDialler: Decoder, fromAcceptor: Decoder]>();

  /** Returns the messages that these bytes complete; none for the streams of clients. */
  decode({ stream, port, isFromDialler }: Departure, bytes: Uint8Array): Message[] {
    if (port !== electionPort && port !== quorumPort) return [];
    const decoders =
      this.#streams.get(stream) ??
      (port === quorumPort ? [packets(), packets()] : [votes(true), votes(false)]);
    this.#streams.set(stream, decoders);
    return decoders[isFromDialler ? 0 : 1](bytes);
  }
}

type Decoder = (bytes: Uint8Array) => Message[];

/** Each write is one frame. The dialler begins with its id, which is not shown. */
function votes(beginsWithId: boolean): Decoder {
  let isId = beginsWithId;
  return (bytes) => {
    if (isId) {
      isId = false;
      return [];
    }
    const vote = decodeNotification(bytes, 4, bytes.length);
    assert(!('malformed' in vote), 'a member sends whole votes');
    return [describeVote(vote)];
  };
}

function packets(): Decoder {
  const messages: Message[] = [];
  let snapshot = '';
  const receiver = {
    isPaused: false,
    isRaw: false,
    onRaw(bytes: Uint8Array, start: number, end: number): number {
      const before = snapshot.length;
      snapshot += Buffer.from(bytes.subarray(start, end)).toString('latin1');
      const at = snapshot.indexOf(snapshotEnd);
      if (at < 0) return end - start;
      receiver.isRaw = false;
      messages.push({ topic: 'packets', text: '(all sessions and znodes)' });
      return at + snapshotEnd.length - before;
    },
    onPacket(packet: ReceivedPacket): void {
      receiver.isRaw = packet.type === PacketType.snap;
      messages.push(describePacket(packet));
    },
  };
  const reader = new PacketReader(limits, receiver);
  return (bytes) => {
    reader.push(bytes, 0, bytes.length);
    return messages.splice(0);
  };
}

const snapshotEnd = 'BenWasHere';
const limits = { dataBytesMax: 1e6, authIdsMax: 1e6, authBytesMax: 1e6 };
