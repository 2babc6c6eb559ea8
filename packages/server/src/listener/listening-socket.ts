import { createServer, type Server } from 'node:net';
import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { isLoopback } from '../base/loopback.ts';
import type {
  ClientPortConfig,
  ListeningAddress,
} from '../configuration/settings/server-config.ts';
import type { Log } from '../logging/log.ts';
import { hostNames } from '../ports/host-names.ts';
import { type Arrival, acceptSockets } from '../runtime/accept-sockets.ts';

/** Receives connections and errors. */
export interface ListeningSocketEvents {
  onArrival(arrival: Arrival): void;
  onAcceptError(error: Error): void;
}

/**
 * Listens on a client port. A reconfiguration can change the address
 * (`ServerCnxnFactory.reconfigure`); accepted connections stay open.
 */
export class ListeningSocket implements TimerListener {
  readonly #config: ClientPortConfig;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #events: ListeningSocketEvents;
  #address: ListeningAddress | null = null;
  #server: Server | null = null;
  #port: number | null = null;
  #isRemotelyReachable = false;
  #timer = 0;
  #isClosed = false;

  constructor(config: ClientPortConfig, clock: Clock, log: Log, events: ListeningSocketEvents) {
    this.#config = config;
    this.#clock = clock;
    this.#log = log;
    this.#events = events;
  }

  /** The port in use, or the one that it tries to listen on; null without an address. */
  get port(): number | null {
    return this.#port;
  }

  /** Whether it has been opened on an address other than a loopback address. */
  get isRemotelyReachable(): boolean {
    return this.#isRemotelyReachable;
  }

  /**
   * Listens on the first address.
   *
   * @throws the system's error when it cannot listen on the address
   */
  listen(address: ListeningAddress): Promise<void> {
    this.#address = address;
    return new Promise((resolve, reject) => this.#open(address, resolve, reject));
  }

  /**
   * Listens on another address, or on none. The old socket is closed first, as in ZooKeeper,
   * because the two addresses can overlap. If listening fails, it is repeated until it succeeds or
   * the address changes again.
   */
  moveTo(address: ListeningAddress | null): void {
    if (
      this.#isClosed ||
      (address && formatAddress(address)) === (this.#address && formatAddress(this.#address))
    )
      return;
    this.#address = address;
    this.#clock.cancelTimer(this.#timer);
    this.#server?.close();
    this.#server = null;
    this.#port = null;
    this.#isRemotelyReachable = false;
    this.#reopen();
  }

  /** Repeats the attempt to listen. */
  onTimer(): void {
    if (!this.#isClosed) this.#reopen();
  }

  /** Stops accepting connections. Accepted ones stay open. */
  close(): void {
    this.#isClosed = true;
    this.#clock.cancelTimer(this.#timer);
    this.#server?.close();
  }

  #reopen(): void {
    if (this.#address === null) return;
    const where = formatAddress(this.#address);
    this.#open(
      this.#address,
      () =>
        this.#log.info(`now listening for clients on ${where}; connected clients stay connected`),
      (error) => {
        const { listenRetryMs } = serverLimits;
        this.#log.error(
          `Cannot listen for clients on ${where}, the address of the last reconfiguration: ${error.message}. Free the port, or change it with another reconfiguration. Connected clients stay connected, but no others can connect`,
          { nextAttemptMs: listenRetryMs },
        );
        this.#timer = this.#clock.startTimer(listenRetryMs, this, 0);
      },
    );
  }

  #open(
    { host, port }: ListeningAddress,
    onOpen: () => void,
    onFailed: (error: Error) => void,
  ): void {
    const { backlog } = this.#config;
    const server = createServer({ pauseOnConnect: true });
    this.#server = server;
    this.#port = port;
    const fail = (error: Error): void => {
      // Otherwise, the address has changed again.
      if (this.#server === server) onFailed(error);
    };
    server.once('error', fail);
    const options = { port, backlog: backlog < 0 ? serverLimits.listenBacklog : backlog };
    // Resolving a host name takes time, in which the socket can be closed or replaced.
    const isWanted = (): boolean => !this.#isClosed && this.#server === server;
    server.once('listening', () => {
      server.off('error', fail);
      server.on('error', (error) => this.#events.onAcceptError(error));
      if (!isWanted()) return void server.close();
      acceptSockets(server, (arrival) => this.#events.onArrival(arrival));
      const address = server.address();
      if (address !== null && typeof address === 'object') {
        this.#port = address.port;
        this.#isRemotelyReachable = !isLoopback(address.address);
      }
      onOpen();
    });
    hostNames.listen(server, host === null ? options : { ...options, host }, isWanted);
  }
}

/** Formats an address as `host:port`. */
export function formatAddress({ host, port }: ListeningAddress): string {
  const name = host ?? '0.0.0.0';
  return `${name.includes(':') ? `[${name}]` : name}:${port}`;
}
