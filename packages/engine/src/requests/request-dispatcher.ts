import { assert, ErrorCode, isKeeperWrite, JuteError, OpCode, SpecialXid } from '@meerkat/protocol';
import type { AuthRefusal } from '../access/scheme.ts';
import { authenticate } from '../authentication/authenticate.ts';
import type { ClientConnection } from '../connections/client-connection.ts';
import { type ClientRequest, requestHeaderBytes } from '../connections/client-request.ts';
import type { Session } from '../sessions/session.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { DispatchHost, RequestOrder } from './dispatch-host.ts';
import { isWrite, readsTree } from './operations.ts';
import { ReadDispatcher } from './read-dispatcher.ts';
import { isLinearizableSync } from './reads/read-operations.ts';
import type { ReplyWriter } from './reply-writer.ts';
import { type WaitingHost, WaitingRequests } from './waiting-requests.ts';
import { deferInParts, hasWatchLists, watchPart } from './watch-parts.ts';
import { WriteDispatcher } from './write-dispatcher.ts';
import type { WriteRoute } from './writes/write-route.ts';

/**
 * Runs the requests of open connections. Reads are answered from the applied state, writes go to
 * the write route (`ZooKeeperServer.processPacket`, `FinalRequestProcessor`).
 *
 * Owns the order of each connection's replies: a read behind a write of the same connection waits
 * for it (`waiting-requests.ts`). The worst result of any request is an error or a closed
 * connection.
 */
export class RequestDispatcher implements WaitingHost, RequestOrder {
  /** Requests that cannot be answered yet. */
  readonly waiting: WaitingRequests;
  readonly reads: ReadDispatcher;
  readonly writes: WriteDispatcher;
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  #pipeline: WriteRoute | null = null;

  constructor(state: ReplicaState, host: DispatchHost) {
    this.#state = state;
    this.#host = host;
    this.waiting = new WaitingRequests(this, state.limits, host);
    this.reads = new ReadDispatcher(state, host, this);
    this.writes = new WriteDispatcher(state, host, this);
  }

