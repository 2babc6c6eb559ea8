import { ErrorCode, JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { keeperLimits } from '../base/limits.ts';
import type { ClientConnection } from '../connections/client-connection.ts';
import { type ClientRequest, requestHeaderBytes } from '../connections/client-request.ts';
import { largestOfHeaviestAddress } from '../connections/heaviest-address.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { answerCost, watchCost } from './operations.ts';
import { isUnfiltered } from './reads/keeper-lists.ts';
import { KeeperRead } from './reads/keeper-read.ts';
import { affectedKeys, readsFewZnodes } from './reads/keeper-read-index.ts';
import { watchesFullText } from './reads/request-text.ts';
import type { WaitingRequests } from './waiting-requests.ts';

/**
 * Answers Keeper's multiReads and lists in slices, and limits their memory. ClickHouse packs any
 * number of reads into one multiRead, so these may be far longer than other requests and replies.
 *
 * A long request is stored here on arrival. A short one with its ticket takes its place in the
 * queues, which keep the order of the connection. When its turn has come, it has the zxid of that
 * moment. Until its answer is sent, the connection is stalled, and its later replies and events
 * stay in its outbox.
 */
export class KeeperReads {
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #waiting: WaitingRequests;
  /** The long requests whose turn has not come, by connection and ticket. */
  readonly #stored = new Map<ClientConnection, Map<number, Entry>>();
  /** The requests whose answers are being written or sent. */
  readonly #running = new Map<ClientConnection, Entry>();
  /** Memory for both, bytes. */
  #bytes = 0;
  #lastTicket = 0;
  /** Cost of the work of this turn that could not be left for a slice. */
  #unitsAtOnce = 0;

  constructor(state: ReplicaState, host: DispatchHost, waiting: WaitingRequests) {
    this.#state = state;
    this.#host = host;
    this.#waiting = waiting;
  }

  /** Whether a request with the record at `reader` is answered here. */
  handles({ speaksKeeper }: ClientConnection, type: OpCode, reader: JuteReader): boolean {
    if (type === OpCode.multiRead) return speaksKeeper;
    if (type < OpCode.filteredList || !this.#state.config.keeperExtensions) return false;
    if (type === OpCode.filteredList) return !isUnfiltered(reader);
    return type === OpCode.listWithStatsAndData || type === OpCode.listRecursive;
  }

  /**
   * Whether a request that it handles may be too long to be answered at once, between two writes. A
   * multiRead of a few znodes is not: its answer fits into `maxResponseBytes`.
   */
  needsSlices({ type, reader }: ClientRequest): boolean {
    const { responseBytesMax, frameBytesMax } = this.#state.limits;
    if (type !== OpCode.multiRead || isTicket(type, reader)) return true;
    const record = new JuteReader(reader.bytes, reader.position, reader.end);
    return !readsFewZnodes(record, responseBytesMax / (2 * frameBytesMax));
  }

  /**
   * Replaces a long request of a connection that speaks Keeper's dialect by a ticket. Only a
   * multiRead may exceed `jute.maxbuffer`. Any other gets a ticket that fails.
   *
   * @param mayKeep whether the bytes of the request stay valid
   */
  shorten(connection: ClientConnection, request: ClientRequest, mayKeep: boolean): void {
    const { type, reader, start, end } = request;
    const { frameBytesMax, keeperShortRequestBytes } = this.#state.limits;
    const isRead = type === OpCode.multiRead;
    if (!request.hasHeader) return;
    if (isRead ? reader.remaining <= keeperShortRequestBytes : end - start <= frameBytesMax) return;
    this.#lastTicket = (this.#lastTicket + 1) | 0;
    if (isRead) {
      const stored = this.#stored.get(connection) ?? new Map<number, Entry>();
      const entry = this.#newEntry(connection, request, mayKeep);
      this.#stored.set(connection, stored.set(this.#lastTicket, entry));
      this.#recount(entry);
    } else {
      const detail = `it has ${end - start} bytes, more than jute.maxbuffer. Write less at a time, or raise that key`;
      this.#host.notice('keeper-limit', connection, detail);
      this.#host.fairService.charge(connection, reader.remaining >> 8);
    }
    const short = new JuteWriter(requestHeaderBytes + ticketBytes);
    for (const field of [request.xid, OpCode.multiRead, this.#lastTicket]) short.writeInt(field);
    request.reset(short.bytes, 0, short.length, request.receivedMs);
    this.#limitMemory();
  }

  /** Decodes a slice of a request that it handles. Returns whether that is ready to run. */
  prepare(connection: ClientConnection, type: OpCode, reader: JuteReader): boolean {
    // Its slices would have to send the earlier replies first.
    if (this.#host.isHolding) return false;
    if (!isTicket(type, reader)) return true;
    const entry = this.#stored.get(connection)?.get(reader.readInt());
    if (entry === undefined) return true;
    const isReady = entry.read.decode(this.#state.limits.keeperSliceUnits);
    this.#settle(entry);
    return isReady;
  }

  /** Removes the stored request of a ticket that is answered with an error elsewhere. */
  drop(connection: ClientConnection, { type, reader }: ClientRequest): void {
    if (isTicket(type, reader)) this.#take(connection, reader.readInt());
  }

  /** Answers a request whose turn has come, or begins to. */
  answer(connection: ClientConnection, request: ClientRequest): void {
    const entry = isTicket(request.type, request.reader)
      ? this.#take(connection, request.reader.readInt())
      : this.#newEntry(connection, request, false);
    if (entry === undefined) {
      return this.#host.replies.answerError(connection, request, ErrorCode.badArguments);
    }
    const { read } = entry;
    entry.zxid = this.#state.lastProcessedZxid;
    const { keeperSliceUnits, responseBytesMax } = this.#state.limits;
    // Writes are pending if this read needs no slices, the client has not waited for the flags, or
    // its session expires. Their answers cannot wait for slices, so this one is limited like any
    // other.
    const isUrgent = connection.pendingWrites > 0;
    const units = isUrgent ? answerCost(OpCode.getData, responseBytesMax) : keeperSliceUnits;
    if (read.decode(isUrgent ? units : Number.POSITIVE_INFINITY)) this.#run(entry, units);
    if (isUrgent && !read.isComplete) read.refuse('it is too long to be answered between writes');
    this.#settle(entry);
    if (read.isComplete) this.#writeWhole(entry);
    else this.#begin(entry);
  }

  /** Writes or sends a slice of the answer that a connection is stalled for. */
  continue(connection: ClientConnection): void {
    const entry = this.#running.get(connection) as Entry;
    const { read } = entry;
    const { replies } = this.#host;
    if (!read.isComplete) {
      this.#run(entry, this.#state.limits.keeperSliceUnits);
      return this.#settle(entry);
    }
    if (!entry.isSending) {
      entry.isSending = true;
      replies.sendHead(connection, entry.xid, entry.zxid, read.error, read.answer.length);
      this.#countAnswer(entry);
    }
    const part = read.answer.take();
    if (part !== undefined) replies.sendPart(connection, part);
    this.#settle(entry);
    if (read.answer.length === 0) this.#end(connection);
  }

  /** Starts a turn. */
  beginTurn(): void {
    this.#unitsAtOnce = 0;
    this.#limitMemory();
  }

  /** Removes the requests of a closed connection. */
  forget(connection: ClientConnection): void {
    for (const entry of this.#stored.get(connection)?.values() ?? []) this.#release(entry);
    this.#stored.delete(connection);
    this.#end(connection);
  }

  /** See `TreeReader`. */
  beforeChange(bytes: Uint8Array, start: number, end: number, changesParent: boolean): void {
    const { tree, limits } = this.#state;
    const keys = affectedKeys(tree.hashSeed, bytes, start, end, changesParent);
    for (const entry of this.#running.values()) {
      const { read } = entry;
      const { units } = read;
      const { watchCount } = this.#state.watches;
      // A slice is always left, so that one request cannot make the others fail.
      const unitsLeft = keeperLimits.unitsAtOnceMax - this.#unitsAtOnce;
      read.runAffected(keys, Math.max(limits.keeperSliceUnits, unitsLeft));
      this.#unitsAtOnce += read.units - units;
      entry.paidUnits -= (this.#state.watches.watchCount - watchCount) * watchCost;
      this.#recount(entry);
    }
  }

  /** See `TreeReader`. The connections are closed in the same turn. */
  onCleared(): void {
    for (const { read } of this.#running.values()) {
      if (!read.isComplete) read.refuse('the tree is replaced');
    }
  }

  #newEntry(connection: ClientConnection, request: ClientRequest, mayKeep: boolean): Entry {
    const { xid, type, reader, receivedMs } = request;
    const record = reader.bytes.subarray(reader.position, reader.end);
    const kept = mayKeep ? record : new Uint8Array(record);
    const read = new KeeperRead(this.#state, connection, type, kept);
    return { read, xid, type, receivedMs, zxid: 0, bytes: 0, paidUnits: 0, isSending: false };
  }

  /** Returns undefined for a request that was refused. */
  #take(connection: ClientConnection, ticket: number): Entry | undefined {
    const stored = this.#stored.get(connection);
    const entry = stored?.get(ticket);
    stored?.delete(ticket);
    if (entry !== undefined) this.#release(entry);
    return entry;
  }

  #run(entry: Entry, unitsMax: number): void {
    const { watchCount } = this.#state.watches;
    entry.read.run(unitsMax);
    entry.paidUnits -= (this.#state.watches.watchCount - watchCount) * watchCost;
  }

  #writeWhole(entry: Entry): void {
    const { connection, answer, error } = entry.read;
    const { replies } = this.#host;
    const writer = replies.outbox(connection);
    const frame = replies.begin(writer, entry.xid, entry.zxid);
    for (let part = answer.take(); part !== undefined; part = answer.take()) {
      writer.writeBytes(part, 0, part.length);
    }
    const hasOwnLimit = true;
    replies.end(writer, frame, error, hasOwnLimit);
    this.#release(entry);
    this.#countAnswer(entry);
  }

  #begin(entry: Entry): void {
    const { connection } = entry.read;
    this.#running.set(connection, entry);
    this.#state.tree.reader = this;
    this.#host.replies.holdOutbox(connection);
    if (connection.isOutboxHeld) this.#waiting.stallLong(connection);
  }

  #end(connection: ClientConnection): void {
    const entry = this.#running.get(connection);
    if (entry === undefined) return;
    this.#release(entry);
    this.#running.delete(connection);
    if (this.#running.size === 0) this.#state.tree.reader = null;
    this.#host.replies.releaseOutbox(connection);
  }

  #countAnswer({ read, xid, type, receivedMs }: Entry): void {
    const { connection, error, problem } = read;
    if (error === ErrorCode.systemError) {
      this.#host.notice('watches-full', connection, watchesFullText(this.#state, connection));
    } else if (error === ErrorCode.marshallingError) {
      this.#host.counters.malformed++;
      this.#host.notice('malformed', connection, problem ?? '');
    } else if (problem !== null) this.#reportRefusal(connection, problem);
    this.#host.replies.countAnswer(connection, xid, type, receivedMs);
  }

  #reportRefusal(connection: ClientConnection, problem: string): void {
    this.#host.notice('keeper-limit', connection, `${problem}. Read less at a time`);
  }

  /** Charges the work of a slice, which then costs what single reads would, and counts memory. */
  #settle(entry: Entry): void {
    const units = Math.floor(entry.read.units - entry.paidUnits);
    entry.paidUnits += units;
    this.#host.queues.longUnits += units;
    this.#host.fairService.charge(entry.read.connection, units);
    this.#recount(entry);
  }

  #recount(entry: Entry, bytes: number = entry.read.bytes): void {
    this.#bytes += bytes - entry.bytes;
    entry.read.connection.keeperReadBytes += bytes - entry.bytes;
    entry.bytes = bytes;
  }

  #release(entry: Entry): void {
    this.#recount(entry, 0);
  }

  /** Fails the largest requests of the address that uses the most memory. */
  #limitMemory(): void {
    const { keeperReadBytesMax } = this.#state.limits;
    const bytesMax = Math.min(keeperReadBytesMax, this.#state.memory.queueBytesMax);
    while (this.#bytes > bytesMax) {
      const stored = [...this.#stored.values()].flatMap((entries) => [...entries.values()]);
      const entry = largestOfHeaviestAddress(
        [...stored, ...this.#running.values()],
        ({ read }) => read.connection.address,
        ({ bytes }) => bytes,
      ) as Entry;
      this.#evict(entry, `Keeper's reads need more than ${bytesMax} bytes together`);
    }
  }

  #evict(entry: Entry, problem: string): void {
    const { read } = entry;
    const { connection } = read;
    if (this.#running.get(connection) !== entry) {
      const stored = this.#stored.get(connection) as Map<number, Entry>;
      for (const [ticket, each] of stored) if (each === entry) stored.delete(ticket);
      this.#release(entry);
      this.#reportRefusal(connection, problem);
    } else if (entry.isSending || read.error !== ErrorCode.ok) {
      this.#host.refuse(connection, 'keeper-limit', `${problem}, and it has not read its answer`);
    } else {
      read.refuse(problem);
      this.#recount(entry);
    }
  }
}

/** Size of the record of a ticket. That of a multiRead is longer. */
const ticketBytes = 4;

function isTicket(type: OpCode, reader: JuteReader): boolean {
  return type === OpCode.multiRead && reader.remaining === ticketBytes;
}

interface Entry {
  readonly read: KeeperRead;
  readonly xid: number;
  readonly type: OpCode;
  readonly receivedMs: number;
  /** The last transaction that the answer shows. */
  zxid: number;
  /** Its memory, as last counted. */
  bytes: number;
  /** The part of `read.units` that is charged. New watches are subtracted until they are, too. */
  paidUnits: number;
  /** Whether the head of the reply is sent. */
  isSending: boolean;
}
