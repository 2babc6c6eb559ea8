import { type Id, JuteReader, JuteWriter, type OpCode } from '@meerkat/protocol';
import { Queue } from '../../base/queue.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { PendingTransactions } from './pending-transactions.ts';
import type { WriteRequest } from './write-route.ts';

/** A write or sync that a route has accepted and not answered. */
export interface SubmittedWrite {
  readonly connection: ClientConnection;
  /** The identities of the connection at the time of the request. */
  readonly authIds: readonly Id[];
  /** Its sequence number in that route. */
  readonly sequence: number;
  readonly xid: number;
  readonly type: OpCode;
  readonly receivedMs: number;
  readonly record: Uint8Array;
}

/**
 * Copies of the pending writes of clients, in their order, so that another route can take them.
 * They lie in one buffer, which `pendingBytesMax` limits.
 */
export class SubmittedWrites {
  readonly #keptBytesMax: number;
  #buffer = new JuteWriter();
  #head = 0;
  readonly #connections = new Queue<ClientConnection>();
  readonly #authIds = new Queue<readonly Id[]>();
  /** The transactions of the route that has the writes. */
  #pending = new PendingTransactions();

  /** @param keptBytesMax size above which an empty buffer is released */
  constructor(keptBytesMax: number) {
    this.#keptBytesMax = keptBytesMax;
  }

  /** Whether all writes are answered. */
  get isEmpty(): boolean {
    this.removeAnswered();
    return this.#connections.length === 0;
  }

  /** Adds a write whose record is `bytes[start, end)`. */
  add(write: WriteRequest, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    if (write.connection === null) return;
    this.#connections.push(write.connection);
    this.#authIds.push(write.authIds);
    const at = this.#buffer.reserve(headerBytes);
    const { view } = this.#buffer;
    view.setFloat64(at, sequence);
    view.setFloat64(at + 8, write.receivedMs);
    view.setInt32(at + 16, write.xid);
    view.setInt32(at + 20, write.type);
    view.setInt32(at + lengthOffset, end - start);
    this.#buffer.writeBytes(bytes, start, end);
  }

  /** Removes the writes that their route has answered. */
  removeAnswered(): void {
    const buffer = this.#buffer;
    const { view } = buffer;
    const oldest = this.#pending.oldestSequence;
    while (this.#head < buffer.length && view.getFloat64(this.#head) < oldest) {
      this.#head += headerBytes + view.getInt32(this.#head + lengthOffset);
      this.#connections.shift();
      this.#authIds.shift();
    }
    // Moved when half of the buffer is unused, so that each byte is moved once on average.
    if (this.#head * 2 <= buffer.length) return;
    buffer.bytes.copyWithin(0, this.#head, buffer.length);
    buffer.length -= this.#head;
    this.#head = 0;
    if (buffer.length === 0 && buffer.bytes.length > this.#keptBytesMax) {
      this.#buffer = new JuteWriter();
    }
  }

  /**
   * Removes and returns the unanswered writes.
   *
   * @param next the transactions of the route that gets all later writes
   */
  takeAll(next: PendingTransactions): SubmittedWrite[] {
    this.removeAnswered();
    const { bytes, view, length } = this.#buffer;
    const writes: SubmittedWrite[] = [];
    for (let at = this.#head; at < length;) {
      const start = at + headerBytes;
      const end = start + view.getInt32(at + lengthOffset);
      writes.push({
        connection: this.#connections.shift() as ClientConnection,
        authIds: this.#authIds.shift() as readonly Id[],
        sequence: view.getFloat64(at),
        receivedMs: view.getFloat64(at + 8),
        xid: view.getInt32(at + 16),
        type: view.getInt32(at + 20) as OpCode,
        record: bytes.subarray(start, end),
      });
      at = end;
    }
    this.#buffer = new JuteWriter();
    this.#head = 0;
    this.#pending = next;
    return writes;
  }
}

/** Returns a reader that is positioned at the record of a write. */
export function readerOf({ record }: SubmittedWrite): JuteReader {
  return new JuteReader(record, 0, record.length);
}

/** In front of each record: sequence (8), arrival time (8), xid (4), type (4), length (4). */
const headerBytes = 28;
const lengthOffset = 24;
