/**
 * Opens the session of a connection (`ZooKeeperServer.processConnectRequest`, `finishSessionInit`).
 * The first frame asks for a new session, or for one that this member or the leader knows.
 * `handshake.ts` has its rules.
 *
 * The start and the end of a session are writes, so a client learns of them only when they are
 * committed. A session that lives is resumed in two steps, of which only the second needs a disk:
 *
 * 1. **The handshake is answered** when the leader has moved the session here, and a quorum has
 *    confirmed that leader. From then on, the leader refuses the writes of other connections. The
 *    client can ping and sign in, which shows nothing of the tree (`RequestDispatcher.keep`).
 * 2. **Requests run** when this member has applied the move and all earlier transactions. So the
 *    first reply shows which writes of the older connections have taken effect, for good.
 *
 * If the leader is lost between the two, the connection closes, and none of its requests has run.
 */

import {
  assert,
  type ConnectRequest,
  JuteError,
  JuteReader,
  JuteWriter,
  OpCode,
} from '@meerkat/protocol';
import { sessionBytesOf } from '../base/memory-shares.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import type { ServerCounters } from '../base/server-counters.ts';
import type { TurnClock } from '../base/turn-clock.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import type { TouchedSessions } from '../connections/touched-sessions.ts';
import { isSuperuser } from '../rules/rule-set.ts';
import type { Session } from '../sessions/session.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import {
  checkHandshake,
  type HandshakeOutcome,
  readHandshake,
  writeHandshakeAnswer,
} from './handshake.ts';
import type { ReplyWriter } from './reply-writer.ts';
import type { RequestDispatcher } from './request-dispatcher.ts';
import type { RuleEnforcement } from './rule-enforcement.ts';

/** Services of `ClientIntake` that `SessionOpening` uses. */
export interface OpeningHost {
  readonly connections: ConnectionTable;
  readonly replies: ReplyWriter;
  readonly counters: ServerCounters;
  readonly clock: TurnClock;
  readonly touchedSessions: TouchedSessions;
  readonly ruleEnforcement: RuleEnforcement;
  readonly isServing: boolean;
  readonly isReadOnly: boolean;
  /** See `Network`. */
  readonly isAdmissionBehind: boolean;
  /** Whether another session may be created or renewed now. */
  admitSession(isRenewal: boolean): boolean;
  /** Closes the local connection of a session, if there is one. */
  onSessionEnding(sessionHi: number, sessionLo: number): void;
  refuse(connection: ClientConnection, kind: string, detail: string, limit?: ReachedLimit): void;
  close(connection: ClientConnection, reason?: string): void;
}

/** Keeps handshakes until the member serves again (`ElectionHold`). */
export interface HandshakeHolder {
  /** Returns whether a handshake of this size waits. */
  take(connection: ClientConnection, sizeBytes: number): boolean;
  /** Removes a closed connection. */
  forget(connection: ClientConnection): void;
}

export class SessionOpening {
  /** Is set from the end of a role until the member serves again. */
  holder: HandshakeHolder | null = null;
  readonly #state: ReplicaState;
  readonly #host: OpeningHost;
  readonly #dispatcher: RequestDispatcher;
  readonly #reader = new JuteReader();
  readonly #body = new JuteWriter(4);
  /** The connections that have asked for a session that may have been local to another member. */
  readonly #askedEarly = new WeakSet<ClientConnection>();

  constructor(state: ReplicaState, host: OpeningHost, dispatcher: RequestDispatcher) {
    this.#state = state;
    this.#host = host;
    this.#dispatcher = dispatcher;
  }

  /** Handles the first frame of a connection. */
  begin(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    this.#host.counters.connectionRequests++;
    this.#open(connection, bytes.subarray(start, end));
  }

  /** Handles a held handshake like a new one. */
  resume(connection: ClientConnection): void {
    const { connectRequest, isHandshakeHeld } = connection;
    if (connectRequest === null || !isHandshakeHeld) return;
    connection.connectRequest = null;
    this.#open(connection, connectRequest);
  }

