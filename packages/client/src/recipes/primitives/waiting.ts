import { validateTimeout } from '../../base/arguments.ts';
import { isConnected } from '../../base/states.ts';
import type { WatchEvent, Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { WatchSelection } from '../../operations/watching.ts';
import { cleanUp, retry, untimed } from '../../requests/retry.ts';
import { type LateResult, waitForCallback, withTimeLimit } from '../../requests/waits.ts';
import { WaitTimeoutError } from './errors.ts';

export {
  isSessionEnded,
  isUnanswered,
  untilAnswered,
  untilWritable,
} from '../../requests/retry.ts';

export { sleep, waitForCallback } from '../../requests/waits.ts';

/** Options of every call that waits. */
export interface WaitOptions {
  /** Aborts the call: it rejects with the signal's reason, and its znodes are deleted. */
  readonly signal?: AbortSignal;
  /** The call times out after this, ms, and rejects with `WaitTimeoutError`. Default: no limit. */
  readonly timeoutMs?: number;
}

/**
 * Runs an operation with the signal and the timeout of its caller. Fails on time even if the
 * operation has not stopped yet, so one that acquires something needs `late.undo`.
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
  late?: LateResult<T>,
): Promise<T> {
  validateTimeout(options.timeoutMs);
  const timeoutError = (cause: Error | null): Error => {
    const message = `${unfinished} within ${options.timeoutMs} ms`;
    if (cause === null) return new WaitTimeoutError(message);
    return new WaitTimeoutError(`${message}. ${cause.message}`, { cause });
  };
  return await withTimeLimit(zk, options, timeoutError, run, late);
}

/** Arguments of `waitForWatch`. */
export interface WatchedRead {
  readonly path: string;
  /** The kind of watch that `read` sets. */
  readonly type: 'data' | 'children';
  readonly signal: AbortSignal;
  /**
   * Reads with `{ ...untimed, watch }`: a request that a signal aborts would leave its watch on the
   * server. Returns false if there is no need to wait. Repeated after errors that may pass.
   */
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
  const watcher = (event?: WatchEvent): void => {
    hasFired ||= event?.path === path;
    onFired();
  };
  signal.throwIfAborted();
  const fired = new Promise<void>((resolve) => {
    onFired = resolve;
  });
  const attempt = (): Promise<boolean> => {
    hasFired = false;
    return read(watcher);
  };
  const reading = retry(zk, attempt, signal);
  const stopListening = onWatchesLost(zk, onFired);
  try {
    if (await abortable(reading, signal)) await abortable(fired, signal);
  } finally {
    stopListening();
    const remove = (): unknown => hasFired || removeWatch(zk, path, type, watcher);
    reading.then(remove, remove);
  }
}

/** Removes a watcher whose read has been answered, if it is still set. Never fails. */
export function removeWatch(
  zk: ZooKeeper,
  path: string,
  type: WatchSelection,
  watcher: Watcher,
): Promise<void> {
  const options = { ...untimed, type, watcher, local: true };
  return cleanUp(zk, () => zk.removeWatches(path, options)).catch(() => {});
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
    return withTimeout(zk, options, unfinished, (signal) => {
      const result = abortable(previous, signal).then(() => run(signal));
      // Drops the results: each would keep all earlier ones in memory.
      this.#last = Promise.allSettled([previous, result]).then(() => {});
      return result;
    });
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
