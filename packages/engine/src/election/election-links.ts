/**
 * The connections between members for votes (`QuorumCnxManager.java`). There is one link per
 * server, with at most one waiting message, and at most one stream per link. Streams of other
 * programs are refused.
 *
 * Of two members, the one with the larger id dials. A stream in the other direction only asks for
 * that.
 *
 * - A stream is in the phase `link` exactly while it is the link of its peer. Only a link carries
 *   messages, and a stream that was dropped never becomes one.
 * - A server with a link is not unreachable.
 * - A server is dialled at one address at a time, by the stream in `Peer.dialling`.
 */
import { assert } from '@meerkat/protocol';
import type { ElectionConfig } from '../base/ensemble-config.ts';
import type {
  Clock,
  NetworkAddress,
  PeerNetwork,
  PeerStreamEvents,
  PeerStreamId,
  TimerListener,
} from '../base/ports.ts';
import type { MemberAddress } from '../quorum/member.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';
import type { ElectionNotice } from './election-notice.ts';
import { encodeInitialMessage, type InitialMessage } from './initial-message.ts';
import { Peer, redialMs, Stream } from './link-state.ts';
import { decodeNotification } from './notification.ts';

/** Options of the links. */
export interface ElectionLinkOptions extends ElectionConfig {
  /**
   * Addresses of this server if the configuration has none, because the server does not belong to
   * it.
   */
  readonly ownAddresses: readonly NetworkAddress[];
  readonly myId: number;
}

/** Receives the events of the links. */
export interface ElectionLinkEvents {
  /**
   * A message from a server: `bytes[start, end)`, valid during the call. Observers without an id
   * get negative ones.
   */
  onMessage(sid: number, bytes: Uint8Array, start: number, end: number): void;
  /** There is a new link to a server. It may replace an older one. */
  onLinkUp(sid: number): void;
  /** The link to a server was lost, without a new one. */
  onLinkLost(sid: number): void;
  /** An attempt to connect has failed, and there is no link. */
  onUnreachable(sid: number): void;
  onNotice(notice: ElectionNotice): void;
}

/** The links of one member. */
export class ElectionLinks implements PeerStreamEvents, TimerListener {
  readonly #options: ElectionLinkOptions;
  readonly #clock: Clock;
  readonly #network: PeerNetwork;
  readonly #events: ElectionLinkEvents;
  readonly #peers = new Map<number, Peer>();
  readonly #streams = new Map<PeerStreamId, Stream>();
  #view: QuorumView;
  #lastObserver = 0;
  #isClosed = false;

  constructor(
    options: ElectionLinkOptions,
    view: QuorumView,
    ports: { readonly clock: Clock; readonly peers: PeerNetwork },
    events: ElectionLinkEvents,
  ) {
    this.#options = options;
    this.#view = view;
    this.#clock = ports.clock;
    this.#network = ports.peers;
    this.#events = events;
  }

  /** Sets the configurations that count. Existing links stay. */
  setView(view: QuorumView): void {
    this.#view = view;
  }

