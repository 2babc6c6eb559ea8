/** The state that `ElectionLinks` keeps for each server and each stream. */
import { FrameDecoder } from '@meerkat/protocol';
import { electionMessageLimits } from '../base/limits.ts';
import type { NetworkAddress, PeerStreamId } from '../base/ports.ts';
import { InitialMessageReader } from './initial-message.ts';

/** Another server, with its link and messages. */
export class Peer {
  readonly sid: number;
  link: Stream | null = null;
  dialling: Stream | null = null;
  /** The start of the last attempt, in monotonic ms. */
  dialledMs = 0;
  /** Whether the server has asked for the last attempt. */
  isDialledBack = false;
  /** The address where it last answered. */
  lastGoodAddress: NetworkAddress | null = null;
  /** The address of the last opened stream, until the server answers on it. */
  dialledAddress: NetworkAddress | null = null;
  /** The addresses that the current attempt has not tried yet. */
  remainingAddresses: NetworkAddress[] = [];
  /** The addresses that it has announced. Tried after the configured ones. */
  announcedAddresses: readonly NetworkAddress[] = [];
  /** The newest message that was not sent yet. */
  pendingMessage: Uint8Array | null = null;
  /** The last sent message, which may have been lost. */
  sentMessage: Uint8Array | null = null;
  /** The timer of the next attempt. */
  timer = 0;
  /** Whether there is no link and the last attempt has failed. */
  isUnreachable = false;
  /** Whether a message has arrived since `replaceSilent` last asked. */
  hasSpoken = false;
  /** Why there is no link, if there is none; see `VoterContact.failure`. */
  failure = 'dialling';
  /** Number of links that were dialled since its last answer. */
  unansweredLinks = 0;

  constructor(sid: number) {
    this.sid = sid;
  }

  /**
   * Whether it closes each link without an answer. A server that does not accept this member's
   * certificate does so after the handshake.
   */
  get isRefusing(): boolean {
    return this.unansweredLinks > unansweredLinksMax;
  }

  /** Handles a message that arrived from `address`. */
  onAnswered(address: NetworkAddress): void {
    this.lastGoodAddress = address;
    this.dialledAddress = null;
    this.unansweredLinks = 0;
  }

  /**
   * Sorts addresses: the one that answered last comes first, one that accepted a stream without an
   * answer comes last.
   */
  inOrder(addresses: readonly NetworkAddress[]): NetworkAddress[] {
    const rankOf = (address: NetworkAddress): number => {
      if (isSameAddress(address, this.lastGoodAddress)) return 0;
      return isSameAddress(address, this.dialledAddress) ? 2 : 1;
    };
    return [...addresses].sort((one, other) => rankOf(one) - rankOf(other));
  }
}

/** A stream, dialled or accepted. It becomes a link after its first message. */
export class Stream {
  readonly id: PeerStreamId;
  readonly from: string;
  /** Reads the first message of an accepted stream. */
  readonly reader: InitialMessageReader | null;
  readonly decoder: FrameDecoder = new FrameDecoder(electionMessageLimits.notificationBytesMax);
  phase: 'dialled' | 'unnamed' | 'link' | 'over';
  peer: Peer | null;
  /** The dialled address; null for an accepted stream. */
  readonly address: NetworkAddress | null;
  timer = 0;

  /** @param peer the dialled server; null for an accepted stream */
  constructor(id: PeerStreamId, peer: Peer | null, other: NetworkAddress) {
    this.id = id;
    this.phase = peer === null ? 'unnamed' : 'dialled';
    this.peer = peer;
    this.from = `${other.host}:${other.port}`;
    this.address = peer === null ? null : other;
    this.reader = peer === null ? new InitialMessageReader() : null;
  }
}

/**
 * Time until a server is dialled again after a failure, ms. It does not grow, because an outage of
 * the network would then last that much longer.
 */
export const redialMs = 1000;
/** Number of consecutive links without an answer that a restart or the network can explain. */
const unansweredLinksMax = 3;

function isSameAddress(one: NetworkAddress, other: NetworkAddress | null): boolean {
  return one.host === other?.host && one.port === other.port;
}
