import { childPath } from '@meerkat/protocol';
import {
  DataInconsistencyError,
  NoAuthError,
  NoNodeError,
  UnimplementedError,
} from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { errorKind, untimed } from '../../requests/retry.ts';
import { CachedZnodes } from '../caches/cached-znodes.ts';
import { reportProblem } from '../caches/condition.ts';
import type { ConfigFallback } from './config-fallback.ts';
import {
  type ConfigKey,
  type ConfigKeys,
  type ConfigSnapshot,
  parseConfig,
  type ValidConfig,
  validateConfig,
} from './config-keys.ts';

/** A znode, the error if it is forbidden, or undefined if it is missing. */
type Found = NodeData | Error | undefined;

/** Options of `ConfigFollower`. */
export interface ConfigFollowerOptions<K extends ConfigKeys> {
  readonly path: string;
  readonly keys: K;
  readonly fallback: ConfigFallback | null;
  readonly fallbackAfterMs: number;
  readonly onSnapshot: (snapshot: ConfigSnapshot<K>) => void;
  /** The session ended, or a key has neither a valid value nor a default. */
  readonly onFailure: (error: Error) => void;
}

/**
 * Follows the stored values of a configuration and validates them.
 *
 * Guarantee: each snapshot has the values of the server as of one moment; the last valid value
 * stands in for one that is invalid or forbidden. They come from the cache if that is exact at the
 * end of a round, and else from one multiRead.
 */
export class ConfigFollower<K extends ConfigKeys> {
  readonly #zk: ZooKeeper;
  readonly #options: ConfigFollowerOptions<K>;
  readonly #closing = new AbortController();
  /**
   * Caches the result for the last version of each znode, so that an unchanged value stays the same
   * object.
   */
  readonly #validated = new Map<string, { mzxid: bigint; result: ValidConfig | Error }>();
  #valid = new Map<string, ValidConfig>();
  #current: ConfigSnapshot<K> | null = null;
  readonly #cache: CachedZnodes;
  readonly #paths: readonly string[];
  /** The error of the last multiRead, until values are read in either way. */
  #multiReadError: Error | null = null;
  /** The answer of a server without multiRead, which is not asked again. */
  #unimplemented: Error | null = null;
  #running: Promise<void> = Promise.resolve();

