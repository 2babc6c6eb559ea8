import type { Visit } from '@meerkat/client/walk';
import { PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import { type LiveZnode, type ReadableTree, walkLiveTree } from './live-tree.ts';

/**
 * Reads the source of a copy or an export, and finds out whether the result is a snapshot: it is
 * one if the subtree has not changed from before the first read until after the last one.
 * Ephemeral znodes do not count, because they are not copied.
 */
export class SourceWalk {
  /** The last transaction before the first read. */
  readonly startZxid: Zxid;
  /** The first znode that the walk has found to be newer than its start. */
  changedPath: string | null = null;
  readonly #root: string;
  readonly #skipped: readonly string[];
  #count = 0;
  /** The ACL versions other than 0. A change of an ACL leaves no zxid. */
  readonly #aversions = new PathMap<number>();

  private constructor(root: string, skipped: readonly string[], startZxid: Zxid) {
    this.#root = root;
    this.#skipped = skipped;
    this.startZxid = startZxid;
  }

  /** @param skipped subtrees that are no part of the source */
  static async begin(
    tree: ReadableTree,
    root: string,
    skipped: readonly string[] = [],
  ): Promise<SourceWalk> {
    return new SourceWalk(root, skipped, await tree.sync());
  }

  /**
   * Yields the subtree with its values. It leaves out a znode that was created after its parent was
   * read, because the parent's counter could give out the number of that znode again.
   */
  async *visits(tree: ReadableTree): AsyncGenerator<Visit<LiveZnode>[], void, undefined> {
    // For each depth, the newest czxid of the znodes that belong to the result.
    const newestZxids = [Infinity];
    for await (const visits of walkLiveTree(tree, this.#root, true, { skipped: this.#skipped })) {
      yield visits.filter(({ path, depth, znode }) => {
        const newestZxid = newestZxids[depth] as number;
        newestZxids[depth + 1] = -Infinity;
        if (znode === 'unreadable' || znode.isEphemeral) return newestZxid !== -Infinity;
        if (znode.mzxid > this.startZxid) this.changedPath ??= path;
        if (znode.czxid > newestZxid) return false;
        newestZxids[depth + 1] = Math.max(znode.pzxid, this.startZxid);
        this.#count++;
        if (znode.aversion !== 0) this.#aversions.set(path, znode.aversion);
        return true;
      });
    }
  }

  /**
   * Returns a znode that has changed since the start, or the parent of a deleted one; else null.
   * It reads the subtree again only if another client has written anything.
   *
   * @param ownCount the number of transactions that the caller is sure to have caused since then
   */
  async findChange(tree: ReadableTree, ownCount = 0): Promise<string | null> {
    if (this.changedPath !== null) return this.changedPath;
    if ((await tree.sync()) - this.startZxid === ownCount) return null;
    const ownParents = this.#skipped.map(parentOf);
    let count = 0;
    let parent: string | null = null;
    for await (const visits of walkLiveTree(tree, this.#root, false, { skipped: this.#skipped })) {
      tree.observer?.({ name: 'Comparing', unit: 'znode', total: this.#count }, count);
      for (const { path, znode } of visits) {
        if (znode === 'unreadable' || znode.isEphemeral) continue;
        if (znode.mzxid > this.startZxid) return path;
        if (znode.aversion !== (this.#aversions.get(path) ?? 0)) return path;
        if (znode.pzxid > this.startZxid && !ownParents.includes(path)) parent ??= path;
        count++;
      }
    }
    return count === this.#count ? null : (parent ?? this.#root);
  }
}
