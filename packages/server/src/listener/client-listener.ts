import type { Socket } from 'node:net';
import type { Clock } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { type ClientStream, tlsFirstByte } from '../base/client-stream.ts';
import { plainAddress } from '../base/socket-addresses.ts';
import type {
  ListeningAddress,
  PortKind,
  ServerConfig,
} from '../configuration/settings/server-config.ts';
import type { Log } from '../logging/log.ts';
import { logRefusal } from '../logging/security-events.ts';
import type { Arrival } from '../runtime/accept-sockets.ts';
import { Fallbacks } from '../runtime/fallbacks.ts';
import { Admission, type NewClient } from './admission.ts';
import type { ClientConnection, ClientPeer } from './client-connection.ts';
import type { ListenerCounters } from './listener-counters.ts';
import { ListeningSocket } from './listening-socket.ts';
import { NegotiatingStream } from './negotiating-stream.ts';
import type { NodeNetwork } from './node-network.ts';
import { PortUnification } from './port-unification.ts';
import { SocketStream } from './socket-stream.ts';

/** The configuration of the client port. */
export type ListenerConfig = ServerConfig['listener'];

/** Adds TLS to accepted sockets. */
export interface TlsLayer {
  /** Whether new connections to the secure port are to be closed without a handshake. */
  readonly isDropping: boolean;
  /** Whether the handshake of a further client would start soon. */
  readonly hasRoom: boolean;
  /** Number of descriptors that it needs besides those of the sockets. */
  readonly descriptors: number;
  /**
   * Takes over a socket whose client has to use TLS.
   *
   * @param received the bytes that were read from it; they must not change any more
   */
  accept(socket: Socket, address: string, received: Buffer): ClientStream;
  /** Counts and logs a client that was closed because too many wait for their handshakes. */
  onQueueFull(address: string): void;
}

/** Accepts clients on both ports, within common limits, and passes their streams to the network. */
export class ClientListener {
  readonly admission: Admission;
  readonly #config: ListenerConfig;
  readonly #network: NodeNetwork;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #fallbacks: Fallbacks;
  readonly #tls: TlsLayer | null;
  readonly #sockets: Readonly<Record<PortKind, ListeningSocket>>;
  readonly #countByAddress = new Map<string, number>();
  readonly #connectionsMax: number;
  /** False until both ports are open, because the replica starts only then. */
  #isListening = false;
  /** Number of descriptors of lent sockets and their threads, which new clients cannot use. */
  lentDescriptors = 0;
  readonly counters: ListenerCounters = {
    addressLimitReached: 0,
    totalLimitReached: 0,
    outOfDescriptors: 0,
    acceptErrors: 0,
    handshakeTimeouts: 0,
  };

  /**
   * @param network takes over accepted sockets; its `onClosed` must call `onClosed` here
   * @param descriptors the number that clients and their I/O threads may use
   */
  constructor(
    config: ListenerConfig,
    network: NodeNetwork,
    clock: Clock,
    log: Log,
    tls: TlsLayer | null,
    descriptors: number = Number.POSITIVE_INFINITY,
  ) {
    this.#tls = tls;
    this.#config = config;
    this.#network = network;
    this.#clock = clock;
    this.#log = log;
    this.#fallbacks = new Fallbacks(log);
    this.#connectionsMax = Math.max(1, descriptors - (tls?.descriptors ?? 0));
    this.admission = new Admission(clock, {
      isUnified: config.portUnification,
      hasTlsRoom: () => tls?.hasRoom ?? true,
      admits: (address, waitingCount) =>
        this.#admits(address, Math.max(this.#countByAddress.get(address) ?? 0, waitingCount)),
      start: (client) => this.#open(client),
      onQueueFull: (address) => tls?.onQueueFull(address),
    });
    const socketFor = (kind: PortKind): ListeningSocket =>
      new ListeningSocket(config, clock, log, {
        onArrival: (arrival) => this.#onArrival(arrival, kind),
        onAcceptError: (error) => this.#onAcceptError(error),
      });
    this.#sockets = { client: socketFor('client'), secureClient: socketFor('secureClient') };
  }

  /** The fraction of the descriptors for clients that is in use. */
  get descriptorUsage(): number {
    const used = this.#network.connections.size + this.admission.size + this.lentDescriptors;
    return used / this.#connectionsMax;
  }

  /** The port in use, chosen by the system when the configured one is 0; null if there is none. */
  portOf(kind: PortKind): number | null {
    return this.#sockets[kind].port;
  }

  /** Whether a client on this machine, or on another one, can reach only the secure port. */
  requiresTls(isLocal: boolean): boolean {
    const { client, secureClient } = this.#sockets;
    if (client.port === null) return true;
    return secureClient.port !== null && !isLocal && !client.isRemotelyReachable;
  }

  /**
   * Opens the configured ports.
   *
   * @throws the system's error when it cannot listen on an address
   */
  async listen(): Promise<void> {
    const { host, port, secure } = this.#config;
    if (port !== null) await this.#sockets.client.listen({ host, port });
    if (secure !== null) await this.#sockets.secureClient.listen(secure);
    this.#isListening = true;
  }

  /** Opens a port or moves it to another address. Connected clients stay connected. */
  moveTo(kind: PortKind, address: ListeningAddress): void {
    if (kind === 'client' || this.#tls !== null) return this.#sockets[kind].moveTo(address);
    this.#log.error(
      `Cannot listen on the secure port ${address.port} of the last reconfiguration: this server has no certificate. Set ssl.keyStore.location and ssl.trustStore.location and restart it, or remove the port`,
    );
  }

