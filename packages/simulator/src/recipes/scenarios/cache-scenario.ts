import { ZooKeeperError } from '@meerkat/client/browser';
import {
  type CacheChange,
  type CachedNode,
  ChildrenCache,
  NodeCache,
  TreeCache,
  type WaitOptions,
  WaitTimeoutError,
  type ZnodeCache,
} from '@meerkat/client/recipes';
import { CacheChecker, type CheckedCache } from '../world/cache-checker.ts';
import type { Outstanding } from '../world/progress-checker.ts';
import { isForbidden, isSessionEnd, type RecipeProcess } from '../world/recipe-process.ts';
import { RecipeScenario } from '../world/recipe-scenario.ts';
import type { TreeHistory } from '../world/tree-history.ts';
import { type CacheWithDepth, GuardedTree } from './guarded-tree.ts';

const root = '/cached/tree';
const paths = ['a', 'b', 'a/x', 'a/y', 'b/x', 'b/x/deep'].map((name) => `${root}/${name}`);

/** Processes change a tree and keep caches of all kinds of it. `CacheChecker` has the rules. */
export class CacheScenario extends RecipeScenario {
  readonly #history: TreeHistory = this.host.truth.historyOf(root);
  readonly #checkers = new Map<string, CacheChecker>();
  readonly #guarded = new GuardedTree(this);
  override readonly followedPath: string = root;

  override outstanding(): Outstanding[] {
    const late = this.host.clients.flatMap(({ alias }) => {
      const stale = this.#checkers.get(alias)?.staleZnodes() ?? ['no cache'];
      const rule = 'a change is reported within a few round trips';
      return stale.map((znode) => ({ rule, detail: `${alias} has ${znode}` }));
    });
    return [...late, ...this.#guarded.outstanding()];
  }

  async live(process: RecipeProcess): Promise<void> {
    await this.ensure(process, '/cached');
    const { cache, depthMax } = await this.untilAccepted(process, () => this.#start(process, root));
    const isSlow = process.random.percent(25);
    const checked = { process, cache, depthMax, isSlow };
    const checker = new CacheChecker(this, checked, this.#history);
    this.#checkers.set(process.alias, checker);
    const following = this.#follow(checked, checker);
    const changing = this.#change(process);
    const copying = this.#copy(process, cache, checker);
    const guarding = this.#guarded.live(process, (path) => this.#start(process, path));
    const finishing = Promise.all([copying, guarding]).then(() => this.idle.add(process.alias));
    await Promise.all([following, changing, finishing]);
  }

  /** Starts a random kind of cache. */
  async #start(
    process: RecipeProcess,
    path: string,
    limits: WaitOptions = {},
  ): Promise<CacheWithDepth> {
    const { zk } = process;
    const kind = process.random.below(4);
    if (kind === 0) return { cache: await NodeCache.start(zk, path, limits), depthMax: 0 };
    if (kind === 1) return { cache: await ChildrenCache.start(zk, path, limits), depthMax: 1 };
    const watches = kind === 2 ? 'recursive' : 'oneShot';
    this.logEvent(`${process.alias} starts a tree cache with ${watches} watches`);
    return { cache: await TreeCache.start(zk, path, { watches, ...limits }), depthMax: 9 };
  }

  async #follow(checked: CheckedCache, checker: CacheChecker): Promise<void> {
    const { process, cache, isSlow } = checked;
    const { random } = process;
    const limits = isSlow ? { lagMax: 1 + random.below(4) } : {};
    for await (const change of cache.changes(limits)) {
      this.count('changes');
      checker.onChange(change);
      this.logEvent(`${process.alias} sees ${describeChange(change)}`);
      if (isSlow) await process.sleep(random.below(300));
    }
  }

  /** Changes the tree in all ways, sometimes concurrently, and never writes the same data twice. */
  async #change(process: RecipeProcess): Promise<void> {
    for (let number = 0; !this.isEnding; number++) {
      await process.sleep(20 + process.random.below(300));
      const count = process.random.percent(30) ? 5 : 1;
      const names = Array.from({ length: count }, (_, at) => `${process.alias}-${number}-${at}`);
      await Promise.all(names.map((data) => this.#try(() => this.#changeOnce(process, data))));
    }
  }

  /** Ignores rejected and unanswered writes: the trees show which ones happened. */
  async #try(change: () => Promise<unknown>): Promise<void> {
    try {
      await change();
      this.count('written');
    } catch (error) {
      if (!(error instanceof ZooKeeperError) || isSessionEnd(error)) throw error;
    }
  }

  async #changeOnce({ zk, random }: RecipeProcess, data: string): Promise<void> {
    const path = paths[random.below(paths.length)] as string;
    const other = paths[random.below(paths.length)] as string;
    const mode = random.percent(20) ? 'ephemeral' : 'persistent';
    const choice = random.below(100);
    if (this.host.truth.get(root) === null) await zk.create(root, data);
    else if (choice < 35) await zk.create(path, data, { mode });
    else if (choice < 60) await zk.setData(path, data);
    else if (choice < 63) await zk.setData(root, data);
    else if (choice < 75) await zk.delete(path);
    else if (choice < 80)
      await zk.multi([
        { op: 'delete', path },
        { op: 'create', path, data },
      ]);
    else if (choice < 90) {
      await zk.multi([
        { op: 'setData', path, data },
        { op: 'setData', path: other, data },
      ]);
    } else await this.#clear(zk);
  }

  /** Deletes a part of the tree in one transaction, sometimes including the root. */
  async #clear(zk: RecipeProcess['zk']): Promise<void> {
    const present = [...this.host.truth.below(root).keys()].reverse();
    const under = paths[this.host.random.below(2)] as string;
    const isAll = this.host.random.percent(30);
    const deleted = present.filter((path) => isAll || path.startsWith(under));
    const removals = deleted.map((path) => ({ op: 'delete', path }) as const);
    if (removals.length > 0) await zk.multi(removals);
  }

  async #copy(process: RecipeProcess, cache: ZnodeCache, checker: CacheChecker): Promise<void> {
    while (!this.isEnding) {
      await process.sleep(process.random.below(500));
      checker.onSnapshot(await this.untilAccepted(process, () => cache.snapshot()));
      this.count('snapshots');
      if (process.random.percent(10)) await this.#startAndClose(process);
      this.serve(process);
    }
  }

  /** A second cache of the same znodes must not take the watches of the first with it. */
  async #startAndClose(process: RecipeProcess): Promise<void> {
    try {
      const { cache } = await this.within(process, this.drawTimeoutMs(process), (limits) =>
        this.#start(process, root, limits),
      );
      await cache.close();
    } catch (error) {
      if (!(error instanceof WaitTimeoutError) && !isForbidden(error)) throw error;
    }
  }

  checkEnd(): void {
    for (const { alias } of this.host.clients) {
      const checker = this.#checkers.get(alias);
      this.demand(checker !== undefined, 'every process has a cache', () => alias);
      checker?.checkEnd(this.host.truth.below(root));
    }
    this.#guarded.checkEnd();
  }
}

/** A short form for the trace. */
function describeChange(change: CacheChange): string {
  if (!('node' in change)) return change.type;
  const { path, stat }: CachedNode = change.node;
  return `${change.type} ${path} ${stat.mzxid}`;
}
