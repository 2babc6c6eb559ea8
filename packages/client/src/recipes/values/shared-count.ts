import type { ZooKeeper } from '../../client/zookeeper.ts';
import { decodeInteger, encodeInteger } from './integers.ts';
import { type SharedOptions, SharedValue, type Versioned } from './shared-value.ts';

/**
 * A number that all clients see and can replace.
 *
 * Guarantee: that of `SharedValue`. Use `AtomicLong` to count.
 *
 * ```ts
 * await using workers = await SharedCount.start(zk, '/shared/workers', 4);
 * for await (const { value } of workers.changes({ signal })) resize(value);
 * ```
 *
 * Layout: Curator's `SharedCount`, four bytes in big-endian order.
 */
export class SharedCount implements AsyncDisposable {
  readonly path: string;
  readonly #shared: SharedValue;

  private constructor(shared: SharedValue) {
    this.path = shared.path;
    this.#shared = shared;
  }

  /** Creates the number if it is missing, and follows it. @throws like `SharedValue.start` */
  static async start(
    zk: ZooKeeper,
    path: string,
    seed: number,
    options?: SharedOptions,
  ): Promise<SharedCount> {
    return new SharedCount(await SharedValue.start(zk, path, encodeInteger(seed, path), options));
  }

  /** As `SharedValue.problem`. */
  get problem(): Error | null {
    return this.#shared.problem;
  }

  /** The latest known number. */
  get current(): Versioned<number> {
    return this.#decode(this.#shared.current);
  }

  /** Replaces the number unconditionally. */
  async set(value: number): Promise<void> {
    await this.#shared.set(encodeInteger(value, this.path));
  }

  /** Replaces the number if it has not changed since `before`. Returns false if it has. */
  async trySet(before: Versioned<number>, value: number): Promise<boolean> {
    return await this.#shared.trySet(before, encodeInteger(value, this.path));
  }

  /**
   * Yields the current number, then the later ones. May skip some that follow in quick succession.
   */
  async *changes(options?: {
    readonly signal?: AbortSignal;
  }): AsyncGenerator<Versioned<number>, void, undefined> {
    for await (const shared of this.#shared.changes(options)) yield this.#decode(shared);
  }

  /** Stops following the number. It remains on the server. */
  close(): Promise<void> {
    return this.#shared.close();
  }

  /** `await using count = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #decode({ value, version }: Versioned<Uint8Array>): Versioned<number> {
    return { value: decodeInteger(value, this.path), version };
  }
}
