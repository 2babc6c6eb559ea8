import type { Acl } from '../../base/acl.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { anyVersion, type Data, isEqual, toBytes } from '../../operations/values.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { ConditionalWriter } from '../primitives/conditional-writer.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { createParents, readZnode } from '../primitives/znodes.ts';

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
 * faster, it repeats this after a random pause. The updates of one object run one at a time. After
 * a lost connection it checks whether the write happened. It fails with `mayHaveHappened` only if
 * that cannot be determined.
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
  readonly #writer = new ConditionalWriter();

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: AtomicOptions = {}) {
    validateOptions(options, ['acl'], ofConstructors);
    validatePath(path, 'store a value in');
    this.path = path;
    this.#zk = zk;
    this.#acl = options.acl ?? zk.defaultAcl;
  }

  /** The current value; null if the znode is missing or its data is null. */
  async get(options: WaitOptions = {}): Promise<Uint8Array | null> {
    const znode = await withTimeout(this.#zk, options, `${this.path} was not read`, (signal) =>
      readZnode(this.#zk, this.path, signal),
    );
    return znode?.data?.slice() ?? null;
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
   * @throws the error of `next`; WaitTimeoutError or ZooKeeperError, with `mayHaveHappened` if the
   *   value may have been replaced; or the signal's reason
   */
  update(
    next: (before: Uint8Array | null) => Data | typeof unchanged,
    options: WaitOptions = {},
  ): Promise<Updated<Uint8Array | null>> {
    return this.#writer.run(this.#zk, options, `${this.path} was not updated`, async (signal) => {
      const read = await readZnode(this.#zk, this.path, signal);
      const before = read?.data?.slice() ?? null;
      const value = next(before);
      if (value === unchanged) return { result: { before, after: before }, write: null };
      const after = toBytes(value);
      const write = {
        send: () => this.#write(read, after, { ...untimed, signal }),
        wasApplied: () => this.#wasWritten(read, after, signal),
        createParents: () => createParents(this.#zk, this.path, { acl: this.#acl, signal }),
      };
      return { result: { before, after }, write };
    });
  }

  #write(read: NodeData | null, data: Data, request: WaitOptions): Promise<unknown> {
    const { path } = this;
    if (read === null) return this.#zk.create(path, data, { ...request, acl: this.#acl });
    const { version } = read.stat;
    if (version !== anyVersion) return this.#zk.setData(path, data, { ...request, version });
    // On older servers a version wraps around to -1, which is no condition. So the next one is
    // checked.
    const check = { op: 'check', path, version: 0 } as const;
    return this.#zk.multi([{ op: 'setData', path, data }, check], request);
  }

  /** Never true: another client may have written the same bytes. */
  async #wasWritten(
    before: NodeData | null,
    after: Uint8Array | null,
    signal: AbortSignal,
  ): Promise<false | 'unknown'> {
    // The server of the new connection may be behind the one that received the write.
    await retry(this.#zk, (request) => this.#zk.sync(this.path, request), signal);
    const now = await readZnode(this.#zk, this.path, signal);
    if (now?.stat.mzxid === before?.stat.mzxid) return false;
    const isNext = now?.stat.version === (before?.stat.version ?? -1) + 1;
    return isNext && !isEqual(now.data, after) ? false : 'unknown';
  }
}

/** Returned by the function of an update to keep the value. */
export const unchanged: unique symbol = Symbol.for('meerkat.client.unchanged');
