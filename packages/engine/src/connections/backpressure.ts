import type { Limits } from '../base/limits.ts';
import type { Network } from '../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from './client-connection.ts';

/** The requests and transactions of all connections that are in progress. */
export interface Load {
  /** Number of unanswered requests. */
  readonly inProcess: number;
  /** Size of the transactions that are not durable yet, bytes. */
  readonly pendingBytes: number;
  /** Whether nothing more may be read from any connection (`audit.overflow=pause`). */
  readonly isBlocked: boolean;
}

/**
 * Pauses reading from connections that have too much in progress (`globalOutstandingLimit`, and
 * three limits of our own).
 */
export class Backpressure {
  readonly #network: Network;
  readonly #limits: Limits;
  readonly #load: Load;
  readonly #paused = new Set<ClientConnection>();
  /** Bytes that wait to be sent to slow clients. Their connections are paused. */
  #slowBytes = 0;

  constructor(network: Network, limits: Limits, load: Load) {
    this.#network = network;
    this.#limits = limits;
    this.#load = load;
  }

  /** Pauses a connection that has sent something, if it is over a limit. */
  check(connection: ClientConnection): void {
    if (this.#load.isBlocked) return this.pause(connection);
    const outstanding = connection.pendingWrites + connection.deferredCount;
    if (outstanding === 0) return;
    if (!this.#hasRoom() || this.#isOverfull(connection)) this.pause(connection);
  }

  /** Stops reading from a connection until it has caught up. */
  pause(connection: ClientConnection): void {
    if (connection.isPaused || connection.phase === ConnectionPhase.closed) return;
    connection.isPaused = true;
    this.#paused.add(connection);
    this.#network.setReading(connection.id, false);
  }

  /**
   * Resumes the connections that have caught up, at the end of a turn.
   *
   * @param onUnread called for each paused one, unless its client is too slow to read its replies
   */
  resume(onUnread: (connection: ClientConnection) => void = () => {}): void {
    if (this.#paused.size === 0 || this.#load.isBlocked) return;
    const hasRoom = this.#hasRoom();
    for (const connection of this.#paused) {
      this.#noteSlow(connection, this.unsentBytes(connection));
      if (connection.slowBytes === 0) onUnread(connection);
      if (connection.backlog?.mayGrow === false) continue;
      const idle = connection.pendingWrites + connection.deferredCount === 0;
      if ((!hasRoom && !idle) || this.#isOverfull(connection) || connection.slowBytes > 0) continue;
      connection.isPaused = false;
      this.#paused.delete(connection);
      this.#network.setReading(connection.id, true);
    }
  }

  /** Whether any connection is paused. */
  get hasPausedClients(): boolean {
    return this.#paused.size > 0;
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#paused.delete(connection);
    this.#noteSlow(connection, 0);
  }

  /** Returns the size of the replies that wait for a client after the end of a turn, bytes. */
  unsentBytes({ id, isOutboxHeld, outbox }: ClientConnection): number {
    return this.#network.unsentBytes(id) + (isOutboxHeld ? (outbox?.length ?? 0) : 0);
  }

  /** Whether the client reads its replies more slowly than it asks. */
  isSlow(connection: ClientConnection): boolean {
    return this.#network.unsentBytes(connection.id) > this.#limits.unreadBytesMax;
  }

  #hasRoom(): boolean {
    const { outstandingRequestsMax, pendingBytesMax } = this.#limits;
    const { inProcess, pendingBytes } = this.#load;
    return inProcess <= outstandingRequestsMax && pendingBytes <= pendingBytesMax;
  }

  /**
   * Whether a client has to be cut: too many bytes wait for it alone, or for all slow clients
   * together.
   *
   * @param unsentBytes bytes that wait for this client
   */
  isOverLimit(connection: ClientConnection, unsentBytes: number): boolean {
    this.#noteSlow(connection, unsentBytes);
    const { unsentBytesMax, unsentTotalBytesMax } = this.#limits;
    if (unsentBytes > unsentBytesMax) return true;
    return connection.slowBytes > 0 && this.#slowBytes > unsentTotalBytesMax;
  }

  #noteSlow(connection: ClientConnection, unsentBytes: number): void {
    const slowBytes = unsentBytes > this.#limits.unreadBytesMax ? unsentBytes : 0;
    this.#slowBytes += slowBytes - connection.slowBytes;
    connection.slowBytes = slowBytes;
  }

  #isOverfull(connection: ClientConnection): boolean {
    const { deferred, keeperReadBytes } = connection;
    return (deferred?.size ?? 0) + keeperReadBytes > this.#limits.deferredBytesMax;
  }
}
