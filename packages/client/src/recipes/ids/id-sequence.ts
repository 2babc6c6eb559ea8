import { badArgument } from '../../base/arguments.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { retry } from '../../requests/retry.ts';
import { NumbersUsedUpError } from '../primitives/errors.ts';
import { SerialExecutor, type WaitOptions } from '../primitives/waiting.ts';
import { AtomicLong } from '../values/atomic-numbers.ts';
import type { AtomicOptions } from '../values/atomic-value.ts';

/** Options of `IdSequence`. */
export interface IdSequenceOptions extends AtomicOptions {
  /** The number of ids to reserve with one write. Default 1. */
  readonly blockSize?: number;
}

/**
 * Increasing ids.
 *
 * Guarantee: each id is returned once, across all processes that use the path, and the ids of one
 * process increase. With a `blockSize` of 1 they increase across all processes. Ids can be skipped:
 * the rest of a block when its process ends, and those of a write that may have happened.
 *
 * ```ts
 * const orders = new IdSequence(zk, '/ids/orders', { blockSize: 100 });
 * const order = await orders.next(); // 1n, 2n, …
 * ```
 *
 * Layout: Curator's `DistributedAtomicLong` with the greatest reserved id.
 */
export class IdSequence {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #counter: AtomicLong;
  readonly #blockSize: bigint;
  #next = 1n;
  #last = 0n;
  readonly #executor = new SerialExecutor();

  /** Does not send a request. @throws BadArgumentsError if the path or `blockSize` is invalid */
  constructor(zk: ZooKeeper, path: string, options: IdSequenceOptions = {}) {
    validateOptions(options, ['blockSize', 'acl'], ofConstructors);
    const { blockSize = 1 } = options;
    if (!Number.isSafeInteger(blockSize) || blockSize < 1) {
      throw badArgument(
        `use the id sequence ${path}`,
        'blockSize',
        blockSize,
        'a positive integer',
      );
    }
    this.path = path;
    this.#zk = zk;
    this.#counter = new AtomicLong(zk, path, options);
    this.#blockSize = BigInt(blockSize);
  }

  /**
   * The next id, starting at 1n.
   *
   * @throws WaitTimeoutError; ZooKeeperError; or the signal's reason
   */
  next(options: WaitOptions = {}): Promise<bigint> {
    const unfinished = `No id was taken from ${this.path}`;
    return this.#executor.run(this.#zk, options, unfinished, (signal) => this.#nextId(signal));
  }

  async #nextId(signal: AbortSignal): Promise<bigint> {
    if (this.#next > this.#last) {
      const { before, after } = await this.#fetchBlock(signal);
      this.#next = before + 1n;
      this.#last = after;
    }
    return this.#next++;
  }

  #endOfBlock(before: bigint): bigint {
    const after = before + this.#blockSize;
    if (after <= idMax) return after;
    const message = `The id sequence ${this.path} is used up: ${before} ids were taken, and ${idMax} is the last`;
    throw new NumbersUsedUpError(message);
  }

  /** Reserves a block. If the write may have happened, skips that block and reserves another. */
  #fetchBlock(signal: AbortSignal): ReturnType<AtomicLong['add']> {
    const next = (before: bigint): bigint => this.#endOfBlock(before);
    return retry(this.#zk, () => this.#counter.update(next, { signal }), signal);
  }
}

/** The greatest signed 64-bit integer. */
const idMax = 2n ** 63n - 1n;
