import { demand } from '@meerkat/world';
import type { ModelHistory } from '../checkers/model-history.ts';
import { deleteUnused, type ModelNode } from '../model/model-tree.ts';
import { type LeaderTenure, longestStayMs } from './leader-tenure.ts';

/**
 * Checks that unused containers and TTL znodes are deleted after the leader has checked them twice.
 * Computes the moment when a znode became unused from the model's tree and the leader's wall clock,
 * which may jump.
 */
export class OverdueZnodes {
  readonly #history: ModelHistory;
  readonly #checkIntervalMs: number;
  readonly #maxNeverUsedMs: number;
  readonly #extraMs: number;
  /** By path: since when the znode is unused, and the state whose change restarts that time. */
  #since = new Map<string, { readonly state: string; readonly ms: number }>();

  /**
   * @param extraMs the time allowed in addition to two checks
   * @param checkIntervalMs how often a leader looks for them
   * @param maxNeverUsedMs how long a container may wait for its first child; 0 for no limit
   */
  constructor(
    history: ModelHistory,
    extraMs: number,
    checkIntervalMs: number,
    maxNeverUsedMs: number,
  ) {
    this.#history = history;
    this.#checkIntervalMs = checkIntervalMs;
    this.#maxNeverUsedMs = maxNeverUsedMs;
    this.#extraMs = extraMs;
  }

  /** @throws Violation when one is still there that must have been deleted */
  check(tenure: LeaderTenure, nowMs: number): void {
    const { leader, provenMs } = tenure;
    const { tree, zxid } = this.#history.last;
    const since = new Map<string, { readonly state: string; readonly ms: number }>();
    for (const [path, node] of tree) {
      if (!node.isContainer && node.ttlMs === 0) continue;
      if (deleteUnused(tree, path, zxid, leader.wallMs, this.#maxNeverUsedMs) === null) continue;
      const state = `${stateOf(node)} ${leader.id} ${leader.epoch} ${leader.wallJumps}`;
      const before = this.#since.get(path);
      const unused = before?.state === state ? before : { state, ms: nowMs };
      since.set(path, unused);
      const stayMs = longestStayMs(tenure, unused.ms, 2 * this.#checkIntervalMs, this.#extraMs);
      demand(provenMs - unused.ms <= stayMs, 'an unused znode is deleted', () => {
        return `${path} is there ${provenMs - unused.ms} ms after it became unused, ${JSON.stringify(node)}`;
      });
    }
    this.#since = since;
  }
}

/** A value that changes with every use of a znode. */
function stateOf({ czxid, mzxid, pzxid }: ModelNode): string {
  return `${czxid} ${mzxid} ${pzxid}`;
}
