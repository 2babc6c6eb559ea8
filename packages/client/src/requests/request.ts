import { ErrorCode, type JuteReader, type JuteWriter, reportedCode } from '@meerkat/protocol';
import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import {
  ConnectionLossError,
  errorOf,
  RequestTimeoutError,
  ZooKeeperError,
  type ZooKeeperErrorDetails,
} from '../base/errors.ts';
import { explainNoNode } from '../base/paths.ts';
import type { Clock, TimerHandle } from '../base/ports.ts';
import type { Watcher, WatchKind } from '../base/watch-events.ts';
import type { Operation } from '../operations/operation.ts';
import { replaceStack } from './stacks.ts';

/** Options of every call. */
export interface RequestOptions {
  /**
   * Aborts the call, which fails with the signal's reason. A request that was sent may still take
   * effect.
   */
  readonly signal?: AbortSignal;
  /**
   * Time limit, ms. Then the call fails with `RequestTimeoutError`. A request that was sent may
   * still take effect. Default: the client's `requestTimeoutMs`; Infinity for no limit.
   */
  readonly timeoutMs?: number;
}

/** A call that waits for its reply, in the form that the queue and the session handle. */
export interface PendingRequest {
  readonly operation: {
    readonly opcode: number;
    readonly action: string;
    readonly watchKind?: WatchKind;
    readonly isRead?: boolean;
  };
  /** The path as the caller gave it; '' when the operation has none. */
  readonly path: string;
  readonly serverPath: string;
  readonly watcher: Watcher | null;
  /** The xid it was sent with; 0 before it is sent. */
  xid: number;
  /** The encoded request while it waits to be sent, with an xid of 0. */
  frame: Uint8Array | null;
  /** True once the call has succeeded or failed. */
  readonly isSettled: boolean;
  /** True when the request was not sent. */
  readonly neverSent: boolean;
  /** Called once when the call has settled, with the caller's error, or null when it succeeded. */
  onSettled?: ((error: unknown) => void) | null;
  /** Writes the request's record. */
  encode(writer: JuteWriter): void;
  /**
   * Decodes the reply and settles.
   *
   * @returns true when the server has set the watch, if the request has one
   * @throws JuteError when the reply is malformed; the session then drops the connection
   */
  onReply(reader: JuteReader, code: number): boolean;
  /** Fails the call. */
  reject(reason: unknown): void;
  /** Fails the call with the error of a ZooKeeper code. */
  rejectWithCode(code: number): void;
  /** Fails the call because the connection was lost or could not be made. */
  rejectConnectionLoss(cause: Error): void;
  /** Fails the call when the signal aborts or the time limit is over. */
  setLimits(signal: AbortSignal | undefined, timeoutMs: number | undefined, clock: Clock): void;
}

/**
 * One call. It settles exactly once; a reply that arrives later is decoded and dropped.
 */
export class Request<Body, Result> implements PendingRequest {
  readonly operation: Operation<Body, Result>;
  readonly path: string;
  readonly serverPath: string;
  readonly body: Body;
  readonly chroot: string;
  readonly watcher: Watcher | null;
  /** Settles with the result. */
  readonly promise: Promise<Result>;
  xid = 0;
  frame: Uint8Array | null = null;
  onSettled: ((error: unknown) => void) | null = null;
  /** The stack at the time of the call; null without option `callerStacks`. */
  callerStack: Error | null = null;
  #resolve: ((result: Result) => void) | null;
  #reject: (reason: unknown) => void;
  #limiter: Limiter | null = null;

  constructor(
    operation: Operation<Body, Result>,
    target: RequestTarget,
    body: Body,
    watcher: Watcher | null,
  ) {
    this.operation = operation;
    this.path = target.path;
    this.serverPath = target.serverPath;
    this.chroot = target.chroot;
    this.body = body;
    this.watcher = watcher;
    this.promise = new Promise<Result>(captureSettlers);
    this.#resolve = capturedResolve;
    this.#reject = capturedReject;
  }

  get isSettled(): boolean {
    return this.#resolve === null;
  }

  /** Completes the call. */
  resolve(result: Result): void {
    const resolve = this.#resolve;
    if (resolve === null) return;
    this.#markSettled();
    resolve(result);
    if (this.onSettled !== null) this.#notifySettled(null);
  }

