/**
 * Requests that cannot be answered yet (`CommitProcessor.java`, `NIOServerCnxn.enableRecv`). They
 * wait for an earlier write of the same connection, for the round of a linearizable read, or
 * because their connection has a `reasonToWait`.
 *
 * Decides when they continue. `deferred-requests.ts` stores those of one connection.
 */

import { assert, ErrorCode } from '@meerkat/protocol';
import type { Limits } from '../base/limits.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { ClientRequest } from '../connections/client-request.ts';
import { reasonToWait, type WaitState } from '../connections/reason-to-wait.ts';
import type { WaitingConnections } from '../connections/waiting-connections.ts';
import { ReadRounds } from './read-rounds.ts';
import type { ReplyWriter } from './reply-writer.ts';
import type { PendingTransactions } from './writes/pending-transactions.ts';

/** Runs the requests when they may continue. */
export interface WaitingHost {
  readonly replies: ReplyWriter;
  /** Whether a request can be answered now. If not, it is a long one. */
  isAnswerReady(
    connection: ClientConnection,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean;
  /** Writes or sends a slice of the reply that the outbox of a connection is held for. */
  continueAnswer(connection: ClientConnection): void;
  /** Whether a request is a read that has to wait for a round. */
  needsRound(request: ClientRequest): boolean;
  /** The pending writes. */
  readonly pending: PendingTransactions;
  /** Runs a request that has waited, or answers it with `error`. */
  resumeRequest(connection: ClientConnection, request: ClientRequest, error: ErrorCode): void;
  /** Submits a write behind pending ones. Returns false, without effect, if it needs its turn. */
  submitEarly(connection: ClientConnection, request: ClientRequest): boolean;
}

/** The parts of `ClientIntake` that decide whether a request has to wait for another turn. */
interface TurnState extends WaitState {
  readonly queues: WaitingConnections;
}

export class WaitingRequests {
  /** Number of waiting requests of all connections. */
  count = 0;
  readonly rounds: ReadRounds = new ReadRounds((connections) => {
    for (const connection of connections) {
      const isOpen = connection.phase === ConnectionPhase.open;
      if (isOpen && !connection.isStalled) this.drainApplied(connection);
    }
  });
  readonly #host: WaitingHost;
  readonly #limits: Limits;
  readonly #intake: TurnState;
  #draining: ClientConnection | null = null;
  readonly #request = new ClientRequest();
  readonly #isFirstReady = (bytes: Uint8Array, start: number, end: number): boolean => {
    const connection = this.#draining;
    assert(connection !== null, 'a connection is being drained');
    return this.#host.isAnswerReady(connection, bytes, start, end);
  };
  readonly #resumeFirst = (request: ClientRequest, error: ErrorCode): void => {
    const connection = this.#draining;
    assert(connection !== null, 'a connection is being drained');
    this.#host.resumeRequest(connection, request, error);
  };
  readonly #submitEarly = (request: ClientRequest): number | null => {
    const connection = this.#draining;
    assert(connection !== null, 'a connection is being drained');
    if (!this.#host.submitEarly(connection, request)) return null;
    connection.deferredCount--;
    connection.deferredWrites--;
    this.count--;
    return connection.newestPendingSequence;
  };

  constructor(host: WaitingHost, limits: Limits, intake: TurnState) {
    this.#host = host;
    this.#limits = limits;
    this.#intake = intake;
  }

  /**
   * Stores a request until the newest transaction of its connection is applied. A linearizable read
   * also waits for its round, and later writes wait for it.
   *
   * @param error the answer, when it is known already
   */
  defer(
    connection: ClientConnection,
    request: ClientRequest,
    mayBeWrite: boolean,
    error: ErrorCode = ErrorCode.ok,
  ): void {
    const after = connection.newestPendingSequence;
    const needsRound = error === ErrorCode.ok && this.#host.needsRound(request);
    const round = needsRound ? this.rounds.join(connection) : 0;
    connection
      .deferredRequests(this.#limits.deferredKeptBytesMax)
      .push(request, after, mayBeWrite, error, round);
    connection.deferredCount++;
    if (!connection.awaitsSasl) this.count++;
    if (mayBeWrite || needsRound) connection.deferredWrites++;
  }

  /** Answers an error after the connection's earlier requests. */
  answerErrorInOrder(connection: ClientConnection, request: ClientRequest, error: ErrorCode): void {
    if (connection.pendingWrites === 0 && connection.deferredCount === 0) {
      return this.#host.replies.answerError(connection, request, error);
    }
    const mayBeWrite = false;
    this.defer(connection, request, mayBeWrite, error);
  }

  /** Runs the requests that waited for the transaction applied last. */
  drain(connection: ClientConnection): void {
    this.#drainUpTo(connection, this.#host.pending.oldestSequence);
  }

  /** Runs the requests that waited for transactions before the oldest pending one. */
  drainApplied(connection: ClientConnection): void {
    this.#drainUpTo(connection, this.#host.pending.oldestSequence - 1);
  }

  /** Continues a stalled connection. */
  resume(connection: ClientConnection): void {
    connection.isStalled = false;
    if (connection.isOutboxHeld) this.#host.continueAnswer(connection);
    if (connection.isOutboxHeld) this.stallLong(connection);
    else this.drainApplied(connection);
  }

  /**
   * Delays the requests behind a SASL token. They leave `count`: a client whose answers are
   * delayed must not use up `globalOutstandingLimit`.
   */
  pauseForSasl(connection: ClientConnection): void {
    connection.awaitsSasl = true;
    this.count -= connection.deferredCount;
  }

  /** Runs the requests behind a SASL token that is answered. */
  resumeAfterSasl(connection: ClientConnection): void {
    connection.awaitsSasl = false;
    this.count += connection.deferredCount;
    if (connection.deferredCount > 0 && !connection.isResuming) this.drainApplied(connection);
  }

  /** Removes the requests of a closed connection. */
  remove(connection: ClientConnection): void {
    if (!connection.awaitsSasl) this.count -= connection.deferredCount;
    connection.deferred = null;
    connection.deferredCount = 0;
    connection.isStalled = false;
  }

  /** Stops answering a connection until its next turn. */
  stall(connection: ClientConnection): void {
    connection.isStalled = true;
    this.#intake.queues.blocked.add(connection);
  }

  /** The same for a connection whose next request is long. */
  stallLong(connection: ClientConnection): void {
    connection.isStalled = true;
    this.#intake.queues.addLong(connection);
  }

  #drainUpTo(connection: ClientConnection, sequence: number): void {
    const { deferred } = connection;
    this.#draining = connection;
    const round = this.rounds.confirmed;
    while (deferred !== null && connection.deferredCount > 0 && deferred.isReady(sequence, round)) {
      if (connection.awaitsSasl) break;
      const isAnswered = this.#intake.unsent.mustReadFirst(connection);
      if (connection.pendingWrites === 0 && !connection.hasLeft) {
        if (isAnswered || reasonToWait(connection, this.#intake) !== null)
          return this.stall(connection);
        if (!deferred.peek(this.#isFirstReady)) return this.stallLong(connection);
      }
      if (isAnswered) {
        // The answers to its transactions come next and cannot wait. Sends what there is, or cuts
        // the client.
        this.#host.replies.sendNow(connection);
        if (connection.phase === ConnectionPhase.closed) return;
      }
      const newest = connection.newestPendingSequence;
      connection.deferredCount--;
      this.count--;
      if (deferred.firstMayBeWrite) connection.deferredWrites--;
      deferred.shift(this.#request, this.#resumeFirst);
      if (connection.phase === ConnectionPhase.closed) break;
      const sequence = connection.newestPendingSequence;
      if (sequence === newest) continue;
      const readsMax = connection.deferredWrites > 0 ? this.#limits.passedReadsMax : 0;
      deferred.submitWrites(this.#request, sequence, readsMax, this.#submitEarly, round);
    }
    this.#draining = null;
  }
}
