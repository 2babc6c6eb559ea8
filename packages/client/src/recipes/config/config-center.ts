import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument, validateTimeout } from '../../base/arguments.ts';
import { Dispatcher } from '../../base/listeners.ts';
import { ofParts, ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { ConditionalWriter } from '../primitives/conditional-writer.ts';
import { EventQueue } from '../primitives/event-queue.ts';
import { abortable, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { ConfigFallback, type FallbackStore } from './config-fallback.ts';
import { ConfigFollower } from './config-follower.ts';
import {
  type ConfigVersion,
  type ConfigWrite,
  prepareConfigWrite,
  readHistory,
} from './config-history.ts';
import type { ConfigInputs, ConfigKeys, ConfigSnapshot, ConfigValues } from './config-keys.ts';
import { validateValue } from './validate-value.ts';

/** Options of `ConfigCenter.start`. */
export interface ConfigOptions<K extends ConfigKeys> extends WaitOptions {
  readonly keys: K;
  /** Stores the last valid values for a start without a server. Default: none. */
  readonly fallback?: FallbackStore;
  /** How long a start waits for a server before it uses the fallback, ms. Default 3000. */
  readonly fallbackAfterMs?: number;
  /** The number of versions to keep per key. Default 20. */
  readonly historyMax?: number;
  /** The ACL of new znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/** Options of `ConfigCenter.set`. */
export interface ConfigSetOptions<K> extends WaitOptions {
  /**
   * The versions to replace, as in `snapshot.versions`. The call fails with `BadVersionError` if
   * the server has others.
   */
  readonly versions?: { readonly [N in keyof K]?: number | null };
  /** Stored with the version, for example the reason of the change. */
  readonly comment?: string;
}

/**
 * A configuration that all processes share, and that changes while they run.
 *
 * Guarantee: `current` has values that their schemas accept, all as of one moment. It follows the
 * server and never goes back to older values. An invalid or forbidden value never replaces a valid
 * one; it appears in `problems`. `set` stores its values together or not at all, and once. If no
 * server is reachable, a process starts with the last values that it had, and `source` is `file`.
 *
 * ```ts
 * await using config = await ConfigCenter.start(zk, '/config/web', {
 *   keys: { pool: { schema: poolSchema, default: { connectionsMax: 4 } } },
 *   fallback: fileStore('web-config.json'),
 * });
 * for await (const pool of config.changesOf('pool', { signal })) await rebuild(pool);
 * ```
 *
 * Keys that change in every round trip are read with one `multiRead`. If that fails, the values
 * wait for a break in the writes: with more keys than the server's `multiRead.maxOps`, and on
 * ZooKeeper 3.5, which closes the connection once.
 *
 * Layout: see `prepareConfigWrite`. The values are JSON, which any tool can read and write.
 */
export class ConfigCenter<K extends ConfigKeys> implements AsyncDisposable {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #keys: K;
  readonly #options: ConfigOptions<K>;
  readonly #fallback: ConfigFallback | null;
  readonly #follower: ConfigFollower<K>;
  readonly #writer = new ConditionalWriter();
  readonly #closed = new AbortController();
  readonly #failed = new AbortController();
  readonly #dispatcher = new Dispatcher(undefined);
  readonly #listeners = new Set<(snapshot: ConfigSnapshot<K>) => void>();
  readonly #queues = new Set<EventQueue<ConfigSnapshot<K>>>();

  private constructor(zk: ZooKeeper, path: string, options: ConfigOptions<K>) {
    validateOptions(options, ['keys', 'fallback', 'fallbackAfterMs', 'historyMax', 'acl']);
    const { historyMax = 20, keys, fallback, fallbackAfterMs = 3000 } = options;
    for (const key of Object.values(keys)) validateOptions(key, ['schema', 'default'], ofParts);
    validateTimeout(fallbackAfterMs);
    if (!Number.isInteger(historyMax) || historyMax < 1) {
      throw badArgument(
        `follow the configuration ${path}`,
        'historyMax',
        historyMax,
        'a positive integer',
      );
    }
    this.#zk = zk;
    this.path = path;
    this.#keys = options.keys;
    this.#options = options;
    this.#fallback = fallback === undefined ? null : new ConfigFallback(fallback, path);
    this.#follower = new ConfigFollower(zk, {
      path,
      keys,
      fallback: this.#fallback,
      fallbackAfterMs,
      onSnapshot: (snapshot) => this.#onSnapshot(snapshot),
      onFailure: (error) => this.#fail(error),
    });
  }

  /**
   * Reads the values and follows them. To start without a server, set a fallback and create the
   * client with `open`, which does not wait for a connection.
   *
   * @throws DataInconsistencyError if a key has neither a valid value nor a default;
   *   WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static async start<K extends ConfigKeys>(
    zk: ZooKeeper,
    path: string,
    options: ConfigOptions<K>,
  ): Promise<ConfigCenter<K>> {
    const config = new ConfigCenter(zk, path, options);
    try {
      await withTimeout(zk, options, `Configuration ${path} was not read`, (signal) =>
        config.#follower.start(signal),
      );
      return config;
    } catch (error) {
      void config.close();
      throw error;
    }
  }

  /**
   * All values as of one moment. A snapshot does not change: read this property again for newer
   * values.
   */
  get current(): ConfigSnapshot<K> {
    return this.#follower.current as ConfigSnapshot<K>;
  }

  /** Short for `current.values`. */
  get values(): ConfigValues<K> {
    return this.current.values;
  }

  /** True if `current` follows the server, as in `ChildrenCache.isInStep`. */
  get isInStep(): boolean {
    return this.#follower.isInStep;
  }

  /** The error of a read that is being repeated; null if there is none. */
  get problem(): Error | null {
    return this.#follower.problem;
  }

  /** The error of the last read or write of the fallback; null if it succeeded or there is none. */
  get fallbackProblem(): Error | null {
    return this.#fallback?.problem ?? null;
  }

  /** Aborts when the session ended. The values remain readable. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Calls `listener` with each later snapshot. Returns a function that unsubscribes. */
  onChange(listener: (snapshot: ConfigSnapshot<K>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Yields the current snapshot, then the later ones until `close`. A slow reader gets only the
   * latest.
   */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ConfigSnapshot<K>, void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    const queue = new EventQueue<ConfigSnapshot<K>>({ lagMax: 1 });
    queue.push(this.current);
    if (this.#closed.signal.aborted) queue.close(null);
    if (this.failed.aborted) queue.close(this.failed.reason as Error);
    this.#queues.add(queue);
    try {
      yield* queue.iterate(options.signal);
    } finally {
      this.#queues.delete(queue);
    }
  }

  /** Yields the current value of a key, then each different one. */
  async *changesOf<N extends keyof K & string>(
    name: N,
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ConfigValues<K>[N], void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    let previous: { readonly value: unknown } | null = null;
    for await (const { values } of this.changes(options)) {
      if (previous !== null && previous.value === values[name]) continue;
      previous = { value: values[name] };
      yield values[name];
    }
  }

  /**
   * Stores values, all or none. They appear in `current` after the time of an event.
   *
   * @returns the new versions
   * @throws DataInconsistencyError if a schema rejects its value; BadVersionError; ZooKeeperError
   *   or WaitTimeoutError, with `mayHaveHappened` if they may have been stored; or the signal's
   *   reason
   */
  async set(
    values: Partial<ConfigInputs<K>>,
    options: ConfigSetOptions<K> = {},
  ): Promise<{ readonly [N in keyof K]?: number }> {
    validateOptions(options, ['versions', 'comment']);
    const names = Object.keys(values);
    const writes = names.map((name): [string, ConfigWrite] => {
      const write = { path: childPath(this.path, name), stored: values[name] };
      const version = options.versions?.[name];
      return [name, version === undefined ? write : { ...write, version: version ?? -1 }];
    });
    const versions = await this.#store(options, async () => new Map(writes));
    return Object.fromEntries(names.map((name, index) => [name, versions[index]])) as {
      [N in keyof K]?: number;
    };
  }

  /** The kept versions of a key, latest first. */
  history(name: keyof K & string, options: WaitOptions = {}): Promise<ConfigVersion[]> {
    this.#keyOf(name);
    const path = childPath(this.path, name);
    return withTimeout(this.#zk, options, `The history of ${path} was not read`, (signal) =>
      readHistory(this.#zk, path, signal),
    );
  }

  /**
   * Stores a kept version of a key again.
   *
   * @returns its new version
   * @throws BadArgumentsError if that version is not kept; and like `set`
   */
  async rollBack(
    name: keyof K & string,
    version: number,
    options: WaitOptions = {},
  ): Promise<number> {
    const path = childPath(this.path, name);
    validateOptions(options);
    const comment = `rolled back to version ${version}`;
    const [stored = -1] = await this.#store({ ...options, comment }, async (signal) => {
      const kept = await this.history(name, { signal });
      const found = kept.find((one) => one.version === version);
      if (found !== undefined) return new Map([[name, { path, stored: found.stored }]]);
      const expected = `one that was kept (${kept.map((one) => one.version).join(', ') || 'none'})`;
      throw badArgument(`roll back ${path}`, 'version', version, expected, path);
    });
    return stored;
  }

  /** Stops following the configuration. */
  async close(): Promise<void> {
    this.#closed.abort();
    for (const queue of this.#queues) queue.close(null);
    await this.#follower.close();
  }

  /** `await using config = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #keyOf(name: string): K[string] {
    const key = Object.hasOwn(this.#keys, name) ? this.#keys[name] : undefined;
    if (key !== undefined) return key as K[string];
    const known = Object.keys(this.#keys).join(', ');
    throw badArgument(`use the configuration ${this.path}`, 'key', name, `one of ${known}`);
  }

  /** @param findWrites by the name of the key. The timeout covers it, and the validation */
  #store(
    options: ConfigSetOptions<K>,
    findWrites: (signal: AbortSignal) => Promise<Map<string, ConfigWrite>>,
  ): Promise<number[]> {
    const { historyMax = 20, acl = this.#zk.defaultAcl } = this.#options;
    const settings = { ...options, historyMax, acl };
    const unfinished = `Configuration ${this.path} was not stored`;
    let writes: Map<string, ConfigWrite> | undefined;
    return this.#writer.run(this.#zk, options, unfinished, async (signal) => {
      writes ??= await findWrites(signal);
      for (const [name, { stored, path }] of writes) {
        await abortable(validateValue(this.#keyOf(name).schema, stored, path), signal);
      }
      return await prepareConfigWrite(this.#zk, [...writes.values()], { ...settings, signal });
    });
  }

  #onSnapshot(snapshot: ConfigSnapshot<K>): void {
    for (const queue of this.#queues) queue.push(snapshot);
    this.#dispatcher.dispatch(this.#listeners, snapshot);
  }

  #fail(error: Error): void {
    this.#failed.abort(error);
    for (const queue of this.#queues) queue.close(error);
  }
}