  /** Closes all links and refuses new streams. */
  close(): void {
    this.#isClosed = true;
    for (const stream of this.#streams.values()) this.#drop(stream);
    for (const peer of this.#peers.values()) this.#clock.cancelTimer(peer.timer);
    this.#peers.clear();
  }

  /** Returns the servers to which there is a link. */
  linkedServers(): number[] {
    return [...this.#peers.values()].flatMap(({ sid, link }) => (link === null ? [] : sid));
  }

  /** Whether there is no link to this server and the last attempt has failed. */
  isUnreachable(sid: number): boolean {
    return this.#peers.get(sid)?.isUnreachable ?? false;
  }

  /** Why there is no working link to this server; null if there is one. */
  failureOf(sid: number): string | null {
    const peer = this.#peers.get(sid) ?? new Peer(sid);
    return peer.link === null || (peer.isRefusing && peer.link.address !== null)
      ? peer.failure
      : null;
  }

  /**
   * Sends a frame, which replaces a waiting one. Connects if there is no link. The array must not
   * change afterwards.
   */
  send(sid: number, frame: Uint8Array): void {
    assert(sid !== this.#options.myId, 'a link leads to another server', sid);
    if (this.#isClosed) return;
    const peer = this.#peer(sid);
    peer.pendingMessage = frame;
    if (peer.link !== null) this.#transmit(peer, peer.link);
    else this.connect(sid);
  }

  /** Connects to a server, unless there is a link or an attempt. */
  connect(sid: number): void {
    const peer = this.#peer(sid);
    if (this.#isClosed || peer.link !== null || peer.dialling !== null || sid < 0) return;
    this.#startDialling(peer);
  }

  /** Closes the link and the dial to a server. The next message for it opens a new link. */
  disconnect(sid: number): void {
    const peer = this.#peers.get(sid);
    for (const stream of [peer?.link, peer?.dialling]) if (stream) this.#drop(stream);
  }

  /** Connects to all servers that something was sent to (`connectAll`). */
  connectAll(): void {
    for (const sid of this.#peers.keys()) this.connect(sid);
  }

  /**
   * Dials each voter again that has said nothing since the last call, with or without a link. A
   * link is idle while there is a leader, so a firewall may have forgotten it. It stays until the
   * new one is open, on which both sides repeat their last message.
   */
  replaceSilent(): void {
    for (const peer of this.#peers.values()) {
      const isSilent = !peer.hasSpoken && this.#view.isVoter(peer.sid);
      const isDialledLater = peer.link === null && peer.timer !== 0;
      if (isSilent && !isDialledLater && peer.dialling === null) this.#startDialling(peer);
    }
    this.listenAnew();
  }

  /** Forgets which servers have spoken. */
  listenAnew(): void {
    for (const peer of this.#peers.values()) peer.hasSpoken = false;
  }

  /** Whether no message waits for at least one server (`haveDelivered`). */
  hasEmptyQueue(): boolean {
    for (const peer of this.#peers.values()) if (peer.pendingMessage === null) return true;
    return false;
  }

  /** Removes all messages that wait or would be sent again, because they are outdated. */
  clearMessages(): void {
    for (const peer of this.#peers.values()) {
      peer.pendingMessage = null;
      peer.sentMessage = null;
    }
  }

  /** Accepts a stream. Its first message has to say which server it is. */
  accept(id: PeerStreamId, from: NetworkAddress): void {
    if (this.#isClosed) {
      this.#network.destroy(id);
      return;
    }
    assert(!this.#streams.has(id), 'a stream is accepted once', id);
    this.#dropOldestUnnamed();
    const stream = new Stream(id, null, from);
    stream.timer = this.#clock.startTimer(this.#options.helloTimeoutMs, this, id);
    this.#streams.set(id, stream);
  }

  onPeerOpened(id: PeerStreamId): void {
    const stream = this.#streams.get(id);
    if (stream?.phase !== 'dialled' || stream.peer === null) return;
    const { peer } = stream;
    assert(peer.dialling === stream, 'a dialled stream is the attempt of its peer', peer.sid);
    peer.dialling = null;
    peer.dialledAddress = stream.address;
    if (peer.sid > this.#options.myId) {
      stream.phase = 'over';
      peer.failure = 'noReturn';
      this.#network.close(id);
    } else {
      peer.unansweredLinks++;
      this.#establish(stream, peer);
    }
  }

  onPeerBytes(id: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    let at = start;
    const { reader } = stream;
    if (stream.phase === 'unnamed' && reader !== null) {
      at = reader.push(bytes, at, end);
      if (reader.malformed !== null) {
        this.#refuse(stream, `its first message is malformed: ${reader.malformed}`);
      } else if (reader.message?.isInquiry === true) {
        this.#onInquiry(stream, reader.message.sid, bytes.subarray(at, end));
      } else if (reader.message !== null) {
        this.#onIdentified(stream, reader.message);
      }
    }
    if (stream.phase === 'link' && at < end)
      stream.decoder.push(bytes, at, end, this.#framesOf(stream));
  }

  onPeerDrained(id: PeerStreamId): void {
    const stream = this.#streams.get(id);
    if (stream?.phase === 'link' && stream.peer !== null) this.#transmit(stream.peer, stream);
  }

  onPeerClosed(id: PeerStreamId, reason: string): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    this.#clock.cancelTimer(stream.timer);
    const { peer } = stream;
    if (peer === null || this.#isClosed) return;
    if (peer.dialling === stream) {
      peer.dialling = null;
      peer.failure = reason;
      if (peer.remainingAddresses.length > 0) {
        this.#dialNext(peer);
      } else {
        this.#dialLater(peer);
        peer.isUnreachable = peer.link === null;
        if (peer.isUnreachable) this.#events.onUnreachable(peer.sid);
      }
    } else if (peer.link === stream) {
      peer.link = null;
      if (this.#isUnknown(peer.sid) && peer.dialling === null) this.#peers.delete(peer.sid);
      if (!peer.isRefusing) return this.#events.onLinkLost(peer.sid);
      peer.pendingMessage ??= peer.sentMessage;
      this.#dialLater(peer);
    }
  }

  /** Handles a stream without a first message in time, or a server that has to be dialled again. */
  onTimer(id: number): void {
    if (id < 0) {
      const peer = this.#peers.get(-1 - id);
      if (peer === undefined) return;
      peer.timer = 0;
      if (peer.pendingMessage !== null) this.connect(peer.sid);
      return;
    }
    const stream = this.#streams.get(id);
    if (stream?.phase === 'unnamed')
      this.#refuse(stream, 'its first message did not arrive in time');
  }

  /**
   * Handles the first message of a stream. The stream becomes the link, or this member dials
   * instead.
   */
  #onIdentified(stream: Stream, message: InitialMessage): void {
    this.#clock.cancelTimer(stream.timer);
    assert(stream.phase === 'unnamed' && stream.peer === null, 'a stream is identified once');
    const expected = this.#view.expectedServer(message.sid);
    const refusal = this.#network.checkPeer(stream.id, expected);
    if (refusal !== null) {
      return this.#refuse(stream, refusal, expected.hosts.length > 0 ? expected.id : null);
    }
    const { myId } = this.#options;
    if (message.sid === myId) {
      const text = `the server at ${stream.from} has the id of this server, ${myId}. Give each server its own id in the file myid`;
      this.#events.onNotice({ kind: 'own id', sid: myId, text });
      this.#drop(stream);
      return;
    }
    // Java's observers without an id use -1, which is no server. Their own stream is the only way
    // to reach them.
    const sid = message.sid ?? --this.#lastObserver;
    const peer = this.#peer(sid);
    if (sid > myId || message.sid === null) {
      this.#establish(stream, peer);
      return;
    }
    this.#drop(stream);
    // An existing link stays until the new one is open: the sender may not be that server.
    peer.announcedAddresses = message.addresses;
    this.#dialBack(peer);
  }

  /**
   * Dials a server that has asked for it. The request shows that the network works, while TCP may
   * wait for seconds before it repeats an earlier dial. So such a dial is replaced, unless it has
   * answered a request itself: on a slow network, none would ever be complete.
   */
  #dialBack(peer: Peer): void {
    if (peer.dialling !== null) {
      const ageMs = this.#clock.monotonicMs() - peer.dialledMs;
      if (peer.isDialledBack || ageMs < redialMs) return;
      this.#drop(peer.dialling);
    }
    this.#startDialling(peer);
    peer.isDialledBack = true;
  }

  /** Leaves the stream of another member to the server, which answers its questions. */
  #onInquiry(stream: Stream, sid: number | null, received: Uint8Array): void {
    // A server that is about to join asks too. That is no reason for a warning.
    if (sid === null || this.#isUnknown(sid) || this.#network.handOver === undefined) {
      return this.#drop(stream);
    }
    const refusal = this.#network.checkPeer(stream.id, this.#view.expectedServer(sid));
    if (refusal !== null) return this.#refuse(stream, refusal, sid);
    this.#clock.cancelTimer(stream.timer);
    this.#streams.delete(stream.id);
    this.#network.handOver(stream.id, received);
  }

  #establish(stream: Stream, peer: Peer): void {
    assert(stream.phase !== 'over', 'a dropped stream does not become a link', peer.sid);
    const old = peer.link;
    assert(peer.dialling !== stream, 'a link is no longer an attempt', peer.sid);
    stream.phase = 'link';
    stream.peer = peer;
    peer.link = stream;
    peer.isUnreachable = false;
    peer.failure = 'closed';
    if (old !== null) this.#drop(old);
    // The last message may have been lost with the old link. A newer one replaces it.
    peer.pendingMessage ??= peer.sentMessage;
    this.#transmit(peer, stream);
    this.#events.onLinkUp(peer.sid);
  }

  #transmit(peer: Peer, link: Stream): void {
    assert(link === peer.link && link.phase === 'link', 'only a link carries messages', peer.sid);
    assert(!peer.isUnreachable, 'a server with a link is reachable', peer.sid);
    const frame = peer.pendingMessage;
    if (frame === null || this.#network.unsentBytes(link.id) > 0) return;
    peer.pendingMessage = null;
    peer.sentMessage = frame;
    this.#network.send(link.id, frame, 0, frame.length);
  }

  #startDialling(peer: Peer): void {
    const configured = electionAddresses(this.#view.addressesOf(peer.sid));
    const former = electionAddresses(this.#view.formerAddressesOf(peer.sid));
    // Addresses from the configuration come first, because anyone could have announced others in
    // this server's name.
    const known = [...peer.inOrder(configured), ...peer.announcedAddresses, ...former];
    peer.remainingAddresses = withoutRepeats(known);
    peer.dialledMs = this.#clock.monotonicMs();
    peer.isDialledBack = false;
    if (peer.remainingAddresses.length > 0) {
      this.#dialNext(peer);
      return;
    }
    const text = `server ${peer.sid} is not in the configuration of this server and has announced no address`;
    this.#events.onNotice({ kind: 'unknown server', sid: peer.sid, text });
  }

  /**
   * Dials a server again for which a message waits. Java dials only when it has another message,
   * which may take a minute, and the ensemble would stay without a leader that long after a network
   * failure.
   */
  #dialLater(peer: Peer): void {
    if (peer.pendingMessage === null || this.#isUnknown(peer.sid)) return;
    this.#clock.cancelTimer(peer.timer);
    peer.timer = this.#clock.startTimer(redialMs, this, -1 - peer.sid);
  }

  #dialNext(peer: Peer): void {
    assert(peer.dialling === null, 'a server is dialled once at a time', peer.sid);
    const address = peer.remainingAddresses.shift();
    assert(address !== undefined, 'there is an address to dial', peer.sid);
    // One address that does not answer must not delay the next one for long.
    const { connectTimeoutMs } = this.#options;
    const isLast = peer.remainingAddresses.length === 0;
    const timeoutMs = isLast ? connectTimeoutMs : Math.min(connectTimeoutMs, otherAddressMs);
    // The peer proves the configured hosts, also at an address that was only announced.
    const target = { ...address, claim: this.#view.expectedServer(peer.sid), hello: this.#hello() };
    const id = this.#network.dial(target, timeoutMs, this);
    peer.dialling = new Stream(id, peer, address);
    this.#streams.set(id, peer.dialling);
  }

  #hello(): Uint8Array {
    const { myId, multiAddressEnabled } = this.#options;
    const known = electionAddresses(this.#view.addressesOf(myId));
    // A removed server is not in the configuration any more, but keeps its addresses.
    const mine = known.length > 0 ? known : this.#options.ownAddresses;
    return encodeInitialMessage(myId, mine, multiAddressEnabled);
  }

  #framesOf(stream: Stream): { onFrame: FrameHandler; onBadLength(length: number): void } {
    const refuse = (length: number): void =>
      this.#refuse(stream, `it announces a message of ${length} bytes`);
    return {
      onFrame: (bytes, start, end) => {
        if (start === end) refuse(0);
        else if (stream.address !== null) this.#checkSender(stream, bytes, start, end);
        const { peer, address } = stream;
        if (peer === null || stream.phase !== 'link') return false;
        peer.hasSpoken = true;
        if (address !== null) peer.onAnswered(address);
        this.#events.onMessage(peer.sid, bytes, start, end);
        return stream.phase === 'link';
      },
      onBadLength: refuse,
    };
  }

  /**
   * Gives a dialled stream to the server that answers on it. An address can lead to another member
   * than the dialled one, whose vote would then count twice.
   */
  #checkSender(stream: Stream, bytes: Uint8Array, start: number, end: number): void {
    const notification = decodeNotification(bytes, start, end);
    const sid = 'senderId' in notification ? notification.senderId : undefined;
    const dialled = stream.peer;
    if (sid === undefined || dialled === null || sid === dialled.sid) return;
    const text = `server ${sid} answers at ${stream.from}, the address of server ${dialled.sid}. Check the line server.${dialled.sid} and what its host resolves to`;
    this.#events.onNotice({ kind: 'other id', sid: dialled.sid, text });
    const isAdmitted =
      sid !== this.#options.myId &&
      this.#network.checkPeer(stream.id, this.#view.expectedServer(sid)) === null;
    dialled.link = null;
    if (isAdmitted) this.#establish(stream, this.#peer(sid));
    else this.#drop(stream);
    dialled.pendingMessage ??= dialled.sentMessage;
    dialled.lastGoodAddress = null;
    if (dialled.dialling !== null) return;
    if (dialled.remainingAddresses.length > 0) return this.#dialNext(dialled);
    dialled.isUnreachable = true;
    this.#dialLater(dialled);
    this.#events.onUnreachable(dialled.sid);
  }

  #refuse(stream: Stream, why: string, sid = stream.peer?.sid ?? null): void {
    const text = `the stream from ${stream.from} is closed: ${why}`;
    this.#events.onNotice({ kind: 'refused stream', sid, text });
    const { peer } = stream;
    this.#drop(stream);
    if (peer === null) return;
    this.#events.onLinkLost(peer.sid);
  }

  /** Closes a stream and ignores further data on it. */
  #drop(stream: Stream): void {
    this.#clock.cancelTimer(stream.timer);
    stream.phase = 'over';
    if (stream.peer?.link === stream) stream.peer.link = null;
    if (stream.peer?.dialling === stream) stream.peer.dialling = null;
    this.#network.destroy(stream.id);
  }

  #peer(sid: number): Peer {
    let peer = this.#peers.get(sid);
    if (peer === undefined) {
      if (this.#isUnknown(sid)) this.#dropOldestUnknown();
      peer = new Peer(sid);
      this.#peers.set(sid, peer);
    }
    return peer;
  }

  #isUnknown(sid: number): boolean {
    return this.#view.member(sid) === null;
  }

  /** Makes room for another server that is in no configuration. */
  #dropOldestUnknown(): void {
    const unknownPeers = [...this.#peers.values()].filter(({ sid }) => this.#isUnknown(sid));
    const tooMany = unknownPeers.length + 1 - this.#options.limits.unknownServersMax;
    for (const peer of unknownPeers.slice(0, Math.max(0, tooMany))) {
      this.disconnect(peer.sid);
      this.#peers.delete(peer.sid);
    }
  }

  /** Makes room for another stream without a first message. */
  #dropOldestUnnamed(): void {
    const unnamed = [...this.#streams.values()].filter(({ phase }) => phase === 'unnamed');
    if (unnamed.length < this.#options.limits.unnamedStreamsMax) return;
    assert(unnamed.length === this.#options.limits.unnamedStreamsMax, 'these streams are limited');
    const [oldest] = unnamed;
    if (oldest !== undefined)
      this.#refuse(oldest, 'too many streams have not identified themselves');
  }
}

/**
 * Time for an address that is not the last one, ms: the default of
 * `multiAddress.reachabilityCheckTimeoutMs`.
 */
const otherAddressMs = 1000;

function electionAddresses(addresses: readonly MemberAddress[]): NetworkAddress[] {
  return addresses.map(({ host, electionPort }) => ({ host, port: electionPort }));
}

function withoutRepeats(addresses: readonly NetworkAddress[]): NetworkAddress[] {
  const byText = new Map(addresses.map((address) => [`${address.host}:${address.port}`, address]));
  return [...byText.values()];
}

type FrameHandler = (bytes: Uint8Array, start: number, end: number) => boolean;
