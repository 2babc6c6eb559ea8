import { addAbortListener, removeAbortListener } from './base/abort-listeners.ts';
import { badArgument, isWholeNumber, wholeNumberFrom } from './base/arguments.ts';
import { AuthFailedError } from './base/errors.ts';
import { ofClients, validateOptions } from './base/option-spellings.ts';
import type { ClientPorts, TimerHandle } from './base/ports.ts';
import { sessionEndedError } from './base/session-ended.ts';
import { type ConnectionState, isConnected, isFinal } from './base/states.ts';
import type { ZooKeeper } from './client/zookeeper.ts';
import { type ConnectOptions, open } from './connect.ts';
import { secureContextOf } from './node/tls-options.ts';
import { LeaseLostError, WaitTimeoutError } from './recipes/primitives/errors.ts';
import { isSessionEnded, isUnanswered } from './requests/retry.ts';
import type { SessionTicket } from './session/handshake.ts';

/**
 * The part of a program that needs a session. The signal aborts when the session has ended, and
 * when the program stops.
 */
export type SessionWork<T> = (zk: ZooKeeper, signal: AbortSignal) => Promise<T>;

/**
 * Options of `runWithSession`: those of `connect`, and how to restart the work after the end of a
 * session.
 */
export interface RunOptions
  extends Omit<ConnectOptions, 'session' | 'connectTimeoutMs' | 'signal'> {
  /** Stops the program: aborts the signal of the work, which is not started again. */
  readonly signal?: AbortSignal;
  /**
   * Time limit for the work to stop after `signal` has aborted, ms. Then its client is closed: its
   * calls fail, and its locks are lost. Default 5000.
   */
  readonly stopWithinMs?: number;
  /**
   * Maximum delay before the work is started again, ms. The delay is random, up to a limit that
   * starts with one second and doubles with each restart. Default 30,000.
   */
  readonly restartDelayMaxMs?: number;
  /**
   * Called with the reason before each restart, and after each session timeout in which no server
   * has accepted the client. Without it, the second case is a warning of the process.
   */
  readonly onRestart?: (reason: unknown) => void;
}

/**
 * Runs `work` with a client, and restarts it with a new client whenever the session ends, until it
 * has completed.
 *
 * An outage longer than the session timeout ends the session, and with it all locks, leaderships
 * and ephemeral znodes. The work is then started again after the outage. It is also restarted when
 * it fails because a connection or a lock was lost, and when it returns after its session has
 * ended. Any other error ends the run.
 *
 * Two runs never overlap: the next one starts when `work` has settled and its session has ended.
 * Therefore `work` must stop when its signal aborts.
 *
 * ```ts
 * await runWithSession('zk1:2181,zk2:2181', async (zk, signal) => {
 *   const queue = new WorkQueue(zk, '/queues/images');
 *   for await (const work of queue.work({ signal })) await resize(work.items);
 * });
 * ```
 *
 * @returns the result of `work`; undefined when `options.signal` aborted first
 * @throws the error of `work`; BadArgumentsError when the connect string or an option is invalid;
 * AuthFailedError when a server rejects the credentials
 */
export async function runWithSession<T>(
  connectString: string,
  work: SessionWork<T>,
  options: RunOptions = {},
): Promise<T | undefined> {
  validateOptions(options, ['signal', 'stopWithinMs', 'restartDelayMaxMs', 'onRestart'], ofClients);
  const { signal: stopSignal, stopWithinMs = 5000, ...others } = options;
  const { restartDelayMaxMs = 30_000, onRestart, ...clientOptions } = others;
  // Reports an unusable key or certificate once, not at each connection attempt.
  if (typeof options.tls === 'object') await secureContextOf(options.tls);
  validateDelay('restartDelayMaxMs', restartDelayMaxMs);
  validateDelay('stopWithinMs', stopWithinMs);
  let delayMaxMs = firstDelayMaxMs;
  const connect = (zk: ZooKeeper, signal: AbortSignal | undefined): Promise<void> =>
    untilConnected(zk, signal, onRestart ?? ((error) => zk.ports.warn?.(error.message)));
  const isStopped = (): boolean => stopSignal?.aborted === true;
  while (!isStopped()) {
    const zk = open(connectString, clientOptions);
    const { clock } = zk.ports;
    const startedMs = clock.nowMs();
    const end = await runOnce(zk, work, connect, stopSignal, stopWithinMs);
    if ('value' in end) return end.value;
    if (isStopped()) break;
    onRestart?.(end.reason);
    if (clock.nowMs() - startedMs > restartDelayMaxMs) delayMaxMs = firstDelayMaxMs;
    delayMaxMs = Math.min(delayMaxMs, restartDelayMaxMs);
    await sleep(zk.ports, delayMaxMs, stopSignal);
    await endSession(zk, connect, stopSignal, (session) =>
      open(connectString, { ...clientOptions, session, createChroot: false, canBeReadOnly: false }),
    );
    delayMaxMs *= 2;
  }
  return undefined;
}

const firstDelayMaxMs = 1000;

/** How long after `stopWithinMs` a program waits for a server to confirm the end of its session. */
const closeWaitMs = 1000;

/** The result of the work, or the reason for a restart. */
type RunResult<T> = { readonly value: T } | { readonly reason: unknown };

/** Waits for the first connection of a client. */
type Connect = (zk: ZooKeeper, signal: AbortSignal | undefined) => Promise<void>;