  /**
   * Holds a handshake whose question the lost leader has not answered. The next one is asked again.
   * A createSession is not repeated, because it may be in the history. Nor is a question to this
   * member itself, which is an entry of its pending transactions.
   */
  suspend(connection: ClientConnection): void {
    const { connectRequest, pendingWrites } = connection;
    if (connectRequest === null || pendingWrites > 0) return;
    if (this.holder?.take(connection, connectRequest.length) === true) {
      connection.phase = ConnectionPhase.handshake;
    }
  }

  refuseWithoutLeader(connection: ClientConnection): void {
    this.#host.refuse(connection, 'not-serving', 'there is no leader');
  }

  #open(connection: ClientConnection, frame: Uint8Array): void {
    const { isServing } = this.#host;
    if (!isServing && this.holder === null) return this.refuseWithoutLeader(connection);
    let request: ConnectRequest;
    try {
      request = readHandshake(this.#state, connection, this.#reader.reset(frame, 0, frame.length));
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#host.refuse(connection, 'handshake', error.message);
      return;
    }
    if (!isServing) {
      if (!this.holder?.take(connection, frame.length)) return this.refuseWithoutLeader(connection);
      connection.connectRequest = new Uint8Array(frame);
      return;
    }
    const outcome = checkHandshake(this.#state, request, this.#dispatcher.pipeline);
    if (outcome.kind === 'refused')
      return this.#host.refuse(connection, 'handshake', outcome.reason);
    if (this.#host.ruleEnforcement.isShutOut(connection)) {
      return this.#shutOut(connection, outcome, frame);
    }
    if (!this.#host.admitSession(outcome.kind !== 'new')) {
      return this.#host.refuse(
        connection,
        'throttled',
        'more sessions are being created than connection_throttle_tokens allows',
      );
    }
    if (outcome.kind !== 'new') this.#host.counters.connectionRevalidations++;
    if (outcome.kind === 'renewed') this.#countReturn(outcome.session);
    if (outcome.kind === 'asked') {
      this.#countReturn(this.#state.sessions.get(outcome.idHi, outcome.idLo));
      connection.connectRequest = new Uint8Array(frame);
    }
    if (outcome.kind === 'new') this.#createSession(connection);
    else if (outcome.kind === 'renewed') this.#renew(connection, outcome.session);
    else if (outcome.kind === 'asked') this.#revalidate(connection, outcome.idHi, outcome.idLo);
    else this.#answerExpired(connection);
  }

