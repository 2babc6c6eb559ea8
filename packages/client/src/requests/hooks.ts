import { OpCode } from '@meerkat/protocol';
import { type ListenerErrorHandler, rethrow } from '../base/listeners.ts';
import type { Clock, HostPort } from '../base/ports.ts';
import type { ConnectionState } from '../base/states.ts';
import type { WatchEventType } from '../base/watch-events.ts';
import { formatServer } from '../servers/connect-string.ts';
import type { PendingRequest } from './request.ts';

/**
 * Callbacks for metrics and traces. They are called synchronously and must return quickly; their
 * errors go to `onListenerError` and do not affect any call. A client without hooks pays nothing
 * for them.
 */
export interface ClientHooks {
  /**
   * Called when a call starts, in the turn of its caller. The returned function, if any, is called
   * when the call has ended. Calls with invalid arguments are not reported.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: a hook may return nothing
  readonly onCall?: (call: CallStart) => ((end: CallEnd) => void) | void;
  /** Called when a connection attempt has succeeded or failed. */
  readonly onDial?: (dial: DialEnd) => void;
  /** Called when the state of the client has changed. */
  readonly onState?: (state: ConnectionState) => void;
  /** Called when a watch event has arrived. */
  readonly onWatchEvent?: (event: WatchEventDelivery) => void;
}

/** A call that starts, for `ClientHooks.onCall`. */
export interface CallStart {
  /** Name in ZooKeeper's `OpCode`: `getData`, `create2`, `multi`, … */
  readonly operation: string;
  /** As the caller gave it, without the chroot; '' when the operation has none. */
  readonly path: string;
}

/** The outcome of a call. */
export interface CallEnd {
  /** Time from the call to its result, including the wait for a connection, ms. */
  readonly durationMs: number;
  /**
   * The caller's error: a `ZooKeeperError`, or the reason of an abort signal; null when the call
   * succeeded.
   */
  readonly error: unknown;
  /** False when the request was not sent. */
  readonly wasSent: boolean;
}

/** The outcome of a connection attempt. */
export interface DialEnd {
  /** `host:port`. */
  readonly server: string;
  /** Time from the dial to the end of handshake and SASL, ms. */
  readonly durationMs: number;
  /** The reason of a failure; null when the server serves the session now. */
  readonly error: Error | null;
}

/** A watch event that has arrived, for `ClientHooks.onWatchEvent`. */
export interface WatchEventDelivery {
  readonly type: WatchEventType;
  readonly path: string;
  /** Number of watchers that receive the event. */
  readonly watchers: number;
}

/** Calls the hooks of one client and catches their errors. */
export class HookRunner {
  readonly #hooks: ClientHooks;
  readonly #clock: Clock;
  readonly #onError: ListenerErrorHandler;

  constructor(hooks: ClientHooks, clock: Clock, onError: ListenerErrorHandler | undefined) {
    this.#hooks = hooks;
    this.#clock = clock;
    this.#onError = onError ?? rethrow;
  }

  /** Reports the start of a call now, and its end later. */
  onCall(request: PendingRequest): void {
    const { onCall } = this.#hooks;
    if (onCall === undefined || request.isSettled) return;
    const { operation, path } = request;
    const startMs = this.#clock.nowMs();
    const onEnd = this.#callHook(() =>
      onCall({ operation: operationNames.get(operation.opcode) ?? operation.action, path }),
    );
    if (typeof onEnd !== 'function') return;
    request.onSettled = (error) => {
      const durationMs = this.#clock.nowMs() - startMs;
      this.#callHook(() =>
        onEnd({ durationMs, error, wasSent: error === null || !request.neverSent }),
      );
    };
  }

  /** Reports the end of a connection attempt that started at `startMs`. */
  onDial(server: HostPort, startMs: number, error: Error | null): void {
    const { onDial } = this.#hooks;
    if (onDial === undefined) return;
    const durationMs = this.#clock.nowMs() - startMs;
    this.#callHook(() => onDial({ server: formatServer(server), durationMs, error }));
  }

  onState(state: ConnectionState): void {
    const { onState } = this.#hooks;
    if (onState !== undefined) this.#callHook(() => onState(state));
  }

  onWatchEvent(event: WatchEventDelivery): void {
    const { onWatchEvent } = this.#hooks;
    if (onWatchEvent !== undefined) this.#callHook(() => onWatchEvent(event));
  }

  #callHook<T>(call: () => T): T | undefined {
    try {
      return call();
    } catch (error) {
      this.#onError(error);
      return undefined;
    }
  }
}

const operationNames: ReadonlyMap<number, string> = new Map(
  Object.entries(OpCode).map(([name, code]) => [code, name]),
);
