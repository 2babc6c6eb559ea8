import type {
  ConnectionId,
  Network,
  NetworkAddress,
  PeerListenerEvents,
  PeerListenerId,
  PeerStreamEvents,
  PeerStreamId,
} from '@meerkat/engine';
import type { SimulatedPeerNetwork } from '@meerkat/world';
import type { SlowHandshakes } from './slow-handshakes.ts';

/** Receives the port's events; `Replica` has these methods. */
export interface ClientPortEvents {
  onClientOpened(
    connection: ConnectionId,
    info: { address: string; port: number; secure: boolean },
  ): void;
  onClientBytes(connection: ConnectionId, bytes: Uint8Array, start: number, end: number): void;
  onClientClosed(connection: ConnectionId): void;
}

/**
 * The client port of a simulated member. Implements the engine's `Network` on the network between
 * hosts, so that its faults affect clients too. Connection ids are stream ids.
 */
export class ClientPort implements Network, PeerListenerEvents, PeerStreamEvents {
  /** Called with the work behind sent frames: a unit for each, and one per 256 bytes. */
  onWork: (units: number) => void = () => {};
  readonly #peers: SimulatedPeerNetwork;
  readonly #handshakes: SlowHandshakes;
  #events: ClientPortEvents | null = null;
  #listener: PeerListenerId = 0;
  #port = 0;
  #takesWrites: () => boolean = () => true;
  /** The first word of streams that began with `isro`, which the server's shell answers. */
  readonly #words = new Map<PeerStreamId, number>();
  /** Streams that have sent nothing yet. */
  readonly #silent = new Set<PeerStreamId>();

  constructor(peers: SimulatedPeerNetwork, handshakes: SlowHandshakes) {
    this.#handshakes = handshakes;
    this.#peers = peers;
  }

  /** Forwards client events, and answers `isro` queries. */
  open(events: ClientPortEvents, takesWrites: () => boolean): void {
    this.#events = events;
    this.#takesWrites = takesWrites;
  }

  /** Moves the listener to a new port. Existing connections stay open. */
  listen(address: NetworkAddress): void {
    if (address.port === this.#port) return;
    this.#peers.stopListening(this.#listener);
    this.#port = address.port;
    this.#listener = this.#peers.listen(address, this);
  }

  send(connection: ConnectionId, bytes: Uint8Array, start: number, end: number): boolean {
    this.onWork(framesIn(bytes, start, end) + (end - start) / 256);
    return this.#peers.send(connection, bytes, start, end);
  }

  get isAdmissionBehind(): boolean {
    return this.#handshakes.queue.isBehind;
  }

  takeRequestUnits(): number {
    return this.#handshakes.queue.takeRequestUnits();
  }

  unsentBytes(connection: ConnectionId): number {
    return this.#peers.unsentBytes(connection);
  }

  close(connection: ConnectionId): void {
    this.#peers.close(connection);
  }

  destroy(connection: ConnectionId): void {
    this.#peers.destroy(connection);
  }

  setReading(connection: ConnectionId, reading: boolean): void {
    this.#peers.setReading(connection, reading);
  }

  onPeerListening(): void {}

  onPeerListenFailed(_listener: PeerListenerId, reason: string): void {
    throw new Error(`Cannot listen for clients: ${reason}`);
  }

  onPeerAccepted(
    _listener: PeerListenerId,
    stream: PeerStreamId,
    from: NetworkAddress,
  ): PeerStreamEvents {
    this.#silent.add(stream);
    const peer = { address: from.host, port: from.port, secure: false };
    this.#handshakes.add(stream, from.host, () => this.#events?.onClientOpened(stream, peer));
    return this;
  }

  onPeerOpened(): void {}

  onPeerBytes(stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    const held = this.#handshakes.heldFor(stream);
    if (held !== undefined) {
      const copy = bytes.slice(start, end);
      return void held.push(() => this.onPeerBytes(stream, copy, 0, copy.length));
    }
    const isFirst = this.#silent.delete(stream);
    if (isFirst && bytes[start] === firstOfWord) this.#words.set(stream, 0);
    const before = this.#words.get(stream);
    if (before === undefined) return this.#events?.onClientBytes(stream, bytes, start, end);
    this.#words.set(stream, before + end - start);
    if (before + end - start >= wordBytes) this.#answer(stream);
  }

  #answer(stream: PeerStreamId): void {
    const answer = new TextEncoder().encode(this.#takesWrites() ? 'rw' : 'ro');
    this.#peers.send(stream, answer, 0, answer.length);
    this.#peers.close(stream);
  }

  onPeerDrained(): void {}

  onPeerClosed(stream: PeerStreamId): void {
    this.#silent.delete(stream);
    this.#words.delete(stream);
    if (!this.#handshakes.remove(stream)) this.#events?.onClientClosed(stream);
  }
}

function framesIn(bytes: Uint8Array, start: number, end: number): number {
  let count = 0;
  for (let at = start; at + 4 <= end; count++) {
    let length = 0;
    for (const last = at + 4; at < last; at++) length = length * 256 + (bytes[at] as number);
    at += length;
  }
  return count;
}

/** Read as a length, this word exceeds any valid frame. */
const firstOfWord = 0x69;
const wordBytes = 4;
