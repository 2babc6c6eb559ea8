import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import {
  type ConnectResponse,
  JuteReader,
  JuteWriter,
  readConnectResponse,
  readReplyHeader,
  readWatcherEvent,
  type WatcherEvent,
  writeConnectRequest,
} from '@meerkat/protocol';

/** The session to resume. */
export interface SessionCredentials {
  readonly sessionIdHi: number;
  readonly sessionIdLo: number;
  readonly passwd: Uint8Array;
}

/** The fields of a connect request. */
export interface HandshakeOptions {
  /** Default: a new session. */
  readonly session?: SessionCredentials;
  /** Default 60,000. */
  readonly timeoutMs?: number;
  readonly lastZxidSeen?: number;
  /** Null omits the field, as in old clients. Default false. */
  readonly readOnly?: boolean | null;
}

/** A frame from the server after the connect response. */
export type ServerFrame = ReplyFrame | EventFrame;

/** The reply to a request. */
export interface ReplyFrame {
  readonly kind: 'reply';
  readonly xid: number;
  readonly zxid: number;
  readonly err: number;
  /** The record after the header. */
  readonly body: Uint8Array;
}

/** A watch event. */
export interface EventFrame {
  readonly kind: 'event';
  readonly zxid: number;
  readonly err: number;
  readonly event: WatcherEvent;
}

/** The connection was closed. */
export class ConnectionClosedError extends Error {
  override readonly name = 'ConnectionClosedError';
}

/** A connection without any logic: it sends given frames and returns received frames in order. */
export class RawConnection {
  #socket: Socket;
  #received: Buffer = Buffer.alloc(0);
  #frames: Buffer[] = [];
  #wake: (() => void) | undefined;
  #closed = false;
  #response: ConnectResponse | undefined;
  #writer = new JuteWriter();
  #reader = new JuteReader();

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('error', () => {});
    socket.once('close', () => {
      this.#closed = true;
      this.#notify();
    });
  }

  /** Opens a socket without a connect request. */
  static open(port: number, tls?: ConnectionOptions): Promise<RawConnection> {
    return new Promise((resolve, reject) => {
      const socket =
        tls === undefined ? connect(port, '127.0.0.1') : connectTls(port, '127.0.0.1', tls);
      socket.once('error', reject);
      socket.once('connect', () => resolve(new RawConnection(socket)));
    });
  }

  /**
   * Opens a socket and a session. Rejects with ConnectionClosedError when the server closes the
   * connection.
   */
  static async connect(port: number, options: HandshakeOptions = {}): Promise<RawConnection> {
    const connection = await RawConnection.open(port);
    await connection.handshake(options);
    return connection;
  }

  /**
   * Sends a connect request and returns the response. A timeOut of 0 means that the session has
   * expired.
   */
  async handshake(options: HandshakeOptions = {}): Promise<ConnectResponse> {
    const writer = this.#writer.clear();
    const start = writer.beginFrame();
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: options.lastZxidSeen ?? 0,
      timeOut: options.timeoutMs ?? 60_000,
      sessionIdHi: options.session?.sessionIdHi ?? 0,
      sessionIdLo: options.session?.sessionIdLo ?? 0,
      passwd: options.session?.passwd ?? new Uint8Array(16),
      readOnly: options.readOnly === undefined ? false : options.readOnly,
    });
    writer.endFrame(start);
    this.#socket.write(writer.toBytes());
    const frame = await this.nextBytes();
    const response = readConnectResponse(new JuteReader(frame));
    this.#response = { ...response, passwd: response.passwd?.slice() ?? null };
    return this.#response;
  }

  /** The connect response. */
  get response(): ConnectResponse {
    if (this.#response === undefined) throw new Error('There was no handshake yet');
    return this.#response;
  }

  /** The id and password to resume this session. */
  get credentials(): SessionCredentials {
    const { sessionIdHi, sessionIdLo, passwd } = this.response;
    return { sessionIdHi, sessionIdLo, passwd: passwd ?? new Uint8Array(16) };
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Sends requests, each with header and record but without the length, in one write. */
  send(...payloads: readonly Uint8Array[]): void {
    const parts: Uint8Array[] = [];
    for (const payload of payloads) {
      const length = Buffer.alloc(4);
      length.writeInt32BE(payload.length);
      parts.push(length, payload);
    }
    this.#socket.write(Buffer.concat(parts));
  }

  /** Sends bytes without a length. */
  sendBytes(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  /**
   * Returns the next frame without its length. Rejects with ConnectionClosedError when the
   * connection was closed.
   */
  async nextBytes(): Promise<Buffer> {
    for (;;) {
      const frame = this.#frames.shift();
      if (frame !== undefined) return frame;
      if (this.#closed) throw new ConnectionClosedError('The server closed the connection');
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Returns the next frame after the connect response. */
  async next(): Promise<ServerFrame> {
    const bytes = await this.nextBytes();
    const reader = this.#reader.reset(bytes, 0, bytes.length);
    const { xid, zxid, err } = readReplyHeader(reader);
    if (xid !== -1) return { kind: 'reply', xid, zxid, err, body: bytes.subarray(reader.position) };
    return { kind: 'event', zxid, err, event: readWatcherEvent(reader) };
  }

  /** Waits until the server closes the connection. Earlier frames can still be read. */
  async untilClosed(): Promise<void> {
    while (!this.#closed) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Stops reading from the socket. */
  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  /** Closes the socket, but not the session. */
  destroy(): void {
    this.#socket.destroy();
  }

  #take(chunk: Buffer): void {
    let bytes = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    while (bytes.length >= 4) {
      const end = 4 + bytes.readInt32BE(0);
      if (bytes.length < end) break;
      this.#frames.push(bytes.subarray(4, end));
      bytes = bytes.subarray(end);
    }
    this.#received = bytes;
    this.#notify();
  }

  #notify(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }
}
