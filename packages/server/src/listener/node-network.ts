import { Buffer } from 'node:buffer';
import type { Clock, ConnectionId, Network } from '@meerkat/engine';
import { assert, type Id } from '@meerkat/protocol';
import { type ClientStream, tlsFirstByte } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import type { Turn } from '../base/turn.ts';
import {
  ClientConnection,
  type ClientPeer,
  type ConnectionEvents,
  ConnectionReceiver,
  Phase,
} from './client-connection.ts';
import { DeadlineQueue } from './deadline-queue.ts';
import { LongAnswers, type WordAnswer } from './long-answers.ts';
import { StuckConnections } from './stuck-connections.ts';

/** Receives the events of client connections. `Replica` has these methods. */
export interface ClientEvents {
  /** A client has connected and sent its first bytes. */
  onClientOpened(connection: ConnectionId, info: ClientInfo): void;
  /** `bytes[start, end)` arrived; they are valid only during the call. */
  onClientBytes(connection: ConnectionId, bytes: Uint8Array, start: number, end: number): void;
  /** The connection is closed. Called once for each opened connection, for every cause. */
  onClientClosed(connection: ConnectionId): void;
}

/** The client's end of a connection. */
export interface ClientInfo {
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
  readonly identities: readonly Id[];
}

/** Handles four-letter words, the first four bytes of a connection. */
export interface WordListener {
  /** Whether these four bytes, big endian, are a word and not the length of a connect request. */
  isWord(code: number): boolean;
  /** Length of the word's argument. */
  argumentBytes(code: number): number;
  /** Returns the answer, after which the connection is closed; null for no answer. */
  onWord(connection: ClientConnection, code: number, argument: bigint): WordAnswer | null;
}

/** The collaborators of a network. */
export interface NodeNetworkOptions {
  readonly clock: Clock;
  readonly turn: Turn;
  readonly events: ClientEvents;
  readonly words: WordListener;
  /** See `Network`. Default: never. */
  readonly isCongested?: () => boolean;
  /** See `Network`. Default: infinite. */
  readonly takeRequestUnits?: () => number;
  /** See `Network`. Default: never. */
  readonly isAdmissionBehind?: () => boolean;
  /** Whether a connection is closed at its first bytes: a handshake or a word. Default: never. */
  readonly refuses?: (connection: ClientConnection, isHandshake: boolean) => boolean;
  /** Time limit for the connect request, ms. */
  readonly handshakeTimeoutMs: number;
  /** Called after a connection was closed. */
  readonly onClosed: (connection: ClientConnection) => void;
  /** Called before a connection is closed because its connect request is late. */
  readonly onHandshakeTimeout: (connection: ClientConnection) => void;
  /** Called before a connection is closed because it starts TLS on a plain port. */
  readonly onUnexpectedTls: (connection: ClientConnection) => void;
}

/**
 * The connections of clients. It parses only the first length; the replica parses the requests.
 */
export class NodeNetwork implements Network, ConnectionEvents {
  readonly stuck: StuckConnections = new StuckConnections();
  readonly #options: NodeNetworkOptions;
  readonly #connections = new Map<ConnectionId, ClientConnection>();
  readonly #handshakes: DeadlineQueue<ClientConnection>;
  readonly #closings: DeadlineQueue<ClientConnection>;
  readonly #longAnswers: LongAnswers;
  #lastId = 0;
  #onAllClosed: (() => void) | null = null;

