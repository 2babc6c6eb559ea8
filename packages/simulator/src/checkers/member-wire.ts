import {
  decodeNotification,
  type Notification,
  PacketReader,
  type PacketReceiver,
  PacketType,
  type ReceivedPacket,
} from '@meerkat/engine';
import { FrameDecoder, type FrameReceiver } from '@meerkat/protocol';
import { type Departure, Violation } from '@meerkat/world';
import {
  type EnsembleMember,
  electionPort,
  observerMasterPort,
  quorumPort,
} from '../members/ensemble-member.ts';

/** Receives messages at the moment at which they leave a member. */
export interface WireListener {
  onVote(member: EnsembleMember, vote: Notification): void;
  /** A learner has connected. The result receives the packets of that stream. */
  onLink(learner: EnsembleMember, leader: EnsembleMember): LinkListener;
}

/** Receives the packets of one stream, which are valid during the call. */
export interface LinkListener {
  fromLearner(packet: ReceivedPacket): void;
  /** Only up to DIFF, TRUNC or SNAP. */
  fromLeader(packet: ReceivedPacket): void;
}

/** Decodes what members write to each other. */
export class MemberWire {
  readonly #members: ReadonlyMap<string, EnsembleMember>;
  readonly #listener: WireListener;
  readonly #streams = new WeakMap<object, Directions>();

  constructor(members: readonly EnsembleMember[], listener: WireListener) {
    this.#members = new Map(members.map((member) => [member.host, member]));
    this.#listener = listener;
  }

  /** See `PeerFabric.onWritten`. */
  onWritten({ stream, from, to, port, isFromDialler }: Departure, bytes: Uint8Array): void {
    const sender = this.#members.get(from);
    const receiver = this.#members.get(to);
    // Scripts speak in the name of members that are down.
    if (sender?.isUp !== true || receiver === undefined) return;
    let directions = this.#streams.get(stream);
    if (directions === undefined) {
      directions = isFromDialler
        ? this.#open(port, sender, receiver)
        : this.#open(port, receiver, sender);
      this.#streams.set(stream, directions);
    }
    directions[isFromDialler ? 0 : 1](bytes);
  }

  #open(port: number, dialler: EnsembleMember, acceptor: EnsembleMember): Directions {
    if (isQuorumPort(port) || port === observerMasterPort) {
      const link = this.#listener.onLink(dialler, acceptor);
      return [
        packets((packet) => link.fromLearner(packet)),
        packets((packet) => link.fromLeader(packet)),
      ];
    }
    if (port < electionPort) return [() => {}, () => {}];
    const fromDialler = this.#votes(dialler);
    let isIntroduced = false;
    const afterIntroduction = (bytes: Uint8Array): void => {
      if (isIntroduced) fromDialler(bytes);
      isIntroduced = true;
    };
    return [afterIntroduction, this.#votes(acceptor)];
  }

  #votes(member: EnsembleMember): Direction {
    const frames = new FrameDecoder(lengthMax);
    const receiver: FrameReceiver = {
      onFrame: (bytes, start, end) => {
        const vote = decodeNotification(bytes, start, end);
        if ('malformed' in vote) throw new Violation('votes are whole', vote.malformed);
        this.#listener.onVote(member, vote);
        return true;
      },
      onBadLength: (length) => {
        throw new Violation('votes are whole', `${member.id} announces ${length} bytes`);
      },
    };
    return (bytes) => void frames.push(bytes, 0, bytes.length, receiver);
  }
}

/** Whether a leader listens on this port, before or after reconfigurations. */
export function isQuorumPort(port: number): boolean {
  return port >= quorumPort && port < electionPort;
}

/** Decodes packets until a history begins, which may be a snapshot. */
function packets(onPacket: (packet: ReceivedPacket) => void): Direction {
  const receiver = {
    isRaw: false,
    isPaused: false as boolean,
    onRaw: () => 0,
    onPacket: (packet: ReceivedPacket): void => {
      receiver.isPaused = historyTypes.includes(packet.type);
      onPacket(packet);
    },
  } satisfies PacketReceiver;
  const limits = { dataBytesMax: lengthMax, authIdsMax: lengthMax, authBytesMax: lengthMax };
  const reader = new PacketReader(limits, receiver);
  return (bytes) => {
    if (!receiver.isPaused) reader.push(bytes, 0, bytes.length);
  };
}

type Direction = (bytes: Uint8Array) => void;
type Directions = readonly [fromDialler: Direction, fromAcceptor: Direction];

const historyTypes: readonly number[] = [PacketType.diff, PacketType.trunc, PacketType.snap];
const lengthMax = 2 ** 31 - 1;
