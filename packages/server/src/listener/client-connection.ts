import type { ConnectionId } from '@meerkat/engine';
import type { ClientStream, StreamReceiver } from '../base/client-stream.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';

/** The meaning of the next bytes of a connection. */
export const Phase = {
  /** The first four bytes: a four-letter word, or the length of the connect request. */
  firstBytes: 0,
  /** The eight bytes of the mask after `stmk`. */
  wordArgument: 1,
  /** The rest of the connect request, which is passed to the replica. */
  handshake: 2,
  /** Requests, which only the replica parses. */
  client: 3,
  /** Discarded until the socket is closed. */
  closing: 4,
  /** Discarded while a long answer to a four-letter word is sent. */
  answering: 5,
} as const;

/** One of the phases. */
export type Phase = (typeof Phase)[keyof typeof Phase];

/** A client connection. Small, because there can be tens of thousands. */
export class ClientConnection {
  readonly id: ConnectionId;
  /** Replaced while the socket is lent to an I/O thread. */
  stream: ClientStream;
  /** The client's address, without the prefix `::ffff:` of an IPv4 address. */
  readonly address: string;
  readonly port: number;
  /** The port that has accepted the connection. */
  readonly portKind: PortKind;
  phase: Phase = Phase.firstBytes;
  /** Number of bytes until the phase ends. */
  missingBytes = 4;
  /** The four-letter word or length, as far as it has arrived. */
  head = 0;
  /** The argument of the word, as far as it has arrived. */
  argument = 0n;
  /** Whether the replica was notified of the connection and must be notified of its end. */
  isKnownToReplica = false;
  /** Number of reads with requests since the load was last sampled. */
  readCount = 0;

  constructor(id: ConnectionId, stream: ClientStream, peer: ClientPeer) {
    this.id = id;
    this.stream = stream;
    this.address = peer.address;
    this.port = peer.port;
    this.portKind = peer.portKind;
  }
}

/** The origin of a connection. */
export type ClientPeer = Pick<ClientConnection, 'address' | 'port' | 'portKind'>;

/** Receives the events of the streams of all connections. */
export interface ConnectionEvents {
  onBytes(connection: ClientConnection, bytes: Uint8Array, end: number): void;
  onDrain(connection: ClientConnection): void;
  onStuck(connection: ClientConnection, isStuck: boolean): void;
  onClose(connection: ClientConnection): void;
}

/** Adds the connection to the events of its stream, in less memory than closures. */
export class ConnectionReceiver implements StreamReceiver {
  readonly #connection: ClientConnection;
  readonly #events: ConnectionEvents;

  constructor(connection: ClientConnection, events: ConnectionEvents) {
    this.#connection = connection;
    this.#events = events;
  }

  onBytes(bytes: Uint8Array, end: number): void {
    this.#events.onBytes(this.#connection, bytes, end);
  }

  onDrain(): void {
    this.#events.onDrain(this.#connection);
  }

  /** Only the last answer is still sent, because `nc` closes its side behind a word. */
  get onEnd(): (() => void) | undefined {
    const { phase } = this.#connection;
    return phase === Phase.answering || phase === Phase.closing ? keepOpen : undefined;
  }

  onStuck(isStuck: boolean): void {
    this.#events.onStuck(this.#connection, isStuck);
  }

  onClose(): void {
    this.#events.onClose(this.#connection);
  }
}

function keepOpen(): void {}
