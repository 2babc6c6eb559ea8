import { assert, type FrameReceiver } from '@meerkat/protocol';
import type { ConnectionId, Network } from '../base/ports.ts';
import { Backpressure } from '../connections/backpressure.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { ClientRequest } from '../connections/client-request.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { DispatchHost } from './dispatch-host.ts';
import type { RequestDispatcher } from './request-dispatcher.ts';
import { RequestThrottle } from './request-throttle.ts';
import type { SessionOpening } from './session-opening.ts';

/** Services of `ClientIntake` that `RequestFlow` uses. */
export interface FlowHost extends DispatchHost {
  /** Removes a connection that has ended. */
  onClosed(id: ConnectionId): void;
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
  readonly #request = new ClientRequest();
  #current: ClientConnection | null = null;
  /** Whether stalled connections could continue, but this turn had no time left. */
  #hasMoreStalled = false;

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
    this.#throttle = new RequestThrottle(state.config.requestThrottle);
  }

  /** Whether work is left for another turn, which should follow at once. */
  get hasMoreWork(): boolean {
    const { waiting, reads } = this.#dispatcher;
    return waiting.isTurnSpent || this.#hasMoreStalled || reads.isPreparing;
  }

  /** Whether a connection waits until its client has read more. */
  get hasPausedClients(): boolean {
    return this.#dispatcher.waiting.stalled.size > 0 || this.#backpressure.hasPausedClients;
  }

  /** Handles bytes of a client, which are valid during the call. */
  receive(connection: ClientConnection, bytes: Uint8Array, start: number, end: number): void {
    this.#current = connection;
    this.#host.clock.refresh();
    connection.frames.push(bytes, start, end, this);
    this.#backpressure.check(connection);
  }

  /** Sends the replies of this turn, and resumes connections that have caught up. */
  endTurn(): void {
    const { waiting, reads } = this.#dispatcher;
    if (this.#throttle.size > 0) this.#runThrottled();
    this.#host.replies.flush();
    waiting.beginTurn();
    this.#hasMoreStalled = false;
    reads.isPreparing = false;
    if (waiting.stalled.size > 0) this.#resumeStalled();
    this.#backpressure.resume();
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#backpressure.forget(connection);
  }

  onFrame(bytes: Uint8Array, start: number, end: number): boolean {
    const connection = this.#connection();
    const { nowMs } = this.#host.clock;
    connection.stats.received++;
    this.#host.counters.received++;
    this.#host.counters.receivedBytes += end - start + frameLengthBytes;
    if (connection.phase === ConnectionPhase.handshake) {
      this.#opening.begin(connection, bytes, start, end);
    } else if (connection.phase === ConnectionPhase.establishing) {
      this.#dispatcher.keep(connection, this.#request.reset(bytes, start, end, nowMs));
    } else if (this.#isTooLarge(end - start)) {
      this.#host.counters.largeRequestsRejected++;
      this.#host.refuse(connection, 'large-request', `a request of ${end - start} bytes`);
    } else if (this.#throttle.mustWait(this.#dispatcher.inProcess)) {
      this.#host.counters.throttleWaits++;
      // The request can wait for longer than the session timeout.
      const { session } = connection;
      if (session?.closing === false) this.#dispatcher.touchSession(connection, session);
      this.#throttle.push(connection, bytes.slice(start, end), nowMs);
      this.#backpressure.pause(connection);
    } else {
      this.#dispatcher.dispatch(connection, this.#request.reset(bytes, start, end, nowMs));
    }
    return connection.phase !== ConnectionPhase.closed;
  }

  onBadLength(length: number): void {
    this.#host.refuse(
      this.#connection(),
      'frame-length',
      `a frame of ${length} bytes was announced`,
    );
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

  /** Runs requests that the throttle held back, as far as there is room. */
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
      this.#dispatcher.isOverdue = decision === 'refuse';
      this.#dispatcher.dispatch(connection, request);
      this.#dispatcher.isOverdue = false;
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
      for (let rounds = 0; rounds < roundsPerTurn; rounds++) {
        if (!connection.isStalled || this.#backpressure.isSlow(connection)) break;
        if (this.#dispatcher.waiting.isTurnSpent) return;
        this.#dispatcher.waiting.resume(connection);
        this.#host.replies.sendNow(connection);
        if (this.#host.clock.monotonicMs() < endMs) continue;
        this.#hasMoreStalled = true;
        return;
      }
    }
  }

  /** Pauses a connection whose client reads more slowly than it asks, and cuts it in the end. */
  onSlowClient(connection: ClientConnection): void {
    const unsent = this.#network.unsentBytes(connection.id);
    if (this.#backpressure.isOverLimit(connection, unsent)) {
      this.#host.counters.slowClientsCut++;
      this.#host.notice('slow-client', connection, `it has not read ${unsent} bytes`);
      this.#network.destroy(connection.id);
      this.#host.onClosed(connection.id);
    } else if (this.#backpressure.isSlow(connection)) {
      this.#backpressure.pause(connection);
    }
  }

  #connection(): ClientConnection {
    assert(this.#current !== null, 'a connection is being served');
    return this.#current;
  }
}

/** Limit for the answers to one connection in a turn, as a multiple of `unreadBytesMax`. */
const roundsPerTurn = 16;
/** Size of the length in front of each frame. */
const frameLengthBytes = 4;
