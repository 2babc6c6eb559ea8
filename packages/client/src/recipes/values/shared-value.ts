import type { Acl } from '../../base/acl.ts';
import { BadVersionError, NoAuthError } from '../../base/errors.ts';
import { ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import { NodeCache } from '../caches/node-cache.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { createIfMissing, readZnode } from '../primitives/znodes.ts';

/** Options of `SharedValue.start` and `SharedCount.start`. */
export interface SharedOptions extends WaitOptions {
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/** A value with its version, for a conditional replacement. */
export interface Versioned<T> {
  readonly value: T;
  readonly version: number;
}

/**
 * A value that all clients see and can replace.
 *
 * Guarantee: `current` follows the server and never goes back to an older value. `trySet` replaces
 * the value only if it has not changed since the given version.
 *
 * ```ts
 * await using mode = await SharedValue.start(zk, '/shared/mode', 'normal');
 * await mode.trySet(mode.current, 'maintenance');
 * for await (const { value } of mode.changes({ signal })) apply(value);
 * ```
 *
 * Layout: Curator's `SharedValue`, a persistent znode with the bytes.
 */
export class SharedValue implements AsyncDisposable {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #cache: NodeCache;
  #latest: Versioned<Uint8Array> & { readonly mzxid: bigint };

  private constructor(zk: ZooKeeper, cache: NodeCache, seed: Data) {
    this.path = cache.path;
    this.#zk = zk;
    this.#cache = cache;
    this.#latest = { value: toBytes(seed) ?? new Uint8Array(0), version: -1, mzxid: -1n };
  }

  /**
   * Creates the value if it is missing, and follows it.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    path: string,
    seed: Data,
    options: SharedOptions = {},
  ): Promise<SharedValue> {
    validateOptions(options, ['acl']);
    const start = async (signal: AbortSignal): Promise<SharedValue> => {
      const data = toBytes(seed) ?? new Uint8Array(0);
      try {
        await createIfMissing(zk, path, { acl: options.acl ?? zk.defaultAcl, data, signal });
      } catch (error) {
        // A client that may only read can follow a value that exists.
        if (!(error instanceof NoAuthError && (await readZnode(zk, path, signal)))) throw error;
      }
      return new SharedValue(zk, await NodeCache.start(zk, path, { signal }), seed);
    };
    const undo = (value: SharedValue): Promise<void> => value.close();
    return withTimeout(zk, options, `Shared value ${path} was not read`, start, { undo });
  }

  /** The error because of which `current` may be old; null if there is none. */
  get problem(): Error | null {
    return this.#cache.problem;
  }

  /** The latest known value. */
  get current(): Versioned<Uint8Array> {
    const cached = this.#cache.current;
    if (cached !== null && cached.stat.mzxid > this.#latest.mzxid) {
      const { mzxid, version } = cached.stat;
      this.#latest = { value: cached.data ?? new Uint8Array(0), version, mzxid };
    }
    return { value: this.#latest.value, version: this.#latest.version };
  }

  /** Replaces the value unconditionally. @throws like `setData` */
  async set(value: Data): Promise<void> {
    this.#onSet(value, await this.#zk.setData(this.path, value));
  }

  /**
   * Replaces the value if it has not changed since `before`. Returns false if it has.
   *
   * @throws like `setData`; with `mayHaveHappened` the value may have been replaced
   */
  async trySet(before: Versioned<unknown>, value: Data): Promise<boolean> {
    try {
      const { version } = before;
      this.#onSet(value, await this.#zk.setData(this.path, value, { version }));
      return true;
    } catch (error) {
      if (error instanceof BadVersionError) return false;
      throw error;
    }
  }

  /**
   * Yields the current value, then the later ones. May skip some that follow in quick succession.
   */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<Versioned<Uint8Array>, void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    let publishedMzxid = -2n;
    for await (const { type } of this.#cache.changes(options)) {
      const { current } = this;
      if (type === 'removed' || this.#latest.mzxid === publishedMzxid) continue;
      publishedMzxid = this.#latest.mzxid;
      yield current;
    }
  }

  /** Stops following the value. It remains on the server. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** `await using value = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #onSet(value: Data, stat: { readonly mzxid: bigint; readonly version: number }): void {
    const { mzxid, version } = stat;
    if (mzxid > this.#latest.mzxid) {
      this.#latest = { value: toBytes(value) ?? new Uint8Array(0), version, mzxid };
    }
  }
}
