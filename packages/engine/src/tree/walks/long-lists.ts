import type { NodeId } from '../memory/node-table.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';
import type { LongList } from './long-list.ts';
import type { TreeWalks } from './tree-walks.ts';

/**
 * Lists of children that are too long to be written in one turn. Clients that ask for one wait
 * until it is collected. Lists are shared and kept for a short time.
 */
export class LongLists {
  readonly #znodes: ZnodeReader;
  readonly #walks: TreeWalks;
  /** Lists by parent; the last used one comes last. */
  readonly #lists = new Map<NodeId, { readonly list: LongList; usedMs: number }>();

  constructor(znodes: ZnodeReader, walks: TreeWalks) {
    this.#znodes = znodes;
    this.#walks = walks;
  }

  /** Number of lists. */
  get size(): number {
    return this.#lists.size;
  }

  /**
   * Collects a part of a list, if it is long.
   *
   * @param bytesMax size above which a list is not collected, because no client may get it
   * @returns whether the list can be written now
   */
  prepare(node: NodeId, nowMs: number, bytesMax: number): boolean {
    if (this.#znodes.childCount(node) < longListMin) return true;
    const list = this.#open(node, nowMs);
    return list.length > bytesMax || list.collectPart(childrenPerPart);
  }

  /** Returns a list that is complete. */
  find(node: NodeId): LongList | undefined {
    const list = this.#lists.get(node)?.list;
    return list !== undefined && !list.isClosed && list.collect(0) ? list : undefined;
  }

  /** Removes lists that were not used lately. */
  prune(nowMs: number): void {
    for (const [node, { list, usedMs }] of this.#lists) {
      if (list.isClosed || nowMs - usedMs > keptMs) this.#close(node, list);
    }
  }

  #open(node: NodeId, nowMs: number): LongList {
    const known = this.#lists.get(node);
    if (known !== undefined && !known.list.isClosed && !known.list.isMostlyDeleted) {
      known.usedMs = nowMs;
      return known.list;
    }
    if (known !== undefined) this.#close(node, known.list);
    const [oldest] = this.#lists;
    if (oldest !== undefined && this.#lists.size >= listsMax)
      this.#close(oldest[0], oldest[1].list);
    const list = this.#walks.openLongList(node);
    this.#lists.set(node, { list, usedMs: nowMs });
    return list;
  }

  #close(node: NodeId, list: LongList): void {
    this.#walks.closeLongList(list);
    this.#lists.delete(node);
  }
}

/** Number of children from which on a list is collected in parts: about half a millisecond. */
const longListMin = 8192;
/**
 * Number of names per part. It is small, because the first parts run before V8 has compiled them.
 */
const childrenPerPart = 512;
/** Number of lists that are kept. */
const listsMax = 8;
/** Time until an unused list is removed, ms. */
const keptMs = 1000;
