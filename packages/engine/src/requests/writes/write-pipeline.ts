import {
  assert,
  ErrorCode,
  epochOf,
  formatLong,
  JuteError,
  JuteReader,
  JuteWriter,
  makeZxid,
  noRoomCode,
  OpCode,
  type ReconfigRequest,
  readReconfigRequest,
  type Zxid,
} from '@meerkat/protocol';
import { Budget } from '../../base/budget.ts';
import { defaultEnsembleConfig } from '../../base/ensemble-config.ts';
import { longStepLimits, reconfigBytesBeforePermissionMax } from '../../base/limits.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplySink } from '../../connections/reply-sink.ts';
import { EndedSessions } from '../../sessions/ended-sessions.ts';
import { recordHeadBytes } from '../../storage/log/log-format.ts';
import type { ReplicaState, WriteContext } from '../../transactions/replica-state.ts';
import { reportSessionEnd } from '../../transactions/report-session-end.ts';
import type { TransactionApplier } from '../../transactions/transaction-applier.ts';
import type { TransactionCode } from '../../transactions/transaction-codes.ts';
import {
  causedBytesMax,
  mayBeTooLong,
  transactionBytesMax,
} from '../../transactions/transaction-size.ts';
import { noNode } from '../../tree/tree.ts';
import { digestVersion } from '../../tree/znodes/digest.ts';
import { proposedType } from './lone-keeper-write.ts';
import { multiLength } from './multi-length.ts';
import { PendingSyncs } from './pending-syncs.ts';
import { PendingTransactions } from './pending-transactions.ts';
import { mayReconfigure, prepareConfig } from './prepare-config.ts';
import { prepareDeleteContainer } from './prepare-delete.ts';
import { prepareMulti, prepareOperation, writeFailure } from './prepare-multi.ts';
import { prepareCloseSession, prepareCreateSession } from './prepare-session.ts';
import type { WriteRequest, WriteRoute } from './write-route.ts';

/** The log that prepared transactions are written to. */
export interface TransactionSink {
  readonly writer: JuteWriter;
  /** Size of the records that are not durable yet, bytes. */
  readonly pendingBytes: number;
  beginRecord(): number;
  endRecord(start: number, zxid: Zxid): void;
  cancelRecord(start: number): void;
}

/** Proposes transactions to the other members. A standalone server has none. */
export interface ProposalListener {
  /**
   * A transaction is prepared: header, record and digest are `bytes[start, end)`, valid during the
   * call.
   */
  onPrepared(bytes: Uint8Array, start: number, end: number, zxid: Zxid): void;
  /** A multi or a closeSession is about to be prepared or applied. A large one takes long. */
  beforeStep(isLarge: boolean): void;
  /**
   * Requests a round of the quorum (`QuorumRounds`).
   * @returns its number
   */
  requestRound(): number;
  /** Calls back when a quorum has answered such a round, behind all present proposals. */
  confirmQuorum(onConfirmed: () => void): void;
  /** See `WriteRoute`. */
  confirmReads(onConfirmed: () => void): void;
  /** Proposes a transaction which says that a session has a new connection (`ElectionHold`). */
  logMove(sessionHi: number, sessionLo: number): void;
  /** Size of the uncommitted proposals, bytes. */
  readonly outstandingBytes: number;
  /**
   * Checks a reconfig request.
   * @returns the text of the new configuration with this version, or an error code
   */
  reconfigure(request: ReconfigRequest, version: Zxid): string | ErrorCode;
}

/**
 * Turns writes into transactions. `prepare` checks a write against the pending ones, gives it a
 * zxid and writes it to the log. `commit` applies and answers it after the log is durable, in the
 * order of zxids.
 *
 * Zxids are contiguous: every write that can be decoded gets one, also if it fails. The
 * exception is a leader whose epoch has no zxid left. It resigns at the end of the turn, and later
 * writes of that turn only stay pending, like writes that it has not received.
 *
 * Only the log's listener calls `commit`, so nothing is applied before it is durable.
 */
