/**
 * Keeps the connections of a member through an election, so that its clients see only a pause.
 *
 * While it holds them, the member runs no new request and sends nothing. It still applies
 * transactions: its own uncommitted proposals, then the DIFF of the new leader. Their events, the
 * replies to pending writes among them (`HeldRoute`), and the reads that waited for these collect
 * in the outboxes. When the member serves again, it sends them, and submits the other writes again.
 * Handshakes wait too (`handshake-hold.ts`).
 *
 * This is safe because of six rules:
 *
 * 1. **Nothing uncommitted is seen.** The outboxes are sent only if the member serves with a
 *    history that extends everything it has applied. A TRUNC, a SNAP or a reload closes all
 *    connections.
 * 2. **Each write takes effect once.** The member has to serve in a later epoch. The history of the
 *    old one is final then, and a write that is not in it can never be committed.
 * 3. **No write of an abandoned connection comes late.** A client may have moved to another member
 *    without this one noticing. So a leader logs each move before the client gets its answer
 *    (`LeaderBroadcast.logMove`), and a move in the history closes the held connection. A move that
 *    is later than the synchronisation makes the leader refuse the write as usual. Therefore the
 *    lost leader must be one that logs moves, and no unknown leader may come between it and the new
 *    one: the epoch has to be the next.
 * 4. **No session is told a lie.** The end of a session is in the history too, so the
 *    synchronisation confirms all held sessions. A client takes each reply as a sign of life of its
 *    session, and gives up after two thirds of the timeout, so a hold lasts at most one third.
 * 5. **No event is missed.** Only the znode of the configuration changes without a transaction, so
 *    another configuration closes all connections.
 * 6. **No session expires for it.** A leader may run without this member, and count down its
 *    sessions since it has last heard of them. A client was silent for up to a third of the timeout
 *    by then, and needs a third to move. So the third of a hold counts from the last report that a
 *    leader with a quorum has received, however late the role ends. The lease tells that exactly,
 *    and the last PING does unless it was delayed. Only when a quorum is looking
 *    for a leader does it count from then: the lost leader can commit no expiry, and the next one
 *    gives each session its whole timeout.
 */

import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from '../../connections/client-connection.ts';
import type { HoldEndReason, HoldReport } from '../../database/replica-events.ts';
import { PeerState } from '../../election/index.ts';
import { HeldRoute } from '../../requests/writes/held-route.ts';
import type { TransactionApplier } from '../../transactions/transaction-applier.ts';
import type { MemberServices } from '../liveness/member-services.ts';
import type { SessionLease } from '../liveness/session-lease.ts';
import { HandshakeHold } from './handshake-hold.ts';
import type { MemberCounters } from './member-counters.ts';

interface HoldContext extends MemberServices {
  readonly applier: TransactionApplier;
  readonly lease: SessionLease;
  readonly counters: MemberCounters;
  reportHold(report: HoldReport): void;
}

/** A running hold. */
interface Hold {
  readonly route: HeldRoute;
  /** The held connections. The last one has the earliest deadline. */
  readonly held: ClientConnection[];
  readonly closed: Partial<Record<HoldEndReason, number>>;
  /** The configuration at its start. */
  readonly configVersion: number;
  timer: number;
}