/** The client goes on dialling after each report, so a pause never delays its connection. */
async function untilConnected(
  zk: ZooKeeper,
  signal: AbortSignal | undefined,
  report: (error: Error) => void,
): Promise<void> {
  for (;;) {
    try {
      return await zk.connected({ timeoutMs: zk.sessionTimeoutMs, ...(signal && { signal }) });
    } catch (error) {
      if (signal?.aborted === true || !isUnanswered(error)) throw error;
      report(error);
    }
  }
}

async function runOnce<T>(
  zk: ZooKeeper,
  work: SessionWork<T>,
  connect: Connect,
  stopSignal: AbortSignal | undefined,
  stopWithinMs: number,
): Promise<RunResult<T>> {
  const { clock } = zk.ports;
  const controller = new AbortController();
  const { signal } = controller;
  let timer: TimerHandle | null = null;
  const onStop = (): void => {
    timer = clock.startTimer(stopWithinMs, () => {
      void zk.close();
      timer = clock.startTimer(closeWaitMs, () => void zk.close({ keepSession: true }));
    });
    controller.abort(stopSignal?.reason);
  };
  addAbortListener(stopSignal, onStop);
  const stopListening = zk.onState((state) => {
    if (isFinal(state)) controller.abort(endedError(state));
  });
  try {
    await connect(zk, signal);
    const value = await work(zk, signal);
    const { state } = zk;
    if (state.status === 'authFailed') throw endedError(state);
    // After an expiration the work may have returned only because its signal aborted.
    return state.status === 'expired' ? { reason: endedError(state) } : { value };
  } catch (error) {
    const { state } = zk;
    if (state.status === 'authFailed')
      throw error instanceof AuthFailedError ? error : endedError(state);
    const isStopped = stopSignal?.aborted === true;
    // Work that uses its client after closing it would fail again after a restart.
    const isClosedByWork = state.status === 'closed' && !isStopped;
    const isOfOnRestart = state.status === 'connecting' && !isStopped;
    if (isClosedByWork || isOfOnRestart || !isCausedByLoss(error, zk, signal)) throw error;
    // Only a server can close the session, so wait for one.
    if (!isStopped) await zk.connected({ signal }).catch(() => {});
    return { reason: error };
  } finally {
    stopListening();
    await zk.close();
    removeAbortListener(stopSignal, onStop);
    if (timer !== null) clock.cancelTimer(timer);
  }
}

/**
 * True when the work failed because its session or connection was lost or its signal aborted, not
 * because of a bug.
 */
function isCausedByLoss(error: unknown, zk: ZooKeeper, signal: AbortSignal, depth = 0): boolean {
  if (signal.aborted && error === signal.reason) return true;
  if (!(error instanceof Error) || depth === causesMax) return false;
  if (isUnanswered(error) || isSessionEnded(error) || error instanceof LeaseLostError) return true;
  if (error instanceof WaitTimeoutError && !isConnected(zk.state)) return true;
  if (signal.aborted && error.name === 'AbortError') return true;
  return causesOf(error).every((cause) => isCausedByLoss(cause, zk, signal, depth + 1));
}

/** Maximum depth of nested causes that are examined. */
const causesMax = 10;

/**
 * Returns the causes of an error: the errors of `Promise.any` and `await using`, or its `cause`.
 */
function causesOf(error: Error): readonly unknown[] {
  if (error instanceof AggregateError && error.errors.length > 0) return error.errors;
  // SuppressedError: both the work and a disposal have failed.
  if ('suppressed' in error && 'error' in error) return [error.error, error.suppressed];
  return [error.cause];
}

function endedError(state: ConnectionState): Error {
  return sessionEndedError(state, 'use the session');
}

function validateDelay(name: string, valueMs: number): void {
  if (isWholeNumber(valueMs, 0)) return;
  throw badArgument('run with a session', name, valueMs, wholeNumberFrom(0));
}

/**
 * Closes the session of a finished run, and returns when a server has confirmed it or the signal
 * aborts. After an outage the servers keep sessions for another timeout, and the old ephemeral
 * znodes would make the next run fail.
 *
 * @param resume opens a client with an existing session
 */
async function endSession(
  { session, state, ports }: ZooKeeper,
  connect: Connect,
  stopSignal: AbortSignal | undefined,
  resume: (session: SessionTicket) => ZooKeeper,
): Promise<void> {
  if (session === null || (state.status === 'expired' && state.by === 'server')) return;
  for (;;) {
    const resumed = resume(session);
    try {
      await connect(resumed, stopSignal);
    } catch (error) {
      if (isFinal(resumed.state) || stopSignal?.aborted === true) return;
      throw error;
    } finally {
      await resumed.close();
    }
    // The connection may have been lost before the session was closed.
    await sleep(ports, firstDelayMaxMs, stopSignal);
  }
}

/** Waits for a random time up to `delayMaxMs`, or until the signal aborts. */
function sleep(
  { clock, random }: ClientPorts,
  delayMaxMs: number,
  stopSignal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      clock.cancelTimer(timer);
      removeAbortListener(stopSignal, finish);
      resolve();
    };
    const timer = clock.startTimer(random.below(delayMaxMs + 1), finish);
    addAbortListener(stopSignal, finish);
    if (stopSignal?.aborted === true) finish();
  });
}
