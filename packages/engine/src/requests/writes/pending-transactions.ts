import { assert } from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { type KnownChange, noNode } from '../../tree/tree.ts';

/**
 * Transactions in the log that are not applied yet, in log order, with the request that each of
 * them answers. A ring of parallel columns, so that a write allocates no object.
 */
export class PendingTransactions {
  #connections: (ClientConnection | null)[] = new Array<ClientConnection | null>(
    initialCapacity,
  ).fill(null);
  #xids: Int32Array = new Int32Array(initialCapacity);
  #types: Int32Array = new Int32Array(initialCapacity);
  #receivedMs: Float64Array = new Float64Array(initialCapacity);
  #largeBytes: Int32Array = new Int32Array(initialCapacity);
  /** The fields of a `KnownChange`: `knownInts` columns per row. */
  #known: Int32Array = new Int32Array(initialCapacity * knownInts);
  readonly #knownOfOldest: KnownChange = { node: noNode, prefixState: 0, hash: 0 };
  #mask = initialCapacity - 1;
  /** Sequence number of the oldest transaction. */
  #head = 1;
  /** Sequence number of the next transaction. */
  #tail = 1;

  /** Number of transactions. */
  get count(): number {
    return this.#tail - this.#head;
  }

  /** Sequence number of the oldest transaction. The first one ever has 1. */
  get oldestSequence(): number {
    return this.#head;
  }

  /**
   * Adds a transaction.
   *
   * @param connection the connection to answer; null for the server's own writes
   * @param type operation code of the request
   * @param receivedMs monotonic arrival time of the request, ms
   * @param largeBytes size of the request if it counts as large, else 0
   * @returns its sequence number
   */
  push(
    connection: ClientConnection | null,
    xid: number,
    type: number,
    receivedMs: number,
    largeBytes: number,
  ): number {
    if (this.count > this.#mask) this.#grow();
    const at = this.#tail & this.#mask;
    this.#connections[at] = connection;
    this.#xids[at] = xid;
    this.#types[at] = type;
    this.#receivedMs[at] = receivedMs;
    this.#largeBytes[at] = largeBytes;
    this.#known[at * knownInts] = noNode;
    return this.#tail++;
  }

  /** Stores what is known about the change of the newest transaction. */
  noteKnown(sequence: number, known: KnownChange): void {
    assert(
      sequence === this.#tail - 1,
      'only the newest transaction gets a known change',
      sequence,
      this.#tail,
    );
    const at = (sequence & this.#mask) * knownInts;
    this.#known[at] = known.node;
    this.#known[at + 1] = known.prefixState;
    this.#known[at + 2] = known.hash;
  }

  /**
   * The known change of the oldest transaction, valid until the next call; null when
   * nothing is.
   */
  get known(): KnownChange | null {
    const at = (this.#head & this.#mask) * knownInts;
    const known = this.#knownOfOldest;
    known.node = this.#known[at] as number;
    known.prefixState = this.#known[at + 1] as number;
    known.hash = this.#known[at + 2] as number;
    return known.node === noNode ? null : known;
  }

  /** The connection that the oldest transaction answers. */
  get connection(): ClientConnection | null {
    return this.#connections[this.#head & this.#mask] as ClientConnection | null;
  }

  get xid(): number {
    return this.#xids[this.#head & this.#mask] as number;
  }

  get type(): number {
    return this.#types[this.#head & this.#mask] as number;
  }

  get receivedMs(): number {
    return this.#receivedMs[this.#head & this.#mask] as number;
  }

  get largeBytes(): number {
    return this.#largeBytes[this.#head & this.#mask] as number;
  }

  /** Removes the oldest transaction. */
  shift(): void {
    assert(this.#head < this.#tail, 'a transaction is pending', this.#head, this.#tail);
    this.#connections[this.#head & this.#mask] = null;
    this.#head++;
  }

  #grow(): void {
    const old = { connections: this.#connections, xids: this.#xids, types: this.#types };
    const oldReceivedMs = this.#receivedMs;
    const oldLargeBytes = this.#largeBytes;
    const oldKnown = this.#known;
    const oldMask = this.#mask;
    const capacity = (oldMask + 1) * 2;
    this.#mask = capacity - 1;
    this.#connections = new Array<ClientConnection | null>(capacity).fill(null);
    this.#xids = new Int32Array(capacity);
    this.#types = new Int32Array(capacity);
    this.#receivedMs = new Float64Array(capacity);
    this.#largeBytes = new Int32Array(capacity);
    this.#known = new Int32Array(capacity * knownInts);
    for (let i = this.#head; i < this.#tail; i++) {
      this.#connections[i & this.#mask] = old.connections[i & oldMask] as ClientConnection | null;
      this.#xids[i & this.#mask] = old.xids[i & oldMask] as number;
      this.#types[i & this.#mask] = old.types[i & oldMask] as number;
      this.#receivedMs[i & this.#mask] = oldReceivedMs[i & oldMask] as number;
      this.#largeBytes[i & this.#mask] = oldLargeBytes[i & oldMask] as number;
      for (let k = 0; k < knownInts; k++) {
        this.#known[(i & this.#mask) * knownInts + k] = oldKnown[
          (i & oldMask) * knownInts + k
        ] as number;
      }
    }
  }
}

/** Small, so that every test with some writes makes it grow. */
const initialCapacity = 16;
/** Integers of a `KnownChange`. */
const knownInts = 3;