export class ElectionHold implements TimerListener {
  /** Whether the leader of the present role logs the moves of sessions. */
  areMovesLogged = false;
  readonly #context: HoldContext;
  readonly #handshakes: HandshakeHold;
  #hold: Hold | null = null;
  /** The start of the last hold. Handshakes can wait longer than it lasts. */
  #sinceMs = 0;
  /**
   * The earliest start of the timeouts of this member's sessions (rule 6), and the last vote by
   * then.
   */
  #heard = { ms: 0, voteCount: 0 };
  /** The epoch in which the member has served last, and its leader. */
  #served: { readonly epoch: number; readonly leaderId: number | null } = {
    epoch: 0,
    leaderId: null,
  };

  constructor(context: HoldContext) {
    this.#context = context;
    this.#handshakes = new HandshakeHold(context, (timeoutMs) => this.#leftMs(timeoutMs));
  }

  /** The longest hold, ms. With 0, members behave like ZooKeeper's. */
  get limitMs(): number {
    return this.#context.ensemble.electionHoldMs ?? 0;
  }

  /** Applies transactions during a hold; null at other times. */
  get route(): HeldRoute | null {
    return this.#hold?.route ?? null;
  }

  /** Time since a leader with a quorum has last heard of this member's sessions, ms. */
  get unheardMs(): number {
    return this.#context.clock.monotonicMs() - this.#heard.ms;
  }

  /** Records that a leader with a quorum has heard of this member's sessions up to `ms`. */
  onHeard(ms: number): void {
    this.#heard = { ms, voteCount: this.#context.voters.voteCount };
  }

  /** Closes the connections and handshakes whose time is over. A vote can change that time. */
  closeOverdue(): void {
    this.#closeOverdueConnections();
    this.#handshakes.refuseOverdue();
  }

  /** Stops serving. Holds the connections for which that is safe, and closes the others. */
  begin(): void {
    const { intake, applier, clock, view, lease } = this.#context;
    lease.end();
    assert(intake.isHolding === (this.#hold !== null), 'connections are held exactly in a hold');
    if (this.#hold !== null) return;
    if (this.limitMs === 0 || !intake.isServing) return intake.stopServing();
    intake.replies.flush();
    this.#sinceMs = clock.monotonicMs();
    const route = new HeldRoute(applier, intake);
    const configVersion = view.current.config.version;
    const hold: Hold = { route, held: [], closed: {}, configVersion, timer: 0 };
    intake.opening.holder = this.#handshakes;
    for (const connection of intake.connections.all()) {
      intake.opening.suspend(connection);
      if (connection.phase === ConnectionPhase.handshake) continue;
      const reason = this.#obstacleOf(connection);
      if (reason === null) hold.held.push(connection);
      else this.#count(hold, reason);
    }
    hold.held.sort((a, b) => b.sessionTimeoutMs - a.sessionTimeoutMs);
    assert(this.areMovesLogged || hold.held.length === 0, 'a hold needs logged moves (rule 3)');
    this.#hold = hold;
    intake.hold(new Set(hold.held), route);
    this.#closeOverdueConnections();
  }

  /**
   * Continues with the held connections and handshakes. The member has its new write route.
   *
   * @param isBehindFollower whether it observes through a follower. That one has to refuse the
   *   writes of moved sessions in the leader's place, which ZooKeeper does not do.
   */
  onServing(
    { epoch, hasLease }: { readonly epoch: number; readonly hasLease: boolean },
    leaderId: number | null,
    isBehindFollower: boolean,
  ): void {
    const { intake, view, clock, lease } = this.#context;
    // The timer is late if this process has paused.
    this.#closeOverdueConnections();
    lease.begin(hasLease ? this.#countFromMs : Number.POSITIVE_INFINITY);
    this.onHeard(clock.monotonicMs());
    const isNext = epoch === this.#served.epoch + 1;
    this.#served = { epoch, leaderId };
    if (!isNext) this.#closeAll('epoch');
    if (isBehindFollower && !this.areMovesLogged) this.#closeAll('leader');
    if (view.current.config.version !== this.#hold?.configVersion) this.#closeAll('configuration');
    if (!intake.isServing && this.#hold !== null) this.abandon('notServing');
    if (this.#hold !== null) this.#end(this.#hold);
    this.#handshakes.end();
    assert(!intake.isHolding, 'a member that serves holds no connection');
  }

  /**
   * Closes all held connections. Handshakes have seen nothing, and stay if the member may serve.
   */
  abandon(reason: HoldEndReason): void {
    if (reason === 'notServing') this.#handshakes.end();
    this.#closeAll(reason);
  }

  onTimer(): void {
    assert(this.#hold !== null, 'the timer runs only during a hold');
    this.#closeOverdueConnections();
    this.#context.endTurn();
  }

  #obstacleOf(connection: ClientConnection): HoldEndReason | null {
    const { session } = connection;
    if (session === null || connection.phase !== ConnectionPhase.open || connection.awaitsSasl) {
      return 'connecting';
    }
    if (!this.areMovesLogged) return 'leader';
    return session.hasMoved || session.closing || connection.isExpiring ? 'session' : null;
  }

  /**
   * The time from which the third of a session counts (rule 6). A voter that has looked for a
   * leader has left the lost one, unless it is back with it.
   */
  get #countFromMs(): number {
    const { view, ensemble, voters, lease } = this.#context;
    const leftMs = new Map([[ensemble.myId, this.#sinceMs]]);
    for (const [sid, { vote, lookingVote }] of voters.all) {
      const isBack = vote?.state !== PeerState.looking && vote?.leader === this.#served.leaderId;
      const hasLeft = lookingVote !== null && lookingVote.number > this.#heard.voteCount;
      if (hasLeft && !isBack) leftMs.set(sid, lookingVote.heardMs);
    }
    const heardMs = Math.min(this.#heard.ms, lease.startMs);
    if (!view.isQuorum(leftMs.keys())) return heardMs;
    return Math.max(heardMs, Math.min(...leftMs.values()));
  }

  /** Returns for how much longer a client with this session timeout may be held, ms. */
  #leftMs(sessionTimeoutMs: number): number {
    const { clock } = this.#context;
    const elapsedMs = clock.monotonicMs() - this.#sinceMs;
    const usedMs = Math.max(elapsedMs, clock.monotonicMs() - this.#countFromMs);
    return Math.min(this.limitMs - elapsedMs, Math.floor(sessionTimeoutMs / 3) - usedMs);
  }

  #closeOverdueConnections(): void {
    const [{ clock }, hold] = [this.#context, this.#hold];
    if (hold === null) return;
    clock.cancelTimer(hold.timer);
    for (let last = hold.held.at(-1); last !== undefined; last = hold.held.at(-1)) {
      const leftMs = this.#leftMs(last.sessionTimeoutMs);
      if (leftMs > 0) {
        hold.timer = clock.startTimer(Math.ceil(leftMs), this, 0);
        return;
      }
      this.#closeLast(hold, 'timeout');
    }
    this.#end(hold);
  }

  #closeAll(reason: HoldEndReason): void {
    const hold = this.#hold;
    if (hold === null) return;
    while (hold.held.length > 0) this.#closeLast(hold, reason);
    this.#end(hold);
  }

  #closeLast(hold: Hold, reason: HoldEndReason): void {
    const connection = hold.held.pop() as ClientConnection;
    assert(this.#context.intake.isHolding, 'a held connection closes without its replies (rule 1)');
    this.#count(hold, connection.phase === ConnectionPhase.closed ? 'session' : reason);
    this.#context.intake.close(connection);
  }

  #end(hold: Hold): void {
    const { intake, clock, counters } = this.#context;
    assert(hold === this.#hold, 'a hold ends once');
    assert(intake.isServing || hold.held.length === 0, 'only a member that serves sends (rule 1)');
    clock.cancelTimer(hold.timer);
    this.#hold = null;
    intake.endHold();
    let kept = 0;
    for (const { phase } of hold.held) {
      if (phase === ConnectionPhase.closed) this.#count(hold, 'session');
      else kept++;
    }
    const { closed } = hold;
    counters.connectionsKept += kept;
    if (kept + Object.keys(closed).length === 0) return;
    this.#context.reportHold({ kept, closed, durationMs: clock.monotonicMs() - this.#sinceMs });
  }

  #count({ closed }: Hold, reason: HoldEndReason): void {
    closed[reason] = (closed[reason] ?? 0) + 1;
    this.#context.counters.connectionsNotKept[reason]++;
  }
}
