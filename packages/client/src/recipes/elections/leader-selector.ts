import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { OrderedLock } from '../locks/ordered-lock.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import type { Lease } from '../primitives/lease.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import {
  type Candidate,
  type ElectionOptions,
  electionLock,
  readCandidates,
} from './election-lock.ts';

/**
 * The work of a leader. It hands over when the promise settles, and must stop when `lost` aborts.
 */
export type LeaderJob<T> = (leadership: Lease) => Promise<T>;

/**
 * Runs a job while this process is the leader, then hands over.
 *
 * Guarantee: at any time one selector at a path runs its job, in the order of arrival. Its
 * leadership lasts until the promise of the job settles or `leadership.lost` aborts. A job that
 * does not stop then overlaps with that of the next leader; see `Lease` for the remedy.
 *
 * ```ts
 * const selector = new LeaderSelector(zk, '/elections/cleaner', { id: hostname });
 * // Once: waits for the leadership, cleans, hands over.
 * await selector.run(async ({ lost, token }) => clean({ signal: lost, token }));
 * // Repeatedly, in turn with the other candidates, until the signal aborts.
 * await selector.runInTurns(async ({ lost }) => cleanForAWhile(lost), { signal });
 * ```
 *
 * Layout: Curator's `LeaderSelector`, a mutex whose nodes `_c_<uuid>-lock-0000000000` have the id
 * as data.
 */
export class LeaderSelector {
  readonly path: string;
  readonly #lock: OrderedLock;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: ElectionOptions = {}) {
    this.path = path;
    this.#lock = electionLock(zk, path, 'lock-', options);
  }

  /**
   * Waits for the leadership, runs the job, and hands over.
   *
   * @param options limit the wait, not the job
   * @returns the result of the job
   * @throws the error of the job; an error of `Mutex.acquire` if the job did not run
   */
  async run<T>(job: LeaderJob<T>, options?: WaitOptions): Promise<T> {
    const leadership = await this.#lock.acquire(options);
    try {
      return await job(leadership);
    } finally {
      await leadership.release();
    }
  }

  /**
   * Repeats `run` until the signal aborts during a wait, rejoining at the end of the queue each
   * time, and when another client has deleted its znode. An error of a job that has lost its
   * leadership is ignored: the job is assumed to have stopped because of the loss.
   *
   * @throws the error of a job that was the leader; SessionExpiredError; NoAuthError
   */
  async runInTurns(
    job: LeaderJob<void>,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const { signal } = options;
    for (;;) {
      let leadership: Lease;
      try {
        leadership = await this.#lock.acquire(options);
      } catch (error) {
        if (signal?.aborted) return;
        if (error instanceof LeaseLostError) continue;
        throw error;
      }
      await runOneTurn(leadership, job);
    }
  }

  /** All candidates, in order. The first is the leader. */
  candidates(options: WaitOptions = {}): Promise<Candidate[]> {
    return readCandidates(this.#lock, options);
  }
}

async function runOneTurn(leadership: Lease, job: LeaderJob<void>): Promise<void> {
  try {
    await job(leadership);
  } catch (error) {
    if (!leadership.lost.aborted) throw error;
  } finally {
    await leadership.release();
  }
}