  constructor(zk: ZooKeeper, following: ConfigFollowerOptions<K>) {
    this.#zk = zk;
    this.#options = following;
    this.#paths = Object.keys(following.keys).map((name) => childPath(following.path, name));
    const paths = new Set(this.#paths);
    const includes = (path: string): boolean => paths.has(path);
    this.#cache = new CachedZnodes(zk, {
      root: following.path,
      depthMax: 1,
      method: 'children',
      includes,
    });
  }

  /** The latest snapshot; null before the first. */
  get current(): ConfigSnapshot<K> | null {
    return this.#current;
  }

  /** True if the latest snapshot follows the server. */
  get isInStep(): boolean {
    return (
      this.#cache.isInStep && this.#multiReadError === null && this.#current?.source === 'service'
    );
  }

  /** See `ConfigCenter.problem`. */
  get problem(): Error | null {
    return this.#cache.problem ?? this.#multiReadError;
  }

  /** Stops following, and waits until the fallback is saved. */
  async close(): Promise<void> {
    this.#closing.abort(new Error(`The configuration ${this.#options.path} is closed`));
    await Promise.all([this.#cache.close(), this.#running]);
    await this.#options.fallback?.flush();
  }

  /**
   * Waits for the first values: those of the server, or after `fallbackAfterMs` those of the
   * fallback.
   */
  async start(signal: AbortSignal): Promise<void> {
    const { fallback, fallbackAfterMs, keys } = this.#options;
    const { clock } = this.#zk.ports;
    const saved = (await fallback?.load(keys)) ?? new Map<string, ValidConfig>();
    this.#valid = saved;
    this.#running = this.#run(this.#closing.signal).catch((error: Error) => {
      if (this.#closing.signal.aborted) return;
      this.#cache.condition.close(error);
      this.#options.onFailure(error);
    });
    const isComplete = Object.entries(keys).every(
      ([name, key]) => saved.has(name) || 'default' in key,
    );
    const timer = clock.startTimer(fallbackAfterMs, () => {
      if (this.#current === null && saved.size > 0 && isComplete)
        this.#publish(saved, 'file', new Map());
    });
    const hasValues = (): boolean => {
      reportProblem(this.#cache.failure, signal);
      return this.#current !== null;
    };
    await this.#cache.condition.until(signal, hasValues).finally(() => clock.cancelTimer(timer));
  }

  async #run(signal: AbortSignal): Promise<void> {
    const cache = this.#cache;
    await cache.begin(signal);
    let inexactRounds = 0;
    for (let seen: Error | number = 0; ;) {
      await cache.condition.until(signal, () => (cache.failure ?? cache.rounds) !== seen);
      seen = cache.failure ?? cache.rounds;
      if (seen instanceof Error) {
        this.#onReadFailure(seen);
      } else if (cache.isExact) {
        inexactRounds = 0;
        const { copy, forbidden } = cache;
        await this.#update(this.#paths.map((path) => copy.get(path) ?? forbidden.errors.get(path)));
      } else if (++inexactRounds > inexactRoundsMax) {
        const found = await this.#readAllKeys(signal);
        // Otherwise the pending reads of the cache end a further round.
        if (found !== null) await this.#update(found);
      }
    }
  }

  /** Reads all keys as of one moment; null if that fails. */
  async #readAllKeys(signal: AbortSignal): Promise<Found[] | null> {
    const reads = this.#paths.map((path) => ({ op: 'getData', path }) as const);
    try {
      if (this.#unimplemented !== null) throw this.#unimplemented;
      return (await this.#zk.multiRead(reads, { ...untimed, signal })).map((one) => {
        if (one.op !== 'error') return one as NodeData;
        return one.error instanceof NoNodeError ? undefined : one.error;
      });
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof UnimplementedError) this.#unimplemented = error;
      this.#multiReadError = error as Error;
      return null;
    }
  }

  /** A failure that needs a person is a problem of each key. */
  #onReadFailure(error: Error): void {
    if (this.#current === null || errorKind(error) !== 'lasting') return;
    const problems = new Map(Object.keys(this.#options.keys).map((name) => [name, error]));
    this.#publish(this.#valid, this.#current.source, problems);
  }

  /** Publishes the valid ones of the stored values, which are in the order of the keys. */
  async #update(found: readonly Found[]): Promise<void> {
    const problems = new Map<string, Error>();
    const good = new Map<string, ValidConfig>();
    for (const [index, [name, key]] of Object.entries(this.#options.keys).entries()) {
      const path = this.#paths[index] as string;
      const node = found[index];
      if (node === undefined && 'default' in key) continue;
      const result =
        this.#resultOf(path, node) ?? (await this.#validate(key, path, node as NodeData));
      const before = this.#valid.get(name);
      if (!(result instanceof Error)) {
        good.set(name, result);
      } else {
        const failsStart = this.#current === null && result instanceof NoAuthError;
        if (failsStart || (before === undefined && !('default' in key))) throw result;
        problems.set(name, result);
        if (before !== undefined) good.set(name, before);
      }
    }
    this.#valid = good;
    this.#multiReadError = null;
    this.#publish(good, 'service', problems);
    this.#options.fallback?.save(good);
  }

  /** Returns null for a value that has not been validated yet. */
  #resultOf(path: string, node: Found): ValidConfig | Error | null {
    if (node === undefined || node instanceof Error) return node ?? missingValue(path);
    const known = this.#validated.get(path);
    return known?.mzxid === node.stat.mzxid ? known.result : null;
  }

  async #validate(key: ConfigKey, path: string, node: NodeData): Promise<ValidConfig | Error> {
    const { mzxid, version } = node.stat;
    let result: ValidConfig | Error;
    try {
      result = await validateConfig(key, { stored: parseConfig(node.data, path), version }, path);
    } catch (error) {
      result = error as Error;
    }
    this.#validated.set(path, { mzxid, result });
    return result;
  }

  #publish(
    good: ReadonlyMap<string, ValidConfig>,
    source: 'service' | 'file',
    problems: ReadonlyMap<string, Error>,
  ): void {
    const names = Object.keys(this.#options.keys);
    const value = (name: string): unknown => {
      return good.has(name) ? good.get(name)?.value : this.#options.keys[name]?.default;
    };
    const versions = names.map((name) => [name, good.get(name)?.version ?? null] as const);
    const snapshot = {
      values: Object.fromEntries(names.map((name) => [name, value(name)])),
      versions: Object.fromEntries(versions),
      source,
      problems,
    } as unknown as ConfigSnapshot<K>;
    if (this.#current !== null && isSame(this.#current, snapshot)) return;
    this.#current = snapshot;
    this.#options.onSnapshot(snapshot);
    this.#cache.condition.notify();
  }
}

/** A multiRead is the last resort, because a server before 3.6 closes the connection after it. */
const inexactRoundsMax = 2;

function missingValue(path: string): Error {
  const message = `Cannot use the value of ${path}: there is none, and no default`;
  return new DataInconsistencyError({ path, message });
}

function isSame<K>(one: ConfigSnapshot<K>, two: ConfigSnapshot<K>): boolean {
  if (one.source !== two.source || one.problems.size !== two.problems.size) return false;
  const names = Object.keys(one.values) as (keyof K & string)[];
  return names.every(
    (name) =>
      one.values[name] === two.values[name] &&
      one.versions[name] === two.versions[name] &&
      one.problems.get(name)?.message === two.problems.get(name)?.message,
  );
}
