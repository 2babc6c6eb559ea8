/**
 * Handles the clients of learners on the leader (`LearnerHandler.run`,
 * `LeaderZooKeeperServer.java`): their requests become transactions, their sessions are touched,
 * moved and revalidated, and their syncs are answered after earlier proposals.
 */

import { assert, ErrorCode, JuteReader, OpCode, type Zxid } from '@meerkat/protocol';
import { Queue } from '../../base/queue.ts';
import type { ProposalListener, WritePipeline } from '../../requests/writes/write-pipeline.ts';
import { newWriteRequest, type WriteRequest } from '../../requests/writes/write-route.ts';
import { RevalidationQueue } from '../../sessions/revalidation-queue.ts';
import type { SessionReporter } from '../../sessions/session.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { Needs } from '../state/needs.ts';
import {
  forwardRefusal,
  isUnanswerable,
  opCodeOf,
  recordReader,
  sessionHiOf,
  sessionLoOf,
  xidOf,
} from '../wire/forwarded-request.ts';
import { PacketIds, type ReceivedPacket } from '../wire/quorum-packet.ts';
import type { SessionReport } from '../wire/session-packets.ts';
import type { QuorumRounds } from './quorum-rounds.ts';

type Context = Needs<'state' | 'recent' | 'clients' | 'counters'>;

type Preparer = Pick<WritePipeline, 'prepare' | 'prepareForwarded'>;
type Proposer = Pick<ProposalListener, 'logMove' | 'confirmQuorum'>;

export class LearnerRequests {
  readonly #context: Context;
  readonly #pipeline: Preparer;
  readonly #data = new JuteReader();
  readonly #request: WriteRequest;
  readonly #ids = new PacketIds();
  readonly #rounds: QuorumRounds;
  readonly #proposals: Proposer;
  /** Answers to learners that wait for transactions or a round, in order. */
  readonly #waiting: Queue<WaitingAnswer> = new Queue();
  /** The newest of them that is for syncs, by learner. */
  readonly #lastSyncs = new Map<LearnerHandler, WaitingAnswer>();
  /** Learners that ask about sessions whose closeSession is not committed yet. */
  readonly #closingSessions: RevalidationQueue<LearnerHandler> = new RevalidationQueue();

  constructor(context: Context, pipeline: Preparer, rounds: QuorumRounds, proposals: Proposer) {
    this.#proposals = proposals;
    this.#rounds = rounds;
    this.#context = context;
    this.#pipeline = pipeline;
    this.#request = newWriteRequest();
  }

  /** The last proposal whose COMMIT precedes the oldest waiting answer; infinite without one. */
  get awaitedZxid(): number {
    return this.#waiting.first?.zxid ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Touches a session that was active at a learner.
   *
   * @param reporter null for the answer to a PING
   */
  touch(
    link: LearnerHandler,
    sessionHi: number,
    sessionLo: number,
    timeoutMs: number,
    reporter: SessionReporter | null = null,
  ): void {
    const { state, clock } = this.#context;
    const session = state.sessions.get(sessionHi, sessionLo);
    if (session === undefined || session.closing || session.isLocal || timeoutMs <= 0) return;
    session.connectionTimeoutMs = this.#grantedTimeoutMs(timeoutMs);
    session.heardMs = clock.monotonicMs();
    state.sessions.expiry.touch(session, session.heardMs, session.connectionTimeoutMs);
    // A connection that was held through the election has not been revalidated.
    session.owner ??= link;
    if (session.reporter !== reporter) {
      session.formerReporter = session.reporter;
      session.formerReportedMs = session.reportedMs;
    }
    session.reporter = reporter;
    session.reportedMs = reporter?.sentMs ?? 0;
  }

  /**
   * Revalidates the session of a client that has reconnected through a learner, and moves the
   * session to it. The answer waits until it is certain: a session is called expired only after its
   * closeSession is committed, by a leader that a quorum follows. The move is confirmed before
   * that, without a disk, so that the learner can answer the handshake (`SessionOpening`).
   *
   * @returns why the learner has to be disconnected; null when it has not
   */
  revalidate(link: LearnerHandler, report: SessionReport): string | null {
    const { idHi: sessionHi, idLo: sessionLo, timeoutMs } = report;
    const { state, clock, clients, counters } = this.#context;
    counters.revalidations++;
    const session = state.sessions.get(sessionHi, sessionLo);
    if (session !== undefined && !session.closing && !session.isLocal) {
      clients.onMovedAway(session);
      session.heardMs = clock.monotonicMs();
      session.owner = link;
      state.sessions.expiry.touch(session, session.heardMs, this.#grantedTimeoutMs(timeoutMs));
    }
    this.#proposals.logMove(sessionHi, sessionLo);
    const wasLocal = session?.isLocal ?? true;
    const question = { sessionHi, sessionLo, wasLocal, isAnswered: false };
    const refusal = this.#answerWhenConfirmed(link, question);
    if (refusal !== null || question.isAnswered || session?.committed !== true) return refusal;
    // Even a learner that is a quorum with this leader waits, so that both have the move.
    this.#proposals.confirmQuorum(() => {
      if (question.isAnswered || session.closing) return;
      link.sendRevalidation({ sessionHi, sessionLo, result: 'confirmed' });
    });
    return null;
  }

