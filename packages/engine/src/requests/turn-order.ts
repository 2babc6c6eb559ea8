/**
 * Decides when the requests of clients run. **A turn has an order and a budget:** timers and the
 * packets of members come first, then new connections, then requests until the budget is spent.
 * The others wait for the next turn, in the order of their arrival.
 *
 * The event loop reports sockets in any order, and goes on while they are ready. So a request runs
 * when it is read only if budget is left and no other waits. Otherwise it is copied, which is quick
 * and lets its client go quiet. The loop then comes to its timers and new connections, and calls
 * `runWaiting` last.
 *
 * Three kinds of requests are set apart:
 *
 * - A handshake and a ping wait for no other connection, because a client gives up without their
 *   answer. A ping behind requests of its own connection overtakes them after a while (`Backlog`).
 * - A long request (`expectedBytes`) waits behind other long ones, with a budget of their own. So a
 *   crowd that reads a large znode does not delay the short requests. Long requests also wait for
 *   room for their replies (`UnsentReplies`).
 * - The requests of a client that floods the server wait for their quota (`FairService`).
 *
 * While the `AdmissionQueue` is behind, requests get only a `RequestRation`. The first
 * short ones of a connection need none: they sign in and set watches, which is part of the
 * admission. Nor does a client that is about to leave for lack of an answer. The C client does not
 * ping while it waits, and Java's does not while it sends.
 */
import { isPing } from '../connections/backlog.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { forbidsAll, outlastsTurn, reasonToWait } from '../connections/reason-to-wait.ts';
import type { DispatchHost } from './dispatch-host.ts';
import type { RequestFlow } from './request-flow.ts';
import type { WaitingRequests } from './waiting-requests.ts';

export class TurnOrder {
  readonly #host: DispatchHost;
  readonly #flow: RequestFlow;
  readonly #waiting: WaitingRequests;
  /** Monotonic time of the next search for clients that are about to leave, ms. */
  #searchMs = Number.NEGATIVE_INFINITY;

  constructor(host: DispatchHost, flow: RequestFlow, waiting: WaitingRequests) {
    this.#host = host;
    this.#flow = flow;
    this.#waiting = waiting;
  }

