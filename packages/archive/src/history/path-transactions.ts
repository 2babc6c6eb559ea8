import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import type { DeleteChange, Transaction } from '../base/transaction.ts';
import { type Gap, type HistoryQuery, isGap, type LogSearch } from './log-search.ts';
import { searchSnapshots } from './snapshot-search.ts';

/**
 * Yields the transactions that change selected paths, with only these changes, and the gaps between
 * them. A closeSession without a list of paths (before ZooKeeper 3.6, or with
 * `closeSessionTxn.enabled=false`) gets the deletions of the ephemerals that its session owned.
 */
export async function* pathTransactions(
  search: LogSearch,
  query: HistoryQuery,
): AsyncGenerator<Transaction | Gap> {
  let unlisted: Map<number, DeleteChange[]> | undefined;
  for await (const result of search.find(query)) {
    if (isGap(result) || result.changes.length > 0) {
      yield result;
      continue;
    }
    unlisted ??= await unlistedDeletions(search, query);
    const changes = unlisted.get(result.zxid);
    if (changes !== undefined) yield { ...result, changes };
  }
}

/** Follows the selected ephemerals from a snapshot on, and returns their deletions by zxid. */
async function unlistedDeletions(
  search: LogSearch,
  query: HistoryQuery,
): Promise<Map<number, DeleteChange[]>> {
  const { paths, afterZxid: startZxid = 0 } = query;
  const owners = new Owners();
  const loadOwners = async (fromZxid: number) => {
    const snapshots = search.snapshots.filter(({ zxid }) => zxid >= fromZxid);
    owners.reset(await searchSnapshots(snapshots, paths, ({ owner }) => owner ?? undefined));
  };
  const afterZxid = Math.min(startZxid, search.snapshotBefore(startZxid)?.zxid ?? 0);
  await loadOwners(afterZxid);
  const deletions = new Map<number, DeleteChange[]>();
  let count = 0;
  for await (const result of search.find({ ...query, afterZxid, newestFirst: false })) {
    if (isGap(result)) {
      await loadOwners(result.afterZxid + 1);
      continue;
    }
    const unlisted = result.changes.length === 0 ? owners.deletionsOf(result.session) : [];
    for (const change of [...result.changes, ...unlisted]) {
      if (change.type === 'create') owners.set(change.path, change.owner);
      if (change.type === 'delete') owners.set(change.path, null);
    }
    if (unlisted.length > 0) deletions.set(result.zxid, unlisted);
    count += unlisted.length;
    if (count + owners.size > archiveLimits.followedEphemeralsMax) {
      throw new ArchiveError(
        `Cannot follow more than ${archiveLimits.followedEphemeralsMax} ephemerals in ` +
          `${paths.root}. Choose a smaller subtree or a shorter time.`,
      );
    }
  }
  return deletions;
}

/** The sessions of ephemerals, and the ephemerals of sessions. */
class Owners {
  readonly #byPath = new Map<string, string>();
  readonly #bySession = new Map<string, Set<string>>();

  get size(): number {
    return this.#byPath.size;
  }

  reset(owners: ReadonlyMap<string, string>): void {
    this.#byPath.clear();
    this.#bySession.clear();
    for (const [path, session] of owners) this.set(path, session);
  }

  set(path: string, session: string | null): void {
    const former = this.#byPath.get(path) ?? '';
    const owned = this.#bySession.get(former);
    if (owned?.delete(path) && owned.size === 0) this.#bySession.delete(former);
    this.#byPath.delete(path);
    if (session === null) return;
    this.#byPath.set(path, session);
    this.#bySession.set(session, (this.#bySession.get(session) ?? new Set<string>()).add(path));
  }

  deletionsOf(session: string): DeleteChange[] {
    const paths = [...(this.#bySession.get(session) ?? [])].sort();
    return paths.map((path) => ({ type: 'delete', path, version: null }));
  }
}
