import type { Thresholds } from '../../base/thresholds.ts';
import type { NodeId } from '../memory/node-table.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';
import type { LongList } from './long-list.ts';
import type { TreeWalks } from './tree-walks.ts';

/**
 * Lists of children that are too long to be written in one turn. Clients that ask for one wait
 * until it is collected. Lists are shared and kept for a short time.
 *
 * An incomplete list is never removed while a client may wait for it, or that client might start
 * again forever. The tree limits their memory, since a parent has one list.
 */
export class LongLists {
  readonly #znodes: ZnodeReader;
  readonly #walks: TreeWalks;
  readonly #limits: Thresholds;
  /** By parent; the last used one comes last. */
  readonly #lists = new Map<NodeId, KeptList>();

  constructor(znodes: ZnodeReader, walks: TreeWalks, limits: Thresholds) {
    this.#znodes = znodes;
    this.#walks = walks;
    this.#limits = limits;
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
    if (!this.#isLong(node)) return true;
    const kept = this.#open(node);
    const { list } = kept;
    kept.usedMs = nowMs;
    kept.isAwaited = list.length <= bytesMax && !list.collectPart(this.#limits.longListPartNames);
    return !kept.isAwaited;
  }

  /** Whether a list that was begun will be larger than `bytesMax`. */
  exceeds(node: NodeId, bytesMax: number): boolean {
    const list = this.#lists.size === 0 ? undefined : this.#lists.get(node)?.list;
    return list?.isClosed === false && this.#isLong(node) && list.expectedBytes > bytesMax;
  }

  /** Returns a list that is complete. */
  find(node: NodeId): LongList | undefined {
    const list = this.#lists.get(node)?.list;
    if (list === undefined || list.isClosed || !this.#isLong(node)) return undefined;
    return list.collect(0) ? list : undefined;
  }

  /**
   * Removes lists that were not used lately.
   * @param areClientsWaiting under load, their turns can be further apart than lists are kept
   */
  prune(nowMs: number, areClientsWaiting: boolean): void {
    for (const [node, { list, usedMs, isAwaited }] of this.#lists) {
      if (!list.isClosed) {
        if (nowMs - usedMs <= this.#limits.longListKeptMs) continue;
        if (isAwaited && areClientsWaiting && this.#isLong(node)) continue;
      }
      this.#close(list);
    }
  }

  #isLong(node: NodeId): boolean {
    const znodes = this.#znodes;
    return znodes.isLive(node) && znodes.childCount(node) >= this.#limits.longListChildrenMin;
  }

  #open(node: NodeId): KeptList {
    const known = this.#lists.get(node);
    if (known !== undefined) {
      const { list, isAwaited } = known;
      if (!list.isClosed && (isAwaited || !list.isMostlyDeleted)) {
        this.#lists.delete(node);
        this.#lists.set(node, known);
        return known;
      }
      this.#close(list);
    }
    for (const { list, isAwaited } of this.#lists.values()) {
      if (this.#lists.size < this.#limits.longListsMax) break;
      if (!isAwaited) this.#close(list);
    }
    const list = this.#walks.openLongList(node, this.#limits.longListBlockNames);
    const kept = { list, usedMs: 0, isAwaited: false };
    this.#lists.set(node, kept);
    return kept;
  }

  #close(list: LongList): void {
    this.#walks.closeLongList(list);
    this.#lists.delete(list.parent);
  }
}

interface KeptList {
  readonly list: LongList;
  usedMs: number;
  /** Whether the last client that asked for it was left waiting. */
  isAwaited: boolean;
}