  /**
   * Prepares the transaction of a REQUEST, a failed one if necessary, because the learner waits for
   * one.
   *
   * @returns why the learner has to be disconnected; null when it has not. Nothing that a client
   *   can ask for is a reason.
   */
  handleRequest(link: LearnerHandler, packet: ReceivedPacket): string | null {
    const { recent, clock, ensemble } = this.#context;
    const reader = recordReader(packet, this.#data);
    const request = this.#request;
    request.sessionHi = sessionHiOf(packet);
    request.sessionLo = sessionLoOf(packet);
    request.xid = xidOf(packet);
    request.type = opCodeOf(packet);
    request.authIds = this.#ids.read(packet);
    request.owner = link;
    request.receivedMs = clock.monotonicMs();
    // A healthy learner stays far below: from `outstandingBytesMax` on, it reads less from its
    // clients.
    if (recent.outstandingBytes > ensemble.limits.uncommittedBytesMax / 2) {
      return `it sends requests while ${recent.outstandingBytes} bytes are not committed`;
    }
    const refusal = forwardRefusal(packet, this.#context.config.extendedTypesEnabled);
    if (refusal !== null) return refusal;
    if (request.type === OpCode.sync) return this.#answerWhenConfirmed(link, null);
    if (isUnanswerable(request.type)) {
      this.#pipeline.prepare(request, reader, clock.wallMs(), ErrorCode.unimplemented);
      return null;
    }
    if (request.type === OpCode.createSession) this.#trackSession(link, reader);
    if (packet.isCut && request.type !== OpCode.closeSession) this.#rejectLongRequest(link);
    else this.#pipeline.prepareForwarded(request, reader, clock.wallMs());
    return null;
  }

  /** Fails a request that was too long, or had too many identities. Only its start was kept. */
  #rejectLongRequest({ sid }: LearnerHandler): void {
    const { state, clock } = this.#context;
    state.onWriteRefused(
      `server ${sid} has forwarded a request that is too long or has too many identities`,
    );
    const nothing = this.#data.reset(noBytes, 0, 0);
    this.#pipeline.prepare(this.#request, nothing, clock.wallMs(), ErrorCode.marshallingError);
  }

  /**
   * Answers the requests that wait for a round, before `zxid` is committed: the quorum that
   * acknowledged it confirms the round as well.
   */
  beforeCommit(zxid: Zxid): void {
    if (this.#waiting.length > 0) this.#answerWaiting(zxid - 1, Number.POSITIVE_INFINITY);
  }

  /** Answers the requests that wait for `zxid`, or for the last confirmed round. */
  onCommitted(zxid: number): void {
    if (this.#waiting.length > 0) this.#answerWaiting(zxid, this.#rounds.confirmed);
  }

  /**
   * Answers a revalidation, or a sync when `question` is null. The answer waits until all current
   * proposals are committed and a quorum has confirmed that this member leads. If neither is
   * pending, the answer leaves at once.
   */
  #answerWhenConfirmed(link: LearnerHandler, question: SessionQuestion | null): string | null {
    const { recent, ensemble } = this.#context;
    const zxid = recent.outstandingCount === 0 ? 0 : recent.newestZxid;
    const round = this.#isQuorumWith(link) ? 0 : this.#rounds.request();
    if (zxid === 0 && round === 0 && this.#waiting.length === 0) {
      this.#answer({ link, zxid, round, question, count: 1 });
      return null;
    }
    const lastSync = this.#lastSyncs.get(link);
    if (question === null && lastSync?.zxid === zxid && lastSync.round === round) {
      lastSync.count++;
      return null;
    }
    if (this.#waiting.length >= ensemble.limits.waitingAnswersMax) {
      return `${this.#waiting.length} of its syncs and revalidations are pending`;
    }
    assert(round === 0 || round > this.#rounds.confirmed, 'a round starts after its question');
    const waiting = { link, zxid, round, question, count: 1 };
    this.#waiting.push(waiting);
    if (question === null) this.#lastSyncs.set(link, waiting);
    return null;
  }

  /**
   * Whether a learner that asks for a sync makes a quorum together with this leader: it has just
   * shown that it follows.
   */
  #isQuorumWith({ sid, type }: LearnerHandler): boolean {
    const { ensemble, view } = this.#context;
    return view.isQuorum(type === 'participant' ? [ensemble.myId, sid] : [ensemble.myId]);
  }

  #answerWaiting(zxid: number, round: number): void {
    for (;;) {
      const first = this.#waiting.first;
      if (first === undefined || first.zxid > zxid || first.round > round) return;
      this.#waiting.shift();
      if (this.#lastSyncs.get(first.link) === first) this.#lastSyncs.delete(first.link);
      assert(this.#lastSyncs.size <= this.#waiting.length, 'only a waiting sync is counted up');
      this.#answer(first);
    }
  }

  #answer({ link, question, count }: WaitingAnswer): void {
    if (question === null) link.answerSyncs(count);
    else if (link.stage === LearnerStage.serving) this.#answerQuestion(link, question);
  }

  #answerQuestion(link: LearnerHandler, question: SessionQuestion): void {
    const { sessionHi, sessionLo } = question;
    question.isAnswered = true;
    const session = this.#context.state.sessions.get(sessionHi, sessionLo);
    if (question.wasLocal === true && session?.isLocal === false) session.owner = link;
    // The session's closeSession is pending and may never be committed.
    if (session?.closing === true) this.#closingSessions.add(sessionHi, sessionLo, link);
    else
      link.sendRevalidation({
        ...question,
        result: session?.isLocal === false ? 'lives' : 'expired',
      });
  }

  /** Answers the learners that asked about a session whose closeSession is committed now. */
  onSessionEnded(sessionHi: number, sessionLo: number): void {
    if (this.#closingSessions.count === 0) return;
    for (const link of this.#closingSessions.takeAll(sessionHi, sessionLo)) {
      link.sendRevalidation({ sessionHi, sessionLo, result: 'expired' });
    }
  }

  /** Starts to track a session that a learner's client creates. */
  #trackSession(link: LearnerHandler, reader: JuteReader): void {
    if (reader.remaining < 4) return;
    const timeoutMs = this.#grantedTimeoutMs(reader.readInt());
    reader.position -= 4;
    const { sessions } = this.#context.state;
    const { sessionHi, sessionLo } = this.#request;
    const session = sessions.track(sessionHi, sessionLo, timeoutMs);
    session.owner = link;
    session.heardMs = this.#context.clock.monotonicMs();
    sessions.expiry.touch(session, session.heardMs, timeoutMs);
  }

  /**
   * Returns the timeout that a learner has granted, whatever bounds this member has for its own
   * clients. The result is longer only if the learner's reports are too rare for it.
   */
  #grantedTimeoutMs(timeoutMs: number): number {
    return Math.max(timeoutMs, this.#context.timeouts.reportedSessionMs);
  }
}

/** A revalidation: whether the session still lives. */
interface SessionQuestion {
  readonly sessionHi: number;
  readonly sessionLo: number;
  /**
   * Whether the session was local or unknown at the time of the question. If it is global by the
   * time of the answer, the learner becomes its owner only then.
   */
  readonly wasLocal?: boolean;
  /** Whether the answer has left. A later confirmation would be taken for the next question's. */
  isAnswered: boolean;
}

/**
 * A pending answer: to one revalidation, or to a number of syncs. Syncs are only counted, so that
 * clients cannot fill memory with them.
 */
interface WaitingAnswer {
  readonly link: LearnerHandler;
  /** The zxid that has to be committed; 0 for none. */
  readonly zxid: number;
  /** The round that has to be confirmed; 0 for none. */
  readonly round: number;
  count: number;
  /** Null for syncs. */
  readonly question: SessionQuestion | null;
}

const noBytes = new Uint8Array(0);
