import type { Id } from '@meerkat/protocol';
import type { ConnectionId } from '../base/ports.ts';
import { Tally } from '../base/tally.ts';

/**
 * Counts the connections of each identity (`maxClientCnxnsPerId`). A connection above the limit
 * signs in and is then closed: its client tries another server, whereas AUTHFAILED would be final.
 */
export class IdentityConnections {
  /** Connections to close before the end of the turn, with the scheme of the identity. */
  readonly excess: Map<ConnectionId, string> = new Map();
  readonly #counts = new Tally();
  readonly #countMax: number;

  /** @param countMax 0 for no limit */
  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** Counts an identity that a connection has proved. */
  add(connection: ConnectionId, { scheme, id }: Id): void {
    if (this.#countMax === 0) return;
    if (this.#counts.add(`${scheme}:${id}`, 1) > this.#countMax)
      this.excess.set(connection, scheme);
  }

  /** Removes a closed connection. Ignores identities that were not counted. */
  remove(connection: ConnectionId, ids: readonly Id[]): void {
    if (this.#countMax === 0) return;
    for (const { scheme, id } of ids) this.#counts.add(`${scheme}:${id}`, -1);
    this.excess.delete(connection);
  }
}
