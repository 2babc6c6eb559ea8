import { type Limits, sendBufferBytesMax } from '../base/limits.ts';
import type { MemoryShares } from '../base/memory-shares.ts';
import type { Network } from '../base/ports.ts';
import { Tally } from '../base/tally.ts';
import type { ClientConnection } from './client-connection.ts';
import { largestOfHeaviestAddress } from './heaviest-address.ts';

/**
 * Limits the memory of the replies that the sockets have not taken yet.
 *
 * Half of it is the *room* for replies, and one address may fill half of the room. Without room,
 * long requests wait, and a connection is closed if its client takes no byte for a while.
 *
 * The other half is for what cannot wait, such as watch events. If they fill it, the connection
 * with the most of them is closed.
 */
export class UnsentReplies {
  /** See `Network`. There is no room meanwhile, but no client is blamed. */
  isCongested = false;
  readonly #network: Network;
  readonly #state: { readonly limits: Limits; readonly memory: MemoryShares };
  readonly #cut: (connection: ClientConnection, detail: string) => void;
  /** The connections with more than `shortReplyBytes`. The others cannot be the cause. */
  readonly #behind = new Map<ClientConnection, Arrears>();
  readonly #byAddress = new Tally();
  #bytes = 0;
  #excessBytes = 0;
  #updatedMs = 0;

  /** @param cut closes a connection and drops its replies; it has to call `forget` */
  constructor(
    network: Network,
    state: { readonly limits: Limits; readonly memory: MemoryShares },
    cut: (connection: ClientConnection, detail: string) => void,
  ) {
    this.#network = network;
    this.#state = state;
    this.#cut = cut;
  }

  /** Whether no client is behind with reading. */
  get isEmpty(): boolean {
    return this.#behind.size === 0;
  }

  /** Whether no connection has room. */
  get isFull(): boolean {
    return this.isCongested || (this.#behind.size > 0 && this.#isMemoryFull);
  }

  /** Size of the room, bytes. */
  get roomBytes(): number {
    const { limits, memory } = this.#state;
    return Math.min(limits.unsentTotalBytesMax, memory.queueBytesMax) / 2;
  }

  /** Whether the connections of an address may get long replies. */
  hasRoomAt(address: string): boolean {
    return !this.isCongested && this.#hasMemoryAt(address);
  }

  /** Whether the client reads its replies more slowly than it asks. */
  isSlow(connection: ClientConnection): boolean {
    return this.#network.unsentBytes(connection.id) > this.#state.limits.unreadBytesMax;
  }

  /** Whether a client has to read its replies before it gets more in this turn. */
  mustReadFirst(connection: ClientConnection): boolean {
    if (connection.isOutboxHeld) return true;
    const { shortReplyBytes, unreadBytesMax } = this.#state.limits;
    const newBytes = connection.outbox?.length ?? 0;
    if (newBytes > unreadBytesMax) return true;
    return (
      newBytes + connection.unsentBytes > shortReplyBytes && !this.hasRoomAt(connection.address)
    );
  }

  /** Whether a connection waits until its client has read more. */
  isBlocking(connection: ClientConnection): boolean {
    if (connection.unsentBytes === 0) return false;
    if (this.isSlow(connection)) return true;
    return !connection.isOutboxHeld && !this.hasRoomAt(connection.address);
  }

  /** Asks the network whether it is congested. The answer holds for a turn, so all get a share. */
  checkNetwork(): void {
    this.isCongested = this.#network.isCongested === true;
  }

  /** Counts the replies that a connection has got. May close connections. */
  onSent(connection: ClientConnection): void {
    this.#recount(connection);
    if (connection.unsentBytes > this.#state.limits.unsentBytesMax) {
      return this.#cut(connection, `it has not read ${connection.unsentBytes} bytes`);
    }
    while (this.#excessBytes > this.roomBytes) {
      const [largest, { excessBytes }] = largestOfHeaviestAddress(
        this.#behind,
        ([{ address }]) => address,
        ([, arrears]) => arrears.excessBytes,
      ) as [ClientConnection, Arrears];
      this.#cut(
        largest,
        `memory is short, and it has not read ${excessBytes} bytes that could not wait`,
      );
    }
  }

  /** Counts what the clients have read, and closes those that keep others waiting. */
  update(nowMs: number): void {
    const { stuckMsMax, stuckStepMsMax } = this.#state.limits;
    // A longer step is a pause of this process, in which no socket could take a byte.
    const stepMs = Math.min(nowMs - this.#updatedMs, stuckStepMsMax);
    this.#updatedMs = nowMs;
    for (const [connection, arrears] of this.#behind) {
      arrears.stuckMs += stepMs;
      this.#recount(connection);
      if (arrears.stuckMs < stuckMsMax || this.#hasMemoryAt(connection.address)) continue;
      const detail = `memory is short, and it has read none of ${connection.unsentBytes} bytes for ${Math.round(arrears.stuckMs)} ms`;
      this.#cut(connection, detail);
    }
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    const arrears = this.#behind.get(connection);
    if (arrears !== undefined) this.#set(connection, arrears, 0);
  }

  get #isMemoryFull(): boolean {
    return this.#bytes + this.#kernelBytes >= this.roomBytes;
  }

  #hasMemoryAt(address: string): boolean {
    if (this.#behind.size === 0) return true;
    const ownBytes = this.#byAddress.get(address) * (1 + this.#kernelBytes / this.#bytes);
    return !this.#isMemoryFull && ownBytes < this.roomBytes / 2;
  }

  /** Replies wait here only when the kernel's buffer is full, and that takes memory too. */
  get #kernelBytes(): number {
    return Math.min(this.#state.memory.socketBytes, this.#behind.size * sendBufferBytesMax);
  }

  #recount(connection: ClientConnection): void {
    const { id, isOutboxHeld, outbox, unsentBytes: before } = connection;
    const networkBytes = this.#network.unsentBytes(id);
    const bytes = networkBytes + (isOutboxHeld ? (outbox?.length ?? 0) : 0);
    if (bytes <= this.#state.limits.shortReplyBytes) return this.forget(connection);
    const arrears = this.#behind.get(connection) ?? { stuckMs: 0, excessBytes: 0 };
    if (bytes < before || networkBytes === 0) arrears.stuckMs = 0;
    this.#set(connection, arrears, bytes);
  }

  #set(connection: ClientConnection, arrears: Arrears, bytes: number): void {
    const addedBytes = bytes - connection.unsentBytes;
    if (addedBytes === 0) return;
    const isExcess = addedBytes > 0 && !this.#hasMemoryAt(connection.address);
    const excessBytes = Math.min(bytes, arrears.excessBytes + (isExcess ? addedBytes : 0));
    this.#excessBytes += excessBytes - arrears.excessBytes;
    arrears.excessBytes = excessBytes;
    this.#bytes += addedBytes;
    this.#byAddress.add(connection.address, addedBytes);
    connection.unsentBytes = bytes;
    if (bytes === 0) this.#behind.delete(connection);
    else this.#behind.set(connection, arrears);
  }
}

/** The state of a connection that is behind. */
interface Arrears {
  /** For how long its socket has taken no byte, ms. */
  stuckMs: number;
  /** The part of its unsent bytes that was added without room. */
  excessBytes: number;
}