export class WritePipeline implements WriteRoute {
  readonly pending: PendingTransactions = new PendingTransactions();
  /** The zxid of the last transaction, applied or not. */
  lastZxid: Zxid;
  /** Size of the large requests in progress, bytes (`largeRequestThreshold`). */
  largeBytes = 0;
  readonly #state: ReplicaState;
  readonly #log: TransactionSink;
  readonly #applier: TransactionApplier;
  readonly #replies: ReplySink;
  readonly #ended: EndedSessions;
  readonly #context: WriteContext;
  /** Limit for the transaction that is being prepared. */
  #transactionBytesMax = 0;
  readonly #outstandingBytesMax: number;
  /** The last zxid that may be given. A standalone server continues in the next epoch. */
  readonly #zxidMax: number;
  readonly #body = new JuteWriter(4096);
  readonly #proposals: ProposalListener | null;
  /** Pending syncs and revalidations. */
  readonly #syncs: PendingSyncs;
  /** The last confirmed round. */
  #confirmedRound = 0;
  readonly ownsSessions = true;
  readonly isReadOnly = false;
  readonly preparesSyncs: boolean;

  /** @param proposals proposes every transaction to an ensemble; null for a standalone server */
  constructor(
    state: ReplicaState,
    log: TransactionSink,
    applier: TransactionApplier,
    replies: ReplySink,
    proposals: ProposalListener | null = null,
  ) {
    const ensemble = state.config.ensemble ?? defaultEnsembleConfig;
    this.#ended = new EndedSessions(ensemble.limits.endedSessionsMax);
    this.#outstandingBytesMax = ensemble.limits.outstandingBytesMax;
    this.#proposals = proposals;
    this.preparesSyncs = proposals !== null;
    this.#state = state;
    this.#log = log;
    this.#applier = applier;
    this.#replies = replies;
    this.#syncs = new PendingSyncs(this.pending, state.sessions, replies);
    this.lastZxid = state.lastProcessedZxid as Zxid;
    this.#zxidMax =
      proposals === null ? Number.POSITIVE_INFINITY : makeZxid(epochOf(this.lastZxid), counterMax);
    this.#context = {
      state,
      reader: new JuteReader(),
      writer: log.writer,
      lengthMax: 0,
      readableLengthMax: 0,
      failedRemovals: new Budget(1000),
      zxid: 0,
      timeMs: 0,
      sessionHi: 0,
      sessionLo: 0,
      authIds: [],
      known: { node: noNode, prefixState: 0, hash: 0 },
      ephemeralError: ErrorCode.ok,
      unnamedPaths: [],
    };
  }

  /** Size of the transactions that are not durable or not committed yet, bytes. */
  get pendingBytes(): number {
    return Math.max(this.#log.pendingBytes, this.#proposals?.outstandingBytes ?? 0);
  }

  /**
   * Prepares the transaction of a write. A failed write is a transaction with an error.
   *
   * @param reader positioned at the record
   * @param wallMs time of the transaction, ms since 1970
   * @param knownError the error, when it is known already
   * @returns its sequence number among the pending transactions
   * @throws JuteError when the request does not decode; nothing has changed then
   */
  prepare(
    request: WriteRequest,
    reader: JuteReader,
    wallMs: number,
    knownError: ErrorCode = ErrorCode.ok,
  ): number {
    if (request.type === OpCode.sync) return this.#prepareSync(request, reader);
    this.#context.known.node = noNode;
    if (this.lastZxid >= this.#zxidMax) return this.#enqueue(request);
    const zxid = (this.lastZxid + 1) as Zxid;
    const start = this.#log.beginRecord();
    const writer = this.#log.writer;
    const context = this.#context;
    context.reader = reader;
    context.writer = writer;
    const { limits } = this.#state;
    const type = proposedType(request.type);
    const ending: SessionId | null =
      type === OpCode.closeSession ? [request.sessionHi, request.sessionLo] : null;
    this.#announceStep(type, reader.remaining, ending);
    this.#transactionBytesMax = causedBytesMax(limits, type, reader.remaining);
    context.lengthMax = writer.length + this.#transactionBytesMax - digestBytes;
    context.readableLengthMax = writer.length + transactionBytesMax(limits) - digestBytes;
    context.zxid = zxid;
    context.timeMs = wallMs;
    context.sessionHi = request.sessionHi;
    context.sessionLo = request.sessionLo;
    context.authIds = request.authIds;
    context.ephemeralError = ErrorCode.ok;
    writer.writeLong(request.sessionHi, request.sessionLo);
    writer.writeInt(request.xid);
    writer.writeLongFromDouble(zxid);
    writer.writeLongFromDouble(wallMs);
    const typeAt = writer.reserve(4);
    writer.view.setInt32(typeAt, type);
    const sessionError = knownError === ErrorCode.ok ? this.#checkSession(request) : knownError;
    const error =
      sessionError === ErrorCode.ok
        ? this.#prepareRecord(type as TransactionCode, start)
        : sessionError;
    const { outstanding } = this.#state;
    if (error !== ErrorCode.ok) {
      writer.length = typeAt;
      writer.writeInt(OpCode.error);
      writer.writeInt(error);
    } else if (outstanding.digestEnabled) {
      writer.writeInt(digestVersion);
      writer.writeLong(outstanding.digestHi, outstanding.digestLo);
    }
    this.#endRecord(start, zxid);
    this.lastZxid = zxid;
    this.#state.authors?.onPrepared(request, zxid);
    const sequence = this.#enqueue(request);
    if (context.unnamedPaths.length > 0) this.#closeRemainingPaths(request, wallMs);
    return sequence;
  }

  /** @param ending the session of a closeSession */
  #announceStep(type: number, sizeBytes: number, ending: SessionId | null): void {
    if (type === OpCode.multi)
      this.#proposals?.beforeStep(sizeBytes >= longStepLimits.multiBytesMin);
    if (ending === null) return;
    const count = this.#state.tree.ephemerals.countOf(...ending);
    this.#proposals?.beforeStep(count >= longStepLimits.ephemeralsMin);
  }

  #endRecord(start: number, zxid: Zxid): void {
    const { writer } = this.#log;
    this.#proposals?.onPrepared(writer.bytes, start + recordHeadBytes, writer.length, zxid);
    this.#log.endRecord(start, zxid);
  }

  /** Writes another closeSession for the paths that the first one had no room for. */
  #closeRemainingPaths(closed: WriteRequest, wallMs: number): void {
    const request = { ...closed, connection: null, xid: 0, largeBytes: 0, owner: null };
    this.prepare(request, this.#context.reader, wallMs);
  }

  /**
   * Like `prepare`, for the request of a learner. The learner waits for a transaction in any case,
   * so a request that does not decode becomes a failed one.
   */
  prepareForwarded(request: WriteRequest, reader: JuteReader, wallMs: number): void {
    try {
      this.prepare(request, reader, wallMs);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.prepare(request, reader, wallMs, ErrorCode.marshallingError);
    }
  }

  /**
   * Applies and answers transactions that are durable.
   *
   * @param bytes contains `count` records of the log file in `bytes[start, end)`
   */
  commit(bytes: Uint8Array, start: number, end: number, count: number): void {
    assert(
      count <= this.pending.count,
      'a durable transaction was prepared',
      count,
      this.pending.count,
    );
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let at = start;
    for (let i = 0; i < count; i++) {
      const length = view.getInt32(at + lengthOffset);
      const body = at + recordHeadBytes;
      this.commitOne(bytes, body, body + length);
      at = body + length + 1;
    }
    assert(at === end, 'a group of records ends with a record', at, end);
  }

  /** Applies and answers the oldest pending transaction, `bytes[start, end)`. */
  commitOne(bytes: Uint8Array, start: number, end: number): void {
    const { pending } = this;
    // The quorum that acknowledged this transaction confirms the syncs before it as well.
    if (!this.#syncs.isEmpty) this.#answerSyncs(Number.POSITIVE_INFINITY);
    const connection = pending.connection;
    const { xid, type, receivedMs } = pending;
    const ending = type === OpCode.closeSession ? sessionIn(bytes, start) : null;
    if (ending !== null) reportSessionEnd(this.#state.sessions, bytes, start);
    if (ending !== null) this.#onSessionEnding(ending, connection === null);
    this.#announceStep(proposedType(type as OpCode), end - start, ending);
    const answer = connection !== null && connection.session !== null ? this.#body.clear() : null;
    const error = this.#applier.apply(bytes, start, end, answer, pending.known);
    this.#state.outstanding.onApplied(this.#state.lastProcessedZxid);
    if (ending !== null) this.#syncs.onSessionEnded(...ending);
    if (connection !== null) {
      connection.pendingWrites--;
      this.#replies.onWriteApplied(connection, xid, type as OpCode, error, this.#body, receivedMs);
    }
    this.largeBytes -= pending.largeBytes;
    pending.shift();
    if (!this.#syncs.isEmpty) this.#answerSyncs(this.#confirmedRound);
  }

  /** Answers the syncs that waited for `round`: a quorum followed this leader after it began. */
  onRoundConfirmed(round: number): void {
    this.#confirmedRound = round;
    this.#answerSyncs(round);
  }

  /**
   * See `WriteRoute`. The answer is sent in order with the transactions, like that of a sync, after
   * a quorum has confirmed that this member leads.
   */
  revalidate(connection: ClientConnection, sessionHi: number, sessionLo: number): void {
    const session = this.#state.sessions.get(sessionHi, sessionLo);
    // Requests that arrive through a learner from now on belong to an older connection.
    if (session !== undefined) session.owner = this;
    this.#proposals?.logMove(sessionHi, sessionLo);
    const round = this.#proposals?.requestRound() ?? 0;
    this.#syncs.addRevalidation(connection, sessionHi, sessionLo, round);
    if (round === 0) this.#answerSyncs(0);
    if (session?.committed !== true) return;
    this.#proposals?.confirmQuorum(() => {
      this.#replies.onMoveConfirmed(connection, this.#state.sessions.get(sessionHi, sessionLo));
    });
  }

  /** See `WriteRoute`. */
  confirmReads(onConfirmed: () => void): void {
    assert(this.#proposals !== null, 'a standalone server begins no round');
    this.#proposals.confirmReads(onConfirmed);
  }

  /**
   * A sync is no transaction, but has its place among them: it is answered after all earlier ones
   * are applied.
   */
  #prepareSync(request: WriteRequest, reader: JuteReader): number {
    assert(this.#proposals !== null, 'a standalone server has no pending syncs');
    const path = reader.readNullableString();
    this.#syncs.add(path, this.#proposals.requestRound());
    return this.#enqueue(request);
  }

  /** Answers the syncs before the oldest pending transaction that `round` confirms. */
  #answerSyncs(round: number): void {
    while (this.#syncs.isReady(round)) {
      this.largeBytes -= this.pending.largeBytes;
      this.#syncs.answerOldest();
    }
  }

  #onSessionEnding([sessionHi, sessionLo]: SessionId, notifiesClient: boolean): void {
    if (notifiesClient) this.#replies.onSessionEnding(sessionHi, sessionLo);
    if (this.#hasLocalSessions) this.#ended.add(sessionHi, sessionLo);
  }

  get #hasLocalSessions(): boolean {
    return this.#state.config.ensemble?.localSessionsEnabled === true;
  }

  /**
   * Checks that the session is open and has not moved to another member since the request
   * (`SessionTrackerImpl.checkSession`).
   */
  #checkSession(request: WriteRequest): ErrorCode {
    const { type, sessionHi, sessionLo } = request;
    if (this.#proposals === null || type === OpCode.createSession || type === OpCode.closeSession) {
      return ErrorCode.ok;
    }
    if (sessionHi === 0 && sessionLo === 0) return ErrorCode.ok;
    const session = this.#state.sessions.get(sessionHi, sessionLo);
    if (session === undefined) return this.#checkUnknownSession(sessionHi, sessionLo);
    if (session.closing) return ErrorCode.sessionExpired;
    if (session.isLocal) this.#context.ephemeralError = ErrorCode.ephemeralOnLocalSession;
    const owner = request.owner ?? this;
    session.owner ??= owner;
    return session.owner === owner ? ErrorCode.ok : ErrorCode.sessionMoved;
  }

  /**
   * Checks a session that the leader does not know. It may be a learner's local session, which may
   * write, but own no znode (`LeaderSessionTracker.checkSession`). Java takes an ended global
   * session for a local one, and applies its late writes.
   */
  #checkUnknownSession(sessionHi: number, sessionLo: number): ErrorCode {
    const { serverId } = this.#state.config;
    const isOwn = sessionHi >>> 24 === (serverId & 0xff);
    if (isOwn || !this.#hasLocalSessions || this.#ended.has(sessionHi, sessionLo)) {
      return ErrorCode.sessionExpired;
    }
    this.#context.ephemeralError = ErrorCode.sessionExpired;
    return ErrorCode.ok;
  }

  /**
   * Writes the record of a transaction. Refuses a write while too many are uncommitted, and a write
   * that other servers could not read.
   */
  #prepareRecord(type: TransactionCode, start: number): ErrorCode {
    const context = this.#context;
    const { reader, authIds, writer } = context;
    const requestAt = reader.position;
    const recordAt = writer.length;
    if (this.#isBacklogged(type)) return this.#refuse(type, noRoomCode);
    const { outstanding } = context.state;
    outstanding.beginOperation();
    const isLong = mayBeTooLong(reader.remaining, authIds, this.#transactionBytesMax);
    if (!isLong && type !== OpCode.multi) return this.#prepareByType(type, start);
    outstanding.begin();
    try {
      const error = this.#prepareByType(type, start);
      if (writer.length <= context.lengthMax) return error;
      outstanding.rollBack();
      context.known.node = noNode;
      this.#reportLong(type);
      reader.position = requestAt;
      writer.length = recordAt;
      return this.#refuse(type, ErrorCode.marshallingError);
    } finally {
      outstanding.commit();
    }
  }

  /** Whether a write finds no room among the uncommitted ones. Sessions always begin and end. */
  #isBacklogged(type: OpCode): boolean {
    const bytes = this.#proposals?.outstandingBytes ?? 0;
    if (bytes <= this.#outstandingBytesMax) return false;
    if (type === OpCode.createSession || type === OpCode.closeSession) return false;
    this.#state.onWriteRefused(`${bytes} bytes of transactions are not committed yet`);
    return true;
  }

  /**
   * Refuses a write for a reason that ZooKeeper does not have. A multi gets the error for each of
   * its operations, because the C client aborts its program at a reply to a multi without results.
   */
  #refuse(type: OpCode, error: ErrorCode): ErrorCode {
    const { reader, writer } = this.#context;
    const count = type === OpCode.multi ? multiLength(reader) : 0;
    if (count === 0) return error;
    writeFailure(writer, count, error, null);
    return ErrorCode.ok;
  }

  #reportLong(type: OpCode): void {
    const { state, sessionHi, sessionLo } = this.#context;
    const session = formatLong(sessionHi, sessionLo);
    state.onWriteRefused(
      `a request of session ${session} (operation code ${type}) is too long for a transaction. The limit is ` +
        `${this.#transactionBytesMax} bytes: jute.maxbuffer plus jute.maxbuffer.extrasize, and at most 16 times the request plus 64 KB`,
    );
  }

  #prepareByType(type: TransactionCode, start: number): ErrorCode {
    const context = this.#context;
    try {
      switch (type) {
        case OpCode.multi:
          return prepareMulti(context);
        case OpCode.createSession:
          return prepareCreateSession(context, context.reader.readInt());
        case OpCode.closeSession:
          return prepareCloseSession(context);
        case OpCode.deleteContainer:
          return prepareDeleteContainer(context);
        case OpCode.reconfig:
          return this.#prepareReconfig(context);
        default:
          return prepareOperation(context, type);
      }
    } catch (error) {
      // A malformed multi is a failed transaction in ZooKeeper; other malformed writes are none.
      if (error instanceof JuteError && type === OpCode.multi) return ErrorCode.marshallingError;
      if (error instanceof JuteError) this.#log.cancelRecord(start);
      throw error;
    }
  }

  #prepareReconfig(context: WriteContext): ErrorCode {
    const isLong = context.reader.remaining > reconfigBytesBeforePermissionMax;
    const request = readReconfigRequest(context.reader);
    if (!context.state.config.reconfigEnabled) return ErrorCode.reconfigDisabled;
    if (this.#proposals === null) return ErrorCode.unimplemented;
    if (isLong && !mayReconfigure(context)) return ErrorCode.noAuth;
    const outcome = this.#proposals.reconfigure(request, context.zxid as Zxid);
    return typeof outcome === 'string' ? prepareConfig(context, outcome) : outcome;
  }

  #enqueue(request: WriteRequest): number {
    const { connection, xid, type, receivedMs, largeBytes } = request;
    const sequence = this.pending.push(connection, xid, type, receivedMs, largeBytes);
    // For a multi, only the last operation would be known.
    if (proposedType(type) !== OpCode.multi && this.#context.known.node !== noNode) {
      this.pending.noteKnown(sequence, this.#context.known);
    }
    this.largeBytes += largeBytes;
    if (connection !== null) {
      connection.pendingWrites++;
      connection.newestPendingSequence = sequence;
      if (connection.session !== null) connection.session.newestPendingSequence = sequence;
    }
    return sequence;
  }
}

/** The last counter that a leader uses in an epoch, as in `Leader.propose`. */
export const counterMax = 0xfffffffe;

/** After a record: version (4), digest (8). */
const digestBytes = 12;

/** Both halves of a session id. */
type SessionId = readonly [number, number];

/** Returns the session of a transaction. */
function sessionIn(bytes: Uint8Array, start: number): SessionId {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return [view.getInt32(start), view.getInt32(start + 4)];
}

/** The length is the last field in front of a record's body. */
const lengthOffset = recordHeadBytes - 4;
