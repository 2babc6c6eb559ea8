import { Buffer } from 'node:buffer';
import { connect, createServer, type Server, Socket } from 'node:net';
import {
  type DialTarget,
  dialTimedOut,
  type ExpectedServer,
  type NetworkAddress,
  type PeerListenerEvents,
  type PeerListenerId,
  type PeerNetwork,
  type PeerProtocol,
  type PeerStreamEvents,
  type PeerStreamId,
} from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { hasProxyHeader } from '../base/proxy-header.ts';
import { plainAddress } from '../base/socket-addresses.ts';
import { SendQueue } from '../runtime/send-queue.ts';
import { shareReadBuffer, startReading } from '../runtime/static-buffer-socket.ts';
import { writeAtOnce } from '../runtime/write-at-once.ts';
import { DialBackoff } from './dial-backoff.ts';
import { hostNames } from './host-names.ts';
import type { AuthenticatedPeer, PeerSecurity } from './peer-security.ts';

/** Streams between members over TCP, with TLS and SASL if they are configured. */
export class NodePeerNetwork implements PeerNetwork {
  /** Returns the receiver of a stream that the engine hands over; null to close it. */
  onInquiry: (stream: PeerStreamId) => PeerStreamEvents | null = () => null;
  /** Called before an accepted stream is closed because it starts with the PROXY protocol. */
  onProxyHeader: (protocol: PeerProtocol, address: string) => void = () => {};
  readonly backoff: DialBackoff = new DialBackoff();
  readonly #streams = new Map<PeerStreamId, PeerStream>();
  readonly #listeners = new Map<PeerListenerId, Server>();
  readonly #keepAlive: boolean;
  readonly #onEvent: () => void;
  readonly #security: PeerSecurity | null;
  #lastId = 0;

  /**
   * @param keepAlive enables TCP keep-alive: `tcpKeepAlive`
   * @param onEvent called before each event, to schedule the end of the turn
   * @param security null for plain streams that admit every peer
   */
  constructor(
    keepAlive = false,
    onEvent: () => void = () => {},
    security: PeerSecurity | null = null,
  ) {
    this.#keepAlive = keepAlive;
    this.#onEvent = onEvent;
    this.#security = security;
  }

  /** Number of links to other servers without TLS, dialled or accepted. */
  get plainLinkCount(): number {
    const links = [...this.#streams.values()].filter((stream) => stream.isLink && !stream.isClosed);
    return links.filter(({ peer }) => peer?.isTls !== true).length;
  }

  /** The addresses to which the ports for other members are bound. */
  get boundAddresses(): string[] {
    return [...this.#listeners.values()].flatMap((server) => {
      const bound = server.address();
      return typeof bound === 'object' && bound !== null ? bound.address : [];
    });
  }

  /** See `HostNames.addressOf`. */
  addressOf(host: string): string | null {
    return hostNames.addressOf(host);
  }

