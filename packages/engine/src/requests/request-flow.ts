import { assert, type FrameReceiver, formatLong, OpCode } from '@meerkat/protocol';
import type { Network } from '../base/ports.ts';
import { Backlog } from '../connections/backlog.ts';
import { Backpressure } from '../connections/backpressure.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { ClientRequest, frameLengthBytes } from '../connections/client-request.ts';
import { reasonToWait } from '../connections/reason-to-wait.ts';
import { UnfinishedFrames } from '../connections/unfinished-frames.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { badLengthText } from './bad-length.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { requestCost } from './operations.ts';
import type { RequestDispatcher } from './request-dispatcher.ts';
import { RequestThrottle } from './request-throttle.ts';
import type { SessionOpening } from './session-opening.ts';

/**
 * Cuts the bytes of clients into frames and runs them, or keeps them in a backlog. Pauses
 * connections that ask for too much or read too slowly, and resumes them.
 */
export class RequestFlow implements FrameReceiver {
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #dispatcher: RequestDispatcher;
  readonly #opening: SessionOpening;
  readonly #backpressure: Backpressure;
  readonly #throttle: RequestThrottle;
  readonly #unfinished: UnfinishedFrames;
  readonly #request = new ClientRequest();
  #current: ClientConnection | null = null;
  /** Whether the current bytes had a request or a ping. */
  #hasRequests = false;

  constructor(
    state: ReplicaState,
    network: Network,
    host: DispatchHost,
    dispatcher: RequestDispatcher,
    opening: SessionOpening,
  ) {
    this.#state = state;
    this.#host = host;
    this.#dispatcher = dispatcher;
    this.#opening = opening;
    const { connections, unsent } = host;
    this.#backpressure = new Backpressure(network, {
      state,
      connections,
      unsent,
      load: dispatcher,
    });
    this.#unfinished = new UnfinishedFrames(state.limits);
    this.#throttle = new RequestThrottle(state.config.requestThrottle);
  }

  /** Whether reading from a connection is paused. */
  get hasPausedClients(): boolean {
    return this.#backpressure.hasPausedClients;
  }

  /**
   * Runs frames until the connection has a `reasonToWait`, but at least one. Returns the offset of
   * the bytes that must wait.
   */
  run(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): number {
    this.#host.fairService.holdLargeWriter(connection);
    this.#host.fairService.holdFlooder(connection, end - start);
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

  /** Adds `bytes[start, end)` to the backlog of a connection. */
  keep(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    if (connection.phase === ConnectionPhase.open) this.#touchBeforeWait(connection);
    connection.backlog ??= new Backlog();
    connection.backlog.append(bytes, start, end);
    // A shorter backlog does not stop the reading: pings follow, or the end of the connection.
    if (this.#backpressure.isBacklogFull(connection)) this.#backpressure.pause(connection);
  }

  /** Runs the backlog of a connection, as far as `run` does. */
  runBacklog(connection: ClientConnection, backlog: Backlog): void {
    const at = this.run(connection, backlog.bytes, backlog.start, backlog.end);
    backlog.dropUpTo(at, this.#state.limits.backlogKeptBytesMax);
  }

  /** Lets a ping overtake a backlog, as it overtakes writes, but not a required sign-in. */
  answerPing(connection: ClientConnection): void {
    const { backlog, phase, mustSignIn, frames, sessionTimeoutMs } = connection;
    const isAnswered = phase === ConnectionPhase.open || connection.isResuming;
    if (!isAnswered || mustSignIn || !frames.isBetweenFrames) return;
    const ping = backlog?.takePing(this.#host.clock.nowMs, sessionTimeoutMs) ?? null;
    if (ping === null) return;
    this.#current = connection;
    this.onFrame(ping, 0, ping.length);
  }

  /** Stops reading from a connection until it has caught up. */
  pause(connection: ClientConnection): void {
    this.#backpressure.pause(connection);
  }

  /** Sends replies for the time of a turn, and resumes connections that have caught up. */
  endTurn(): void {
    const { isHolding, unsent, replies, clock } = this.#host;
    if (this.#throttle.size > 0 && !isHolding) this.#runThrottled();
    if (!unsent.isEmpty) unsent.update(clock.monotonicMs());
    if (!isHolding) replies.flush(this.#state.limits.turnMs);
    this.#dispatcher.reads.keeper.beginTurn();
    if (!isHolding) this.#backpressure.resume(this.#touchBeforeWait);
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#backpressure.forget(connection);
    this.#host.fairService.forget(connection);
    this.#unfinished.set(connection, 0);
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
      const { audit } = this.#state;
      if (audit !== null) {
        if (request.type === OpCode.auth) audit.onSignIn(connection);
        this.#host.fairService.holdFlooder(connection, 0);
      }
    }
    const isClosed = connection.phase === ConnectionPhase.closed;
    return !isClosed && reasonToWait(connection, this.#host) === null;
  }

  /**
   * Extends a session whose requests wait, because they may wait long, or never run. The pings of a
   * paused connection even wait unread in the network.
   */
  readonly #touchBeforeWait = (connection: ClientConnection): void => {
    const { session } = connection;
    if (session?.closing !== false || this.#host.isHolding) return;
    this.#dispatcher.touchSession(connection, session);
  };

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
      const detail = `a request of ${end - start} bytes does not fit into largeRequestMaxBytes`;
      this.#host.refuse(connection, 'large-request', detail);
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
    const connection = this.#connection();
    const { session } = connection;
    const id = session === null ? null : formatLong(session.idHi, session.idLo);
    const max = this.#state.limits.frameBytesMax;
    const detail = badLengthText(length, max, id);
    // Without a session, the bytes are those of another protocol.
    const isRequest = session !== null && length > max;
    const limit = { key: 'jute.maxbuffer', max, requestBytes: length } as const;
    this.#host.refuse(connection, 'frame-length', detail, isRequest ? limit : undefined);
  }

  #limitUnfinished(connection: ClientConnection): void {
    const unfinished = this.#unfinished;
    unfinished.set(connection, connection.frames.partialBytes);
    for (;;) {
      const excess = unfinished.findExcess(this.#state.memory.queueBytesMax);
      if (excess === null) return;
      const detail = `unfinished requests take ${unfinished.bytes} bytes, and this address has the most`;
      this.#host.refuse(excess, 'unfinished-frames', detail);
    }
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

  #connection(): ClientConnection {
    assert(this.#current !== null, 'a connection is being served');
    return this.#current;
  }
}
