import type { Thresholds } from '../base/thresholds.ts';
import type { ClientConnection } from './client-connection.ts';

/**
 * The connections whose requests wait for another turn, each set in the order of arrival.
 * `TurnOrder` serves them.
 */
export class WaitingConnections {
  /** They wait only for time. */
  readonly ready: Set<ClientConnection> = new Set();
  /** Their next request is long. They wait for time, and for room for the reply. */
  readonly long: Set<ClientConnection> = new Set();
  /** They wait for their quota, for their client to read, or for a leader. */
  readonly blocked: Set<ClientConnection> = new Set();
  /** Whether the connection that runs was taken from `long`. */
  isServingLong = false;
  /** Cost of the long requests of this turn. */
  longUnits = 0;
  readonly #limits: Thresholds;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  /** Whether a long request may run now. A few may if they overtake no other. */
  get admitsLong(): boolean {
    if (this.isServingLong) return true;
    return this.ready.size + this.long.size === 0 && this.longUnits < this.#limits.longTurnUnits;
  }

  /** Whether no connection waits. */
  get isEmpty(): boolean {
    return this.ready.size + this.long.size + this.blocked.size === 0;
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.ready.delete(connection);
    this.long.delete(connection);
    this.blocked.delete(connection);
  }
}