  /** Handles bytes of a client, which are valid during the call. */
  receive(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    const { clock, turn } = this.#host;
    clock.refresh();
    turn.check(clock.nowMs);
    const isBehind = hasBacklog(connection);
    let at = start;
    const reason = reasonToWait(connection, this.#host);
    if (!isBehind && !forbidsAll(reason)) {
      if ((reason === null && this.#isNext(connection)) || isUrgent(connection, bytes, start, end))
        at = this.#flow.run(connection, bytes, start, end);
    }
    if (at === end) return;
    this.#flow.keep(connection, bytes, at, end);
    this.#answerPing(connection);
    if (!isBehind) this.#enqueue(connection);
  }

  /** Runs waiting requests for one budget, and long ones for another. */
  runWaiting(): void {
    const { clock, turn, queues, fairService, isHolding } = this.#host;
    clock.refresh();
    if (fairService.overQuotaCount > 0) fairService.releaseDue();
    if (isHolding) return;
    this.#unblock();
    turn.renew();
    if (queues.exempt.size > 0) this.#serveExempt();
    for (const connection of queues.ready) {
      if (queues.readyRation.isSpent) break;
      queues.ready.delete(connection);
      const { units } = turn;
      this.#serve(connection);
      queues.readyRation.spend(turn.units - units);
      if (turn.isSpent) break;
    }
    turn.renew();
    while (!turn.isSpent) {
      const connection = queues.takeLong();
      if (connection === undefined) break;
      const { units } = turn;
      this.#serveLong(connection);
      queues.longRation.spend(turn.units - units);
    }
  }

  /**
   * Renews the budget, and finds the connections that can continue.
   *
   * @param grantedUnits see `Network.takeRequestUnits`
   */
  endTurn(grantedUnits: number): void {
    const { turn, queues, unsent, isHolding } = this.#host;
    turn.renew();
    unsent.checkNetwork();
    queues.longUnits = 0;
    queues.readyRation.grant(grantedUnits);
    queues.longRation.grant(grantedUnits);
    if (queues.readyRation.isLimited) this.#findSilenced();
    if (!isHolding) this.#unblock();
  }

  /**
   * Runs the waiting writes of a client that has closed its connection. Not all clients wait for
   * answers, and without its closeSession, ephemeral znodes would stay for another timeout.
   */
  onLeaving(connection: ClientConnection): void {
    const { backlog, phase, isOutboxHeld } = connection;
    if (phase !== ConnectionPhase.open || isOutboxHeld || this.#isHeld(connection)) return;
    connection.hasLeft = true;
    this.#host.clock.refresh();
    if (connection.isStalled) this.#waiting.resume(connection);
    while (backlog !== null && backlog.length > 0 && !this.#isHeld(connection)) {
      if (connection.phase === ConnectionPhase.closed) return;
      this.#flow.runBacklog(connection, backlog);
    }
  }

  /** Whether a connection that may run would overtake no other. */
  #isNext(connection: ClientConnection): boolean {
    const { queues } = this.#host;
    return queues.readyRation.isLimited ? isNew(connection) : queues.ready.size === 0;
  }

  #serveExempt(): void {
    const { turn, queues } = this.#host;
    for (const connection of queues.exempt) {
      if (queues.lacksRoom(connection)) continue;
      const isLong = queues.hasLong(connection);
      queues.exempt.delete(connection);
      queues.removeLong(connection);
      if (isLong) this.#serveLong(connection);
      else if (queues.ready.delete(connection)) this.#serve(connection);
      if (turn.isSpent) break;
    }
  }

  #findSilenced(): void {
    const { queues, clock } = this.#host;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#searchMs) return;
    this.#searchMs = nowMs + searchMs;
    for (const connection of queues.rationed()) {
      const { stats, openedMs, sessionTimeoutMs } = connection;
      const silentMs = nowMs - Math.max(stats.lastResponseMs, openedMs);
      if (silentMs >= sessionTimeoutMs * silentShare) queues.exempt.add(connection);
    }
  }

  #serve(connection: ClientConnection): void {
    if (this.#isBlocked(connection)) return this.#enqueue(connection);
    this.#begin();
    const { backlog } = connection;
    if (this.#mayResume(connection)) this.#waiting.resume(connection);
    if (backlog !== null && backlog.length > 0 && connection.phase !== ConnectionPhase.closed) {
      this.#flow.runBacklog(connection, backlog);
      if (backlog.length > 0) this.#answerPing(connection);
      if (backlog.length > 0) this.#enqueue(connection);
    }
    this.#end(connection);
  }

  #serveLong(connection: ClientConnection): void {
    const { queues, unsent } = this.#host;
    if (this.#isBlocked(connection)) return this.#enqueue(connection);
    this.#begin();
    queues.isServingLong = true;
    this.#waiting.resume(connection);
    queues.isServingLong = false;
    if (connection.isOutboxHeld) unsent.onSent(connection);
    this.#end(connection);
  }

  #begin(): void {
    const { clock, turn } = this.#host;
    clock.refresh();
    turn.check(clock.nowMs);
  }

  /** Sends the replies at once, so that the budget includes the time for that. */
  #end(connection: ClientConnection): void {
    const { replies, turn, clock } = this.#host;
    replies.sendNow(connection);
    turn.spend(1);
    turn.check(clock.monotonicMs());
  }

  #enqueue(connection: ClientConnection): void {
    if (connection.phase === ConnectionPhase.closed) return;
    const { ready, blocked, exempt, readyRation } = this.#host.queues;
    (this.#isBlocked(connection) ? blocked : ready).add(connection);
    if (readyRation.isLimited && isNew(connection) && !connection.isStalled) exempt.add(connection);
  }

  #unblock(): void {
    const { ready, blocked } = this.#host.queues;
    if (blocked.size === 0) return;
    for (const connection of blocked) {
      this.#answerPing(connection);
      if (this.#isBlocked(connection)) continue;
      blocked.delete(connection);
      ready.add(connection);
    }
  }

  #answerPing(connection: ClientConnection): void {
    if (!this.#host.isHolding) this.#flow.answerPing(connection);
  }

  #mayResume(connection: ClientConnection): boolean {
    return connection.isStalled && !this.#host.queues.hasLong(connection);
  }

  #isHeld(connection: ClientConnection): boolean {
    return forbidsAll(reasonToWait(connection, this.#host));
  }

  #isBlocked(connection: ClientConnection): boolean {
    return outlastsTurn(reasonToWait(connection, this.#host));
  }
}

/** The frames with which a client returns: handshake, sign-in, watches, and a few requests. */
const firstFrames = 8;
/** The part of its timeout that a client waits for a ration. It leaves at two thirds. */
const silentShare = 0.5;
/** The interval of the search for such clients: well within the rest of a timeout of 4 s. */
const searchMs = 200;

function isNew({ stats }: ClientConnection): boolean {
  return stats.received < firstFrames;
}

function hasBacklog({ backlog }: ClientConnection): boolean {
  return backlog !== null && backlog.length > 0;
}

/** Whether the bytes begin with a handshake, or are a ping. */
function isUrgent(
  { phase, frames }: ClientConnection,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  if (phase === ConnectionPhase.handshake) return true;
  return frames.isBetweenFrames && isPing(bytes, start, end);
}
