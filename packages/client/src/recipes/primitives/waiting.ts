import { validateTimeout } from '../../base/arguments.ts';
import { NoNodeError } from '../../base/errors.ts';
import { validateOptions } from '../../base/option-spellings.ts';
import { isConnected } from '../../base/states.ts';
import type { WatchEvent, Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { WatchSelection } from '../../operations/watching.ts';
import { cleanUp, retry, untimed, warnIfNeverConnected } from '../../requests/retry.ts';
import { type LateResult, waitForCallback, withTimeLimit } from '../../requests/waits.ts';
import { WaitTimeoutError } from './errors.ts';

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
 * @param late its `problem` is that of the work in the background for which the operation waits
 * @throws WaitTimeoutError; BadArgumentsError; or the signal's reason
 */
export async function withTimeout<T>(
  zk: ZooKeeper,
  options: WaitOptions,
  unfinished: string,
  run: (signal: AbortSignal) => Promise<T>,
  late?: LateResult<NoInfer<T>> & { readonly problem?: () => Error | null },
): Promise<T> {
  validateOptions(options);
  validateTimeout(options.timeoutMs);
  if (options.timeoutMs === undefined) warnIfNeverConnected(zk);
  const timeoutError = (problem: Error | null): Error => {
    const message = `${unfinished} within ${options.timeoutMs} ms`;
    const cause = problem ?? late?.problem?.() ?? zk.lastDialError;
    if (cause === null) return new WaitTimeoutError(message);
    return new WaitTimeoutError(`${message}. ${cause.message}`, { cause });
  };
  return await withTimeLimit(zk, options, timeoutError, run, late);
}

/** For `withTimeout`: releases a lease that is acquired after its call has failed. */
export const releaseIfLate: LateResult<{ release(): Promise<void> } | null> = {
  undo: (lease) => lease?.release(),
};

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
 *
 * @returns the event, if one has ended the wait
 */
export async function waitForWatch(
  zk: ZooKeeper,
  watched: WatchedRead,
): Promise<WatchEvent | undefined> {
  const { path, type, signal, read } = watched;
  let hasFired = false;
  let onFired: (event?: WatchEvent) => void = () => {};
  const watcher = (event?: WatchEvent): void => {
    hasFired ||= event !== undefined;
    onFired(event);
  };
  signal.throwIfAborted();
  const fired = new Promise<WatchEvent | undefined>((resolve) => {
    onFired = resolve;
  });
  const attempt = (): Promise<boolean> => {
    hasFired = false;
    return read(watcher);
  };
  const stopListening = onWatchInDoubt(zk, path, onFired);
  const reading = retry(zk, attempt, signal);
  try {
    return (await abortable(reading, signal)) ? await abortable(fired, signal) : undefined;
  } finally {
    stopListening();
    const remove = (): void => {
      if (!hasFired) void removeWatch(zk, path, type, watcher);
    };
    reading.then(remove, remove);
  }
}

/** Waits until a znode may have changed. Returns `missing` at once if it does not exist. */
export async function waitForChange(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
  onWatch?: (wake: () => void) => void,
): Promise<'missing' | 'deleted' | 'unknown'> {
  const read = async (watch: () => void): Promise<boolean> => {
    onWatch?.(watch);
    // Unlike `exists`, it sets no watch on a missing znode.
    await zk.getData(path, { ...untimed, watch });
    return true;
  };
  try {
    const event = await waitForWatch(zk, { path, type: 'data', signal, read });
    return event?.type === 'nodeDeleted' ? 'deleted' : 'unknown';
  } catch (error) {
    if (error instanceof NoNodeError) return 'missing';
    throw error;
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
 * Calls back when a watch on a znode may miss its event: at an access notice, and after each
 * reconnection if the client's option `rearmWatches` is false. Call it before the read that sets
 * the watch. Returns a function that unsubscribes.
 */
export function onWatchInDoubt(zk: ZooKeeper, path: string, callback: () => void): () => void {
  const stopNotices = zk.accessNotices.listen(path, (noticed) => {
    if (noticed === path) callback();
  });
  if (zk.rearmsWatches) return stopNotices;
  const stopStates = zk.onState((state) => {
    if (isConnected(state)) callback();
  });
  return () => {
    stopNotices();
    stopStates();
  };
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
    if (isEmptyObject(options)) {
      // The usual case needs neither listeners nor a timer.
      const result = this.#last.then(() => run(new AbortController().signal));
      this.#last = result.catch(() => {});
      return result;
    }
    return withTimeout(zk, options, unfinished, (signal) => this.enqueue(signal, run));
  }

  /** As `run`, within a call that has its time limit already. */
  enqueue<T>(signal: AbortSignal, run: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const result = abortable(this.#last, signal).then(() => run(signal));
    // Drops the results: each would keep all earlier ones in memory.
    this.#last = Promise.allSettled([this.#last, result]).then(() => {});
    return result;
  }
}

function isEmptyObject(options: WaitOptions): boolean {
  return options.constructor === Object && Object.keys(options).length === 0;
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