  constructor(options: NodeNetworkOptions) {
    this.#options = options;
    this.#handshakes = new DeadlineQueue(
      options.clock,
      options.handshakeTimeoutMs,
      (connection) => {
        options.onHandshakeTimeout(connection);
        connection.phase = Phase.closing;
        connection.stream.destroy();
      },
    );
    this.#closings = new DeadlineQueue(options.clock, serverLimits.closeTimeoutMs, (connection) => {
      connection.stream.destroy();
    });
    this.#longAnswers = new LongAnswers({
      onPiece: (connection) => {
        // The time limit applies to each part of the answer.
        this.#closings.remove(connection);
        this.#closings.add(connection);
      },
      onEnd: (connection) => this.#closeAfterSending(connection),
    });
  }

  /** Connections in all phases, including those of four-letter words. */
  get connections(): ReadonlyMap<ConnectionId, ClientConnection> {
    return this.#connections;
  }

  /** Number of connections with TLS. */
  get secureCount(): number {
    let count = 0;
    for (const { stream } of this.#connections.values()) if (stream.secure) count++;
    return count;
  }

  get isCongested(): boolean {
    return this.#options.isCongested?.() === true;
  }

  get isAdmissionBehind(): boolean {
    return this.#options.isAdmissionBehind?.() === true;
  }

  takeRequestUnits(): number {
    return this.#options.takeRequestUnits?.() ?? Number.POSITIVE_INFINITY;
  }

  /** See `Turn.onAccepted`. */
  onAccepted(admit: (durationMs: number) => boolean): void {
    this.#options.turn.onAccepted(admit);
  }

  /** Takes over a stream that has not been started. */
  adopt(stream: ClientStream, peer: ClientPeer): ClientConnection {
    this.#lastId += 1;
    const connection = new ClientConnection(this.#lastId, stream, peer);
    this.#connections.set(connection.id, connection);
    this.#handshakes.add(connection);
    stream.start(new ConnectionReceiver(connection, this));
    return connection;
  }

  send(id: ConnectionId, bytes: Uint8Array, start: number, end: number): boolean {
    const connection = this.#connections.get(id);
    if (connection === undefined || connection.phase === Phase.closing) return true;
    return connection.stream.send(Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start));
  }

  unsentBytes(id: ConnectionId): number {
    return this.#connections.get(id)?.stream.unsentBytes ?? 0;
  }

  close(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#closeAfterSending(connection);
  }

  destroy(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    connection.phase = Phase.closing;
    connection.stream.destroy();
  }

  setReading(id: ConnectionId, reading: boolean): void {
    const connection = this.#connections.get(id);
    if (connection === undefined || connection.phase === Phase.closing) return;
    connection.stream.setReading(reading);
  }

  /**
   * Closes all connections, those of clients after their unsent replies. TLS and I/O threads can
   * have some even if the client keeps up. Resolves at the latest after `lastRepliesTimeoutMs`.
   *
   * Thousands take seconds, in which their clients get no answer and do not move. So a socket with
   * nothing to send is closed within this call.
   *
   * @param first the connections that are most urgent, in their order
   */
  async closeAll(first: Iterable<{ readonly id: ConnectionId }>): Promise<void> {
    for (const { id } of [...first, ...this.#connections.values()]) {
      const connection = this.#connections.get(id);
      if (connection?.isKnownToReplica && !connection.stream.idleSocket) this.close(id);
      else this.destroy(id);
    }
    if (this.#connections.size === 0) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#onAllClosed = resolve;
      timer = setTimeout(resolve, serverLimits.lastRepliesTimeoutMs);
    });
    clearTimeout(timer);
  }

  /** Closes all connections immediately and discards unsent bytes. */
  destroyAll(): void {
    this.#handshakes.clear();
    this.#closings.clear();
    for (const connection of this.#connections.values()) {
      connection.phase = Phase.closing;
      connection.stream.destroy();
    }
  }

  onBytes(connection: ClientConnection, bytes: Uint8Array, end: number): void {
    if (connection.phase === Phase.client) {
      connection.readCount += 1;
      this.#options.turn.scheduleEnd();
      this.#options.events.onClientBytes(connection.id, bytes, 0, end);
      return;
    }
    // The connect request can arrive in parts of any size.
    if (connection.phase === Phase.firstBytes) this.#onFirstBytes(connection, bytes, end);
    else if (connection.phase === Phase.wordArgument) this.#onArgument(connection, bytes, 0, end);
    else if (connection.phase === Phase.handshake) this.#onHandshake(connection, bytes, 0, end);
  }

  onDrain(connection: ClientConnection): void {
    if (connection.phase === Phase.answering) this.#longAnswers.onDrain(connection);
    // The replica resumes slow clients at the end of a turn.
    else if (connection.phase === Phase.client) this.#options.turn.scheduleEnd();
  }

  onStuck(connection: ClientConnection, isStuck: boolean): void {
    this.stuck.set(connection, isStuck && this.#connections.has(connection.id));
  }

  onClose(connection: ClientConnection): void {
    connection.phase = Phase.closing;
    this.stuck.set(connection, false);
    this.#handshakes.remove(connection);
    this.#closings.remove(connection);
    const known = this.#connections.delete(connection.id);
    assert(known, 'a connection is closed once', connection.id);
    this.#options.onClosed(connection);
    if (this.#connections.size === 0) this.#onAllClosed?.();
    if (!connection.isKnownToReplica) return;
    this.#options.turn.scheduleEnd();
    this.#options.events.onClientClosed(connection.id);
  }

  #onFirstBytes(connection: ClientConnection, bytes: Uint8Array, end: number): void {
    const missing = connection.missingBytes;
    const at = takeHead(connection, bytes, 0, end);
    if (connection.missingBytes > 0) return;
    const code = connection.head;
    const { words, events, turn, refuses } = this.#options;
    if (refuses?.(connection, !words.isWord(code)) === true) return this.destroy(connection.id);
    if (words.isWord(code)) {
      connection.phase = Phase.wordArgument;
      connection.missingBytes = words.argumentBytes(code);
      this.#onArgument(connection, bytes, at, end);
      return;
    }
    const { id, address, port, stream } = connection;
    if (code >>> 24 === tlsFirstByte && !stream.secure) {
      this.#options.onUnexpectedTls(connection);
      return this.destroy(id);
    }
    connection.phase = Phase.handshake;
    connection.missingBytes = Math.max(code, 0);
    connection.isKnownToReplica = true;
    turn.scheduleEnd();
    events.onClientOpened(id, {
      address,
      port,
      secure: stream.secure,
      identities: stream.identities,
    });
    if (missing < 4) {
      // The length arrived in parts: pass it to the replica as a whole.
      const length = Buffer.alloc(4);
      length.writeInt32BE(code);
      if (!isClosing(connection)) events.onClientBytes(connection.id, length, 0, 4);
      this.#onHandshake(connection, bytes, at, end);
    } else {
      connection.missingBytes += 4;
      this.#onHandshake(connection, bytes, 0, end);
    }
  }

  #onHandshake(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    if (start === end || isClosing(connection)) return;
    connection.missingBytes -= end - start;
    if (connection.missingBytes <= 0) {
      connection.phase = Phase.client;
      this.#handshakes.remove(connection);
    }
    this.#options.turn.scheduleEnd();
    this.#options.events.onClientBytes(connection.id, bytes, start, end);
  }

  #onArgument(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    const code = connection.head;
    for (let at = start; at < end && connection.missingBytes > 0; at++) {
      connection.argument = (connection.argument << 8n) | BigInt(bytes[at] ?? 0);
      connection.missingBytes -= 1;
    }
    if (connection.missingBytes > 0) return;
    const reply = this.#options.words.onWord(
      connection,
      code,
      BigInt.asIntN(64, connection.argument),
    );
    if (reply === null || typeof reply === 'string') {
      if (reply !== null) connection.stream.send(Buffer.from(reply));
      return this.#closeAfterSending(connection);
    }
    connection.phase = Phase.answering;
    this.#handshakes.remove(connection);
    this.#closings.add(connection);
    this.#longAnswers.send(connection, reply);
  }

  #closeAfterSending(connection: ClientConnection): void {
    if (connection.phase === Phase.closing) return;
    connection.phase = Phase.closing;
    this.#handshakes.remove(connection);
    this.#closings.add(connection);
    connection.stream.close();
  }
}

function isClosing(connection: ClientConnection): boolean {
  return connection.phase === Phase.closing;
}

/** Reads the missing part of the first four bytes. Returns the position after it. */
function takeHead(
  connection: ClientConnection,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  let at = start;
  while (at < end && connection.missingBytes > 0) {
    connection.head = (connection.head << 8) | (bytes[at] ?? 0);
    connection.missingBytes -= 1;
    at += 1;
  }
  return at;
}
