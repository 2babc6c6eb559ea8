import {
  ErrorCode,
  type Id,
  isKeeperWrite,
  JuteError,
  JuteReader,
  JuteWriter,
  OpCode,
} from '@meerkat/protocol';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import type { Session } from '../sessions/session.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { DispatchHost, RequestOrder } from './dispatch-host.ts';
import { writtenCost } from './operations.ts';
import { eagerRefusal } from './writes/eager-refusal.ts';
import { createsEphemeral } from './writes/local-session-rules.ts';
import { wrapInMulti } from './writes/lone-keeper-write.ts';
import { readerOf, type SubmittedWrite, SubmittedWrites } from './writes/submitted-writes.ts';
import { newWriteRequest, type WriteRequest } from './writes/write-route.ts';

/** Passes writes to the write route, and answers those that need no transaction. */
export class WriteDispatcher {
  /** Null unless the connections can be held through an election. */
  readonly submitted: SubmittedWrites | null;
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #order: RequestOrder;
  readonly #write: WriteRequest = newWriteRequest();

  constructor(state: ReplicaState, host: DispatchHost, order: RequestOrder) {
    this.#state = state;
    this.#host = host;
    this.#order = order;
    const canHold = (state.config.ensemble?.electionHoldMs ?? 0) > 0;
    this.submitted = canHold ? new SubmittedWrites(state.limits.logGroupBytesMax) : null;
  }

