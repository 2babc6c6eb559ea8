import { type Limits, sendBufferBytesMax } from '../base/limits.ts';
import type { MemoryGuard } from '../base/memory-guard.ts';
import type { Network } from '../base/ports.ts';
import { Tally } from '../base/tally.ts';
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
  /** The same for all clients. A connection may have sent its bytes since it was checked. */
  #unsentBytes = 0;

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
      const isSlow = this.#note(connection, this.unsentBytes(connection));
      if (!isSlow) onUnread(connection);
      if (connection.backlog?.mayGrow === false) continue;
      const idle = connection.pendingWrites + connection.deferredCount === 0;
      if ((!hasRoom && !idle) || this.#isOverfull(connection) || isSlow) continue;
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
    this.#note(connection, 0);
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
    const isSlow = this.#note(connection, unsentBytes);
    const { unsentBytesMax, unsentTotalBytesMax } = this.#limits;
    return unsentBytes > unsentBytesMax || (isSlow && this.#slowBytes > unsentTotalBytesMax);
  }

  /**
   * Returns the connections to cut because the replies of all clients do not fit into the memory:
   * the largest ones of the addresses with the most. They leave room for an eighth more, so that
   * all connections are counted only now and then.
   */
  findExcess(all: { all(): Iterable<ClientConnection> }, memory: MemoryGuard): ClientConnection[] {
    if (this.#unsentBytes + memory.socketBytes <= memory.queueBytesMax) return none;
    const totals = new Tally();
    const connections = Array.from(all.all());
    for (const connection of connections) {
      this.#note(connection, this.unsentBytes(connection));
      totals.add(connection.address, connection.unsentBytes);
    }
    // Replies wait here only when the kernel's buffer is full, and that takes memory too.
    const blocked = connections.filter(({ unsentBytes }) => unsentBytes > 0);
    if (blocked.length === 0) return none;
    const bufferBytes = Math.min(sendBufferBytesMax, memory.socketBytes / blocked.length);
    let excessBytes =
      this.#unsentBytes + blocked.length * bufferBytes - memory.queueBytesMax * (7 / 8);
    // Such connections cannot be the cause, even all together.
    const smallBytes = memory.queueBytesMax / 2 / connections.length;
    const totalOf = ({ address }: ClientConnection): number => totals.get(address);
    return blocked
      .filter(({ unsentBytes }) => unsentBytes + bufferBytes > smallBytes)
      .sort((a, b) => totalOf(b) - totalOf(a) || b.unsentBytes - a.unsentBytes)
      .filter(({ unsentBytes }) => {
        excessBytes -= unsentBytes + bufferBytes;
        return excessBytes + unsentBytes + bufferBytes > 0;
      });
  }

  /** Returns whether the client is slow. */
  #note(connection: ClientConnection, unsentBytes: number): boolean {
    const { unreadBytesMax } = this.#limits;
    const before = connection.unsentBytes;
    if (before > unreadBytesMax) this.#slowBytes -= before;
    if (unsentBytes > unreadBytesMax) this.#slowBytes += unsentBytes;
    this.#unsentBytes += unsentBytes - before;
    connection.unsentBytes = unsentBytes;
    return unsentBytes > unreadBytesMax;
  }

  #isOverfull(connection: ClientConnection): boolean {
    const { deferred, keeperReadBytes } = connection;
    return (deferred?.size ?? 0) + keeperReadBytes > this.#limits.deferredBytesMax;
  }
}

const none: ClientConnection[] = [];