  listen(
    address: NetworkAddress,
    events: PeerListenerEvents,
    protocol: PeerProtocol = 'quorum',
  ): PeerListenerId {
    const id = ++this.#lastId;
    const server = createServer({ noDelay: true, keepAlive: this.#keepAlive }, (socket) => {
      const from = { host: plainAddress(socket.remoteAddress ?? ''), port: socket.remotePort ?? 0 };
      const accept = (peer: AuthenticatedPeer | null): void => {
        const stream = this.#add(peer?.socket ?? socket);
        if (!this.#listeners.has(id)) this.destroy(stream.id);
        stream.onProxyHeader = () => this.onProxyHeader(protocol, from.host);
        this.#open(stream, peer, () => {
          stream.events = events.onPeerAccepted(id, stream.id, from);
        });
      };
      if (this.#security === null) accept(null);
      else this.#security.accept(socket, protocol, accept);
    });
    this.#listeners.set(id, server);
    server.on('listening', () => {
      const bound = server.address();
      const port = typeof bound === 'object' && bound !== null ? bound.port : address.port;
      this.#onEvent();
      events.onPeerListening(id, port);
    });
    server.on('error', (error) => {
      if (!this.#listeners.delete(id)) return;
      server.close();
      this.#onEvent();
      events.onPeerListenFailed(id, errorCodeOf(error));
    });
    const { host, port } = address;
    hostNames.listen(server, { host, port }, () => this.#listeners.has(id));
    return id;
  }

  stopListening(id: PeerListenerId): void {
    this.#listeners.get(id)?.close();
    this.#listeners.delete(id);
  }

  dial(target: DialTarget, timeoutMs: number, events: PeerStreamEvents): PeerStreamId {
    const { host, port, hello } = target;
    if (this.backoff.isPaused(target, performance.now())) {
      // The stream ends as the last one has.
      const refused = this.#add(new Socket().destroy());
      refused.events = events;
      return refused.id;
    }
    const { lookup } = hostNames;
    const socket = connect({ host, port, lookup, noDelay: true, keepAlive: this.#keepAlive });
    const stream = this.#add(socket);
    stream.events = events;
    const timer = setTimeout(() => socket.destroy(new Error(dialTimedOut)), timeoutMs);
    socket.once('close', () => clearTimeout(timer));
    const open = (peer: AuthenticatedPeer | null): void => {
      clearTimeout(timer);
      if (peer !== null) this.backoff.onHandshake(target, performance.now());
      stream.isLink = true;
      this.#open(stream, peer, () => events.onPeerOpened(stream.id));
    };
    socket.once('connect', () => {
      if (this.#security !== null) return this.#security.dial(socket, target, open);
      if (hello !== undefined) this.send(stream.id, hello, 0, hello.length);
      open(null);
    });
    return stream.id;
  }

  checkPeer(id: PeerStreamId, expected: ExpectedServer): string | null {
    const stream = this.#streams.get(id);
    if (stream === undefined) return 'its connection is closed';
    const refusal = stream.peer?.checkClaim(expected) ?? null;
    stream.isLink = refusal === null;
    // A member that connects may be new or have moved, and may not be dialled before it leads.
    if (stream.isLink) hostNames.refresh(expected.hosts);
    if (stream.isLink) this.backoff.onDialled(performance.now());
    return refusal;
  }

  send(id: PeerStreamId, bytes: Uint8Array, start: number, end: number): boolean {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isClosed || stream.socket.destroyed) return true;
    return stream.send(bytes, start, end);
  }

  unsentBytes(id: PeerStreamId): number {
    return this.#streams.get(id)?.unsentBytes ?? 0;
  }

  close(id: PeerStreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isClosed) return;
    stream.isClosed = true;
    const { socket } = stream;
    // The remaining data is read and ignored, so that the end of the stream arrives.
    socket.resume();
    if (stream.queue === null) socket.end();
    else stream.queue.finish(() => socket.end());
    const timer = setTimeout(() => socket.destroy(), serverLimits.closeTimeoutMs);
    socket.once('close', () => clearTimeout(timer));
  }

  destroy(id: PeerStreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    stream.isClosed = true;
    stream.socket.destroy();
  }

  setReading(id: PeerStreamId, reading: boolean): void {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isClosed) return;
    if (reading) stream.socket.resume();
    else stream.socket.pause();
  }

  handOver(id: PeerStreamId, received: Uint8Array): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    stream.events = this.onInquiry(id);
    if (stream.events === null) this.destroy(id);
    else stream.events.onPeerBytes(id, received, 0, received.length);
  }

  /** Closes all listeners and streams immediately. */
  destroyAll(): void {
    this.#security?.close();
    for (const id of this.#listeners.keys()) this.stopListening(id);
    for (const id of this.#streams.keys()) this.destroy(id);
  }

  #add(socket: Socket): PeerStream {
    const stream = new PeerStream(++this.#lastId, socket, this.#onEvent);
    this.#streams.set(stream.id, stream);
    this.#watch(stream, socket);
    return stream;
  }

  /** Makes `socket` that of the stream, which ends with it. */
  #watch(stream: PeerStream, socket: Socket): void {
    stream.socket = socket;
    const onClose = (): void => {
      if (!this.#streams.delete(stream.id)) return;
      stream.isClosed = true;
      this.#onEvent();
      stream.events?.onPeerClosed(stream.id, stream.reason);
    };
    socket.on('error', (error) => {
      stream.reason = errorCodeOf(error);
    });
    // A member with a smaller id closes right after its hello, which still has to be delivered.
    if (socket.destroyed) setImmediate(onClose);
    else socket.on('close', onClose);
  }

  /** Announces a stream to the engine, and delivers its bytes from now on. */
  #open(stream: PeerStream, peer: AuthenticatedPeer | null, announce: () => void): void {
    if (stream.isClosed) return;
    stream.peer = peer;
    if (peer !== null && peer.socket !== stream.socket) this.#watch(stream, peer.socket);
    const deliver = (bytes: Uint8Array, end = bytes.length): void => {
      if (stream.isClosed) return;
      if (stream.onProxyHeader !== null && hasProxyHeader(bytes, end)) {
        stream.onProxyHeader();
        return this.destroy(stream.id);
      }
      stream.onProxyHeader = null;
      this.#onEvent();
      stream.events?.onPeerBytes(stream.id, bytes, 0, end);
    };
    // Bytes that a handshake has read ahead are in Node's queue, and have to come first.
    const hasReadAhead = stream.socket.readableLength > 0;
    const socket = hasReadAhead ? stream.socket : shareReadBuffer(stream.socket);
    startReading(socket, { onBytes: deliver, onDrain() {}, onClose() {} });
    // The handshake has written the hello, and the first vote waits until that is sent.
    if (stream.socket.writableLength > 0) this.send(stream.id, new Uint8Array(0), 0, 0);
    this.#onEvent();
    announce();
    if (peer !== null && peer.received.length > 0) deliver(peer.received);
  }
}

/** A stream and the receiver of its events. */
class PeerStream {
  readonly id: PeerStreamId;
  socket: Socket;
  readonly #onEvent: () => void;
  events: PeerStreamEvents | null = null;
  /** The result of TLS and SASL; null without them. */
  peer: AuthenticatedPeer | null = null;
  /** Whether the peer is admitted as a server. */
  isLink = false;
  /** The reason for `onPeerClosed`. */
  reason = 'closed by the peer';
  /** Whether the stream has ended, or this side has closed it. */
  isClosed = false;
  /** Null until a write has found the socket busy. */
  queue: SendQueue | null = null;
  #isDrainAwaited = false;
  /** Only an accepted stream has it, until its first bytes. */
  onProxyHeader: (() => void) | null = null;

  constructor(id: PeerStreamId, socket: Socket, onEvent: () => void) {
    this.id = id;
    this.socket = socket;
    this.#onEvent = onEvent;
  }

  get unsentBytes(): number {
    return this.socket.writableLength + (this.queue?.length ?? 0);
  }

  /** See `PeerNetwork.send`. */
  send(bytes: Uint8Array, start: number, end: number): boolean {
    const { socket } = this;
    const isIdle = this.unsentBytes === 0;
    const at = isIdle ? writeAtOnce(socket, bytes, start, end) : start;
    if (at === end && start < end) return true;
    const rest = Buffer.from(bytes.buffer, bytes.byteOffset + at, end - at);
    if (!isIdle) this.queue ??= new SendQueue(socket, this.#write);
    if (this.queue?.take(rest) !== true) this.#write(rest);
    // Node writes immediately and buffers only the bytes that the kernel does not accept.
    this.#isDrainAwaited = this.unsentBytes > 0;
    // OpenSSL copies the first write at once, but Node counts it as unsent until the next turn.
    return (isIdle && this.peer?.isTls === true) || !this.#isDrainAwaited;
  }

  readonly #write = (bytes: Buffer): void => void this.socket.write(bytes, this.#onWritten);

  /** Called when the kernel has accepted written bytes. */
  readonly #onWritten = (): void => {
    if (!this.#isDrainAwaited || this.isClosed || this.unsentBytes > 0) return;
    this.#isDrainAwaited = false;
    this.#onEvent();
    this.events?.onPeerDrained(this.id);
  };
}

function errorCodeOf(error: Error): string {
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message;
}