  /** The route of writes; set once the log is open. */
  get pipeline(): WriteRoute {
    assert(this.#pipeline !== null, 'the write route is set before the first request');
    return this.#pipeline;
  }

  /** See `WaitingHost`. */
  get pending(): WriteRoute['pending'] {
    return this.pipeline.pending;
  }

  /** See `WaitingHost`. */
  get replies(): ReplyWriter {
    return this.#host.replies;
  }

  /** See `WaitingHost`. */
  resumeRequest(connection: ClientConnection, request: ClientRequest, error: ErrorCode): void {
    if (error === ErrorCode.ok) this.dispatch(connection, request);
    else this.#host.replies.answerError(connection, request, error);
  }

  /** See `WaitingHost`. */
  submitEarly(connection: ClientConnection, request: ClientRequest): boolean {
    const { session, mustSignIn, awaitsSasl, isOverQuota } = connection;
    if (session === null || session.closing || mustSignIn || awaitsSasl || isOverQuota)
      return false;
    if (connection.hasRefusedWatches) return false;
    if (!request.hasHeader || this.pendingBytes > this.#state.limits.pendingBytesMax) return false;
    return this.#isForPipeline(request) && this.writes.submitEarly(connection, session, request);
  }

  #isForPipeline(request: ClientRequest): boolean {
    if (isKeeperWrite(request.type)) return this.#state.config.keeperExtensions;
    if (request.type !== OpCode.sync) return isWrite(request.type);
    return this.pipeline.preparesSyncs && !this.isLinearizable(request);
  }

  /** See `RequestOrder`. Every read of a standalone server is linearizable as it is. */
  isLinearizable({ type, reader, start, hasHeader }: ClientRequest): boolean {
    const { ensemble } = this.#state.config;
    if (ensemble === null || !hasHeader) return false;
    if (type !== OpCode.sync) return ensemble.linearizableReads && readsTree(type);
    return isLinearizableSync(reader.bytes, start + requestHeaderBytes, reader.end);
  }

  /** See `WaitingHost`. Without a leader, such a read is refused. */
  needsRound(request: ClientRequest): boolean {
    return this.isLinearizable(request) && !this.pipeline.isReadOnly;
  }

  /** See `WaitingHost`. */
  isAnswerReady(
    connection: ClientConnection,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    return this.reads.isAnswerReady(connection, bytes, start, end);
  }

  /** See `WaitingHost`. */
  continueAnswer(connection: ClientConnection): void {
    // The slices go to the network without an outbox.
    if (!this.#host.checkLease(connection)) return;
    // The pings of the client may not be read meanwhile.
    if (connection.session?.closing === false) this.touchSession(connection, connection.session);
    this.reads.keeper.continue(connection);
  }

  /** Whether this replica decides which sessions live. True before the log is open. */
  get ownsSessions(): boolean {
    return this.#pipeline?.ownsSessions ?? true;
  }

  usePipeline(pipeline: WriteRoute): void {
    this.#pipeline = pipeline;
    this.waiting.rounds.abandon();
  }

  /** Size of the transactions that are not durable yet, bytes. */
  get pendingBytes(): number {
    return Math.max(this.#pipeline?.pendingBytes ?? 0, this.#state.audit?.pendingBytes ?? 0);
  }

  /** See `Load`. */
  get isBlocked(): boolean {
    return this.#state.audit?.isBlocking === true;
  }

  /** Number of unanswered requests. */
  get inProcess(): number {
    return (this.#pipeline?.pending.count ?? 0) + this.waiting.count;
  }

  /**
   * Runs a request of an open connection.
   *
   * @param isOverdue whether it has waited too long in the throttle. Its answer is THROTTLEDOP.
   */
  dispatch(connection: ClientConnection, request: ClientRequest, isOverdue = false): void {
    if (!request.hasHeader) {
      const detail = `a request of ${request.end - request.start} bytes`;
      return this.#host.refuse(connection, 'header', detail);
    }
    const { type, wasDeferred } = request;
    const { session } = connection;
    if (session === null) return;
    if (connection.rules?.isBlocked === true && type !== OpCode.auth && type !== OpCode.sasl) {
      return this.#host.ruleEnforcement.reject(connection);
    }
    if (type === watchPart && !wasDeferred) return this.reads.rejectUnknown(connection, request);
    if (connection.hasRefusedWatches && !hasWatchLists(type)) return;
    const isSigningIn = connection.mustSignIn || connection.awaitsSasl || type === OpCode.sasl;
    if (isSigningIn && this.#handleSignIn(connection, session, request)) return;
    if (session.closing) {
      // A closing session gets no answers to new requests, as in Java. Reads from before its
      // closeSession are answered, because the closeSession waits for them.
      if (wasDeferred && !isWrite(type)) this.reads.dispatch(connection, request);
      // An answer behind a dropped write would reach the client out of order.
      else if (wasDeferred) this.waiting.remove(connection);
      return;
    }
    this.touchSession(connection, session);
    if (isOverdue) {
      this.#host.counters.throttledOperations++;
      this.reads.keeper.drop(connection, request);
      this.waiting.answerErrorInOrder(connection, request, ErrorCode.throttledOp);
    } else if (type === OpCode.ping) {
      const { lastProcessedZxid } = this.#state;
      this.#host.replies.header(connection, SpecialXid.ping, lastProcessedZxid, ErrorCode.ok);
      this.#host.replies.answered(connection, request);
    } else if (type === OpCode.auth) {
      this.#authenticate(connection, request);
    } else if (this.#isForPipeline(request)) {
      this.writes.dispatch(connection, session, request);
    } else {
      this.reads.dispatch(connection, request);
    }
  }

  /** Stores a request that arrives before its connection has a session, or its identity. */
  keep(connection: ClientConnection, request: ClientRequest): void {
    const { config } = this.#state;
    if (connection.isResuming && this.#answerWithoutTree(connection, request)) return;
    if (request.hasHeader && deferInParts(this.waiting, connection, request, config)) return;
    const mayBeWrite = true;
    this.waiting.defer(connection, request, mayBeWrite);
  }

  /**
   * Answers a ping, or a sign-in that no request precedes, while the session moves. Clients give a
   * connection up without these answers. Returns false for a request that has to wait, also one
   * that `dispatch` may refuse.
   */
  #answerWithoutTree(connection: ClientConnection, request: ClientRequest): boolean {
    const { session, deferredCount, awaitsSasl, rules } = connection;
    if (!request.hasHeader || session === null || session.closing) return false;
    if (rules?.isBlocked === true) return false;
    this.touchSession(connection, session);
    const { replies, requiredIdentity, sasl } = this.#host;
    if (request.type === OpCode.ping && requiredIdentity.hasSignedIn(connection)) {
      // With a zxid, a client could skip the events that its waiting setWatches has yet to report.
      replies.header(connection, SpecialXid.ping, 0, ErrorCode.ok);
      replies.answered(connection, request);
    } else if (deferredCount > 0 || awaitsSasl) return false;
    else if (request.type === OpCode.auth) this.#authenticate(connection, request);
    else if (request.type === OpCode.sasl) sasl.handle(connection, request);
    else return false;
    return true;
  }

  /**
   * Runs the requests of a connection one at a time while it signs in, so that each has exactly the
   * identities that the requests before it have proved.
   *
   * @returns false when the request may run as usual
   */
  #handleSignIn(connection: ClientConnection, session: Session, request: ClientRequest): boolean {
    if (!session.closing) this.touchSession(connection, session);
    const isBusy = connection.awaitsSasl || connection.pendingWrites + connection.deferredCount > 0;
    if (isBusy && !request.wasDeferred) this.keep(connection, request);
    else if (request.type === OpCode.sasl) this.#host.sasl.handle(connection, request);
    else return !this.#host.requiredIdentity.admits(connection, request);
    return true;
  }

  #authenticate(connection: ClientConnection, { xid, reader }: ClientRequest): void {
    let refusal: AuthRefusal | null;
    try {
      refusal = authenticate(this.#state, connection, reader);
    } catch (cause) {
      if (!(cause instanceof JuteError)) throw cause;
      return this.#host.refuse(connection, 'auth-packet', cause.message);
    }
    const error = refusal === null ? ErrorCode.ok : ErrorCode.authFailed;
    if (refusal?.isSilent !== true) this.#host.replies.header(connection, xid, 0, error);
    if (refusal === null) return this.#host.ruleEnforcement.onSignedIn(connection);
    this.#host.counters.authFailures++;
    this.#host.notice('auth-failed', connection, refusal.reason);
    this.#host.close(connection);
  }

  /** Extends a session by its timeout, because one of its requests has arrived. */
  touchSession(connection: ClientConnection, session: Session): void {
    const { nowMs } = this.#host.clock;
    this.#state.sessions.expiry.touch(session, nowMs, connection.sessionTimeoutMs);
    session.heardMs = nowMs;
    if (!session.wasTouched) this.reportSession(session);
  }

  /** Marks a session as active, and reports it to the leader if that is another member. */
  reportSession(session: Session): void {
    session.wasTouched = true;
    if (!this.pipeline.ownsSessions) this.#host.touchedSessions.addOwn(session);
  }
}
