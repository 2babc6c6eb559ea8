import { addAbortListener, removeAbortListener } from '../../base/abort-listeners.ts';
import { validateTimeout } from '../../base/arguments.ts';
import { isConnected } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { captureStack, replaceStack } from '../../requests/stacks.ts';
import { WaitTimeoutError } from './errors.ts';

export {
  isSessionEnded,
  isUnanswered,
  untilAnswered,
  untilWritable,
} from '../../requests/retry.ts';

/** Options of every call that waits. */
export interface WaitOptions {
  /** Aborts the call: it rejects with the signal's reason, and its znodes are deleted. */
  readonly signal?: AbortSignal;
  /** The call times out after this, ms, and rejects with `WaitTimeoutError`. Default: no limit. */
  readonly timeoutMs?: number;
}

/**
 * Runs an operation with the signal and the timeout of its caller.
 *
 * @param unfinished what has not happened when the time is over, as in `Lock /jobs was not
 *   acquired`
 * @throws WaitTimeoutError; BadArgumentsError; or the signal's reason
 */
export async function withTimeout<T>(
  zk: ZooKeeper,
  options: WaitOptions,
  unfinished: string,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { signal, timeoutMs } = options;
  signal?.throwIfAborted();
  validateTimeout(timeoutMs);
  const { clock } = zk.ports;
  const controller = new AbortController();
  const onAbort = (): void => controller.abort(signal?.reason);
  addAbortListener(signal, onAbort);
  const onTimeout = (): void => {
    controller.abort(new WaitTimeoutError(`${unfinished} within ${timeoutMs} ms`));
  };
  const timer = timeoutMs === undefined ? null : clock.startTimer(timeoutMs, onTimeout);
  try {
    return await run(controller.signal);
  } catch (error) {
    // The stack of the timer has no caller; this one has the functions that await the operation.
    if (error === controller.signal.reason) replaceStack(error, captureStack(), signal);
    throw error;
  } finally {
    removeAbortListener(signal, onAbort);
    if (timer !== null) clock.cancelTimer(timer);
  }
}

/**
 * Waits until `start` calls one of its callbacks, or the signal aborts.
 *
 * @param start returns a function that cleans up; it is called in either case
 */
export async function waitForCallback<T>(
  signal: AbortSignal,
  start: (resolve: (value: T) => void, reject: (reason: unknown) => void) => () => void,
): Promise<T> {
  signal.throwIfAborted();
  let cleanUp = (): void => {};
  let onAbort = (): void => {};
  try {
    return await new Promise<T>((resolve, reject) => {
      onAbort = () => reject(signal.reason);
      addAbortListener(signal, onAbort);
      cleanUp = start(resolve, reject);
    });
  } finally {
    removeAbortListener(signal, onAbort);
    cleanUp();
  }
}

/** Arguments of `waitForWatch`. */
export interface WatchedRead {
  readonly path: string;
  /** The kind of watch that `read` sets. */
  readonly type: 'data' | 'children';
  readonly signal: AbortSignal;
  /** Reads with this watcher. Returns false if there is no need to wait for the watch. */
  readonly read: (watch: () => void) => Promise<boolean>;
}

/**
 * Reads with a watch, and waits until the watch fires. Removes a watch that has not fired: the
 * znode may stay unchanged for hours while watchers pile up.
 */
export async function waitForWatch(zk: ZooKeeper, watched: WatchedRead): Promise<void> {
  const { path, type, signal, read } = watched;
  let hasFired = false;
  let onFired = (): void => {};
  const watcher = (): void => {
    hasFired = true;
    onFired();
  };
  try {
    await waitForCallback<void>(signal, (resolve, reject) => {
      onFired = resolve;
      read(watcher).then((mustWait) => {
        if (!mustWait) resolve();
      }, reject);
      return onWatchesLost(zk, resolve);
    });
  } finally {
    // Fails if `read` set no watch, which is fine.
    if (!hasFired) zk.removeWatches(path, { type, watcher, local: true }).catch(() => {});
  }
}

/**
 * Calls back after each reconnection that has lost the watches, which is the case when the client's
 * option `rearmWatches` is false. Returns a function that unsubscribes.
 */
export function onWatchesLost(zk: ZooKeeper, callback: () => void): () => void {
  if (zk.rearmsWatches) return () => {};
  return zk.onState((state) => {
    if (isConnected(state)) callback();
  });
}

/** Runs operations one at a time, in order. A timeout covers the time in the queue, too. */
export class SerialExecutor {
  #last: Promise<unknown> = Promise.resolve();

  /** @param unfinished as for `withTimeout` */
  run<T>(
    zk: ZooKeeper,
    options: WaitOptions,
    unfinished: string,
    run: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const previous = this.#last;
    if (options.signal === undefined && options.timeoutMs === undefined) {
      // The usual case needs neither listeners nor a timer.
      const result = previous.then(() => run(new AbortController().signal));
      this.#last = result.catch(() => {});
      return result;
    }
    const result = withTimeout(zk, options, unfinished, (signal) =>
      abortable(previous, signal).then(() => run(signal)),
    );
    // Drops the results: each would keep all earlier ones in memory.
    this.#last = Promise.allSettled([previous, result]).then(() => {});
    return result;
  }
}

/** The result of `promise`, or a rejection as soon as the signal aborts. Does not stop the work. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  // After an abort the promise may reject without a listener.
  promise.catch(() => {});
  return waitForCallback<T>(signal, (resolve, reject) => {
    promise.then(resolve, reject);
    return () => {};
  });
}
