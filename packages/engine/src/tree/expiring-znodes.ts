import { ttlMsOf } from './znodes/ephemeral-type.ts';
import type { ZnodeReader } from './znodes/znode-reader.ts';
import type { ZnodeStore } from './znodes/znode-store.ts';

/** Searches the containers and TTL znodes, in slices, for those that the leader should delete. */
export class ExpiringZnodes {
  readonly #store: ZnodeStore;
  readonly #znodes: ZnodeReader;
  /** Whether the search has reached the TTL znodes. */
  #isPastContainers = false;

  constructor(store: ZnodeStore, znodes: ZnodeReader) {
    this.#store = store;
    this.#znodes = znodes;
  }

  /** Number of containers. */
  get containerCount(): number {
    return this.#store.containers.count;
  }

  /** Number of TTL znodes. */
  get ttlCount(): number {
    return this.#store.ttls.count;
  }

  /**
   * Returns containers and TTL znodes that can be deleted now (`ContainerManager.getCandidates`):
   * they have no children, and a container was used or is too old, a TTL znode has not changed for
   * its TTL. Each call continues where the last one ended.
   *
   * @param maxNeverUsedMs how long an unused container is kept, ms; 0 for no limit
   * @param max number of paths to return at most
   * @param stepsMax number of znodes to check at most
   * @returns their paths, and whether all znodes were checked; the next call then starts again
   */
  findExpired(
    nowMs: number,
    maxNeverUsedMs: number,
    max: number,
    stepsMax: number = Number.POSITIVE_INFINITY,
  ): { paths: string[]; isOver: boolean } {
    const znodes = this.#znodes;
    const paths: string[] = [];
    if (!this.#isPastContainers) {
      this.#isPastContainers = this.#store.containers.visitSome(stepsMax, (node) => {
        const isUsed = znodes.createCounter(node) > 0;
        const isOverdue = maxNeverUsedMs !== 0 && nowMs - znodes.mtime(node) > maxNeverUsedMs;
        if (znodes.childCount(node) === 0 && (isUsed || isOverdue)) paths.push(znodes.pathOf(node));
        return paths.length < max;
      });
      if (!this.#isPastContainers || paths.length >= max) return { paths, isOver: false };
    }
    const isOver = this.#store.ttls.visitSome(stepsMax, (node) => {
      const ttlMs =
        znodes.childCount(node) > 0 ? 0 : ttlMsOf(znodes.ownerHi(node), znodes.ownerLo(node));
      if (ttlMs !== 0 && nowMs - znodes.mtime(node) > ttlMs) paths.push(znodes.pathOf(node));
      return paths.length < max;
    });
    this.#isPastContainers = !isOver;
    return { paths, isOver };
  }

  /** Makes the next search start at the beginning. */
  clear(): void {
    this.#isPastContainers = false;
  }
}
