import type { CacheChange, CachedNode, CacheSnapshot, ZnodeCache } from '@meerkat/client/recipes';
import { byteLength, textOf } from '@meerkat/world';
import type { RecipeProcess } from './recipe-process.ts';
import type { RecipeScenario } from './recipe-scenario.ts';
import type { TreeHistory, TreeState } from './tree-history.ts';
import type { TrueZnode } from './true-znode.ts';

/** A cache and its owner. */
export interface CheckedCache {
  readonly process: RecipeProcess;
  readonly cache: ZnodeCache;
  /** The cached depth below its root. */
  readonly depthMax: number;
  /** True if its changes are read so slowly that some may be dropped. */
  readonly isSlow: boolean;
}

/**
 * Compares a cache with the trees of the members:
 *
 * - A snapshot equals the state after the transaction that it names. Snapshots never go back.
 * - Each change shows a znode that existed, and follows from the previous changes, except after a
 *   `missed` event of a slow reader. A removed znode was deleted. No znode goes back.
 * - In the end the cache, and a copy built from its changes, equal the trees.
 */
export class CacheChecker {
  readonly #scenario: RecipeScenario;
  readonly #checked: CheckedCache;
  readonly #history: TreeHistory;
  readonly #alias: string;
  /** The copy that is built from the changes. */
  #copy = new Map<string, CachedNode>();
  /** The last `mzxid` by path. */
  readonly #seen = new Map<string, bigint>();
  #snapshotZxid = 0n;
  /** True if the cache has reported dropped changes. */
  #hasMissed = false;

  constructor(scenario: RecipeScenario, checked: CheckedCache, history: TreeHistory) {
    this.#scenario = scenario;
    this.#checked = checked;
    this.#history = history;
    this.#alias = checked.process.alias;
  }

  /** The cache reports a change. */
  onChange(change: CacheChange): void {
    if (change.type === 'inStep') return;
    if (change.type === 'missed') {
      // The difference follows. After dropped changes it starts from the current state of the
      // cache.
      if (!this.#checked.isSlow) return;
      this.#hasMissed = true;
      this.#copy = new Map([...this.#checked.cache.nodes()].map((node) => [node.path, node]));
      return;
    }
    const { node } = change;
    const { path } = node;
    if (change.type === 'removed') this.#onRemoved(node);
    else this.#onPresent(node);
    const before = this.#copy.get(path);
    const isExpected =
      change.type === 'added' ? undefined : 'before' in change ? change.before : node;
    this.#demand(
      this.#hasMissed || before === isExpected,
      'each change follows from the previous ones',
      () => {
        return `${change.type} ${path} ${node.stat.mzxid} after ${before?.stat.mzxid}`;
      },
    );
    if (change.type === 'removed') this.#copy.delete(path);
    else this.#copy.set(path, node);
  }

  /** The cache returns a snapshot. */
  onSnapshot({ nodes, zxid }: CacheSnapshot): void {
    this.#demand(zxid >= this.#snapshotZxid, 'snapshots never go back', () => {
      return `${zxid} after ${this.#snapshotZxid}`;
    });
    this.#snapshotZxid = zxid;
    const state = this.#within(this.#history.at(Number(zxid)));
    this.#compare(nodes, state, `a snapshot equals the state of the server, at ${zxid}`);
  }

  /** Describes the znodes in which the cache differs from the server now. */
  staleZnodes(): string[] {
    const { cache } = this.#checked;
    const state = this.#within(this.#history.newest);
    const old = [...cache.nodes()].filter(
      ({ path, stat }) => state.get(path)?.mzxid !== Number(stat.mzxid),
    );
    const missing = [...state].filter(([path]) => cache.get(path) === undefined);
    return [
      ...old.map(({ path, stat }) => `${path} of zxid ${stat.mzxid}`),
      ...missing.map(([path, { czxid }]) => `not seen ${path}, created by ${czxid}`),
    ];
  }

  /** Compares the cache with the final state of the server. */
  checkEnd(truth: TreeState): void {
    const { cache } = this.#checked;
    const state = this.#within(truth);
    this.#demand(cache.isInStep, 'caches get in sync', () => cache.path);
    const nodes = new Map([...cache.nodes()].map((node) => [node.path, node]));
    this.#compare(nodes, state, 'caches converge');
    this.#compare(this.#copy, state, 'the changes lead to the final state');
    for (const path of state.keys()) {
      const names = [...state.keys()].filter((one) => one.slice(0, one.lastIndexOf('/')) === path);
      const expected = names
        .map((one) => one.slice(path.length + 1))
        .sort()
        .join();
      const listed = cache.children(path).join();
      this.#demand(listed === expected, 'children are listed', () => `${path}: ${listed}`);
    }
  }

  #onPresent(node: CachedNode): void {
    const { path, stat } = node;
    const was = this.#history.was(path, Number(stat.mzxid));
    this.#demand(was !== undefined && isSame(node, was), 'a reported znode existed', () => {
      return `${path} ${stat.mzxid}`;
    });
    const seen = this.#seen.get(path) ?? -1n;
    // A slow reader may have taken newer znodes from the cache.
    const isLater = this.#hasMissed ? stat.mzxid >= 0n : stat.mzxid > seen;
    this.#demand(isLater, 'no znode goes back', () => `${path} ${stat.mzxid} after ${seen}`);
    this.#seen.set(path, stat.mzxid);
  }

  #onRemoved({ path, stat }: CachedNode): void {
    const [czxid, mzxid] = [Number(stat.czxid), Number(stat.mzxid)];
    this.#demand(
      this.#history.wasWithout(path, czxid, mzxid),
      'a removed znode was deleted',
      () => {
        return `${path} ${mzxid}`;
      },
    );
  }

  #compare(nodes: ReadonlyMap<string, CachedNode>, state: TreeState, rule: string): void {
    for (const [path, znode] of state) {
      const node = nodes.get(path);
      this.#demand(node !== undefined && isSame(node, znode), rule, () => {
        return `${path} is ${node?.stat.mzxid}, expected ${znode.mzxid}`;
      });
    }
    const unexpected = [...nodes.keys()].filter((path) => !state.has(path));
    this.#demand(unexpected.length === 0, rule, () => `${unexpected.join()} should not exist`);
  }

  #within(state: TreeState): TreeState {
    const { cache, depthMax } = this.#checked;
    const depth = (path: string): number => path.slice(cache.path.length).split('/').length - 1;
    return new Map([...state].filter(([path]) => depth(path) <= depthMax));
  }

  #demand(holds: boolean, rule: string, detail: () => string): void {
    this.#scenario.demand(holds, rule, () => `${this.#alias}: ${detail()}`);
  }
}

function isSame({ data, stat }: CachedNode, znode: TrueZnode): boolean {
  return (
    textOf(data) === znode.data &&
    Number(stat.czxid) === znode.czxid &&
    Number(stat.mzxid) === znode.mzxid &&
    stat.version === znode.version &&
    stat.ctimeMs === znode.ctimeMs &&
    stat.mtimeMs === znode.mtimeMs &&
    BigInt.asIntN(64, stat.ephemeralOwner) === znode.owner &&
    stat.dataLength === byteLength(znode.data)
  );
}