  /** Closes a port and disconnects its clients. */
  remove(kind: PortKind): void {
    this.#log.info(`closing ${kind}Port, which a reconfiguration has removed`);
    this.#sockets[kind].moveTo(null);
    this.admission.clear(kind);
    for (const { id, portKind } of this.#network.connections.values()) {
      if (portKind === kind) this.#network.close(id);
    }
  }

  /** Stops accepting clients. Connected clients stay connected. */
  close(): void {
    for (const socket of Object.values(this.#sockets)) socket.close();
    this.admission.clear();
  }

  /** Takes over a stream within this process. Returns false if a limit is reached. */
  accept(stream: ClientStream, peer: ClientPeer): boolean {
    const count = this.#countByAddress.get(peer.address) ?? 0;
    if (!this.#admits(peer.address, count)) return false;
    this.#countByAddress.set(peer.address, count + 1);
    this.#network.adopt(stream, peer);
    return true;
  }

  /** Updates the number of connections of the client's address. */
  onClosed(connection: ClientConnection): void {
    const count = this.#countByAddress.get(connection.address) ?? 0;
    if (count > 1) this.#countByAddress.set(connection.address, count - 1);
    else this.#countByAddress.delete(connection.address);
  }

  /** Counts and logs a connection that was closed because its connect request was late. */
  onHandshakeTimeout(connection: ClientConnection): void {
    this.counters.handshakeTimeouts += 1;
    logRefusal(
      this.#log,
      'handshake-missed',
      'connection closed: the connect request did not arrive in time',
      {
        address: connection.address,
        handshakeTimeoutMs: this.#config.handshakeTimeoutMs,
      },
    );
  }

  /** Logs a connection that was closed because it started TLS on a plain port. */
  onUnexpectedTls({ address }: ClientConnection): void {
    logRefusal(
      this.#log,
      'unexpected-tls',
      'client refused: it uses TLS on clientPort; connect to secureClientPort, or set client.portUnification=true',
      { address },
    );
  }

  #onArrival(arrival: Arrival, portKind: PortKind): void {
    const address = plainAddress(arrival.address());
    this.#network.onAccepted(this.admission.admit);
    // The connections of its address count only later, when those that have left are dropped.
    if (!this.#admits(address, 0)) return arrival.close();
    this.admission.add({ arrival, address, portKind, acceptedMs: this.#clock.monotonicMs() });
  }

  #open({ arrival, address, portKind }: NewClient): void {
    const [socket, { received }] = [arrival.open(), arrival];
    const { remotePort } = socket;
    if (remotePort === undefined) {
      // The connection was reset after it was accepted.
      socket.on('error', ignoreError).destroy();
      return;
    }
    const count = this.#countByAddress.get(address) ?? 0;
    const isDropped = portKind === 'secureClient' && this.#tls?.isDropping === true;
    if (!this.#isListening || isDropped || !this.#admits(address, count)) {
      socket.on('error', ignoreError).destroy();
      return;
    }
    this.#countByAddress.set(address, count + 1);
    this.#fallbacks.checkAccepted(socket);
    socket.setNoDelay(true).setKeepAlive(this.#config.tcpKeepAlive);
    const peer = { address, port: remotePort, portKind };
    if (this.#isPlain(portKind, received)) {
      const connection = this.#network.adopt(new SocketStream(socket), peer);
      if (received.length > 0) this.#network.onBytes(connection, received, received.length);
    } else this.#network.adopt(this.#negotiate(socket, received, peer), peer);
  }

  #isPlain(portKind: PortKind, received: Buffer): boolean {
    if (portKind === 'secureClient') return false;
    return !this.#config.portUnification || (received.length > 0 && received[0] !== tlsFirstByte);
  }

  /** Returns the stream of a client that uses TLS, or may still do so. */
  #negotiate(socket: Socket, received: Buffer, { address, portKind }: ClientPeer): ClientStream {
    const tls = this.#tls;
    assert(tls !== null, 'a port accepts TLS only with certificates');
    if (portKind === 'secureClient' || received.length > 0)
      return tls.accept(socket, address, received);
    return new NegotiatingStream(
      new PortUnification(socket, (first) => tls.accept(socket, address, first)),
    );
  }

  #admits(address: string, count: number): boolean {
    const { maxClientCnxns, maxCnxns } = this.#config;
    const { connections, stuck } = this.#network;
    const total = connections.size;
    if (maxClientCnxns > 0 && count >= stuck.raise(maxClientCnxns, address)) {
      this.counters.addressLimitReached += 1;
      logRefusal(
        this.#log,
        'max-client-cnxns',
        'connection rejected: maxClientCnxns is reached for this address',
        {
          address,
          maxClientCnxns,
        },
      );
      return false;
    }
    if (maxCnxns > 0 && total >= stuck.raise(maxCnxns)) {
      this.counters.totalLimitReached += 1;
      logRefusal(this.#log, 'max-cnxns', 'connection rejected: maxCnxns is reached', {
        address,
        maxCnxns,
      });
      return false;
    }
    if (this.descriptorUsage >= 1) {
      this.counters.outOfDescriptors += 1;
      logRefusal(
        this.#log,
        'descriptors',
        'connection rejected: too many open files; raise the limit (ulimit -n)',
        { address, connections: total },
      );
      return false;
    }
    return true;
  }

  #onAcceptError(error: Error): void {
    this.counters.acceptErrors += 1;
    this.#log.warnRateLimited('accept', 'a connection could not be accepted', {
      error: error.message,
    });
  }
}

function ignoreError(): void {}
