import { walkLimits } from '@meerkat/client/walk';
import { PathMap, PathSet, parentOf } from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import { observePhase } from '../base/phases.ts';
import { UnreadableError } from '../base/plan-error.ts';
import { type LiveZnode, type ReadableTree, walkLiveTree } from './live-tree.ts';

/** The znodes that were read from a running ensemble. */
export class Present {
  readonly znodes: PathMap<LiveZnode> = new PathMap();
  readonly #missing = new PathSet();
  readonly #tree: ReadableTree;

  /** Its reads may miss recent writes of other members; see `synced`. */
  constructor(tree: ReadableTree) {
    this.#tree = tree;
  }

  /** Returns an empty set, whose reads show all writes that were committed before. */
  static async synced(tree: ReadableTree): Promise<Present> {
    await tree.sync();
    return new Present(tree);
  }

  /** Returns a set that knows only some of the paths. */
  only(paths: Iterable<string>): Present {
    const present = new Present(this.#tree);
    for (const path of paths) {
      const znode = this.znodes.get(path);
      if (znode !== undefined) present.znodes.set(path, znode);
      else if (this.#missing.has(path)) present.#missing.add(path);
    }
    return present;
  }

  /** Adds the znodes at these paths that exist. @throws UnreadableError without READ and ADMIN */
  async read(paths: Iterable<string>): Promise<void> {
    const [unreadable] = await this.tryToRead(paths);
    if (unreadable !== undefined) throw new UnreadableError(unreadable);
  }

  /** Like `read`, but returns the unreadable paths. It asks for no child of a missing znode. */
  async tryToRead(paths: Iterable<string>, withData = true): Promise<PathSet> {
    const isUnknown = (path: string) => !this.znodes.has(path) && !this.#missing.has(path);
    const unread = [...new PathSet(paths)].filter(isUnknown).sort();
    const advance = this.#beginPhase(unread.length);
    const unreadable = new PathSet();
    let batch: string[] = [];
    for (let at = 0; at < unread.length || batch.length > 0;) {
      const start = at;
      for (; at < unread.length && batch.length < walkLimits.batchZnodesMax; at++) {
        const path = unread[at] as string;
        if (this.#missing.has(parentOf(path))) this.#missing.add(path);
        else batch.push(path);
      }
      const znodes = batch.length > 0 ? await this.#tree.read(batch, withData) : [];
      for (const [index, znode] of znodes.entries()) {
        const path = batch[index] as string;
        if (typeof znode === 'object') this.znodes.set(path, znode);
        else (znode === 'missing' ? this.#missing : unreadable).add(path);
      }
      batch = batch.slice(znodes.length);
      advance(at - start);
    }
    return unreadable;
  }

  /** Adds a subtree, and returns its paths. @throws UnreadableError */
  async readSubtree(root: string): Promise<string[]> {
    const paths: string[] = [];
    const advance = this.#beginPhase();
    for await (const visits of walkLiveTree(this.#tree, root, true)) {
      for (const { path, znode } of visits) {
        if (znode === 'unreadable') throw new UnreadableError(path);
        this.znodes.set(path, znode);
        paths.push(path);
      }
      advance(visits.length);
    }
    return paths;
  }

  #beginPhase(total?: number): (count: number) => void {
    const phase = { name: 'Reading the ensemble', unit: 'znode', total, isLoading: true };
    return observePhase(this.#tree.observer, phase);
  }
}

/** Estimates the memory of a znode in a plan. */
export function memoryOf(path: string, data: Uint8Array | null | undefined): number {
  return subtreeLimits.znodeOverheadBytes + path.length + (data?.length ?? 0);
}
