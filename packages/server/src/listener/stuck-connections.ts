import type { ClientConnection } from './client-connection.ts';

/**
 * The connections whose I/O thread does not respond. They stay open after their clients have left,
 * so they must not take the places that these clients need to reconnect.
 */
export class StuckConnections {
  readonly #all = new Set<Connection>();
  readonly #countByAddress = new Map<string, number>();

  /** Adds or removes a connection. */
  set(connection: Connection, isStuck: boolean): void {
    if (this.#all.has(connection) === isStuck) return;
    if (isStuck) this.#all.add(connection);
    else this.#all.delete(connection);
    const { address } = connection;
    const count = (this.#countByAddress.get(address) ?? 0) + (isStuck ? 1 : -1);
    if (count > 0) this.#countByAddress.set(address, count);
    else this.#countByAddress.delete(address);
  }

  /**
   * Raises a limit by the stuck connections, at most to its double. Otherwise a client that can
   * stall a thread would gain more connections each time.
   *
   * @param address default: all addresses
   */
  raise(limit: number, address?: string): number {
    const count = address === undefined ? this.#all.size : (this.#countByAddress.get(address) ?? 0);
    return limit + Math.min(count, limit);
  }
}

type Connection = Pick<ClientConnection, 'address'>;
