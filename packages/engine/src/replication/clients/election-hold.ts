/**
 * Keeps the connections of a member through an election, so that its clients see only a pause.
 *
 * During a hold, the member runs no new request and sends nothing, but still applies
 * transactions: the proposals that the new leader has too, then the rest of its history. Their
 * events, the replies to pending writes among them (`HeldRoute`), and the reads that waited for
 * these collect in the outboxes. When the member serves again, it sends them, and submits the other
 * writes again.
 *
 * Handshakes wait as long, because a refused client finds no leader elsewhere either, and sleeps.
 * A handshake has had no effect, so it goes on whatever happens to the history. Its connection is
 * read meanwhile: a client that has left must not take its session from its next member. After the
 * end of the lease they wait for a round, as at a member that serves (`SessionLease`): the election
 * that follows a silent leader can end just after the shortest lease.
 *
 * A hold is safe because of six rules:
 *
 * 1. **Nothing uncommitted is seen.** The outboxes are sent only if the member serves with a
 *    history that extends everything it has applied. A SNAP or a reload closes all connections.
 *    A TRUNC needs no reload if it cuts only proposals that were not applied.
 * 2. **Each write takes effect once.** The member has to serve in a later epoch. The history of the
 *    old one is final then, and a write that is not in it can never be committed.
 * 3. **No write of an abandoned connection comes late.** A client may have moved to another member
 *    without this one noticing. So a leader logs each move before the client's requests run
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
import type { HoldEndReason, ReplicaEvents } from '../../database/replica-events.ts';
import type { ClientIntake } from '../../requests/client-intake.ts';
import type { HandshakeHolder } from '../../requests/session-opening.ts';
import { HeldRoute } from '../../requests/writes/held-route.ts';
import type { TransactionApplier } from '../../transactions/transaction-applier.ts';
import type { MemberServices } from '../liveness/member-services.ts';
import type { SessionLease } from './session-lease.ts';

export interface HoldContext extends MemberServices {
  readonly applier: TransactionApplier;
  readonly counters: { connectionsKept: number; connectionsNotKept: Record<HoldEndReason, number> };
  readonly events: ReplicaEvents['ensemble'];
}

type Service = { readonly lease: SessionLease; readonly areMovesLogged: boolean };

/** A running hold. */
interface Hold {
  readonly route: HeldRoute;
  readonly held: Set<ClientConnection>;
  readonly closed: Partial<Record<HoldEndReason, number>>;
  /** The configuration at its start. */
  readonly configVersion: number;
}

export class ElectionHold implements HandshakeHolder, TimerListener {
  readonly #context: HoldContext;
  readonly #intake: ClientIntake;
  readonly #service: Service;
  readonly #handshakes = new Set<ClientConnection>();
  #hold: Hold | null = null;
  /** The start of the last hold. Handshakes can wait longer than it lasts. */
  #sinceMs = 0;
  /** The epoch in which the member has served last. */
  #servedEpoch = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  #timer = 0;

  constructor(context: HoldContext, intake: ClientIntake, service: Service) {
    this.#context = context;
    this.#intake = intake;
    this.#service = service;
  }

  /** Applies transactions during a hold; null at other times. */
  get route(): HeldRoute | null {
    return this.#hold?.route ?? null;
  }

