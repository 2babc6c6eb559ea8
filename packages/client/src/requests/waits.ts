import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import type { ClientPorts, TimerHandle } from '../base/ports.ts';
import { sessionEndedError } from '../base/session-ended.ts';
import { type ConnectionState, isFinal } from '../base/states.ts';
import type { RequestOptions } from './request.ts';
import { captureStack, replaceStack } from './stacks.ts';

/** The connection state of a client, as waits and retries need it. */
export interface Connection {
  readonly state?: ConnectionState;
  connected(options?: RequestOptions): Promise<void>;
  states(options?: { readonly signal?: AbortSignal }): AsyncIterable<ConnectionState>;
}

/** The part of a client that supplies time and random numbers. */
export interface HasPorts {
  readonly ports: ClientPorts;
}

/** Receives the error because of which work is repeated, and null when that has passed. */
export type ProblemListener = (problem: Error | null) => void;

/**
 * The listener of the work that a signal belongs to. The signal reaches every request of that work,
 * so a refusal finds its way back without a further parameter in each function.
 */
export const problemListeners: WeakMap<AbortSignal, ProblemListener> = new WeakMap();

/** The signals of calls with a time limit. Like `problemListeners`, it reaches nested calls. */
export const timedSignals: WeakSet<AbortSignal> = new WeakSet();

/** Whether a call has a time limit, or is a step of one that has. */
export function isTimed({ signal, timeoutMs = Infinity }: RequestOptions): boolean {
  return timeoutMs !== Infinity || (signal !== undefined && timedSignals.has(signal));
}

/** How a call treats a result that comes after its time limit or the abort of its signal. */
export interface LateResult<T> {
  /** Releases a result that no caller has received. */
  readonly undo?: (result: T) => Promise<unknown> | undefined;
  /** Asked at the limit. If true, the call waits for the work, whose result cannot be released. */
  readonly mustFinish?: () => boolean;
}

/**
 * Runs work with one signal, which combines the signal and the time limit of the caller. Fails as
 * soon as that aborts; the work then cleans up in the background.
 *
 * @param timeoutError gets the error because of which a request is being repeated, if any
 */
export async function withTimeLimit<T>(
  { ports: { clock } }: HasPorts,
  options: RequestOptions,
  timeoutError: (problem: Error | null) => Error,
  run: (signal: AbortSignal) => Promise<T>,
  { undo, mustFinish }: LateResult<T> = {},
): Promise<T> {
  const { signal, timeoutMs } = options;
  signal?.throwIfAborted();
  const controller = new AbortController();
  if (isTimed(options)) timedSignals.add(controller.signal);
  let problem: Error | null = null;
  problemListeners.set(controller.signal, (error) => {
    problem = error;
    if (signal !== undefined) problemListeners.get(signal)?.(error);
  });
  let timer = null as TimerHandle | null;
  let running: Promise<T> | undefined;
  try {
    return await waitForCallback<T>(undefined, (resolve, reject) => {
      const abort = (reason: unknown): void => {
        controller.abort(reason);
        if (mustFinish?.() !== true) reject(reason);
      };
      const onAbort = (): void => abort(signal?.reason);
      if (timeoutMs !== undefined && timeoutMs !== Infinity)
        timer = clock.startTimer(timeoutMs, () => abort(timeoutError(problem)));
      running = run(controller.signal);
      running.then(resolve, reject);
      if (signal?.aborted === true) onAbort();
      addAbortListener(signal, onAbort);
      return () => removeAbortListener(signal, onAbort);
    });
  } catch (error) {
    running?.then(undo).catch(() => {});
    // The stack of the timer has no caller; this one has the functions that await the call.
    if (error === controller.signal.reason) replaceStack(error, captureStack(), signal);
    throw error;
  } finally {
    if (timer !== null) clock.cancelTimer(timer);
  }
}

/**
 * Waits until `start` calls one of its callbacks, or the signal aborts.
 *
 * @param start returns a function that cleans up; it is called in either case
 */
export async function waitForCallback<T>(
  signal: AbortSignal | undefined,
  start: (resolve: (value: T) => void, reject: (reason: unknown) => void) => () => void,
): Promise<T> {
  signal?.throwIfAborted();
  let stop = (): void => {};
  let onAbort = (): void => {};
  try {
    return await new Promise<T>((resolve, reject) => {
      onAbort = () => reject(signal?.reason);
      addAbortListener(signal, onAbort);
      stop = start(resolve, reject);
    });
  } finally {
    removeAbortListener(signal, onAbort);
    stop();
  }
}

/**
 * Waits for a state of the client, which may be the current one.
 *
 * @throws SessionExpiredError | AuthFailedError when the session ends; the signal's reason
 */
export async function waitForState(
  zk: Connection,
  isReached: (state: ConnectionState) => boolean,
  signal?: AbortSignal,
): Promise<void> {
  for await (const state of zk.states(signal === undefined ? {} : { signal })) {
    if (isFinal(state)) throw sessionEndedError(state, 'use the session');
    if (isReached(state)) return;
  }
  signal?.throwIfAborted();
}

/**
 * Waits for a time. Its timer does not outlive the session.
 *
 * @throws like `waitForState`
 */
export function sleep(
  zk: Connection & HasPorts,
  delayMs: number,
  signal?: AbortSignal,
): Promise<void> {
  const { clock } = zk.ports;
  return waitForCallback(signal, (resolve, reject) => {
    const timer = clock.startTimer(delayMs, resolve);
    const over = new AbortController();
    waitForState(zk, () => false, over.signal).catch(reject);
    return () => {
      clock.cancelTimer(timer);
      over.abort(null);
    };
  });
}