  reject(reason: unknown): void {
    if (this.#resolve === null) return;
    if (this.callerStack !== null) replaceStack(reason, this.callerStack, this.#limiter?.signal);
    this.#markSettled();
    this.#reject(reason);
    if (this.onSettled !== null) this.#notifySettled(reason);
  }

  get neverSent(): boolean {
    return this.xid === 0;
  }

  rejectWithCode(code: number): void {
    if (this.#resolve === null) return;
    const details = this.#details();
    if (code !== ErrorCode.noNode || this.path === '') return this.reject(errorOf(code, details));
    const meaning = explainNoNode(this.path, this.chroot, this.operation.createsPath === true);
    this.reject(errorOf(code, { ...details, meaning }));
  }

  rejectConnectionLoss(cause: Error): void {
    if (this.#resolve === null) return;
    const { neverSent } = this;
    this.reject(new ConnectionLossError({ ...this.#details(), cause, neverSent }));
  }

  encode(writer: JuteWriter): void {
    this.operation.encode(writer, this.serverPath, this.body);
  }

  onReply(reader: JuteReader, code: number): boolean {
    if (code === ErrorCode.ok) {
      // Also after an abort: a malformed reply means that the stream is damaged.
      this.#decode(reader);
      return true;
    }
    if (code === ErrorCode.noNode && this.operation.allowsMissing === true) {
      this.resolve(null as Result);
      return true;
    }
    this.rejectWithCode(reportedCode(code));
    return false;
  }

  setLimits(signal: AbortSignal | undefined, timeoutMs: number | undefined, clock: Clock): void {
    if (this.isSettled || (signal === undefined && timeoutMs === undefined)) return;
    this.#limiter = new Limiter(this, signal, timeoutMs, clock);
  }

  #details(): ZooKeeperErrorDetails {
    const { action } = this.operation;
    return this.path === '' ? { action } : { action, path: this.path };
  }

  #decode(reader: JuteReader): void {
    let result: Result;
    try {
      result = this.operation.decode(reader, this);
    } catch (error) {
      if (!(error instanceof ZooKeeperError)) throw error;
      this.reject(error);
      return;
    }
    this.resolve(result);
  }

  #notifySettled(error: unknown): void {
    const { onSettled } = this;
    this.onSettled = null;
    onSettled?.(error);
  }

  #markSettled(): void {
    this.#resolve = null;
    this.#limiter?.close();
    this.#limiter = null;
  }
}

/** The path of a request. */
export interface RequestTarget {
  /** The path as the caller gave it; '' when the operation has none. */
  readonly path: string;
  /** The path on the server. */
  readonly serverPath: string;
  /** The prefix of paths in replies; '' when there is none. */
  readonly chroot: string;
}

/** The target of operations without a path. */
export const noTarget: RequestTarget = { path: '', serverPath: '', chroot: '' };

let capturedResolve: (result: unknown) => void;
let capturedReject: (reason: unknown) => void;

/** One executor for all promises, which saves a closure per request. */
function captureSettlers(
  resolve: (result: never) => void,
  reject: (reason: unknown) => void,
): void {
  capturedResolve = resolve as (result: unknown) => void;
  capturedReject = reject;
}

/** Rejects a request when its signal aborts or its time limit is over. */
class Limiter {
  readonly signal: AbortSignal | undefined;
  readonly #request: PendingRequest;
  readonly #clock: Clock;
  readonly #timer: TimerHandle | null;
  readonly #onAbort = (): void => this.#request.reject(this.signal?.reason);

  constructor(
    request: PendingRequest,
    signal: AbortSignal | undefined,
    timeoutMs: number | undefined,
    clock: Clock,
  ) {
    this.#request = request;
    this.signal = signal;
    this.#clock = clock;
    addAbortListener(signal, this.#onAbort);
    const onTimeout = (): void => request.reject(timeoutError(request, timeoutMs ?? 0));
    this.#timer = timeoutMs === undefined ? null : clock.startTimer(timeoutMs, onTimeout);
  }

  close(): void {
    removeAbortListener(this.signal, this.#onAbort);
    if (this.#timer !== null) this.#clock.cancelTimer(this.#timer);
  }
}

function timeoutError(request: PendingRequest, timeoutMs: number): RequestTimeoutError {
  const { action } = request.operation;
  const { path, neverSent } = request;
  const state = neverSent ? 'the request was not sent' : 'the request may still take effect';
  const message = `Cannot ${action}${path === '' ? '' : ` ${path}`}: timed out after ${timeoutMs} ms, ${state}`;
  return new RequestTimeoutError(
    path === '' ? { message, neverSent } : { path, message, neverSent },
  );
}
