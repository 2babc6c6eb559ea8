import type { Acl } from '../../base/acl.ts';
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  type ZooKeeperError,
} from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import {
  isUnanswered,
  untilAnswered,
  type WaitOptions,
  withTimeout,
} from '../primitives/waiting.ts';
import { createParents } from '../primitives/znodes.ts';

/** Options of atomic values. */
export interface AtomicOptions {
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/** The result of an update. */
export interface Updated<T> {
  readonly before: T;
  readonly after: T;
}

/**
 * A value with atomic read-modify-write operations.
 *
 * Guarantee: `update` replaces exactly the value that was passed to its function, and does so once.
 * It reads, computes, and writes on condition that the version is unchanged; if another client was
 * faster, it repeats this. After a lost connection it checks whether the write happened. It fails
 * with `mayHaveHappened` only if that cannot be determined.
 *
 * ```ts
 * const settings = new AtomicValue(zk, '/settings');
 * await settings.update((bytes) => JSON.stringify({ ...parse(bytes), debug: true }));
 * ```
 *
 * Layout: Curator's `DistributedAtomicValue`, a persistent znode with the bytes.
 */
export class AtomicValue {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #acl: Acl;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: AtomicOptions = {}) {
    validatePath(path, 'store a value in');
    this.path = path;
    this.#zk = zk;
    this.#acl = options.acl ?? zk.defaultAcl;
  }

  /** The current value; null if the znode is missing or its data is null. */
  async get(options: WaitOptions = {}): Promise<Uint8Array | null> {
    const read = (signal: AbortSignal): Promise<Read> => this.#read(signal);
    return (await withTimeout(this.#zk, options, `${this.path} was not read`, read)).data;
  }

  /** Replaces the value unconditionally. @throws ZooKeeperError; check `mayHaveHappened` */
  async set(value: Data, options?: WaitOptions): Promise<void> {
    await this.update(() => value, options);
  }

  /**
   * Replaces the value if its bytes equal `expected` (null: the znode is missing). Returns false if
   * not.
   */
  async compareAndSet(expected: Data, value: Data, options?: WaitOptions): Promise<boolean> {
    const wanted = toBytes(expected);
    let isExpected = false;
    await this.update((before) => {
      isExpected = isEqual(before, wanted);
      return isExpected ? value : unchanged;
    }, options);
    return isExpected;
  }

  /**
   * Replaces the value with the result of `next`, which is called again if another client was
   * faster. Return `unchanged` from it to keep the value.
   *
   * @throws the error of `next`; WaitTimeoutError; ZooKeeperError, with `mayHaveHappened` if the
   *   value may have been replaced; or the signal's reason
   */
  update(
    next: (before: Uint8Array | null) => Data | typeof unchanged,
    options: WaitOptions = {},
  ): Promise<Updated<Uint8Array | null>> {
    return withTimeout(this.#zk, options, `${this.path} was not updated`, async (signal) => {
      for (let read = await this.#read(signal); ; read = await this.#read(signal)) {
        const before = read.data;
        const value = next(before);
        if (value === unchanged) return { before, after: before };
        const after = toBytes(value);
        if (await this.#tryWrite(read, after, signal)) return { before, after };
      }
    });
  }

  async #read(signal: AbortSignal): Promise<Read> {
    try {
      const get = (): ReturnType<ZooKeeper['getData']> => this.#zk.getData(this.path, { signal });
      const { data, stat } = await untilAnswered(this.#zk, get, signal);
      return { data: data?.slice() ?? null, version: stat.version };
    } catch (error) {
      if (error instanceof NoNodeError) return { data: null, version: missingVersion };
      throw error;
    }
  }

  /** Returns false if another client was faster. */
  async #tryWrite(read: Read, after: Uint8Array | null, signal: AbortSignal): Promise<boolean> {
    try {
      const { version } = read;
      if (version === missingVersion) await this.#zk.create(this.path, after, { acl: this.#acl });
      else await this.#zk.setData(this.path, after, { version });
      return true;
    } catch (error) {
      if (error instanceof BadVersionError || error instanceof NodeExistsError) return false;
      if (error instanceof NoNodeError) {
        // The parent is missing, or the znode was deleted in the meantime.
        await createParents(this.#zk, this.path, { acl: this.#acl, signal });
        return false;
      }
      if (!isUnanswered(error)) throw error;
      await this.#ensureNotWritten(read, after, error, signal);
      return false;
    }
  }

  /**
   * Returns if the write has certainly not happened.
   *
   * @throws `error` if that cannot be determined
   */
  async #ensureNotWritten(
    before: Read,
    after: Uint8Array | null,
    error: ZooKeeperError,
    signal: AbortSignal,
  ): Promise<void> {
    if (!error.mayHaveHappened) return;
    // The server of the new connection may be behind the one that received the write.
    await untilAnswered(this.#zk, () => this.#zk.sync(this.path, { signal }), signal);
    const now = await this.#read(signal);
    if (now.version === before.version) return;
    const isNext = now.version === before.version + 1;
    if (isNext && !isEqual(now.data, after)) return;
    throw error;
  }
}

/** Returned by the function of an update to keep the value. */
export const unchanged: unique symbol = Symbol('unchanged');

interface Read {
  readonly data: Uint8Array | null;
  /** `missingVersion` if there is no znode. A new znode has version 0. */
  readonly version: number;
}

const missingVersion = -1;

function isEqual(one: Uint8Array | null, two: Uint8Array | null): boolean {
  if (one === null || two === null) return one === two;
  return one.length === two.length && one.every((byte, index) => byte === two[index]);
}
