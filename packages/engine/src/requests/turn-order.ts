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
 * - A handshake and a ping never wait, because a client gives up without their answer.
 * - A long request (`expectedBytes`) waits behind other long ones, with a budget of their own. So a
 *   crowd that reads a large znode does not delay the short requests. Long requests also wait for
 *   room for their replies (`UnsentReplies`).
 * - The requests of a client that floods the server wait for their quota (`FairService`).
 */
import { OpCode } from '@meerkat/protocol';
import { isBareRequest } from '../connections/backlog.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { DispatchHost } from './dispatch-host.ts';
import type { RequestFlow } from './request-flow.ts';
import type { WaitingRequests } from './waiting-requests.ts';

/** Services of `ClientIntake` that `TurnOrder` uses. */
export interface TurnHost extends DispatchHost {
  /** See `ReplyHost`. */
  checkLease(connection: ClientConnection): boolean;
}

export class TurnOrder {
  readonly #host: TurnHost;
  readonly #flow: RequestFlow;
  readonly #waiting: WaitingRequests;

  constructor(host: TurnHost, flow: RequestFlow, waiting: WaitingRequests) {
    this.#host = host;
    this.#flow = flow;
    this.#waiting = waiting;
  }

  /** Whether a request waits only for the next turn. */
  get isBusy(): boolean {
    const { queues, unsent } = this.#host;
    if (queues.ready.size > 0) return true;
    if (queues.long.size === 0 || unsent.isFull) return false;
    for (const connection of queues.long) if (unsent.hasRoomFor(connection)) return true;
    return false;
  }

  /** Handles bytes of a client, which are valid during the call. */
  receive(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    const { clock, turn, queues } = this.#host;
    clock.refresh();
    turn.check(clock.nowMs);
    const isBehind = hasBacklog(connection);
    let at = start;
    if (!isBehind && !this.#isHeld(connection)) {
      const hasTurn = !turn.isSpent && queues.ready.size === 0;
      if (hasTurn || isUrgent(connection, bytes, start, end))
        at = this.#flow.run(connection, bytes, start, end);
    }
    if (at === end) return;
    this.#flow.keep(connection, bytes, at, end);
    if (isBehind) this.#answerPing(connection);
    else this.#enqueue(connection);
  }

  /** Runs waiting requests for one budget, and long ones for another. */
  runWaiting(): void {
    const { clock, turn, queues, unsent, fairService, isHolding } = this.#host;
    clock.refresh();
    if (fairService.overQuotaCount > 0) fairService.releaseDue();
    if (isHolding) return;
    this.#unblock();
    turn.renew();
    for (const connection of queues.ready) {
      queues.ready.delete(connection);
      this.#serve(connection);
      if (turn.isSpent) break;
    }
    turn.renew();
    for (const connection of queues.long) {
      if (turn.isSpent || unsent.isFull) break;
      if (!unsent.hasRoomFor(connection)) continue;
      queues.long.delete(connection);
      this.#serveLong(connection);
    }
  }

  /** Renews the budget, and finds the connections that can continue. */
  endTurn(): void {
    const { turn, queues, isHolding } = this.#host;
    turn.renew();
    queues.longUnits = 0;
    if (!isHolding) this.#unblock();
  }

  /**
   * Runs the backlog of a client that has closed its connection, if that ends its session. Not all
   * clients wait for the answer, and their ephemeral znodes would stay for another timeout.
   */
  onLeaving(connection: ClientConnection): void {
    const { backlog, frames } = connection;
    if (backlog === null || !frames.isBetweenFrames || !backlog.has(OpCode.closeSession)) return;
    this.#host.clock.refresh();
    while (backlog.length > 0 && !this.#isHeld(connection)) {
      this.#flow.runBacklog(connection, backlog);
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
    // The slices of an answer go to the network without an outbox.
    if (!this.#host.checkLease(connection)) return;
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
    const { ready, blocked } = this.#host.queues;
    (this.#isBlocked(connection) ? blocked : ready).add(connection);
  }

  #unblock(): void {
    const { ready, blocked } = this.#host.queues;
    if (blocked.size === 0) return;
    for (const connection of blocked) {
      if (connection.isOverQuota) this.#answerPing(connection);
      if (this.#isBlocked(connection)) continue;
      blocked.delete(connection);
      ready.add(connection);
    }
  }

  #answerPing(connection: ClientConnection): void {
    if (!this.#host.isHolding) this.#flow.answerPing(connection);
  }

  #mayResume(connection: ClientConnection): boolean {
    return connection.isStalled && !this.#host.queues.long.has(connection);
  }

  /** Whether a connection waits for its quota or for a leader. */
  #isHeld(connection: ClientConnection): boolean {
    if (connection.isOverQuota) return true;
    const isOpen = connection.phase === ConnectionPhase.open;
    return isOpen ? this.#host.isHolding : connection.isHandshakeHeld;
  }

  /** Whether it waits for these, or for its client to read. */
  #isBlocked(connection: ClientConnection): boolean {
    if (this.#isHeld(connection)) return true;
    const { unsent } = this.#host;
    if (connection.unsentBytes === 0) return false;
    return unsent.isSlow(connection) || !unsent.hasRoomFor(connection);
  }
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
  return frames.isBetweenFrames && isBareRequest(OpCode.ping, bytes, start, end);
}
