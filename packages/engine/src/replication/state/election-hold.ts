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
 *    synchronisation confirms all held sessions.
 * 5. **No event is missed.** Only the znode of the configuration changes without a transaction, so
 *    another configuration closes all connections.
 * 6. **No session expires for it.** A leader may run without this member, so a hold ends with
 *    the lease (`SessionLease.serveUntilMs`).
 */

import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from '../../connections/client-connection.ts';
import type { HoldEndReason, HoldReport } from '../../database/replica-events.ts';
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
  /** The epoch in which the member has served last. */
  #servedEpoch = 0;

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
    isBehindFollower: boolean,
  ): void {
    const { intake, view, lease } = this.#context;
    // The timer is late if this process has paused.
    this.#closeOverdueConnections();
    lease.begin(hasLease);
    if (epoch !== this.#servedEpoch + 1) this.#closeAll('epoch');
    this.#servedEpoch = epoch;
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

  /** Returns for how much longer a client with this session timeout may be held, ms. */
  #leftMs(sessionTimeoutMs: number): number {
    const { clock, lease } = this.#context;
    const untilMs = Math.min(this.#sinceMs + this.limitMs, lease.serveUntilMs(sessionTimeoutMs));
    return untilMs - clock.monotonicMs();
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
