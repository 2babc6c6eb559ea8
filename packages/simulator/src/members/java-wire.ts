/** Removes Meerkat's additions from the messages of a member: ZooKeeper has none of them. */
import { type Member, PacketType } from '@meerkat/engine';
import type { SimulatedPeerNetwork } from '@meerkat/world';
import { ClientPort } from './client-port.ts';

/** Changes what a member sends, and makes it ignore what the others say about their files. */
export function speakLikeJava(member: Member, peers: SimulatedPeerNetwork): void {
  /** The streams to a leader, until ACKEPOCH. Each packet of the handshake is sent alone. */
  const opening = new Set<number>();
  const voting = new Set<number>();
  const dial = peers.dial.bind(peers);
  peers.dial = (target, timeoutMs, events) => {
    const stream = dial(target, timeoutMs, events);
    ('onPacket' in events ? opening : voting).add(stream);
    return stream;
  };
  const send = peers.send.bind(peers);
  peers.send = (stream, bytes, start, end) => {
    if (!opening.has(stream) && !voting.has(stream)) return send(stream, bytes, start, end);
    const view = new DataView(bytes.buffer, bytes.byteOffset + start, end - start);
    const plain = opening.has(stream) ? plainHandshake(view) : plainVote(view);
    if (plain === null) return send(stream, bytes, start, end);
    if (view.getInt32(0) === PacketType.ackEpoch) opening.delete(stream);
    return send(stream, plain, 0, plain.length);
  };
  const { voters } = member.context;
  const hearVote = voters.hearVote.bind(voters);
  voters.hearLearner = () => {};
  voters.hearVote = (...vote) => {
    hearVote(...vote);
    voters.forgetClaims();
  };
  onAccepted(peers, (stream, receiver) => {
    const link = (receiver as { learners?: { stream: number }[] }).learners?.find(
      (each) => each.stream === stream,
    );
    // A learner gets the history id only from a leader that has read its claim.
    if (link) Object.defineProperty(link, 'addition', { value: null });
    else if (!(receiver instanceof ClientPort)) voting.add(stream);
  });
}

/** Calls `observe` with each accepted stream and the object that receives its bytes. */
function onAccepted(
  peers: SimulatedPeerNetwork,
  observe: (stream: number, receiver: object) => void,
): void {
  const accept = peers.accept.bind(peers);
  peers.accept = (listener, end, stream, from) => {
    const { events } = listener;
    const onPeerAccepted: typeof events.onPeerAccepted = (port, id, address) => {
      const receiver = events.onPeerAccepted(port, id, address);
      observe(id, receiver);
      return receiver;
    };
    accept({ ...listener, events: { ...events, onPeerAccepted } }, end, stream, from);
  };
}

/** Returns a packet of the handshake with ZooKeeper's fields only. */
function plainHandshake(packet: DataView): Uint8Array {
  const dataBytes = packet.getInt32(0) === PacketType.ackEpoch ? 4 : 20;
  const plain = copyOf(packet, dataStart + dataBytes + 4);
  plain.setInt32(dataStart - 4, dataBytes);
  // No identities follow.
  plain.setInt32(dataStart + dataBytes, -1);
  return new Uint8Array(plain.buffer);
}

/** Returns a vote without its claim and its sender's id; null for other messages. */
function plainVote(message: DataView): Uint8Array | null {
  const { byteLength } = message;
  if (byteLength <= configStart || message.getInt32(0) !== byteLength - 4) return null;
  const claimAt = configStart + message.getUint32(configStart - 4);
  if (claimAt + 4 >= byteLength || message.getInt32(claimAt) !== byteLength - claimAt - 12) {
    return null;
  }
  const plain = copyOf(message, claimAt);
  plain.setInt32(0, claimAt - 4);
  return new Uint8Array(plain.buffer);
}

function copyOf({ buffer, byteOffset }: DataView, length: number): DataView {
  return new DataView(buffer.slice(byteOffset, byteOffset + length));
}

/** Type, zxid and length come before the data of a packet. */
const dataStart = 16;
/** Length, state, four longs, version and the length of the configuration come before its text. */
const configStart = 48;
