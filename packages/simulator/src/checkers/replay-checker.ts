import { formatZxid, isInSubtree, parentOf, replayedWatchesZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { ModelRead } from '../model/model-reads.ts';
import { type ModelCaller, may } from '../model/model-tree.ts';
import type { ModelWatches } from '../model/model-watches.ts';
import type { ModelHistory } from './model-history.ts';

/** The state of a member when a client sends it its persistent watches. */
export interface ReplayReach {
  /** The last transaction that it has applied. */
  readonly appliedZxid: number;
  /** It has no reason to skip a replay that starts here or later. */
  readonly fromZxid: number;
  /** Whether its limits are so small that it may keep too few transactions. */
  readonly hasTightLimits: boolean;
}

/**
 * Checks the setWatches2 with which a connection starts. A replay makes its watches count as set
 * since the client's last connection, so the rules for live events apply to the missed ones: none
 * is lost, repeated, out of order or unreadable. Without a replay, there is no event at all.
 */
export class ReplayChecker {
  /** The transaction after which the events are due. */
  readonly afterZxid: number;
  /** The transaction up to which they have to precede the reply. */
  readonly throughZxid: number;
  readonly #request: ModelRead & { kind: 'setWatches' };
  readonly #isInReach: boolean;
  readonly #hasTightLimits: boolean;
  #hasBegun = false;

  /**
   * @param seenZxid the zxid in the handshake. A client that asks for less than the events after it
   *   must not lose one that way.
   * @param reach undefined when the member is unknown
   */
  constructor(request: ModelRead & { kind: 'setWatches' }, seenZxid: number, reach?: ReplayReach) {
    this.#request = request;
    this.afterZxid = Math.min(request.relativeZxid, seenZxid);
    this.throughZxid = Math.max(seenZxid, reach?.appliedZxid ?? 0);
    this.#isInReach = reach !== undefined && request.relativeZxid >= reach.fromZxid;
    this.#hasTightLimits = reach?.hasTightLimits === true;
  }

  /** Sets the watches at the first sign of a replay. Returns false if it has done so before. */
  begin(watches: ModelWatches): boolean {
    if (this.#hasBegun) return false;
    for (const kind of ['persistent', 'recursive'] as const) {
      for (const path of this.#request[kind]) watches.add(kind, path);
    }
    this.#hasBegun = true;
    return true;
  }

  /**
   * Returns whether a successful reply confirms a replay.
   * @throws Violation when it should, and does not
   */
  isConfirmed(
    connection: string,
    zxid: number,
    history: ModelHistory,
    caller: ModelCaller,
  ): boolean {
    if (zxid === replayedWatchesZxid) return true;
    const detail = (): string =>
      `${connection} was answered at ${formatZxid(zxid)} for ${formatZxid(this.afterZxid)}`;
    demand(!this.#hasBegun, 'a replay is complete or empty', detail);
    const passes =
      !this.#isInReach ||
      history.isLocalAt(history.at(history.indexAt(this.afterZxid)), caller.session) ||
      this.#meetsClosedAcl(history, caller) ||
      (this.#hasTightLimits && history.allowances.allow('no-replay-at-tight-limits'));
    demand(passes, 'missed events in reach are replayed', detail);
    return false;
  }

  /**
   * Whether a missed change has an event, and its znode has been closed since. For a recursive
   * watch, the ancestors from the watched one down count too.
   */
  #meetsClosedAcl(history: ModelHistory, caller: ModelCaller): boolean {
    const { persistent, recursive } = this.#request;
    const paths: string[] = [];
    const isBelowWatch = (path: string): boolean =>
      recursive.some((root) => isInSubtree(path, root));
    const last = history.indexAt(history.last.zxid);
    for (let index = history.indexAt(this.afterZxid) + 1; index <= last; index++) {
      const { changes, tree } = history.at(index);
      for (const { path, ancestorAcls } of changes) {
        const parent = parentOf(path);
        if (persistent.includes(parent)) paths.push(parent);
        if (persistent.includes(path) || isBelowWatch(path)) paths.push(path);
        let at = path;
        for (const acl of ancestorAcls) {
          at = parentOf(at);
          if (isBelowWatch(at) && !may(acl, 1, caller)) return true;
        }
      }
      for (const [closed, { acl }] of tree) {
        if (may(acl, 1, caller)) continue;
        const isAffected = (path: string): boolean =>
          isBelowWatch(closed) ? isInSubtree(path, closed) : path === closed;
        if (paths.some(isAffected)) return true;
      }
    }
    return false;
  }
}
