import { openAcl, ZooKeeperError } from '@meerkat/client/browser';
import type { ZnodeCache } from '@meerkat/client/recipes';
import { Perms, parentOf } from '@meerkat/protocol';
import { pick } from '@meerkat/world';
import type { Outstanding } from '../world/progress-checker.ts';
import { isForbidden, isSessionEnd, type RecipeProcess } from '../world/recipe-process.ts';
import type { RecipeScenario } from '../world/recipe-scenario.ts';

const root = '/cached/guarded';
const paths = ['', '/a', '/b', '/a/x', '/a/y', '/a/x/deep'].map((name) => root + name);
const unreadable = openAcl.map((entry) => ({ ...entry, perms: entry.perms & ~Perms.read }));
const rule = 'a cache in step has what its client may read';

/** A cache and its depth. */
export interface CacheWithDepth {
  readonly cache: ZnodeCache;
  readonly depthMax: number;
}

/** The part of `CacheScenario` in which znodes change, come and go while nobody may read them. */
export class GuardedTree {
  readonly #scenario: RecipeScenario;
  readonly #caches = new Map<string, CacheWithDepth>();

  constructor(scenario: RecipeScenario) {
    this.#scenario = scenario;
  }

  /** Changes the tree until the scenario ends, and starts a cache as soon as it may. */
  async live(
    process: RecipeProcess,
    start: (root: string) => Promise<CacheWithDepth>,
  ): Promise<void> {
    const { alias, random } = process;
    for (let number = 0; !this.#scenario.isEnding; number++) {
      try {
        // A burst is over before a cache can read. A long pause shows what it has missed.
        const count = 1 + random.below(4);
        const names = Array.from({ length: count }, (_, at) => `${alias}-${number}-${at}`);
        await Promise.all(names.map((data) => this.#change(process, data)));
        if (!this.#caches.has(alias)) this.#caches.set(alias, await start(root));
      } catch (error) {
        if (!isForbidden(error)) throw error;
      }
      await process.sleep(random.below(random.percent(20) ? 3000 : 300));
    }
  }

  outstanding(): Outstanding[] {
    return this.#scenario.host.clients.flatMap(({ alias }) =>
      this.#differences(alias).map((one) => ({ rule, detail: `${alias} ${one}` })),
    );
  }

  checkEnd(): void {
    const { clients, truth } = this.#scenario.host;
    const [first] = this.outstanding();
    this.#scenario.demand(first === undefined, rule, () => first?.detail ?? '');
    for (const { alias } of clients) {
      const isRight = this.#caches.get(alias)?.cache.isInStep !== truth.isUnreadable(root);
      this.#scenario.demand(isRight, 'a cache is in step if it may read its root', () => alias);
    }
  }

  /** Ignores rejected and unanswered writes: the trees show which ones happened. */
  async #change({ zk, random }: RecipeProcess, data: string): Promise<void> {
    const path = pick(random, paths);
    const acl = random.percent(path === root ? 20 : 40) ? unreadable : openAcl;
    const choice = random.below(100);
    try {
      if (this.#scenario.host.truth.get(path) === null) await zk.create(path, data, { acl });
      else if (choice < 50) await zk.setAcl(path, acl);
      else if (choice < 75) await zk.setData(path, data);
      else await zk.delete(path);
    } catch (error) {
      if (!(error instanceof ZooKeeperError) || isSessionEnd(error)) throw error;
    }
  }

  #differences(alias: string): string[] {
    const { cache, depthMax = 0 } = this.#caches.get(alias) ?? {};
    if (cache?.isInStep !== true) return [];
    const { truth } = this.#scenario.host;
    const isListed = (path: string): boolean =>
      path === root || (!truth.isUnreadable(parentOf(path)) && isListed(parentOf(path)));
    return paths.flatMap((path) => {
      const isReached = path.slice(root.length).split('/').length - 1 <= depthMax && isListed(path);
      const znode = isReached ? truth.get(path) : null;
      const hidden = cache.unreadable.has(path) ? 'unreadable' : 'nothing';
      const has = cache.get(path)?.text ?? hidden;
      const expected =
        znode && truth.isUnreadable(path) ? 'unreadable' : (znode?.data ?? 'nothing');
      return has === expected ? [] : [`has ${has} at ${path}, expected ${expected}`];
    });
  }
}
