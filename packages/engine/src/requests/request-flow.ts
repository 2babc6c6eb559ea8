import { assert, type FrameReceiver, OpCode } from '@meerkat/protocol';
import type { ConnectionId, Network } from '../base/ports.ts';
import { Backlog } from '../connections/backlog.ts';
import { Backpressure } from '../connections/backpressure.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { ClientRequest, frameLengthBytes } from '../connections/client-request.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import { UnfinishedFrames } from '../connections/unfinished-frames.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { badLengthText } from './bad-length.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { requestCost } from './operations.ts';
import type { RequestDispatcher } from './request-dispatcher.ts';
import { RequestThrottle } from './request-throttle.ts';
import type { SessionOpening } from './session-opening.ts';

/** Services of `ClientIntake` that `RequestFlow` uses. */
export interface FlowHost extends DispatchHost {
  readonly connections: ConnectionTable;
  /** Removes a connection that has ended. */
  onClosed(id: ConnectionId, by: 'member', reason: string): void;
}

/**
 * Cuts the bytes of clients into frames, and decides when they run. Pauses connections that ask for
 * too much or read too slowly, and resumes them.
 */
export class RequestFlow implements FrameReceiver {
  readonly #state: ReplicaState;
  readonly #network: Network;
  readonly #host: FlowHost;
  readonly #dispatcher: RequestDispatcher;
  readonly #opening: SessionOpening;
  readonly #backpressure: Backpressure;
  readonly #throttle: RequestThrottle;
  readonly #unfinished: UnfinishedFrames;
  /** Connections with a `backlog`. */
  readonly #backlogged = new Set<ClientConnection>();
  readonly #request = new ClientRequest();
  #current: ClientConnection | null = null;
  /** Whether the current bytes had a request or a ping. */
  #hasRequests = false;
  /** Whether the end of this turn has left requests to run, or transactions to write. */
  #needsTurn = false;
  /** Whether connections over their quota may continue at the end of this turn. */
  #hasReleased = false;

  constructor(
    state: ReplicaState,
    network: Network,
    host: FlowHost,
    dispatcher: RequestDispatcher,
    opening: SessionOpening,
  ) {
    this.#state = state;
    this.#network = network;
    this.#host = host;
    this.#dispatcher = dispatcher;
    this.#opening = opening;
    this.#backpressure = new Backpressure(network, state.limits, dispatcher);
    this.#unfinished = new UnfinishedFrames(state.limits);
    this.#throttle = new RequestThrottle(state.config.requestThrottle);
  }

