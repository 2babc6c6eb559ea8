import type { RequestThrottleConfig } from '../base/replica-config.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import { isUnthrottled } from './operations.ts';

/** A request that waits for its turn. */
export interface ThrottledRequest {
  readonly connection: ClientConnection;
  readonly bytes: Uint8Array;
  readonly receivedMs: number;
}

/** Whether to run a request, drop its connection, or answer it with an error. */
export type ThrottleDecision = 'run' | 'drop' | 'refuse';

/**
 * Delays requests while `request_throttle_max_requests` are in progress, in order of arrival
 * (`RequestThrottler.java`). Off unless configured. Its size is bounded, because the connections
 * are paused.
 */
export class RequestThrottle {
  readonly #config: RequestThrottleConfig;
  #queue: ThrottledRequest[] = [];
  #head = 0;

  constructor(config: RequestThrottleConfig) {
    this.#config = config;
  }

  /** Whether a new request has to wait. */
  mustWait(inProcess: number): boolean {
    const { maxRequests } = this.#config;
    return maxRequests > 0 && (this.size > 0 || inProcess >= maxRequests);
  }

  /** Whether the first waiting request may run. */
  hasReady(inProcess: number): boolean {
    return this.size > 0 && inProcess < this.#config.maxRequests;
  }

  /** Number of waiting requests. */
  get size(): number {
    return this.#queue.length - this.#head;
  }

  /** Stores a request. `bytes` must not change afterwards. */
  push(connection: ClientConnection, bytes: Uint8Array, receivedMs: number): void {
    this.#queue.push({ connection, bytes, receivedMs });
  }

  /** Removes the first request. There must be one. */
  shift(): ThrottledRequest {
    const request = this.#queue[this.#head++] as ThrottledRequest;
    if (this.#head * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#head);
      this.#head = 0;
    }
    return request;
  }

  /** Checks a request whose turn has come: its connection may be gone, or its time over. */
  check(
    connection: ClientConnection,
    { type, hasHeader, receivedMs }: ClientRequest,
    nowMs: number,
  ): ThrottleDecision {
    const config = this.#config;
    const waitedMs = nowMs - receivedMs;
    const gone = config.staleConnectionCheck && connection.phase === ConnectionPhase.closed;
    const late = config.staleLatencyCheck && waitedMs > connection.sessionTimeoutMs;
    if (connection.phase === ConnectionPhase.closed) return 'drop';
    if (config.dropStale && (gone || late)) return 'drop';
    const exempt = hasHeader && isUnthrottled(type);
    const isOverdue = config.throttledOpWaitTimeMs > 0 && waitedMs > config.throttledOpWaitTimeMs;
    return isOverdue && !exempt ? 'refuse' : 'run';
  }
}