  /**
   * Passes the unanswered writes of the former route to the present one, in their order. Those of
   * closed connections are dropped: their clients may have found out by now that they have failed.
   */
  resubmit(connections: readonly ClientConnection[]): void {
    for (const connection of connections) {
      connection.pendingWrites = 0;
      connection.newestPendingSequence = 0;
    }
    const sequences = new Map<number, number>();
    for (const write of this.submitted?.takeAll(this.#order.pipeline.pending) ?? []) {
      const { connection } = write;
      if (connection.phase === ConnectionPhase.closed) continue;
      if (this.#submitAgain(write)) sequences.set(write.sequence, connection.newestPendingSequence);
      else this.#host.close(connection);
    }
    for (const { deferred } of connections) deferred?.renumber(sequences);
  }

  /** Returns false for an invalid write that only the former route could answer in its order. */
  #submitAgain(write: SubmittedWrite): boolean {
    const { connection, xid, type, receivedMs, authIds } = write;
    const { session } = connection;
    const isLocal = session?.isLocal === true && type !== OpCode.multi;
    if (isLocal && createsEphemeral(type, readerOf(write))) return false;
    try {
      this.submit(connection, session, xid, type, readerOf(write), receivedMs, authIds);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      return false;
    }
    this.#state.audit?.onSubmitted({ session, authIds }, type, readerOf(write));
    return true;
  }

  /** Submits a client's write, or stores it behind the connection's waiting requests. */
  dispatch(connection: ClientConnection, session: Session, request: ClientRequest): void {
    if ((connection.deferredWrites > 0 || connection.isStalled) && !request.wasDeferred) {
      const mayBeWrite = true;
      return this.#order.waiting.defer(connection, request, mayBeWrite);
    }
    if (connection.rules?.mayWrite(request.type, request.reader) === false) {
      return this.#fail(connection, request, ErrorCode.noAuth);
    }
    if (this.#refusesEagerly(connection, request)) return;
    if (session.isLocal && this.#handleLocalSession(connection, session, request)) return;
    const error = this.#submitRequest(connection, session, request);
    if (error === null) return;
    this.#host.counters.malformed++;
    this.#host.notice('malformed', connection, error.message);
    this.#fail(connection, request, ErrorCode.marshallingError);
  }

  /**
   * Submits a waiting write while earlier requests are unanswered. Returns false for one that may
   * be answered without a transaction, or that ends the session of a client that waits for them.
   */
  submitEarly(connection: ClientConnection, session: Session, request: ClientRequest): boolean {
    const { type, reader } = request;
    if (this.#order.pipeline.isReadOnly) return false;
    if (type === OpCode.closeSession && (session.isLocal || !connection.hasLeft)) return false;
    if (session.isLocal && createsEphemeral(type, reader)) return false;
    if (connection.rules?.isBlocked || connection.rules?.mayWrite(type, reader) === false)
      return false;
    return this.#submitRequest(connection, session, request) === null;
  }

  /**
   * Answers a write that fails without a proposal (`enableEagerACLCheck`). Behind other writes of
   * the connection the leader decides, because they may change the permission. Java checks these as
   * well, and answers out of order.
   */
  #refusesEagerly(connection: ClientConnection, request: ClientRequest): boolean {
    const { ensemble } = this.#state.config;
    if (ensemble === null || !ensemble.eagerAclCheck || this.#order.pipeline.isReadOnly)
      return false;
    // This member's tree may be behind, and a refusal would show that.
    if (ensemble.linearizableReads) return false;
    if (connection.pendingWrites > 0 || connection.deferredCount > 0) return false;
    const error = eagerRefusal(this.#state, connection, request.type, request.reader);
    if (error === ErrorCode.ok) return false;
    this.#state.audit?.onRefused(connection, request.type, request.rewind(), error);
    this.#host.replies.header(connection, request.xid, 0, error);
    this.#host.replies.answered(connection, request);
    return true;
  }

  /**
   * Handles requests of a local session that are not proposed as they are: closeSession, writes
   * without a leader, and ephemeral znodes, which need a global session
   * (`QuorumZooKeeperServer.checkUpgradeSession`).
   *
   * @returns whether the request was handled
   */
  #handleLocalSession(
    connection: ClientConnection,
    session: Session,
    request: ClientRequest,
  ): boolean {
    const { type, wasDeferred } = request;
    if (type === OpCode.closeSession) {
      const isInTurn = connection.pendingWrites === 0 && connection.deferredCount === 0;
      if (wasDeferred || isInTurn) this.#endLocalSession(connection, session, request);
      else this.#order.waiting.defer(connection, request, true);
      return true;
    }
    let error: ErrorCode = ErrorCode.ok;
    if (this.#order.pipeline.isReadOnly) error = ErrorCode.notReadOnly;
    else if (!createsEphemeral(type, request.reader)) return false;
    else if (this.#state.config.ensemble?.localSessionsUpgradingEnabled === true) {
      this.#upgradeSession(connection, session);
      return false;
    } else if (type === OpCode.multi || this.#order.pipeline.ownsSessions) {
      // The transaction fails, or one operation of the multi.
      return false;
    } else error = ErrorCode.ephemeralOnLocalSession;
    this.#fail(connection, request, error);
    return true;
  }

  #endLocalSession(connection: ClientConnection, session: Session, request: ClientRequest): void {
    this.#state.sessions.observer?.onEnding(session, request.xid, null);
    this.#state.sessions.remove(session.idHi, session.idLo);
    this.#host.replies.header(connection, request.xid, this.#state.lastProcessedZxid, ErrorCode.ok);
    this.#host.replies.answered(connection, request);
    this.#host.close(connection);
  }

  /** Makes a session global, with a createSession before the write that needs it. */
  #upgradeSession(connection: ClientConnection, session: Session): void {
    this.#state.sessions.upgrade(session);
    const body = new JuteWriter(4);
    body.writeInt(session.timeoutMs);
    const reader = new JuteReader(body.bytes, 0, body.length);
    this.submit(connection, session, 0, OpCode.createSession, reader);
  }

  /** Answers a write with an error, in order with the connection's other writes. */
  #fail(connection: ClientConnection, request: ClientRequest, error: ErrorCode): void {
    this.#state.audit?.onRefused(connection, request.type, request.rewind(), error);
    if (request.wasDeferred) this.#host.replies.answerError(connection, request, error);
    else this.#order.waiting.answerErrorInOrder(connection, request, error);
  }

  /** Returns the error of a malformed request, which was not submitted. */
  #submitRequest(
    connection: ClientConnection,
    session: Session,
    request: ClientRequest,
  ): JuteError | null {
    const { xid, type, reader, receivedMs } = request;
    const { pipeline } = this.#order;
    const bytes = reader.remaining;
    const expectedBytes = pipeline.pendingBytes + bytes;
    try {
      this.submit(connection, session, xid, type, reader, receivedMs);
      this.#state.audit?.onSubmitted(connection, type, request.rewind());
      // Identities are added to a forwarded request, and to an ACL with the scheme `auth`.
      const addedBytes = pipeline.pendingBytes - expectedBytes;
      if (addedBytes > 0) this.#host.fairService.charge(connection, writtenCost(addedBytes));
      this.#host.fairService.onSubmitted(connection, bytes + Math.max(0, addedBytes));
      return null;
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      return error;
    }
  }

  /**
   * Passes a write of a client or of the server to the write route.
   * @throws JuteError
   */
  submit(
    connection: ClientConnection | null,
    session: Session | null,
    xid: number,
    type: OpCode,
    reader: JuteReader,
    receivedMs: number = this.#host.clock.nowMs,
    authIds: readonly Id[] = connection?.authIds ?? [],
  ): void {
    const write = this.#write;
    write.connection = connection;
    write.sessionHi = session?.idHi ?? 0;
    write.sessionLo = session?.idLo ?? 0;
    write.authIds = authIds;
    write.xid = xid;
    write.type = type;
    write.receivedMs = receivedMs;
    const { largeRequestThresholdBytes } = this.#state.config;
    const isLarge =
      largeRequestThresholdBytes >= 0 && reader.remaining > largeRequestThresholdBytes;
    write.largeBytes = isLarge ? reader.remaining : 0;
    const { bytes, position, end } = reader;
    const record = isKeeperWrite(type) ? wrapInMulti(type, reader) : reader;
    const sequence = this.#order.pipeline.prepare(write, record, this.#host.clock.wallMs);
    this.submitted?.add(write, sequence, bytes, position, end);
  }
}