  /** Whether work is left for another turn, which should follow at once. */
  get hasMoreWork(): boolean {
    const { waiting, reads } = this.#dispatcher;
    if (this.#host.fairService.overQuotaCount > 0) return true;
    return waiting.isTurnSpent || this.#needsTurn || reads.isPreparing;
  }

  /** Whether a connection waits until its client has read more. */
  get hasPausedClients(): boolean {
    return this.#dispatcher.waiting.stalled.size > 0 || this.#backpressure.hasPausedClients;
  }

  /** Handles bytes of a client, which are valid during the call. */
  receive(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    this.#host.clock.refresh();
    const { backlog } = connection;
    const mustWait = backlog !== null || connection.isOverQuota || this.#awaitsLeader(connection);
    const at = mustWait ? start : this.#decode(connection, bytes, start, end);
    if (at === end) return;
    connection.backlog ??= new Backlog(connection, this.#host.clock.nowMs, this.#state.limits);
    // Reading shows when the client leaves.
    if (this.#awaitsLeader(connection)) connection.backlog.mayGrow = true;
    else if (connection.phase === ConnectionPhase.open) this.#touchBeforeWait(connection);
    connection.backlog.append(bytes.subarray(at, end));
    this.#backlogged.add(connection);
    if (!connection.backlog.mayGrow) this.#backpressure.pause(connection);
  }

  /** Lets replays, and connections that have paid, continue in `endTurn`. */
  releaseOverQuota(): void {
    this.#dispatcher.waiting.replayUnits = 0;
    if (this.#host.fairService.overQuotaCount === 0) return;
    this.#host.clock.refresh();
    this.#host.fairService.releaseDue();
    this.#hasReleased = true;
  }

  /** Sends the replies of this turn, and resumes connections that have caught up. */
  endTurn(): void {
    const { waiting, reads } = this.#dispatcher;
    const { isHolding } = this.#host;
    if (this.#throttle.size > 0 && !isHolding) this.#runThrottled();
    if (!isHolding) this.#host.replies.flush();
    waiting.beginTurn();
    reads.keeper.beginTurn();
    this.#needsTurn = this.#hasReleased;
    this.#hasReleased = false;
    reads.isPreparing = false;
    if (isHolding) return;
    if (waiting.stalled.size > 0) this.#resumeStalled();
    if (this.#backlogged.size > 0) this.#resumeBacklogs();
    this.#backpressure.resume(this.#onUnread);
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#backpressure.forget(connection);
    this.#host.fairService.forget(connection);
    this.#unfinished.set(connection, 0);
    this.#backlogged.delete(connection);
    this.#dispatcher.reads.keeper.forget(connection);
  }

  onFrame(bytes: Uint8Array, start: number, end: number, mayKeep = false): boolean {
    const connection = this.#connection();
    const { nowMs } = this.#host.clock;
    connection.stats.received++;
    this.#host.counters.received++;
    this.#host.counters.receivedBytes += end - start + frameLengthBytes;
    connection.transferredBytes += end - start + frameLengthBytes;
    if (connection.phase === ConnectionPhase.handshake) {
      this.#opening.begin(connection, bytes, start, end);
      this.#host.fairService.chargeRules(connection, 1, end - start);
    } else {
      const request = this.#request.reset(bytes, start, end, nowMs);
      if (connection.speaksKeeper)
        this.#dispatcher.reads.keeper.shorten(connection, request, mayKeep);
      if (connection.phase !== ConnectionPhase.closed) this.#onRequest(connection, request);
    }
    const { phase, isOverQuota } = connection;
    return phase !== ConnectionPhase.closed && !isOverQuota && !connection.isHandshakeHeld;
  }

  #awaitsLeader(connection: ClientConnection): boolean {
    const isOpen = connection.phase === ConnectionPhase.open;
    return isOpen ? this.#host.isHolding : connection.isHandshakeHeld;
  }

  /** Extends the session of a paused connection, because its pings wait unread in the network. */
  readonly #onUnread = (connection: ClientConnection): void => {
    if (!this.#host.isHolding) this.#touchBeforeWait(connection);
  };

  /** A request extends its session when it is read, because it may wait long, or never run. */
  #touchBeforeWait(connection: ClientConnection): void {
    const { session } = connection;
    if (session?.closing === false) this.#dispatcher.touchSession(connection, session);
  }

  #onRequest(connection: ClientConnection, request: ClientRequest): void {
    const { start, end } = request;
    const { config, limits, tree } = this.#state;
    const { fairService, costObserver } = this.#host;
    const units = requestCost(request, config.keeperExtensions ? tree : null);
    fairService.charge(connection, units, units - limits.longRequestUnits);
    if (connection.rules !== null && request.type !== OpCode.ping) {
      fairService.chargeRules(connection, 1, end - start);
    }
    costObserver?.onCost(request, 1, units, end - start);
    this.#hasRequests = true;
    if (connection.phase === ConnectionPhase.establishing) {
      this.#dispatcher.keep(connection, request);
    } else if (this.#isTooLarge(end - start)) {
      this.#host.counters.largeRequestsRejected++;
      this.#host.refuse(connection, 'large-request', `a request of ${end - start} bytes`);
    } else if (this.#throttle.mustWait(this.#dispatcher.inProcess)) {
      this.#host.counters.throttleWaits++;
      this.#touchBeforeWait(connection);
      this.#throttle.push(connection, request.reader.bytes.slice(start, end), request.receivedMs);
      this.#backpressure.pause(connection);
    } else {
      this.#dispatcher.dispatch(connection, request);
    }
  }

  onBadLength(length: number): void {
    this.#host.refuse(this.#connection(), 'frame-length', badLengthText(length));
  }

  /** Runs frames until the quota is used up. Returns the offset of the bytes that must wait. */
  #decode(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): number {
    this.#host.fairService.holdLargeWriter(connection);
    if (connection.isOverQuota) return start;
    this.#current = connection;
    this.#hasRequests = false;
    const at = connection.frames.push(bytes, start, end, this);
    if (connection.phase === ConnectionPhase.closed) return end;
    if (this.#hasRequests) this.#host.fairService.noteActive(connection);
    this.#backpressure.check(connection);
    this.#limitUnfinished(connection);
    return at;
  }

  #limitUnfinished(connection: ClientConnection): void {
    const unfinished = this.#unfinished;
    unfinished.set(connection, connection.frames.partialBytes);
    for (;;) {
      const excess = unfinished.findExcess(this.#state.memory);
      if (excess === null) return;
      const detail = `unfinished requests take ${unfinished.bytes} bytes, and this address has the most`;
      this.#host.refuse(excess, 'unfinished-frames', detail);
    }
  }

  /** Decodes the backlogs of released connections, unless their clients have to read first. */
  #resumeBacklogs(): void {
    this.#host.clock.refresh();
    for (const connection of this.#backlogged) {
      const { backlog } = connection;
      if (backlog === null || connection.isHandshakeHeld) continue;
      if (!connection.isOverQuota && !this.#backpressure.isSlow(connection)) {
        const { bytes } = backlog;
        backlog.bytes = bytes.subarray(this.#decode(connection, bytes, 0, bytes.length));
        this.#needsTurn = true;
      }
      if (connection.isOverQuota) this.#answerPing(connection, backlog);
      if (backlog.bytes.length > 0) continue;
      connection.backlog = null;
      this.#backlogged.delete(connection);
    }
    this.#host.replies.flush();
  }

  /** Lets a ping overtake a backlog, as it overtakes writes, but not a required sign-in. */
  #answerPing(connection: ClientConnection, backlog: Backlog): void {
    if (connection.mustSignIn || !connection.frames.isBetweenFrames) return;
    const ping = backlog.takePing(this.#host.clock.nowMs);
    if (ping === null) return;
    this.#current = connection;
    this.onFrame(ping, 0, ping.length);
  }

  /**
   * Checks `largeRequestThreshold` and `largeRequestMaxBytes`
   * (`checkRequestSizeWhenReceivingMessage`).
   */
  #isTooLarge(length: number): boolean {
    const { largeRequestThresholdBytes, largeRequestBytesMax } = this.#state.config;
    if (largeRequestThresholdBytes < 0 || length <= largeRequestThresholdBytes) return false;
    return this.#dispatcher.pipeline.largeBytes + length > largeRequestBytesMax;
  }

  /** Runs requests that the throttle has delayed, as far as there is room. */
  #runThrottled(): void {
    this.#host.clock.refresh();
    while (this.#throttle.hasReady(this.#dispatcher.inProcess)) {
      const { connection, bytes, receivedMs } = this.#throttle.shift();
      const request = this.#request.reset(bytes, 0, bytes.length, receivedMs);
      const decision = this.#throttle.check(connection, request, this.#host.clock.nowMs);
      if (decision === 'drop') {
        this.#host.counters.staleRequestsDropped++;
        this.#host.close(connection);
        continue;
      }
      this.#current = connection;
      const isOverdue = decision === 'refuse';
      this.#dispatcher.dispatch(connection, request, isOverdue);
    }
  }

  /**
   * Resumes reads that waited until their client had read earlier answers. Handles a limited
   * number: the system may accept answers as fast as they come, in particular for a client that is
   * gone.
   */
  #resumeStalled(): void {
    this.#host.clock.refresh();
    const { stalled } = this.#dispatcher.waiting;
    const endMs = this.#host.clock.monotonicMs() + this.#state.limits.sliceMs;
    // A connection that stalls again goes to the end, so that each gets its turn.
    let left = stalled.size;
    for (const connection of stalled) {
      if (left-- === 0 || this.#dispatcher.waiting.isTurnSpent) return;
      for (let rounds = 0; rounds < this.#state.limits.answerRoundsMax; rounds++) {
        if (
          !connection.isStalled ||
          connection.isOverQuota ||
          this.#backpressure.isSlow(connection)
        )
          break;
        if (this.#dispatcher.waiting.isTurnSpent) return;
        this.#dispatcher.waiting.resume(connection);
        this.#host.replies.sendNow(connection);
        if (this.#host.clock.monotonicMs() < endMs) continue;
        this.#needsTurn = true;
        return;
      }
    }
  }

  /** Pauses a connection whose client reads more slowly than it asks, and cuts it in the end. */
  onSlowClient(connection: ClientConnection): void {
    const unsent = this.#backpressure.unsentBytes(connection);
    if (this.#backpressure.isOverLimit(connection, unsent)) this.#cut(connection);
    else if (this.#backpressure.isSlow(connection)) this.#backpressure.pause(connection);
    const excess = this.#backpressure.findExcess(this.#host.connections, this.#state.memory);
    for (const each of excess) this.#cut(each);
  }

  #cut(connection: ClientConnection): void {
    this.#host.counters.slowClientsCut++;
    this.#host.notice('slow-client', connection, `it has not read ${connection.unsentBytes} bytes`);
    this.#network.destroy(connection.id);
    this.#host.onClosed(connection.id, 'member', 'it did not read its replies');
  }

  #connection(): ClientConnection {
    assert(this.#current !== null, 'a connection is being served');
    return this.#current;
  }
}