  /**
   * Ends the session that a blocked client names. The question to the leader follows the
   * closeSession, so the client hears of the expiry when that is committed, and not before.
   */
  #shutOut(connection: ClientConnection, outcome: HandshakeOutcome, frame: Uint8Array): void {
    const { ruleEnforcement } = this.#host;
    if (outcome.kind === 'expired') return this.#answerExpired(connection);
    const namesSession = outcome.kind === 'renewed' || outcome.kind === 'asked';
    if (!namesSession || !ruleEnforcement.arePasswordsSecret) {
      return ruleEnforcement.refuse(connection);
    }
    const { idHi, idLo } = outcome.kind === 'renewed' ? outcome.session : outcome;
    const session = this.#state.sessions.get(idHi, idLo);
    if (session?.closing === false) {
      this.#host.onSessionEnding(idHi, idLo);
      ruleEnforcement.endSessionOf(connection, session);
      if (session.isLocal) return this.#answerExpired(connection);
    }
    connection.connectRequest = new Uint8Array(frame);
    this.#revalidate(connection, idHi, idLo);
  }

  /** @param session the one whose password the client has shown */
  #countReturn(session: Session | undefined): void {
    if (session?.closing === false && this.#host.isAdmissionBehind)
      this.#state.sessions.crowd.seenMs = this.#host.clock.nowMs;
  }

  #answerExpired(connection: ClientConnection): void {
    const writer = this.#host.replies.outbox(connection);
    writeHandshakeAnswer(this.#state, writer, connection, null, this.#host.isReadOnly);
    const { ruleEnforcement } = this.#host;
    if (ruleEnforcement.isShutOut(connection)) ruleEnforcement.refuse(connection);
    else this.#host.close(connection);
  }

  #createSession(connection: ClientConnection): void {
    const { sessions, limits, config, memory } = this.#state;
    const { address, sessionTimeoutMs } = connection;
    const count = sessions.countCreatedBy(address);
    if (limits.addressSessionsMax > 0 && count >= limits.addressSessionsMax) {
      const detail = `its address has ${count} sessions, the limit of maxSessionsPerAddress`;
      const limit = { key: 'maxSessionsPerAddress', max: limits.addressSessionsMax } as const;
      return this.#host.refuse(connection, 'address-sessions', detail, limit);
    }
    const usedBytes = sessionBytesOf(sessions.count, this.#host.connections.count);
    const freeBytes = memory.freeOf(memory.sessionBytesMax, usedBytes);
    if (sessionBytesOf(count, count) > freeBytes && !isSuperuser(connection.authIds)) {
      const detail = `memory is short, and its address has ${count} sessions. Close some, or give the server more memory`;
      return this.#host.refuse(connection, 'address-sessions', detail);
    }
    const { nowMs } = this.#host.clock;
    const session =
      config.ensemble?.localSessionsEnabled === true
        ? sessions.createLocal(sessionTimeoutMs, nowMs)
        : sessions.create(sessionTimeoutMs, nowMs);
    sessions.setCreator(session, address);
    if (session.isLocal) session.startZxid = this.#state.lastProcessedZxid;
    connection.hasCreatedSession = true;
    this.#host.counters.countOperation(OpCode.createSession);
    this.#host.connections.attach(connection, session);
    session.owner = this.#dispatcher.pipeline;
    // A local session is known to this member only.
    if (session.isLocal) return this.establish(connection);
    this.#awaitLeader(connection, session);
    const body = this.#body.clear();
    body.writeInt(connection.sessionTimeoutMs);
    const reader = this.#reader.reset(body.bytes, 0, body.length);
    this.#dispatcher.writes.submit(connection, session, 0, OpCode.createSession, reader);
  }

  /**
   * Asks the leader whether the session lives. Requests wait meanwhile. An older connection is
   * closed first: from this question on, the leader counts all requests as the new connection's.
   */
  #revalidate(connection: ClientConnection, idHi: number, idLo: number): void {
    this.#host.onSessionEnding(idHi, idLo);
    const mayBeLocal = this.#state.config.ensemble?.localSessionsEnabled === true;
    const session = this.#state.sessions.get(idHi, idLo);
    if (mayBeLocal && session === undefined) this.#askedEarly.add(connection);
    if (session?.closing === false && this.#dispatcher.pipeline.ownsSessions) {
      // The answer waits for a quorum, which can take longer than the client waits.
      const { nowMs } = this.#host.clock;
      this.#state.sessions.expiry.touch(session, nowMs, connection.sessionTimeoutMs);
    }
    this.#awaitLeader(connection, session);
    this.#dispatcher.pipeline.revalidate(connection, idHi, idLo);
  }

  #awaitLeader(connection: ClientConnection, session: Session | undefined): void {
    connection.phase = ConnectionPhase.establishing;
    if (session === undefined || session.isLocal || this.#dispatcher.pipeline.ownsSessions) return;
    this.#host.touchedSessions.addOpening(connection, session);
  }

  /** See `ReplySink`. */
  onMoveConfirmed(connection: ClientConnection, session: Session | undefined): void {
    // A question about an unknown session has not closed its older connections, and is repeated.
    if (connection.phase !== ConnectionPhase.establishing || this.#askedEarly.has(connection))
      return;
    if (session === undefined || !session.committed || session.closing) return;
    if (this.#host.ruleEnforcement.isShutOut(connection)) return;
    if (this.#hasMovedOn(session)) return this.#host.close(connection);
    this.#host.clock.refresh();
    this.#resume(connection, session);
  }

  /** Receives the answer to `WriteRoute.revalidate`: the session, or null when it has ended. */
  revalidated(connection: ClientConnection, session: Session | null): void {
    if (connection.phase !== ConnectionPhase.establishing) return;
    // Writes of its older connection may have come with the upgrade, behind the first question.
    if (this.#askedEarly.delete(connection) && session !== null) {
      return this.#revalidate(connection, session.idHi, session.idLo);
    }
    connection.connectRequest = null;
    if (session !== null) {
      // This member did not know the session yet, or a leader that runs ZooKeeper has answered
      // ahead of the closeSession. The client tries again.
      const { ruleEnforcement } = this.#host;
      if (ruleEnforcement.isShutOut(connection)) return ruleEnforcement.refuse(connection);
      if (this.#hasMovedOn(session)) return this.#host.close(connection);
      this.#host.clock.refresh();
      this.#renew(connection, session);
      if (this.#isOpen(connection) && connection.deferredCount > 0) {
        this.#dispatcher.waiting.drainApplied(connection);
      }
      return;
    }
    if (connection.isResuming) this.#host.close(connection);
    else this.#answerExpired(connection);
  }

  /** Whether this member leads, and has given the session to a learner since it was asked. */
  #hasMovedOn({ owner }: Session): boolean {
    const { pipeline } = this.#dispatcher;
    return pipeline.ownsSessions && owner !== pipeline;
  }

  #isOpen({ phase }: ClientConnection): boolean {
    return phase === ConnectionPhase.open;
  }

  /** Takes the first step: gives the session to the connection, and answers its handshake. */
  #resume(connection: ClientConnection, session: Session): void {
    if (connection.isResuming) return;
    const older = this.#host.connections.bySession(session);
    if (older !== undefined) this.#host.close(older);
    this.#host.connections.attach(connection, session);
    connection.phase = ConnectionPhase.establishing;
    connection.connectRequest = null;
    session.connectionTimeoutMs = connection.sessionTimeoutMs;
    this.#dispatcher.touchSession(connection, session);
    this.#answer(connection);
  }

  /** Takes both steps. The second waits for the session's pending writes at this member. */
  #renew(connection: ClientConnection, session: Session): void {
    this.#resume(connection, session);
    const { pipeline } = this.#dispatcher;
    session.owner = pipeline;
    session.hasMoved = false;
    const { newestPendingSequence } = session;
    const isApplied = newestPendingSequence < pipeline.pending.oldestSequence;
    if (isApplied) connection.phase = ConnectionPhase.open;
    else connection.newestPendingSequence = newestPendingSequence;
    this.#host.ruleEnforcement.onResumed(connection);
  }

  /**
   * Runs requests of the session's new connection that waited for a transaction of the lost one.
   */
  onAppliedAfterLoss({ session }: ClientConnection): void {
    const successor = session === null ? undefined : this.#host.connections.bySession(session);
    if (successor === undefined || successor.phase !== ConnectionPhase.establishing) return;
    if (successor.newestPendingSequence !== this.#dispatcher.pipeline.pending.oldestSequence)
      return;
    successor.phase = ConnectionPhase.open;
    if (successor.deferredCount > 0) this.#dispatcher.waiting.drain(successor);
  }

  /** Answers the client: its new session is committed. */
  establish(connection: ClientConnection): void {
    assert(connection.hasCreatedSession, 'a resumed session is answered before its requests run');
    connection.phase = ConnectionPhase.open;
    this.#answer(connection);
  }

  #answer(connection: ClientConnection): void {
    assert(connection.session !== null, 'a session was attached');
    this.#state.sessions.observer?.onClient(connection.session, connection);
    const writer = this.#host.replies.outbox(connection);
    writeHandshakeAnswer(
      this.#state,
      writer,
      connection,
      connection.session,
      this.#host.isReadOnly,
    );
    connection.passwordSecret = this.#state.passwords.secretInUse;
    this.#state.passwords.onReturned(connection.session);
    connection.stats.sent++;
    this.#host.replies.framesSent++;
  }
}
