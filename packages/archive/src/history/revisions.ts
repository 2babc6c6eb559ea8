import { archiveLimits } from '../base/limits.ts';
import type { Change, Transaction } from '../base/transaction.ts';
import type { Value } from '../values/value-text.ts';
import { dataBefore } from './data-before.ts';
import { type Gap, type HistoryQuery, isGap, type LogSearch } from './log-search.ts';
import { pathTransactions } from './path-transactions.ts';

/**
 * Yields the changes of selected paths, and the gaps between them. The log has only new data, so
 * the old data is looked up: for the first transaction alone, then for growing batches.
 *
 * @param compared the types of changes that need their old data
 * @param oldDataBytesMax the limit for the old data of one batch
 */
export async function* revisions(
  search: LogSearch,
  query: HistoryQuery,
  compared: readonly ('set' | 'delete')[] = [],
  oldDataBytesMax: number = archiveLimits.oldDataBytesMax,
): AsyncGenerator<Revision | Gap> {
  const ordered = <Item>(items: Item[]) => (query.newestFirst ? items.reverse() : items);
  const batch: Transaction[] = [];
  let batchBytes = 0;
  let lengthMax = 1;
  const takeBatch = async () => {
    batchBytes = 0;
    lengthMax = Math.min(8 * lengthMax, archiveLimits.batchLengthMax);
    return ordered(await withOldData(search, ordered(batch.splice(0)), compared, oldDataBytesMax));
  };
  for await (const result of pathTransactions(search, query)) {
    if (isGap(result)) {
      yield* [...(await takeBatch()), result];
      continue;
    }
    if (compared.length === 0) {
      const { changes, ...transaction } = result;
      for (const change of ordered([...changes])) yield { transaction, change, before: undefined };
      continue;
    }
    batch.push(result);
    batchBytes += retainedBytes(result);
    if (batch.length >= lengthMax || batchBytes >= archiveLimits.batchBytesMax) {
      yield* await takeBatch();
    }
  }
  yield* await takeBatch();
}

/** Drops the data of some revisions, so that a fold does not keep it in memory. */
export async function* withoutData(
  results: AsyncIterable<Revision | Gap>,
  isDropped: (revision: Revision) => boolean,
): AsyncGenerator<Revision | Gap> {
  for await (const result of results) {
    if (isGap(result) || !('data' in result.change) || !isDropped(result)) yield result;
    else yield { ...result, change: { ...result.change, data: null }, before: undefined };
  }
}

/** A change with its transaction. */
export interface Revision {
  readonly transaction: Omit<Transaction, 'changes'>;
  readonly change: Change;
  /** The old data; undefined if it was not asked for, or the source does not have it. */
  readonly before: Value | undefined;
}

/** @param transactions oldest first, with all changes of their paths in between */
async function withOldData(
  search: LogSearch,
  transactions: readonly Transaction[],
  compared: readonly Change['type'][],
  bytesMax: number,
): Promise<Revision[]> {
  const firstTypes = new Map<string, Change['type']>();
  for (const { type, path } of transactions.flatMap(({ changes }) => changes)) {
    if (type !== 'setAcl' && !firstTypes.has(path)) firstTypes.set(path, type);
  }
  const paths = [...firstTypes].flatMap(([path, type]) => (compared.includes(type) ? path : []));
  const values = await dataBefore(search, paths, transactions[0]?.zxid ?? 0, bytesMax);
  return transactions.flatMap(({ changes, ...transaction }) =>
    changes.map((change) => {
      const before = compared.includes(change.type) ? values.get(change.path) : undefined;
      if ('data' in change) values.set(change.path, change.data);
      return { transaction, change, before };
    }),
  );
}

/** The data of a change is a view that keeps its whole record in memory. */
function retainedBytes({ changes }: Transaction): number {
  const views = changes.flatMap((change) => ('data' in change && change.data ? [change.data] : []));
  const recordBytes = views[0]?.buffer.byteLength ?? 0;
  return changes.reduce((sum, { path }) => sum + path.length + changeBytes, recordBytes);
}

/** Estimated memory of the objects of a change. */
const changeBytes = 200;
