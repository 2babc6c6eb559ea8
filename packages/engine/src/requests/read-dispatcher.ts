import {
  ErrorCode,
  JuteError,
  JuteReader,
  OpCode,
  replayedWatchesZxid,
  watchReplayMarker,
} from '@meerkat/protocol';
import type { ClientConnection } from '../connections/client-connection.ts';
import {
  type ClientRequest,
  frameLengthBytes,
  requestHeaderBytes,
} from '../connections/client-request.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { WatchTable } from '../watches/watch-table.ts';
import type { DispatchHost, RequestOrder } from './dispatch-host.ts';
import { expectedBytes } from './expected-bytes.ts';
import { KeeperReads } from './keeper-reads.ts';
import { answerCost, findReadOperation, isLong, watchCost, watchListCost } from './operations.ts';
import { isUnfiltered } from './reads/keeper-lists.ts';
import { isAnswerReady, mustWait, type ReadOperation } from './reads/read-operations.ts';
import { describeRequest, watchesFullText } from './reads/request-text.ts';
import { setWatches } from './reads/watch-operations.ts';
import { WatchReplay } from './reads/watch-replay.ts';
import { RefusedWatches } from './refused-watches.ts';
import { deferInParts, watchPart } from './watch-parts.ts';

/** Answers reads from the applied state (`FinalRequestProcessor`), now or when their turn comes. */
export class ReadDispatcher {
  readonly keeper: KeeperReads;
  readonly refusedWatches: RefusedWatches;
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #order: RequestOrder;
  /** Looks into waiting requests. */
  readonly #aheadReader = new JuteReader();
  /** The table that replays use; null before the first one. */
  #replayWatches: WatchTable | null = null;

  constructor(state: ReplicaState, host: DispatchHost, order: RequestOrder) {
    this.#state = state;
    this.#host = host;
    this.#order = order;
    this.keeper = new KeeperReads(state, host, order.waiting);
    this.refusedWatches = new RefusedWatches(state, host);
  }

  /** Answers a read, or stores it if it has to wait. */
  dispatch(connection: ClientConnection, request: ClientRequest): void {
    if (connection.hasLeft) return;
    if (request.wasDeferred || !this.#deferRead(connection, request)) {
      this.#read(connection, request);
    }
  }

