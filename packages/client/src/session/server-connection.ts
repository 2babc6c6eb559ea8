import { JuteError, JuteReader, SaslError } from '@meerkat/protocol';
import { ProtocolError } from '../base/errors.ts';
import type { ClientPorts, HostPort, Stream, StreamHandler } from '../base/ports.ts';
import { createMechanism } from '../sasl/mechanism.ts';
import { SaslExchange } from '../sasl/sasl-exchange.ts';
import { formatServer } from '../servers/connect-string.ts';
import { FrameAssembler, type FrameSink } from './frame-assembler.ts';
import {
  encodeHandshake,
  type HandshakeReply,
  type HandshakeRequest,
  readHandshakeReply,
} from './handshake.ts';
import type { SessionSettings } from './session-settings.ts';

/** Receives the events of a connection. None follows after `ServerConnection.close`. */
export interface ConnectionOwner {
  /** The server has accepted the connection, or its TLS handshake. */
  onReached(): void;
  /** Returns the first request of the connection, which has just opened. */
  createHandshake(): HandshakeRequest;
  /**
   * Handles the reply to the handshake; null when the session has expired.
   *
   * @returns false when the owner has closed the connection
   */
  acceptHandshake(reply: HandshakeReply | null): boolean;
  /** The server has rejected the SASL credentials. */
  onSaslFailed(cause: SaslError): void;
  /** Handshake and SASL are complete: requests may be sent. */
  onConnected(stream: Stream): void;
  /** Bytes have arrived. Their replies follow. */
  onReceived(): void;
  /** @throws ProtocolError | JuteError when the reply is malformed */
  onReply(reader: JuteReader): void;
  /** The stream has sent all bytes that it had buffered. */
  onDrained(): void;
  /** The connection was lost, or could not be made. */
  onDisconnected(cause: Error): void;
}

/**
 * One connection to one server: dials, shakes hands, authenticates with SASL, and then passes
 * replies to its owner.
 */
export class ServerConnection implements StreamHandler, FrameSink {
  readonly #server: HostPort;
  readonly #owner: ConnectionOwner;
  readonly #settings: SessionSettings;
  readonly #ports: ClientPorts;
  readonly #reader = new JuteReader();
  readonly #assembler: FrameAssembler;
  readonly #stream: Stream;
  #sasl: SaslExchange | null = null;
  #phase: 'handshaking' | 'authenticating' | 'connected' | 'closed' = 'handshaking';

  /** Starts to dial. */
  constructor(
    server: HostPort,
    owner: ConnectionOwner,
    settings: SessionSettings,
    ports: ClientPorts,
  ) {
    this.#server = server;
    this.#owner = owner;
    this.#settings = settings;
    this.#ports = ports;
    this.#assembler = new FrameAssembler(this, settings.limits.replyBytesMax);
    this.#stream = ports.transport.dial(server, this);
  }

  /** Sends bytes outside of the request queue. */
  write(bytes: Uint8Array): void {
    this.#stream.write(bytes);
  }

  close(): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'closed';
    this.#sasl?.close();
    this.#stream.close();
  }

  onAccepted(): void {
    this.#owner.onReached();
  }

  onOpen(): void {
    this.#owner.onReached();
    this.#stream.write(encodeHandshake(this.#owner.createHandshake()));
  }

  onBytes(bytes: Uint8Array): void {
    this.#owner.onReceived();
    try {
      this.#assembler.push(bytes);
    } catch (error) {
      if (!(error instanceof ProtocolError) && !(error instanceof JuteError)) throw error;
      this.#owner.onDisconnected(error);
    }
  }

  onDrained(): void {
    this.#owner.onDrained();
  }

  onClosed(cause: Error | null): void {
    this.#phase = 'closed';
    this.#sasl?.close();
    this.#owner.onDisconnected(
      cause ?? new Error(`${formatDialedServer(this.#server)} closed the connection`),
    );
  }

  onFrame(bytes: Uint8Array, start: number, end: number): boolean {
    const reader = this.#reader.reset(bytes, start, end);
    if (this.#phase === 'connected') this.#owner.onReply(reader);
    else if (this.#phase === 'authenticating') this.#sasl?.onReply(reader);
    else this.#onHandshakeReply(reader);
    return this.#isOpen;
  }

  get #isOpen(): boolean {
    return this.#phase !== 'closed';
  }

  #onHandshakeReply(reader: JuteReader): void {
    if (!this.#owner.acceptHandshake(readHandshakeReply(reader))) return;
    const { sasl } = this.#settings;
    if (sasl === null) {
      this.#onAuthenticated();
    } else {
      this.#phase = 'authenticating';
      const mechanism = createMechanism(sasl, this.#server.host, this.#ports);
      this.#sasl = new SaslExchange(mechanism, this.#stream, (error) => this.#onSaslEnded(error));
    }
  }

  #onSaslEnded(error: Error | null): void {
    if (error === null) this.#onAuthenticated();
    else if (error instanceof SaslError) this.#owner.onSaslFailed(error);
    else this.#owner.onDisconnected(error);
  }

  #onAuthenticated(): void {
    this.#phase = 'connected';
    this.#sasl = null;
    this.#owner.onConnected(this.#stream);
  }
}

/** Formats a server for messages, with the address that was dialed. */
export function formatDialedServer(server: HostPort): string {
  const { address } = server;
  return address === undefined ? formatServer(server) : `${formatServer(server)} (${address})`;
}
