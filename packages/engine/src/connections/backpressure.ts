import type { Limits } from '../base/limits.ts';
import type { MemoryShares } from '../base/memory-shares.ts';
import type { Network } from '../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from './client-connection.ts';
import type { UnsentReplies } from './unsent-replies.ts';

/** The requests and transactions of all connections that are in progress. */
export interface Load {
  /** Number of unanswered requests. */
  readonly inProcess: number;
  /** Size of the transactions that are not durable yet, bytes. */
  readonly pendingBytes: number;
  /** Whether nothing more may be read from any connection (`audit.overflow=pause`). */
  readonly isBlocked: boolean;
}

/** The parts of a replica that the limits depend on. */
export interface BackpressureHost {
  readonly state: { readonly limits: Limits; readonly memory: MemoryShares };
  readonly connections: { readonly count: number };
  readonly unsent: UnsentReplies;
  readonly load: Load;
}

/**
 * Pauses reading from connections that have too much in progress (`globalOutstandingLimit`, and
 * four limits of our own).
 */
export class Backpressure {
  readonly #network: Network;
  readonly #host: BackpressureHost;
  readonly #paused = new Set<ClientConnection>();

  constructor(network: Network, host: BackpressureHost) {
    this.#network = network;
    this.#host = host;
  }

  /** Pauses a connection that has sent something, if it is over a limit. */
  check(connection: ClientConnection): void {
    if (this.#host.load.isBlocked || this.#hasTooMuch(connection)) this.pause(connection);
  }

  /** Whether the backlog of a connection has its share of the memory for all of them. */
  isBacklogFull({ backlog }: ClientConnection): boolean {
    return backlog !== null && backlog.length > 0 && backlog.length >= this.#shareBytes;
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
  resume(onUnread: (connection: ClientConnection) => void): void {
    if (this.#paused.size === 0 || this.#host.load.isBlocked) return;
    for (const connection of this.#paused) {
      if (this.#host.unsent.isSlow(connection)) continue;
      onUnread(connection);
      if (this.#hasTooMuch(connection) || this.isBacklogFull(connection)) continue;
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
  }

  get #shareBytes(): number {
    const { state, connections } = this.#host;
    const allBytes = Math.min(state.limits.unfinishedBytesMax, state.memory.queueBytesMax / 2);
    return Math.min(state.limits.backlogBytesMax, allBytes / connections.count);
  }

  #hasTooMuch(connection: ClientConnection): boolean {
    const { pendingWrites, deferredCount, deferred, keeperReadBytes, isStalled } = connection;
    if (pendingWrites + deferredCount === 0) return false;
    const { deferredBytesMax, outstandingRequestsMax, pendingBytesMax } = this.#host.state.limits;
    const waitingBytes = (deferred?.size ?? 0) + keeperReadBytes;
    if (waitingBytes > deferredBytesMax) return true;
    const { inProcess, pendingBytes } = this.#host.load;
    if (inProcess <= outstandingRequestsMax && pendingBytes <= pendingBytesMax) return false;
    // Long requests, and those of a session that moves, can wait for longer than a session lasts.
    const needsPings = isStalled || connection.phase === ConnectionPhase.establishing;
    return !needsPings || waitingBytes >= this.#shareBytes;
  }
}
