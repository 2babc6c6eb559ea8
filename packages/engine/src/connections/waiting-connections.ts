import type { Thresholds } from '../base/thresholds.ts';
import type { ClientConnection } from './client-connection.ts';
import { RequestRation } from './request-ration.ts';
import type { UnsentReplies } from './unsent-replies.ts';

/**
 * The connections whose requests wait for another turn, each set in the order of arrival.
 * `TurnOrder` serves them.
 */
export class WaitingConnections {
  /** They wait only for time. */
  readonly ready: Set<ClientConnection> = new Set();
  /** They wait for their quota, for their client to read, or for a leader. */
  readonly blocked: Set<ClientConnection> = new Set();
  /** Those of `ready`, and of long requests. Each kind has its own, so neither can take all. */
  readonly readyRation: RequestRation;
  readonly longRation: RequestRation;
  /** They also wait in `ready` or for a long request, and need no ration for their next turn. */
  readonly exempt: Set<ClientConnection> = new Set();
  /** Whether the connection that runs came from `takeLong`. */
  isServingLong = false;
  /** Cost of the long requests of this turn. */
  longUnits = 0;
  /**
   * Their next request is long, and waits for time and for room. Addresses take turns, so that one
   * without room costs a turn no more than one connection does.
   */
  readonly #long = new Map<string, Set<ClientConnection>>();
  readonly #limits: Thresholds;
  readonly #unsent: UnsentReplies;

  constructor(limits: Thresholds, unsent: UnsentReplies) {
    this.#limits = limits;
    this.#unsent = unsent;
    this.readyRation = new RequestRation(limits);
    this.longRation = new RequestRation(limits);
  }

  /** Whether a long request may run now. A few may if they overtake no other. */
  get admitsLong(): boolean {
    if (this.isServingLong) return true;
    if (this.longRation.isLimited) return false;
    return this.ready.size + this.#long.size === 0 && this.longUnits < this.#limits.longTurnUnits;
  }

  /** Whether no connection waits. */
  get isEmpty(): boolean {
    return this.ready.size + this.#long.size + this.blocked.size === 0;
  }

  /** Whether a request waits only for the next turn. */
  get isBusy(): boolean {
    if (this.ready.size > 0 && !this.readyRation.isSpent) return true;
    return this.#nextKey() !== undefined || (this.exempt.size > 0 && this.#hasExemptWork);
  }

  /** Whether a connection has a long request, and its reply has no room. */
  lacksRoom(connection: ClientConnection): boolean {
    return this.hasLong(connection) && !this.#unsent.hasRoomAt(connection.address);
  }

  /** Adds a connection whose next request is long. */
  addLong(connection: ClientConnection): void {
    const key = keyOf(connection);
    this.#long.set(key, (this.#long.get(key) ?? new Set()).add(connection));
  }

  /** Whether a connection was added, and not taken since. */
  hasLong(connection: ClientConnection): boolean {
    return this.#long.get(keyOf(connection))?.has(connection) === true;
  }

  /** The connections that wait in `ready` or for a long request. */
  *rationed(): Generator<ClientConnection> {
    yield* this.ready;
    for (const connections of this.#long.values()) yield* connections;
  }

  /** Removes and returns the next such connection that has room for its reply. */
  takeLong(): ClientConnection | undefined {
    const key = this.#nextKey();
    if (key === undefined) return undefined;
    const connections = this.#long.get(key) as Set<ClientConnection>;
    const connection = connections.values().next().value as ClientConnection;
    connections.delete(connection);
    this.#long.delete(key);
    if (connections.size > 0) this.#long.set(key, connections);
    return connection;
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.ready.delete(connection);
    this.blocked.delete(connection);
    this.exempt.delete(connection);
    this.removeLong(connection);
  }

  /** Removes a connection from those with a long request. */
  removeLong(connection: ClientConnection): void {
    for (const key of [connection.address, begunAnswers]) {
      const connections = this.#long.get(key);
      if (connections?.delete(connection) && connections.size === 0) this.#long.delete(key);
    }
  }

  get #hasExemptWork(): boolean {
    if (this.#unsent.isFull && this.ready.size === 0) return false;
    for (const connection of this.exempt) if (!this.lacksRoom(connection)) return true;
    return false;
  }

  #nextKey(): string | undefined {
    if (this.#long.size === 0) return undefined;
    if (this.#unsent.isFull || this.longRation.isSpent)
      return this.#long.has(begunAnswers) ? begunAnswers : undefined;
    for (const key of this.#long.keys()) if (this.#unsent.hasRoomAt(key)) return key;
    return undefined;
  }
}

/**
 * Takes the place of the address for answers that are sent in slices. They need no room: their
 * memory is taken already, and so is that of the events behind them.
 */
const begunAnswers = 'begun';

function keyOf({ address, isOutboxHeld }: ClientConnection): string {
  return isOutboxHeld ? begunAnswers : address;
}