  /** Stops serving. Holds the connections for which that is safe, and closes the others. */
  begin(): void {
    const [{ applier, clock, view, ensemble }, intake] = [this.#context, this.#intake];
    this.#service.lease.end();
    assert(intake.isHolding === (this.#hold !== null), 'connections are held exactly in a hold');
    if (this.#hold !== null) return;
    if (ensemble.electionHoldMs === 0 || !intake.isServing) return intake.stopServing();
    intake.replies.flush();
    this.#sinceMs = clock.monotonicMs();
    const route = new HeldRoute(applier, intake);
    const configVersion = view.current.config.version;
    const hold: Hold = { route, held: new Set(), closed: {}, configVersion };
    intake.opening.holder = this;
    for (const connection of intake.connections.all()) {
      intake.opening.suspend(connection);
      if (connection.phase === ConnectionPhase.handshake) continue;
      const reason = this.#obstacleOf(connection);
      if (reason === null) hold.held.add(connection);
      else this.#count(hold, reason);
    }
    assert(this.#service.areMovesLogged || hold.held.size === 0, 'moves are logged (rule 3)');
    this.#hold = hold;
    intake.hold(hold.held, route);
    this.#close('timeout');
  }

  take(connection: ClientConnection, sizeBytes: number): boolean {
    const { heldHandshakesMax, heldHandshakeBytesMax } = this.#context.limits;
    const hasRoom = this.#handshakes.size < heldHandshakesMax && sizeBytes <= heldHandshakeBytesMax;
    assert(this.#intake.opening.holder === this, 'handshakes wait only in a hold');
    if (!hasRoom || !this.#keepHandshake(connection)) return false;
    this.#handshakes.add(connection);
    return true;
  }

  forget(connection: ClientConnection): void {
    this.#handshakes.delete(connection);
  }

  /**
   * Continues with the held connections and handshakes. The member has its new write route.
   *
   * @param isBehindFollower whether it observes through a follower. That one has to refuse the
   *   writes of moved sessions in the leader's place, which ZooKeeper does not do.
   */
  onServing(epoch: number, hasLease: boolean, isBehindFollower: boolean): void {
    const [{ view }, { lease }, intake] = [this.#context, this.#service, this.#intake];
    // The timer is late if this process has paused.
    this.#close('timeout');
    lease.begin(hasLease);
    if (epoch !== this.#servedEpoch + 1) this.#close('epoch');
    this.#servedEpoch = epoch;
    if (isBehindFollower && !this.#service.areMovesLogged) this.#close('leader');
    if (view.current.config.version !== this.#hold?.configVersion) this.#close('configuration');
    if (!intake.isServing && this.#hold !== null) this.abandon('notServing');
    if (this.#hold !== null) this.#end(this.#hold);
    this.#resumeHandshakes();
    assert(!intake.isHolding, 'a member that serves holds no connection');
  }

  /**
   * Closes all held connections. Handshakes have seen nothing, and stay if the member may serve.
   */
  abandon(reason: HoldEndReason): void {
    if (reason === 'notServing') this.#resumeHandshakes();
    this.#close(reason);
  }

  onTimer(): void {
    assert(this.#intake.opening.holder === this, 'the timer ends with the hold');
    this.#dueMs = Number.POSITIVE_INFINITY;
    for (const connection of this.#handshakes) {
      if (!this.#keepHandshake(connection)) this.#intake.opening.refuseWithoutLeader(connection);
    }
    this.#close('timeout');
    this.#context.endTurn();
  }

  #obstacleOf(connection: ClientConnection): HoldEndReason | null {
    const { session } = connection;
    if (session === null || connection.phase !== ConnectionPhase.open || connection.awaitsSasl) {
      return 'connecting';
    }
    if (!this.#service.areMovesLogged) return 'leader';
    return session.hasMoved || session.closing || connection.isExpiring ? 'session' : null;
  }

  #keepHandshake(connection: ClientConnection): boolean {
    return this.#keep(connection, connection.openedMs + this.#context.timeouts.roundMs);
  }

  /**
   * Returns whether a connection may wait longer, and sets the timer for it (rule 6).
   *
   * @param atLeastUntilMs replaces an earlier end of the lease
   */
  #keep(connection: ClientConnection, atLeastUntilMs = Number.NEGATIVE_INFINITY): boolean {
    const [{ clock, ensemble }, { lease }] = [this.#context, this.#service];
    const leasedMs = Math.max(lease.serveUntilMs(connection), atLeastUntilMs);
    const untilMs = Math.min(this.#sinceMs + ensemble.electionHoldMs, leasedMs);
    const leftMs = Math.ceil(untilMs - clock.monotonicMs());
    if (leftMs > 0 && untilMs < this.#dueMs) {
      clock.cancelTimer(this.#timer);
      this.#dueMs = untilMs;
      this.#timer = clock.startTimer(leftMs, this, 0);
    }
    return leftMs > 0;
  }

  /** Closes all held connections; for `timeout`, those whose time is over. */
  #close(reason: HoldEndReason): void {
    const [intake, hold] = [this.#intake, this.#hold];
    if (hold === null) return;
    assert(intake.isHolding, 'a held connection closes without its replies (rule 1)');
    for (const connection of hold.held) {
      if (reason === 'timeout' && this.#keep(connection)) continue;
      hold.held.delete(connection);
      this.#count(hold, connection.phase === ConnectionPhase.closed ? 'session' : reason);
      intake.close(connection);
    }
    if (hold.held.size === 0) this.#end(hold);
  }

  /** Lets all handshakes go on, to be refused unless the member serves. */
  #resumeHandshakes(): void {
    const [intake, handshakes] = [this.#intake, [...this.#handshakes]];
    this.#context.clock.cancelTimer(this.#timer);
    this.#dueMs = Number.POSITIVE_INFINITY;
    intake.opening.holder = null;
    this.#handshakes.clear();
    for (const connection of handshakes) intake.opening.resume(connection);
  }

  #end(hold: Hold): void {
    const [{ clock, counters, events }, intake] = [this.#context, this.#intake];
    assert(hold === this.#hold, 'a hold ends once');
    assert(intake.isServing || hold.held.size === 0, 'only a member that serves sends (rule 1)');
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
    events?.onHoldEnded?.({ kept, closed, durationMs: clock.monotonicMs() - this.#sinceMs });
  }

  #count({ closed }: Hold, reason: HoldEndReason): void {
    closed[reason] = (closed[reason] ?? 0) + 1;
    this.#context.counters.connectionsNotKept[reason]++;
  }
}
