/**
 * Forwards the writes of a learner's clients to the leader as REQUEST packets, and answers
 * them when their transactions are committed (`FollowerRequestProcessor.java`,
 * `CommitProcessor.java`).
 *
 * Owns the pending requests, in the order in which the leader commits them, and the syncs among
 * them. All checks are made by the leader.
 *
 * - Each pending request has an entry in `#sizes`. Without pending requests, no bytes are counted.
 * - Each pending sync of a client has a path in `#syncPaths`, and a null in `#syncAskers`.
 * - No sync is answered before a quorum has confirmed the leader (`#beforeSync`).
 */

import {
  assert,
  ErrorCode,
  type JuteReader,
  JuteWriter,
  OpCode,
  type Zxid,
} from '@meerkat/protocol';
import { Queue } from '../../base/queue.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplySink } from '../../connections/reply-sink.ts';
import type { HeldRoute } from '../../requests/writes/held-route.ts';
import { PendingTransactions } from '../../requests/writes/pending-transactions.ts';
import type { WriteRequest, WriteRoute } from '../../requests/writes/write-route.ts';
import { RevalidationQueue } from '../../sessions/revalidation-queue.ts';
import type { Session } from '../../sessions/session.ts';
import type { SessionTable } from '../../sessions/session-table.ts';
import { reportSessionEnd } from '../../transactions/report-session-end.ts';
import { int32At, typeIn } from '../../transactions/transaction-bytes.ts';
import { transactionBytesMax } from '../../transactions/transaction-size.ts';
import { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { Needs } from '../state/needs.ts';
import {
  opCodeOf,
  relayRequest,
  sessionHiOf,
  sessionLoOf,
  writeCloseRequest,
  writeFailingRequest,
  writeRequest,
  writeSyncRequest,
} from '../wire/forwarded-request.ts';
import type { LeaderLink, ReceivedPacket } from '../wire/quorum-packet.ts';
import {
  type Revalidation,
  type SessionReport,
  sessionReportBytes,
  writeActiveSessions,
  writeRevalidate,
} from '../wire/session-packets.ts';
import { ObserverRequests } from './observer-requests.ts';

type Context = Needs<'state' | 'applier' | 'clients'>;

/**
 * The sender of a sync: an observer that follows this member, a callback of this member itself, or
 * null for one of its clients.
 */
type SyncAsker = LearnerHandler | (() => void) | null;

export class ForwardedWrites implements WriteRoute {
  readonly pending: PendingTransactions = new PendingTransactions();
  readonly ownsSessions = false;
  readonly isReadOnly = false;
  readonly preparesSyncs = true;
  largeBytes = 0;
  /** Approximate size of the pending requests, bytes. */
  pendingBytes = 0;
  readonly #link: LeaderLink;
  readonly #context: Context;
  readonly #replies: ReplySink;
  readonly #sessions: SessionTable;
  readonly #body = new JuteWriter(4096);
  /** Size of each pending request, bytes, from index `#sizesHead`. */
  #sizes: number[] = [];
  #sizesHead = 0;
  /** Paths of the pending syncs; null is a path, too. */
  readonly #syncPaths: Queue<string | null> = new Queue();
  /** The sender of each pending sync. */
  readonly #syncAskers: Queue<SyncAsker> = new Queue();
  /** Pending revalidations. */
  readonly #revalidations: RevalidationQueue<ClientConnection | LearnerHandler> =
    new RevalidationQueue();
  readonly #observerRequests: ObserverRequests;
  /** Whether the outbox has the write of `#beforeSync`. */
  #isQuorumAsked = false;

  constructor(link: LeaderLink, context: Context) {
    this.#link = link;
    this.#context = context;
    this.#replies = context.clients.replies;
    this.#sessions = context.state.sessions;
    const { config, limits } = context;
    this.#observerRequests = new ObserverRequests(config.extendedTypesEnabled, limits);
  }

  /** Sends a REQUEST. The leader creates the transaction and sets its time. */
  prepare(request: WriteRequest, reader: JuteReader, _wallMs: number): number {
    const { connection, type, xid } = request;
    const bodyStart = reader.position;
    if (type === OpCode.sync) {
      this.#syncPaths.push(reader.readNullableString());
      this.#beforeSync(null);
    }
    const writer = this.#link.outbox;
    const before = writer.length;
    writeRequest(writer, request, reader.bytes, bodyStart, reader.end);
    const size = writer.length - before;
    this.#sizes.push(size);
    this.pendingBytes += size;
    this.largeBytes += request.largeBytes;
    const sequence = this.pending.push(
      connection,
      xid,
      type,
      request.receivedMs,
      request.largeBytes,
    );
    if (connection !== null) {
      connection.pendingWrites++;
      connection.newestPendingSequence = sequence;
      if (connection.session !== null) connection.session.newestPendingSequence = sequence;
    }
    return sequence;
  }

  /** Asks the leader for a sync on behalf of this member. */
  confirmReads(onConfirmed: () => void): void {
    this.#beforeSync(onConfirmed);
    writeSyncRequest(this.#link.outbox);
  }

  /**
   * Records the sender of a sync, and makes ZooKeeper ask a quorum first, as Meerkat does.
   *
   * Every leader answers a sync only after its earlier proposals are committed, so a write before
   * the sync is enough. That write belongs to no session and fails, so no permission or quota
   * applies to it. The write leaves after all syncs of the turn have arrived, so they share it.
   */
  #beforeSync(asker: SyncAsker): void {
    this.#syncAskers.push(asker);
    if (this.#link.runsMeerkat || this.#isQuorumAsked) return;
    this.#isQuorumAsked = true;
    writeFailingRequest(this.#link.outbox, this.#context.config.serverId);
  }

  /** Records that the outbox was sent. */
  onSent(): void {
    this.#isQuorumAsked = false;
  }

  forwardClose(session: Session, xid: number): void {
    writeCloseRequest(this.#link.outbox, session.idHi, session.idLo, xid);
  }

  /** Asks whether a session lives. The answer arrives in `onRevalidated`. */
  revalidate(connection: ClientConnection, sessionHi: number, sessionLo: number): void {
    const session = this.#sessions.get(sessionHi, sessionLo);
    // Requests that arrive through an observer from now on belong to an older connection.
    if (session !== undefined) session.owner = this;
    const timeoutMs = connection.sessionTimeoutMs;
    this.#sendRevalidate(connection, { idHi: sessionHi, idLo: sessionLo, timeoutMs });
  }

  /**
   * Moves a session to an observer, and closes its connection here. From this packet on the leader
   * counts requests of the session as the observer's, whatever its answer is.
   */
  revalidateForObserver(link: LearnerHandler, report: SessionReport): void {
    this.#replies.onSessionEnding(report.idHi, report.idLo);
    const session = this.#sessions.get(report.idHi, report.idLo);
    if (session !== undefined) session.owner = link;
    this.#sendRevalidate(link, report);
  }

  /** Whether more may be forwarded for observers. Otherwise nothing must be read from them. */
  get hasRoomForObservers(): boolean {
    const { forwardedQuestionsMax } = this.#context.limits;
    const hasRoomForQuestions =
      this.#syncAskers.length < forwardedQuestionsMax &&
      this.#revalidations.count < forwardedQuestionsMax;
    return hasRoomForQuestions && this.#observerRequests.hasRoom;
  }

  /**
   * Forwards a REQUEST of an observer.
   *
   * @returns why an observer must not send such a request; null when it was forwarded
   * @throws JuteError when its ids do not decode
   */
  forward(link: LearnerHandler, packet: ReceivedPacket): string | null {
    const refusal = this.#observerRequests.refusal(packet);
    if (refusal !== null) return refusal;
    const type = opCodeOf(packet);
    assert(link.type === 'observer', 'a follower forwards only for observers', link.sid);
    if (type === OpCode.sync) this.#beforeSync(link);
    else this.#observerRequests.add(packet);
    const sessionHi = sessionHiOf(packet);
    const sessionLo = sessionLoOf(packet);
    const hasMoved = this.#hasMovedFrom(link, sessionHi, sessionLo, type);
    if (hasMoved) link.sendRevalidation({ sessionHi, sessionLo, result: 'moved' });
    relayRequest(this.#link.outbox, packet, hasMoved);
    return null;
  }

  /**
   * Whether the session of a write has moved from this observer to another one, or to this member.
   * Such a write must fail, and the leader cannot tell, because all of them reach it through this
   * follower. The client may still be connected to this observer, when its earlier attempt to
   * connect elsewhere was delayed. The observer then closes the connection, and the client
   * reconnects.
   */
  #hasMovedFrom(link: LearnerHandler, sessionHi: number, sessionLo: number, type: OpCode): boolean {
    const isOfSession = type === OpCode.createSession || type === OpCode.closeSession;
    if (isOfSession || type === OpCode.sync) return false;
    const session = this.#sessions.get(sessionHi, sessionLo);
    if (session === undefined) return false;
    session.owner ??= link;
    return session.owner !== link;
  }

  #sendRevalidate(asker: ClientConnection | LearnerHandler, report: SessionReport): void {
    writeRevalidate(this.#link.outbox, report);
    this.#revalidations.add(report.idHi, report.idLo, asker);
  }

  /**
   * Passes the leader's answer or confirmation on to the client or observer that asked. Closes
   * the connection of a session that has moved.
   */
  onRevalidated(revalidation: Revalidation): void {
    const { sessionHi: hi, sessionLo: lo, result } = revalidation;
    if (result === 'moved') return this.#replies.onSessionEnding(hi, lo);
    const revalidations = this.#revalidations;
    const asker =
      result === 'confirmed' ? revalidations.confirm(hi, lo) : revalidations.take(hi, lo);
    if (asker === undefined) return;
    if (asker instanceof LearnerHandler) {
      asker.sendRevalidation(revalidation);
    } else if (result === 'confirmed') {
      this.#replies.onMoveConfirmed(asker, this.#sessions.get(hi, lo));
    } else {
      // The createSession may still be on its way here, if the client comes from a member that is
      // ahead.
      const timeoutMs = asker.sessionTimeoutMs;
      const session = result === 'lives' ? this.#sessions.track(hi, lo, timeoutMs) : null;
      this.#replies.revalidated(asker, session);
    }
  }

  /**
   * Answers a PING with the sessions that were active since the last one (`Learner.ping`).
   *
   * @param hasLease whether the reports of a lease have them instead
   */
  answerPing(zxid: Zxid, hasLease: boolean): void {
    const { config, clients } = this.#context;
    // Leaders refuse packets that are longer than transactions.
    const countMax = Math.floor(transactionBytesMax(config.limits) / sessionReportBytes);
    writeActiveSessions(this.#link.outbox, zxid, clients.touchedSessions, hasLease ? 0 : countMax);
  }

  /**
   * Applies a committed transaction, `bytes[start, end)`, and answers the client if it came from
   * here.
   *
   * @param held has the pending writes until this member serves, if it holds its connections
   */
  applyCommitted(bytes: Uint8Array, start: number, end: number, held: HeldRoute | null): void {
    const sessionHi = int32At(bytes, start);
    const sessionLo = int32At(bytes, start + 4);
    const xid = int32At(bytes, start + 8);
    const endsSession = typeIn(bytes, start) === OpCode.closeSession;
    if (endsSession) reportSessionEnd(this.#sessions, bytes, start);
    if (held !== null) return held.apply(bytes, start, end);
    // The xid of an expiry or of an operator's close can also be that of a client's write.
    const isOldest = this.#isOldest(sessionHi, sessionLo, xid);
    if (!isOldest || (endsSession && this.pending.type !== OpCode.closeSession)) {
      this.#observerRequests.onCommitted(sessionHi, sessionLo, xid);
      if (endsSession) this.#replies.onSessionEnding(sessionHi, sessionLo);
      this.#context.applier.apply(bytes, start, end, null);
      return;
    }
    const { connection } = this.pending;
    const answer = connection !== null && connection.session !== null ? this.#body.clear() : null;
    this.#answerOldest(this.#context.applier.apply(bytes, start, end, answer));
  }

  /**
   * Answers the oldest sync: the leader has committed all earlier proposals.
   *
   * @returns false when the oldest pending request is no sync, so that the leader's packet is wrong
   */
  answerSync(): boolean {
    const asker = this.#syncAskers.first;
    assert(
      this.#syncPaths.length <= this.#syncAskers.length,
      'each path belongs to a pending sync',
    );
    if (asker !== null && asker !== undefined) {
      this.#syncAskers.shift();
      if (asker instanceof LearnerHandler) asker.answerSyncs(1);
      else asker();
      return true;
    }
    if (this.pending.count === 0 || this.pending.type !== OpCode.sync) return false;
    const path = this.#syncPaths.shift();
    assert(path !== undefined && asker === null, 'a pending sync has a path and a sender');
    this.#syncAskers.shift();
    this.#body.clear().writeString(path);
    this.#answerOldest(ErrorCode.ok);
    return true;
  }

  #answerOldest(error: ErrorCode): void {
    const { pending } = this;
    const { connection, xid, type, receivedMs } = pending;
    if (connection !== null) {
      connection.pendingWrites--;
      this.#replies.onWriteApplied(connection, xid, type as OpCode, error, this.#body, receivedMs);
    }
    this.largeBytes -= pending.largeBytes;
    assert(this.largeBytes >= 0, 'only pending requests count as large', this.largeBytes);
    const sizeCount = this.#sizes.length - this.#sizesHead;
    assert(sizeCount === pending.count, 'a pending request has a size', sizeCount, pending.count);
    this.pendingBytes -= this.#sizes[this.#sizesHead++] as number;
    assert(sizeCount > 1 || this.pendingBytes === 0, 'only pending requests count as bytes');
    if (this.#sizesHead === this.#context.config.limits.forwardedSizesKeptMax) {
      this.#sizes = this.#sizes.slice(this.#sizesHead);
      this.#sizesHead = 0;
    }
    pending.shift();
  }

  /** Whether a transaction belongs to the oldest pending request. */
  #isOldest(sessionHi: number, sessionLo: number, xid: number): boolean {
    const { pending } = this;
    if (pending.count === 0 || pending.type === OpCode.sync || pending.xid !== xid) return false;
    const session = pending.connection?.session ?? null;
    return session !== null && session.idHi === sessionHi && session.idLo === sessionLo;
  }
}
