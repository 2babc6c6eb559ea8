import { childPath } from '@meerkat/protocol';
import { DataInconsistencyError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { CachedNode } from '../caches/cached-znodes.ts';
import { ChildrenCache } from '../caches/children-cache.ts';
import { waitForCallback } from '../primitives/waiting.ts';
import type { ConfigFallback } from './config-fallback.ts';
import {
  type ConfigKey,
  type ConfigKeys,
  type ConfigSnapshot,
  parseConfig,
  type ValidConfig,
  validateConfig,
} from './config-keys.ts';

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
 * stands in for one that is invalid. Snapshots are taken when the cache is in sync, which it never
 * is between two events of one transaction.
 */
export class ConfigFollower<K extends ConfigKeys> {
  readonly #zk: ZooKeeper;
  readonly #options: ConfigFollowerOptions<K>;
  readonly #closing = new AbortController();
  /**
   * Caches the result for each version of a znode, so that an unchanged value stays the same
   * object.
   */
  readonly #validated = new WeakMap<CachedNode, ValidConfig | Error>();
  #valid = new Map<string, ValidConfig>();
  #current: ConfigSnapshot<K> | null = null;
  #cache: ChildrenCache | null = null;
  #running: Promise<void> = Promise.resolve();

  constructor(zk: ZooKeeper, following: ConfigFollowerOptions<K>) {
    this.#zk = zk;
    this.#options = following;
  }

  /** The latest snapshot; null before the first. */
  get current(): ConfigSnapshot<K> | null {
    return this.#current;
  }

  /** True if the latest snapshot is in sync with the server, as of its last answer. */
  get isInStep(): boolean {
    return this.#cache?.isInStep === true && this.#current?.source === 'service';
  }

  /** Stops following, and waits until the fallback is saved. */
  async close(): Promise<void> {
    this.#closing.abort(new Error(`The configuration ${this.#options.path} is closed`));
    await this.#running;
    await this.#options.fallback?.flush();
  }

  /**
   * Waits for the first values: those of the server, or after `fallbackAfterMs` those of the
   * fallback.
   */
  async start(signal: AbortSignal): Promise<void> {
    const saved =
      (await this.#options.fallback?.load(this.#options.keys)) ?? new Map<string, ValidConfig>();
    this.#valid = saved;
    const shown = waitForCallback<void>(signal, (resolve, reject) => {
      this.#running = this.#run(resolve).catch((error) => {
        this.#options.onFailure(error as Error);
        reject(error);
      });
      return () => {};
    });
    const isComplete = Object.entries(this.#options.keys).every(
      ([name, key]) => saved.has(name) || 'default' in key,
    );
    if (saved.size === 0 || !isComplete) return await shown;
    const { clock } = this.#zk.ports;
    const decided = new AbortController();
    const late = waitForCallback<void>(AbortSignal.any([signal, decided.signal]), (resolve) => {
      const timer = clock.startTimer(this.#options.fallbackAfterMs, resolve);
      return () => clock.cancelTimer(timer);
    });
    // The slower one may still reject.
    for (const one of [shown, late]) one.catch(() => {});
    await Promise.race([shown, late]).finally(() => decided.abort());
    if (this.#current === null) this.#publish(saved, 'file', new Map());
  }

  async #run(onShown: () => void): Promise<void> {
    const { signal } = this.#closing;
    try {
      this.#cache = await ChildrenCache.start(this.#zk, this.#options.path, { signal });
      try {
        for await (const { type } of this.#cache.changes({ signal })) {
          // If the cache is out of sync again, its next `inStep` shows consistent values.
          if (type !== 'inStep' || !this.#cache.isInStep) continue;
          await this.#update(this.#cache.all());
          onShown();
        }
      } finally {
        await this.#cache.close();
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Publishes the valid ones of the stored values. */
  async #update(nodes: readonly CachedNode[]): Promise<void> {
    const byPath = new Map(nodes.map((node) => [node.path, node]));
    const problems = new Map<string, Error>();
    const good = new Map<string, ValidConfig>();
    for (const [name, key] of Object.entries(this.#options.keys)) {
      const path = childPath(this.#options.path, name);
      const node = byPath.get(path);
      const result = node === undefined ? missingValue(path) : await this.#validate(key, node);
      const before = this.#valid.get(name);
      if (!(result instanceof Error)) {
        good.set(name, result);
      } else if (node !== undefined || !('default' in key)) {
        if (before === undefined && !('default' in key)) throw result;
        problems.set(name, result);
        if (before !== undefined) good.set(name, before);
      }
    }
    this.#valid = good;
    this.#publish(good, 'service', problems);
    this.#options.fallback?.save(good);
  }

  async #validate(key: ConfigKey, node: CachedNode): Promise<ValidConfig | Error> {
    let result = this.#validated.get(node);
    if (result === undefined) {
      try {
        const stored = parseConfig(node.data, node.path);
        const { version } = node.stat;
        result = await validateConfig(key, { stored, version }, node.path);
      } catch (error) {
        result = error as Error;
      }
      this.#validated.set(node, result);
    }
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
  }
}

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
