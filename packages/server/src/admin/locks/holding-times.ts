import { hash } from 'node:crypto';
import {
  type Deletion,
  grantingDeletion,
  type NamedLockNode,
  queuePathOf,
  splitPath,
} from '@meerkat/api/locks';
import type { Transaction } from '@meerkat/archive';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { RecentMap } from '../base/recent-map.ts';
import { Sequence } from '../base/sequence.ts';
import type { CommittedLog } from '../changes/committed-log.ts';
import type { MainThread } from '../channel/main-thread.ts';

/**
 * Finds the times at which holders got their locks in the transaction log. A time never changes, so
 * the log is searched once for each holder.
 */
export class HoldingTimes {
  readonly #main: MainThread;
  readonly #log: CommittedLog;
  /** Null: the log does not have it. */
  readonly #times = new RecentMap<string, number | null>(adminLimits.holdingTimesMax);
  readonly #searches = new Sequence();

  constructor(main: MainThread, log: CommittedLog) {
    this.#main = main;
    this.#log = log;
  }

  /** Returns the result of `search` for a holder; undefined if the time is not known. */
  get(holder: NamedLockNode): number | undefined {
    return this.#times.get(keyOf(holder)) ?? undefined;
  }

  /** Searches the times that are new. If the log cannot be read now, the next call tries again. */
  search(holders: readonly NamedLockNode[]): Promise<void> {
    return this.#searches.run(async () => {
      const unknown = holders.flatMap((holder) => {
        const queue = queuePathOf(holder);
        return queue === null || this.#times.has(keyOf(holder)) ? [] : { holder, queue };
      });
      if (unknown.length === 0) return;
      try {
        const queues = [...new Set(unknown.map(({ queue }) => queue))];
        const zxids: number[] = [];
        while (zxids.length < queues.length) {
          const batch = queues.slice(zxids.length, zxids.length + adminLimits.checkedPathsMax);
          zxids.push(...(await this.#main.ask('childListZxids', batch)));
        }
        const changedZxids = new Map(queues.map((queue, index) => [queue, zxids[index]]));
        await this.#scan(
          unknown.map((each) => ({
            ...each,
            untilZxid: changedZxids.get(each.queue) ?? Infinity,
            sinceMs: each.holder.ctimeMs,
          })),
        );
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
      }
    });
  }

  async #scan(all: readonly Search[]): Promise<void> {
    let open = this.#settle(all);
    if (open.length === 0 || !(await this.#main.ask('sessionSettings')).logsClosedPaths) return;
    const head = await this.#log.settledHead();
    open = open.filter(({ untilZxid }) => untilZxid <= head.zxid);
    let bytesLeft: number = adminLimits.logSearchBytesMax;
    const oldestZxid = open.reduce((min, { holder }) => Math.min(min, holder.czxid), head.zxid);
    for await (const { block, baseZxid } of this.#log.backwards(head, oldestZxid)) {
      const concerned = open.filter(({ untilZxid }) => untilZxid > baseZxid);
      if (concerned.length === 0) continue;
      const deletions = deletionsByParent(block === null ? [] : await this.#log.read(block));
      for (const search of concerned) advance(search, deletions.get(search.queue) ?? [], baseZxid);
      open = this.#settle(open);
      bytesLeft -= block === null ? 0 : block.end - block.start;
      if (open.length === 0 || bytesLeft <= 0) break;
    }
    for (const { holder } of open) this.#times.set(keyOf(holder), null);
  }

  /** Stores the results of finished searches, and returns the others. */
  #settle(searches: readonly Search[]): Search[] {
    const isOpen = ({ holder, untilZxid }: Search): boolean => untilZxid > holder.czxid;
    for (const search of searches) {
      if (!isOpen(search)) this.#times.set(keyOf(search.holder), search.sinceMs);
    }
    return searches.filter(isOpen);
  }
}

/** A search backwards through the log, up to the creation of the holder's node. */
interface Search {
  readonly holder: NamedLockNode;
  readonly queue: string;
  /** The newest transaction that still has to be examined. */
  untilZxid: number;
  sinceMs: number;
}

function advance(search: Search, deletions: readonly Deletion[], baseZxid: number): void {
  const granting = grantingDeletion(search.holder, deletions);
  search.sinceMs = granting?.timeMs ?? search.sinceMs;
  // For a lease the first matching deletion counts, otherwise the last one.
  search.untilZxid = granting === undefined || search.holder.role === 'lease' ? baseZxid : 0;
}

function deletionsByParent(transactions: readonly Transaction[]): Map<string, Deletion[]> {
  const deletions = new Map<string, Deletion[]>();
  for (const { zxid, session, timeMs, changes } of transactions) {
    for (const { path } of changes.filter(({ type }) => type === 'delete')) {
      const [parent] = splitPath(path);
      const list = deletions.get(parent) ?? [];
      list.push({ path, zxid, session, timeMs });
      deletions.set(parent, list);
    }
  }
  return deletions;
}

/** A multi gives several znodes one zxid. Paths can be long, so only their hash is kept. */
function keyOf({ czxid, path }: NamedLockNode): string {
  return hash('sha256', `${czxid} ${path}`, 'base64');
}
