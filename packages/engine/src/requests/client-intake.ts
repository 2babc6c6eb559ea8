import { ErrorCode, isKeeperWrite, JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { signInByCertificate } from '../authentication/authenticate.ts';
import type { Authenticator } from '../authentication/authenticator.ts';
import { RequiredIdentity } from '../authentication/required-identity.ts';
import { SaslRequests } from '../authentication/sasl-requests.ts';
import { fairServiceLimits } from '../base/limits.ts';
import type { Clock, ConnectionId, Network } from '../base/ports.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import { ServerCounters } from '../base/server-counters.ts';
import { TurnClock } from '../base/turn-clock.ts';
import {
  type ClientConnection,
  ConnectionPhase,
  type OpenedClient,
} from '../connections/client-connection.ts';
import { ConnectionTable } from '../connections/connection-table.ts';
import { FairService } from '../connections/fair-service.ts';
import type { ReplySink } from '../connections/reply-sink.ts';
import { TouchedSessions } from '../connections/touched-sessions.ts';
import { TurnBudget } from '../connections/turn-budget.ts';
import { UnsentReplies } from '../connections/unsent-replies.ts';
import { WaitingConnections } from '../connections/waiting-connections.ts';
import type { Session } from '../sessions/session.ts';
import { CloseXid, type ClosingSide } from '../sessions/session-observer.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { CostObserver, DispatchHost } from './dispatch-host.ts';
import { EventDelivery } from './event-delivery.ts';
import { type ReplyHost, ReplyWriter } from './reply-writer.ts';
import { RequestDispatcher } from './request-dispatcher.ts';
import { RequestFlow } from './request-flow.ts';
import { RuleEnforcement } from './rule-enforcement.ts';
import { type OpeningHost, SessionOpening } from './session-opening.ts';
import { TurnOrder } from './turn-order.ts';
import { unwrapReply } from './writes/lone-keeper-write.ts';
import type { WriteRoute } from './writes/write-route.ts';

/** Services of the replica that `ClientIntake` uses. */
export interface IntakeHost {
  readonly network: Network;
  readonly clock: Clock;
  readonly authenticator: Authenticator | null;
  /** Ends a turn that the authenticator has started. */
  endTurn(): void;
  /** Whether another session may be created or renewed now (`BlueThrottle.java`). */
  admitSession(isRenewal: boolean): boolean;
  /** Reports a client's behaviour that deserves a log line, once per kind. */
  notice(kind: string, connection: ClientConnection, detail: string, limit?: ReachedLimit): void;
  /** Reports that a connection keeps having to wait in favour of others. */
  onOverQuota(connection: ClientConnection): void;
}

/**
 * Handles client connections (`NIOServerCnxn`). Owns them, and delivers the answers to applied
 * transactions.
 *
 * `turn-order.ts` decides when their bytes run, and `request-flow.ts` cuts them into frames.
 * `session-opening.ts` opens a session with the first frame; `request-dispatcher.ts` handles the
 * others.
 */
export class ClientIntake implements ReplySink, DispatchHost, OpeningHost, ReplyHost {
  readonly connections: ConnectionTable;
  readonly replies: ReplyWriter;
  readonly watchEvents: EventDelivery;
  readonly counters: ServerCounters = new ServerCounters();
  readonly clock: TurnClock;
  readonly turn: TurnBudget;
  readonly queues: WaitingConnections;
  readonly unsent: UnsentReplies;
  readonly fairService: FairService;
  readonly ruleEnforcement: RuleEnforcement;
  costObserver: CostObserver | null = null;
  /** Sessions that were active since the last report to the leader. */
  readonly touchedSessions: TouchedSessions;
  readonly opening: SessionOpening;
  readonly sasl: SaslRequests;
  readonly requiredIdentity: RequiredIdentity;
  /** Whether sessions are accepted. A member without a leader accepts none. */
  isServing = false;
  /** Whether the open connections are held through an election: they run and get nothing. */
  isHolding = false;
  /** The lease under which sessions are served; null without one. */
  lease: { check(connection: ClientConnection): boolean } | null = null;
  readonly #state: ReplicaState;
  readonly #host: IntakeHost;
  readonly #sessionReader = new JuteReader();
  #isReadOnly = false;
  readonly #flow: RequestFlow;
  readonly #order: TurnOrder;
  readonly #dispatcher: RequestDispatcher;

  constructor(state: ReplicaState, host: IntakeHost) {
    this.#state = state;
    this.#host = host;
    this.connections = new ConnectionTable(state.watches, state.limits);
    this.sasl = new SaslRequests(state, this, host.authenticator);
    this.requiredIdentity = new RequiredIdentity(state, this);
    this.touchedSessions = new TouchedSessions(state.sessions);
    this.replies = new ReplyWriter(state, host.network, this);
    this.clock = new TurnClock(host.clock);
    this.turn = new TurnBudget(host.clock, state.limits);
    this.unsent = new UnsentReplies(host.network, state, (each, why) => this.#cut(each, why));
    this.queues = new WaitingConnections(state.limits, this.unsent);
    const flood = state.audit?.flood ?? null;
    this.fairService = new FairService(state.limits, this.clock, this.turn, flood, (connection) => {
      this.counters.fairServiceWaits++;
      if (connection.waitedMs >= fairServiceLimits.reportedWaitMs) host.onOverQuota(connection);
    });
    this.ruleEnforcement = new RuleEnforcement(state, this, host);
    this.watchEvents = new EventDelivery(state, this, this.connections);
    this.#dispatcher = new RequestDispatcher(state, this);
    this.opening = new SessionOpening(state, this, this.#dispatcher);
    this.#flow = new RequestFlow(state, host.network, this, this.#dispatcher, this.opening);
    this.#order = new TurnOrder(this, this.#flow, this.#dispatcher.waiting);
  }

  /** Number of unanswered requests. */
  get inProcess(): number {
    return this.#dispatcher.inProcess;
  }

  /** Size of the transactions that are not durable yet, bytes. */
  get pendingBytes(): number {
    return this.#dispatcher.pendingBytes;
  }

  /** Whether only reads are served, because there is no leader. */
  get isReadOnly(): boolean {
    return this.isServing && this.#isReadOnly;
  }

  /** See `OpeningHost`. */
  get isAdmissionBehind(): boolean {
    return this.#host.network.isAdmissionBehind === true;
  }

  /** Sets the route of writes, once the log is open. */
  usePipeline(pipeline: WriteRoute): void {
    this.#isReadOnly = pipeline.isReadOnly;
    this.#dispatcher.usePipeline(pipeline);
    if (!this.isHolding) this.#dispatcher.writes.resubmit([]);
    this.#state.audit?.start();
  }

  /** Whether a write of a client is unanswered. Known only if connections can be held. */
  get hasPendingWrites(): boolean {
    return this.#dispatcher.writes.submitted?.isEmpty === false;
  }

  /**
   * Closes all connections and drops their pending requests. Sessions stay, except for those whose
   * createSession is not committed. So do handshakes, while these are held.
   *
   * @param kept exceptions
   */
  stopServing(kept: ReadonlySet<ClientConnection> = noConnections): void {
    this.isServing = false;
    this.#state.audit?.stop();
    this.touchedSessions.clear();
    for (const connection of Array.from(this.connections.all())) {
      const mayWait =
        this.opening.holder !== null && connection.phase === ConnectionPhase.handshake;
      if (!kept.has(connection) && !mayWait) this.close(connection);
    }
    this.#resetSessions();
  }

  /** Closes all connections without their pending replies. Handshakes have none, and stay. */
  dropClients(): void {
    for (const connection of Array.from(this.connections.all())) {
      if (connection.phase === ConnectionPhase.handshake) continue;
      this.replies.forget(connection);
      this.close(connection);
    }
  }

  /** Stops serving, but holds some connections. Their pending writes go to `route`. */
  hold(kept: ReadonlySet<ClientConnection>, route: WriteRoute): void {
    this.stopServing(kept);
    this.isHolding = true;
    this.#dispatcher.usePipeline(route);
    this.#dispatcher.writes.resubmit([...kept]);
  }

  /** Continues with the held connections that are left, on the present route. */
  endHold(): void {
    this.isHolding = false;
    this.clock.refresh();
    this.#resetSessions();
    const held = Array.from(this.connections.all()).filter(({ session }) => session !== null);
    for (const connection of held) {
      const session = connection.session as Session;
      session.owner = this.#dispatcher.pipeline;
      // The new lease has to cover the session from its first report on.
      this.#dispatcher.touchSession(connection, session);
    }
    this.#dispatcher.writes.resubmit(held);
  }

  #resetSessions(): void {
    const { sessions } = this.#state;
    for (const session of Array.from(sessions.all())) {
      session.wasTouched = false;
      session.newestPendingSequence = 0;
      session.owner = null;
      session.reporter = null;
      session.formerReporter = null;
      session.heardMs = Number.NaN;
      const isNeeded = session.committed || this.connections.bySession(session) !== undefined;
      if (!isNeeded) sessions.remove(session.idHi, session.idLo);
    }
  }

  onOpened(id: ConnectionId, client: OpenedClient): void {
    const { address, port, secure, identities = [] } = client;
    const openedMs = this.#host.clock.monotonicMs();
    this.ruleEnforcement.refresh(this.#host.clock.wallMs());
    const connection = this.connections.add({ id, address, port, secure, openedMs });
    this.requiredIdentity.add(connection);
    if (this.#state.audit?.isBlocking === true) {
      return this.refuse(connection, 'audit-overflow', 'the audit log does not keep up');
    }
    for (const identity of identities) {
      const refusal = signInByCertificate(this.#state, connection, identity);
      if (refusal !== null) return this.refuse(connection, 'auth-failed', refusal);
    }
    this.ruleEnforcement.onOpened(connection);
    this.#closeExcess();
  }

  /** Handles bytes of a client, which are valid during the call. */
  onReceived(id: ConnectionId, bytes: Uint8Array, start: number, end: number): void {
    const connection = this.connections.get(id);
    if (connection === undefined || connection.phase === ConnectionPhase.closed) return;
    this.#order.receive(connection, bytes, start, end);
  }

  /** Runs the writes that a client has sent before it closed its connection. */
  onLeaving(id: ConnectionId): void {
    const connection = this.connections.get(id);
    if (connection !== undefined) this.#order.onLeaving(connection);
  }

  /** Handles the end of a connection. */
  onClosed(id: ConnectionId, by: ClosingSide = 'client', reason: string | null = null): void {
    const connection = this.connections.get(id);
    if (connection === undefined) return;
    const { session } = connection;
    if (session !== null) this.#state.sessions.observer?.onDisconnected(session, by, reason);
    this.counters.connectionsEnded++;
    this.costObserver?.onClosed(connection);
    this.#flow.forget(connection);
    this.queues.forget(connection);
    this.unsent.forget(connection);
    this.opening.holder?.forget(connection);
    this.#dispatcher.waiting.remove(connection);
    this.sasl.forget(connection);
    this.requiredIdentity.forget(connection);
    this.#state.identityConnections.remove(id, connection.authIds);
    this.replies.forget(connection);
    this.connections.remove(connection);
  }

  /** See `AuthenticationHost`. */
  onSaslToken(connection: ClientConnection): void {
    this.#dispatcher.waiting.pauseForSasl(connection);
  }

  /** See `AuthenticationHost`. */
  onSaslAnswered(connection: ClientConnection): void {
    this.#dispatcher.waiting.resumeAfterSasl(connection);
    this.#host.endTurn();
  }

  /** Prepares for applied transactions: refreshes the clock. */
  beginCommit(): void {
    this.clock.refresh();
  }

  /** Runs requests that have waited for this turn. Call it once, after the sockets were read. */
  runWaiting(): void {
    this.#order.runWaiting();
  }

  /** Begins a round for the linearizable reads of this turn. Call it before packets are sent. */
  beginReadRound(): void {
    if (this.#isRoundDue) this.#dispatcher.waiting.rounds.begin(this.#dispatcher.pipeline);
  }

  get #isRoundDue(): boolean {
    return this.#dispatcher.waiting.rounds.isDue && this.isServing && !this.isHolding;
  }

  /** Ends a turn: sends replies, and resumes connections that have caught up. */
  flush(): void {
    if (this.#state.identityConnections.excess.size > 0) this.#closeExcess();
    this.ruleEnforcement.refresh(this.#host.clock.wallMs());
    this.#state.audit?.flush();
    this.#flow.endTurn();
    this.#order.endTurn(this.#host.network.takeRequestUnits?.() ?? Number.POSITIVE_INFINITY);
    this.#dispatcher.writes.submitted?.removeAnswered();
    const { longLists } = this.#state;
    if (longLists.size > 0) longLists.prune(this.clock.nowMs, !this.queues.isEmpty);
    if (this.connections.hasWatchesOfClosed) this.connections.removeWatchesOfClosed();
  }

  /** Whether requests or replies wait only for the next turn. */
  get isBusy(): boolean {
    return !this.isHolding && (this.queues.isBusy || this.replies.isFlushing);
  }

  /** Whether work is left for another turn, which should follow within a millisecond. */
  get hasMoreWork(): boolean {
    if (this.isBusy || this.fairService.overQuotaCount > 0) return true;
    if (this.unsent.isCongested && !this.queues.longRation.isLimited) return true;
    return this.connections.hasWatchesOfClosed || this.#isRoundDue;
  }

  /** Whether a connection waits until a client has read more. Flush again soon. */
  get hasPausedClients(): boolean {
    return this.#flow.hasPausedClients || !this.queues.isEmpty;
  }

  /** Closes a session on behalf of the server: it has expired, or an operator asked for it. */
  closeSession(session: Session, xid: number = CloseXid.expired): void {
    if (session.closing || this.isHolding) return;
    this.clock.refresh();
    const connection = this.connections.bySession(session) ?? null;
    if (session.isLocal) {
      this.#state.sessions.observer?.onEnding(session, xid, null);
      this.#state.sessions.remove(session.idHi, session.idLo);
      if (connection !== null) this.close(connection);
      return;
    }
    const { pipeline, writes } = this.#dispatcher;
    if (pipeline.forwardClose !== undefined) return pipeline.forwardClose(session, xid);
    if (connection !== null) connection.isExpiring = true;
    const body = this.#sessionReader.reset(none, 0, 0);
    writes.submit(connection, session, xid, OpCode.closeSession, body);
  }

  /** Deletes a container or TTL znode that has become useless. */
  deleteContainer(path: string): void {
    this.clock.refresh();
    const body = new JuteWriter(path.length + 8);
    body.writeString(path);
    this.#dispatcher.writes.submit(
      null,
      null,
      0,
      OpCode.deleteContainer,
      this.#sessionReader.reset(body.bytes, 0, body.length),
    );
  }

  /** See `ReplySink`: answers an applied transaction, then runs the requests that waited for it. */
  onWriteApplied(
    connection: ClientConnection,
    xid: number,
    type: OpCode,
    result: ErrorCode,
    body: JuteWriter,
    receivedMs: number,
  ): void {
    const error = result === ErrorCode.ok && isKeeperWrite(type) ? unwrapReply(body) : result;
    this.#state.audit?.onApplied(type, error, this.#state.lastProcessedZxid, body);
    if (connection.phase === ConnectionPhase.closed) {
      return this.opening.onAppliedAfterLoss(connection);
    }
    if (error === ErrorCode.sessionMoved) return this.close(connection);
    this.fairService.onAnswered(connection, receivedMs);
    if (type === OpCode.createSession) {
      // An upgraded session was answered long ago.
      if (connection.phase === ConnectionPhase.establishing) this.opening.establish(connection);
    } else if (!(type === OpCode.closeSession && connection.isExpiring)) {
      const writer = this.replies.outbox(connection);
      const frame = this.replies.begin(writer, xid, this.#state.lastProcessedZxid);
      if (error === ErrorCode.ok) writer.writeView(body.view, 0, body.length);
      const isApplied = true;
      this.replies.end(writer, frame, error, isApplied);
      this.replies.countAnswer(connection, xid, type, receivedMs);
      this.replies.collected(body.length);
      if (type !== OpCode.sync) this.watchEvents.chargeWriter(connection);
    }
    if (type === OpCode.closeSession) this.close(connection);
    else if (error === ErrorCode.marshallingError && this.#hasOutdatedFlags(connection)) {
      this.refuse(
        connection,
        'keeper-writes',
        "not every voter has Keeper's writes any more. Set keeperExtensions=true on all voters",
      );
    } else if (connection.deferredCount > 0) this.#dispatcher.waiting.drain(connection);
  }

  /** Whether a client still expects Keeper's writes. It reads the flags only when it connects. */
  #hasOutdatedFlags(connection: ClientConnection): boolean {
    return connection.expectsKeeperWrites && !this.#state.offersKeeperWrites();
  }

  /** See `ReplySink`. */
  onMoveConfirmed(connection: ClientConnection, session: Session | undefined): void {
    this.opening.onMoveConfirmed(connection, session);
  }

  /** Receives the answer to `WriteRoute.revalidate`: the session, or null when it has ended. */
  revalidated(connection: ClientConnection, session: Session | null): void {
    this.opening.revalidated(connection, session);
  }

  /** See `ReplySink`: closes the session's connection, which gets no further answers. */
  onSessionEnding(sessionHi: number, sessionLo: number): void {
    const session = this.#state.sessions.get(sessionHi, sessionLo);
    const connection = session === undefined ? undefined : this.connections.bySession(session);
    if (connection !== undefined) this.close(connection);
  }

  /** See `OpeningHost`. */
  admitSession(isRenewal: boolean): boolean {
    return this.#host.admitSession(isRenewal);
  }

  /** See `DispatchHost`. */
  notice(kind: string, connection: ClientConnection, detail: string): void {
    this.#host.notice(kind, connection, detail);
  }

  /** Closes a connection without an answer, counts it, and reports the reason once. */
  refuse(connection: ClientConnection, kind: string, detail: string, limit?: ReachedLimit): void {
    this.counters.connectionsRefused++;
    this.#state.signIns.onRefused(connection, `${kind}: ${detail}`);
    this.#host.notice(kind, connection, detail, limit);
    this.close(connection, detail);
  }

  /** Closes the connections that have not signed in in time, or whose watches were refused. */
  closeOverdue(nowMs: number): void {
    this.sasl.closeOverdue(nowMs);
    this.requiredIdentity.closeOverdue(nowMs);
    this.#dispatcher.reads.refusedWatches.closeOverdue(nowMs);
  }

  /** Closes a connection after sending its pending replies. Those of a hold are dropped. */
  close(connection: ClientConnection, reason: string | null = null): void {
    if (connection.phase === ConnectionPhase.closed) return;
    if (this.isHolding) this.replies.forget(connection);
    else this.replies.sendNow(connection);
    if (this.connections.get(connection.id) === undefined) return;
    this.#host.network.close(connection.id);
    this.onClosed(connection.id, 'member', reason);
  }

  /** See `ReplyHost`. */
  checkLease(connection: ClientConnection): boolean {
    return this.lease === null || this.lease.check(connection);
  }

  /** See `ReplyHost`. */
  onSlowClient(connection: ClientConnection): void {
    this.unsent.onSent(connection);
    if (this.unsent.isSlow(connection)) this.#flow.pause(connection);
  }

  #cut(connection: ClientConnection, detail: string): void {
    this.counters.slowClientsCut++;
    this.notice('slow-client', connection, detail);
    this.#host.network.destroy(connection.id);
    this.onClosed(connection.id, 'member', 'it did not read its replies');
  }

  #closeExcess(): void {
    for (const [id, scheme] of this.#state.identityConnections.excess) {
      const connection = this.connections.get(id);
      const detail = `its ${scheme} identity has more connections than maxClientCnxnsPerId`;
      const max = this.#state.limits.identityConnectionsMax;
      const limit = { key: 'maxClientCnxnsPerId', max } as const;
      if (connection !== undefined) this.refuse(connection, 'identity-connections', detail, limit);
    }
  }
}

const noConnections: ReadonlySet<ClientConnection> = new Set();
const none = new Uint8Array(0);
