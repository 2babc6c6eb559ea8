import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  NotEmptyError,
  SessionExpiredError,
} from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { errorKind, isUnanswered, mayPass, pauseAfter } from '../../requests/retry.ts';
import { problemListeners, sleep } from '../../requests/waits.ts';
import { WaitTimeoutError } from './errors.ts';
import { SerialExecutor, type WaitOptions } from './waiting.ts';

/** A write that fails if another client has written since the reads that it is based on. */
export interface ConditionalWrite {
  send(): Promise<unknown>;
  /** Called when the answer was lost. */
  wasApplied(): Promise<boolean | 'unknown'>;
  createParents(): Promise<unknown>;
}

/** A write, if one is needed, and the result of the call if it succeeds. */
export interface PreparedWrite<T> {
  readonly result: T;
  readonly write: ConditionalWrite | null;
}

/**
 * Runs updates that read, compute and write, each at most once.
 *
 * Only one of n simultaneous attempts can succeed, so repeating them at once would take n²
 * requests. The updates of one writer therefore run one at a time, and one that has lost to another
 * writer waits for a random multiple of the time of its attempt.
 */
export class ConditionalWriter {
  readonly #executor = new SerialExecutor();

  /**
   * @param prepare is called for each attempt
   * @throws like `withTimeout`; a lasting error; the error of a lost answer if the outcome is
   * unknown
   */
  async run<T>(
    zk: ZooKeeper,
    options: WaitOptions,
    unfinished: string,
    prepare: (signal: AbortSignal) => Promise<PreparedWrite<T>>,
  ): Promise<T> {
    let mayHaveHappened = false;
    const update = async (signal: AbortSignal): Promise<T> => {
      for (let attempts = 1; ; attempts++) {
        const startMs = zk.ports.clock.nowMs();
        const { result, write } = await prepare(signal);
        if (write === null) return result;
        signal.throwIfAborted();
        mayHaveHappened = true;
        const error = await send(write, signal);
        if (error === null) return result;
        mayHaveHappened = false;
        problemListeners.get(signal)?.(errorKind(error) === 'refused' ? error : null);
        if (error instanceof NoNodeError) await write.createParents();
        else if (isRace(error)) await pauseAfterRace(zk, startMs, attempts, signal);
        else if (mayPass(error)) await pauseAfter(zk, error, attempts, signal);
        else throw error;
      }
    };
    try {
      return await this.#executor.run(zk, options, unfinished, update);
    } catch (error) {
      if (error instanceof WaitTimeoutError) Object.assign(error, { mayHaveHappened });
      throw error;
    }
  }
}

/** Returns null if the write was applied, and its error if not. Throws if that is unknown. */
async function send(write: ConditionalWrite, signal: AbortSignal): Promise<Error | null> {
  try {
    await write.send();
    return null;
  } catch (error) {
    signal.throwIfAborted();
    if (!isUnanswered(error) || !error.mayHaveHappened) return error as Error;
    const wasApplied = await write.wasApplied().catch((failure: unknown) => {
      // The error of a read would suggest that the write has failed.
      if (!(failure instanceof SessionExpiredError)) throw error;
      const ended = new SessionExpiredError({ message: failure.message, cause: error });
      throw Object.assign(ended, { mayHaveHappened: true });
    });
    if (wasApplied === 'unknown') throw error;
    return wasApplied ? null : error;
  }
}

function isRace(error: Error): boolean {
  return [BadVersionError, NodeExistsError, NotEmptyError].some((type) => error instanceof type);
}

async function pauseAfterRace(
  zk: ZooKeeper,
  startMs: number,
  attempts: number,
  signal: AbortSignal,
): Promise<void> {
  const { clock, random } = zk.ports;
  const spanMs = Math.min(
    (clock.nowMs() - startMs) * 2 ** (attempts + 1),
    recipeLimits.updatePauseMsMax,
  );
  if (spanMs >= 1) await sleep(zk, random.below(Math.ceil(spanMs)), signal);
}
