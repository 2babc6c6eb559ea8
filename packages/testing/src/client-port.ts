import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { StreamHandler } from '@meerkat/client';
import type { ClientLink } from './client-link.ts';
import type { EnsembleTime } from './ensemble-time.ts';
import type { MemberWords, TcpConnection } from './hooks/index.ts';
import { testLimits } from './limits.ts';

// The real function: a test runner may replace it with a fake one.
const { setTimeout } = globalThis;

/** The member behind a port. */
export interface ClientPortHost {
  readonly time: EnsembleTime;
  /** The words of the member's process; null when there is none to accept connections. */
  words(): MemberWords | null;
  /** Whether the member runs, and no partition separates it from TCP clients. */
  isReachable(): boolean;
  /** Opens a link for a client. */
  open(address: string, handler: StreamHandler): ClientLink;
}

/**
 * The TCP port of a member for clients, on the loopback interface. It forwards bytes between
 * sockets and links. The port is open until the ensemble is closed, so that no other program can
 * take it; while the member is not running, connections are reset.
 */
export class ClientPort {
  readonly #server: Server;
  /** With their links, once they have sent the start of a connect request. */
  readonly #sockets = new Map<Socket, ClientLink | null>();
  #host: ClientPortHost | null = null;

  constructor() {
    this.#server = createServer({ noDelay: true });
    this.#server.on('connection', (socket) => this.#onConnection(socket));
  }

  /** Opens a port, for 0 a free one, and returns its number. */
  listen(port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, '127.0.0.1', () =>
        resolve((this.#server.address() as AddressInfo).port),
      );
    });
  }

  /** Starts to accept connections. */
  serve(host: ClientPortHost): void {
    this.#host = host;
  }

  /** The open connections. */
  connections(): TcpConnection[] {
    return [...this.#sockets].map(([socket, link], index) =>
      connectionOf(socket, link?.connectionId ?? -1 - index),
    );
  }

  /** Resets all connections and closes the port. */
  close(): Promise<void> {
    for (const socket of this.#sockets.keys()) reset(socket);
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #onConnection(socket: Socket): void {
    // 'close' follows every error.
    socket.on('error', () => {});
    const host = this.#host;
    if (host === null || host.words() === null) {
      reset(socket);
      return;
    }
    this.#sockets.set(socket, null);
    socket.on('close', () => this.#sockets.delete(socket));
    this.#readFirstBytes(host, socket, Buffer.alloc(0));
  }

  /** The first bytes are the length of the connect request, or a four-letter word. */
  #readFirstBytes(host: ClientPortHost, socket: Socket, earlier: Buffer): void {
    socket.once('data', (later: Buffer) => {
      const bytes = Buffer.concat([earlier, later]);
      const length = bytes.length < 4 ? 4 : (host.words()?.lengthOf(bytes) ?? 0);
      if (length === 0) this.#sockets.set(socket, forwardToMember(host, socket, bytes));
      else if (bytes.length < length) this.#readFirstBytes(host, socket, bytes);
      else answerWord(host, socket, bytes.subarray(0, length));
    });
  }
}

/**
 * Resets a connection, or closes one that is already ending. Node cannot reset a socket during its
 * shutdown, and then never releases it, so that the process cannot exit.
 */
function reset(socket: Socket): void {
  if (socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}

/** Like a request, a word waits while the member is paused or cut off. */
function answerWord(host: ClientPortHost, socket: Socket, bytes: Buffer): void {
  if (!socket.writable) return;
  const words = host.words();
  if (words === null) reset(socket);
  else if (host.isReachable()) socket.end(words.answer(bytes, connectionOf(socket, -1)));
  else setTimeout(() => answerWord(host, socket, bytes), testLimits.wordPollMs);
}

function connectionOf(socket: Socket, id: number): TcpConnection {
  const { remoteAddress: address = '127.0.0.1', remotePort: port = 0 } = socket;
  return { id, address, port, unsentBytes: socket.writableLength };
}

/** Connects a socket with a link. */
function forwardToMember(host: ClientPortHost, socket: Socket, first: Buffer): ClientLink {
  const link = host.open(socket.remoteAddress ?? '127.0.0.1', {
    onOpen() {},
    onBytes(bytes) {
      if (!socket.write(bytes)) link.setReading(false);
    },
    onDrained: () => socket.resume(),
    onClosed: (cause) => {
      if (cause === null) socket.destroySoon();
      else reset(socket);
    },
  });
  const take = (bytes: Buffer): void => {
    if (!link.write(bytes)) socket.pause();
    else if (link.unreadBytes > testLimits.unreadBytesMax) waitForReads(host.time, socket, link);
  };
  socket.on('data', take);
  socket.on('drain', () => link.setReading(true));
  socket.on('close', () => link.close());
  take(first);
  return link;
}

/** Pauses a socket until the member has read the bytes. */
function waitForReads(time: EnsembleTime, socket: Socket, link: ClientLink): void {
  socket.pause();
  time.after(testLimits.unreadPollMs, () => {
    if (link.unreadBytes > testLimits.unreadBytesMax) waitForReads(time, socket, link);
    else socket.resume();
  });
}
