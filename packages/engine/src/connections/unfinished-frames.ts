import type { Limits } from '../base/limits.ts';
import type { ClientConnection } from './client-connection.ts';
import { largestOfHeaviestAddress } from './heaviest-address.ts';

/**
 * Limits the memory for frames that have arrived in part. Pausing would not free any, so above the
 * limit a connection has to be closed.
 */
export class UnfinishedFrames {
  /** Memory for the unfinished frames of all connections, bytes. */
  bytes = 0;
  readonly #limits: Limits;
  readonly #connections = new Set<ClientConnection>();

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** Sets the memory that a connection uses; 0 when it is closed. */
  set(connection: ClientConnection, bytes: number): void {
    if (bytes === connection.unfinishedBytes) return;
    this.bytes += bytes - connection.unfinishedBytes;
    connection.unfinishedBytes = bytes;
    if (bytes === 0) this.#connections.delete(connection);
    else this.#connections.add(connection);
  }

  /**
   * Returns the connection to close: the one with the largest frame, of the address that uses the
   * most. Null within the limit.
   */
  findExcess(queueBytesMax: number = Infinity): ClientConnection | null {
    const { unfinishedBytesMax, frameBytesMax } = this.#limits;
    if (this.bytes <= 2 * frameBytesMax) return null;
    if (this.bytes <= Math.min(unfinishedBytesMax, queueBytesMax / 2)) return null;
    return largestOfHeaviestAddress(
      this.#connections,
      ({ address }) => address,
      ({ unfinishedBytes }) => unfinishedBytes,
    );
  }
}