  /** See `WaitingHost`. */
  isAnswerReady(
    connection: ClientConnection,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    // The request arrived before its session, and was not checked yet. `dispatch` refuses it.
    if (end - start < requestHeaderBytes) return true;
    const reader = this.#aheadReader.reset(bytes, start + 4, end);
    const type = reader.readInt() as OpCode;
    if (this.#mustQueue(connection, type, reader)) return false;
    if (this.#prepare(connection, type, reader)) return true;
    this.#host.turn.spend(this.#state.limits.longListPartNames);
    return false;
  }

  /** Whether a request is long, and has to wait for other requests or for room for its answer. */
  #mustQueue(connection: ClientConnection, type: OpCode, reader: JuteReader): boolean {
    if (this.#admitsLong(connection)) return false;
    const bytes = expectedBytes(this.#state, connection, type, reader);
    return bytes > this.#state.limits.shortReplyBytes;
  }

  readonly #admitsLong = ({ address }: ClientConnection): boolean =>
    this.#host.queues.admitsLong && this.#host.unsent.hasRoomAt(address);

  /** Prepares a part of the answer to the record at `reader`. Returns whether none is left. */
  #prepare(connection: ClientConnection, type: OpCode, reader: JuteReader): boolean {
    const { bytes, position, end } = reader;
    if (this.keeper.handles(connection, type, reader))
      return this.keeper.prepare(connection, type, reader);
    const { nowMs } = this.#host.clock;
    return type === OpCode.filteredList && isUnfiltered(reader)
      ? isAnswerReady(this.#state, connection, OpCode.getChildren2, bytes, position, end - 1, nowMs)
      : isAnswerReady(this.#state, connection, type, bytes, position, end, nowMs);
  }

  /** Stores a read that cannot run now. Returns false when it can. */
  #deferRead(connection: ClientConnection, request: ClientRequest): boolean {
    const { waiting } = this.#order;
    if (deferInParts(waiting, connection, request, this.#state.config)) return true;
    const isBehind = connection.pendingWrites > 0 || connection.deferredCount > 0;
    if (isBehind || this.#order.needsRound(request)) {
      waiting.defer(connection, request, this.#blocksWrites(connection, request));
      return true;
    }
    const mustReadFirst = this.#host.unsent.mustReadFirst(connection);
    if (!mustReadFirst && this.#isReadReady(connection, request)) return false;
    waiting.defer(connection, request, false);
    if (mustReadFirst) waiting.stall(connection);
    else waiting.stallLong(connection);
    return true;
  }

  /**
   * Whether later writes wait for a read that waits. Otherwise it has to be answered before them,
   * however long that takes, and whether or not there is room.
   */
  #blocksWrites(connection: ClientConnection, request: ClientRequest): boolean {
    const { type, reader } = request;
    const { longReadDeferredMax, unsentBytesMax } = this.#state.limits;
    const { unsent, connections } = this.#host;
    if (isLong(type)) {
      if (connection.deferredCount >= longReadDeferredMax) return true;
      // One of Keeper's reads can take as long as many.
      if (this.keeper.handles(connection, type, reader)) return this.keeper.needsSlices(request);
    }
    const bytes = expectedBytes(this.#state, connection, type, reader);
    if (bytes <= this.#state.limits.shortReplyBytes) return false;
    const shareBytes = Math.min(unsentBytesMax, unsent.roomBytes / connections.count) / 2;
    return (connection.deferredCount + 1) * bytes > shareBytes;
  }

  #isReadReady(connection: ClientConnection, request: ClientRequest): boolean {
    const { type, reader, start, end } = request;
    if (isLong(type)) return this.isAnswerReady(connection, reader.bytes, start, end);
    // A getData asks when it has found its znode, which saves the commonest read a second lookup.
    return type === OpCode.getData || !this.#mustQueue(connection, type, reader);
  }

  #read(connection: ClientConnection, request: ClientRequest): void {
    const { type, reader } = request;
    if (type === watchPart) return this.#setWatchPart(connection, reader);
    const operation = findReadOperation(type, this.#state.config.keeperExtensions);
    const isSliced = this.keeper.handles(connection, type, reader);
    const setsWatches = type === OpCode.setWatches || type === OpCode.setWatches2;
    if (operation === undefined && !isSliced && !setsWatches) {
      if (type === OpCode.check && this.#order.pipeline.isReadOnly) {
        return this.#host.replies.answerError(connection, request, ErrorCode.notReadOnly);
      }
      return this.rejectUnknown(connection, request);
    }
    if (this.#order.pipeline.isReadOnly && this.#order.isLinearizable(request)) {
      this.keeper.drop(connection, request);
      return this.#host.replies.answerError(connection, request, ErrorCode.notReadOnly);
    }
    if (isSliced) this.keeper.answer(connection, request);
    else this.#answer(connection, request, operation);
  }

  /** @param operation undefined for a setWatches */
  #answer(
    connection: ClientConnection,
    request: ClientRequest,
    operation: ReadOperation | undefined,
  ): void {
    const { xid, type, reader } = request;
    const record = reader.position;
    const writer = this.#host.replies.outbox(connection);
    const zxid = this.#state.lastProcessedZxid;
    const before = writer.length;
    let frame = before;
    let error: ErrorCode;
    try {
      if (operation === undefined) {
        error = this.#setWatches(connection, reader, type === OpCode.setWatches ? 3 : 5);
        if (connection.hasRefusedWatches) return;
        const isReplayed = error === ErrorCode.ok && this.#replay(connection, request);
        frame = this.#host.replies.begin(writer, xid, isReplayed ? replayedWatchesZxid : zxid);
      } else {
        frame = this.#host.replies.begin(writer, xid, zxid);
        const { addedCount } = this.#state.watches;
        const admitsLong = request.wasDeferred ? undefined : this.#admitsLong;
        error = operation(this.#state, connection, reader, writer, true, admitsLong);
        if (error === mustWait) {
          writer.length = before;
          this.#order.waiting.defer(connection, request, false);
          return this.#order.waiting.stallLong(connection);
        }
        const added = this.#state.watches.addedCount - addedCount;
        if (added !== 0 || error === ErrorCode.systemError) {
          this.#host.fairService.charge(connection, Math.max(1, added) * watchCost);
        }
      }
    } catch (cause) {
      if (!(cause instanceof JuteError)) throw cause;
      this.#host.counters.malformed++;
      this.#host.notice('malformed', connection, cause.message);
      writer.length = before;
      frame = this.#host.replies.begin(writer, xid, zxid);
      error = ErrorCode.marshallingError;
    }
    if (error === ErrorCode.systemError) {
      this.#host.notice('watches-full', connection, watchesFullText(this.#state, connection));
    }
    const length = writer.length - frame;
    const sent = this.#host.replies.end(writer, frame, error);
    if (sent !== error) {
      const description = describeRequest(type, reader.bytes, record, reader.end);
      const detail = `the answer to ${description} has ${length} bytes, more than maxResponseBytes. Read less at a time, or raise that key`;
      this.#host.notice('long-response', connection, detail);
    }
    const hasCost = answerCost(type, length) > 0 || type === OpCode.getEphemerals;
    if (hasCost) this.#chargeAnswer(connection, request, length);
    this.#host.replies.answered(connection, request);
  }

  /**
   * Writes the events that persistent watches have missed, if the client asks for them. Returns
   * whether none is missing.
   *
   * @param request with its reader behind the record
   */
  #replay(connection: ClientConnection, request: ClientRequest): boolean {
    const { config, limits, tree } = this.#state;
    if (request.type !== OpCode.setWatches2 || !config.watchReplay) return false;
    const { reader } = request;
    if (reader.remaining < 4 || reader.readInt() !== watchReplayMarker) return false;
    const { replies, counters, fairService, queues } = this.#host;
    const events = replies.outbox(connection);
    const before = events.length;
    this.#replayWatches ??= new WatchTable(limits, tree.hashSeed);
    const replay = new WatchReplay(this.#state, connection, this.#replayWatches, events);
    // Without a leader, the tree may contain transactions that are never committed.
    const isComplete = !this.#order.pipeline.isReadOnly && replay.run(request.rewind());
    const units = Math.ceil(replay.units);
    connection.replayUnits += units;
    queues.longUnits += units;
    fairService.charge(connection, units);
    if (!isComplete) {
      counters.skippedWatchReplays++;
      return false;
    }
    counters.watchReplays++;
    counters.watchBytes += events.length - before - replay.eventCount * frameLengthBytes;
    replies.framesSent += replay.eventCount;
    connection.stats.sent += replay.eventCount;
    return true;
  }

  #chargeAnswer(connection: ClientConnection, request: ClientRequest, bytes: number): void {
    const { type } = request;
    let units = answerCost(type, bytes);
    const { session } = connection;
    if (type === OpCode.getEphemerals && session !== null) {
      // It sorts all ephemeral znodes of the session, however few of them match.
      units += this.#state.tree.ephemerals.countOf(session.idHi, session.idLo);
    }
    if (units === 0) return;
    if (bytes > this.#state.limits.shortReplyBytes) this.#host.queues.longUnits += units;
    this.#host.fairService.charge(connection, units);
    this.#host.costObserver?.onCost(request, 0, units, bytes);
  }

  #setWatches(connection: ClientConnection, reader: JuteReader, listCount: 3 | 5): ErrorCode {
    const bytes = reader.remaining;
    if (bytes > this.#state.limits.shortReplyBytes)
      this.#host.queues.longUnits += watchListCost(bytes);
    this.#host.fairService.charge(connection, watchListCost(bytes));
    const events = this.#host.replies.outbox(connection);
    const error = setWatches(this.#state, connection, reader, events, listCount);
    if (error === ErrorCode.systemError || connection.hasRefusedWatches) {
      this.refusedWatches.add(connection);
    }
    return error;
  }

  /** Runs one part of a long setWatches, which has no reply of its own. */
  #setWatchPart(connection: ClientConnection, reader: JuteReader): void {
    if (this.#setWatches(connection, reader, 5) !== ErrorCode.marshallingError) return;
    this.#host.refuse(connection, 'malformed', 'a setWatches has a null path');
  }

  /** Java answers with zxid -1 and closes the connection (`UnimplementedRequestProcessor.java`). */
  rejectUnknown(connection: ClientConnection, { xid, type }: ClientRequest): void {
    this.#host.counters.unknownOperations++;
    this.#host.notice('unknown-operation', connection, `operation code ${type}`);
    this.#host.replies.header(connection, xid, -1, ErrorCode.unimplemented);
    this.#host.close(connection);
  }
}
