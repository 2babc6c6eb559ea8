import type { Change, Transaction } from '@meerkat/archive';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import type { Visibility, Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { LogHead, PastZnode } from './answers.ts';

/** Asks the main thread which changes a visitor may see. `named` is the path in its request. */
export class ChangeFilter {
  readonly #main: MainThread;
  /** One query at a time, so that streams leave room for other requests. */
  readonly #queries = new Sequence();

  constructor(main: MainThread) {
    this.#main = main;
  }

  /** Returns the entries whose names an admitted visitor may see. */
  async visible(
    visitor: Visitor,
    head: LogHead,
    entries: readonly Entry[],
    named: string,
  ): Promise<Entry[]> {
    const visibilities = await this.visibilities(visitor, head, entries, named);
    return entries.filter((_, index) => visibilities[index] !== 'nothing');
  }

  /** Returns a result for each entry. */
  visibilities(
    visitor: Visitor,
    head: LogHead,
    entries: readonly Entry[],
    named: string,
  ): Promise<Visibility[]> {
    return this.ofZnodes(visitor, head, entries.map(znodeOf), named);
  }

  /** Returns a result for each znode. Without restrictive ACLs, it needs no query. */
  async ofZnodes(
    visitor: Visitor,
    head: LogHead,
    znodes: readonly PastZnode[],
    named: string,
  ): Promise<Visibility[]> {
    if (znodes.every(([, zxid]) => zxid >= head.publicSinceZxid)) return znodes.map(() => 'data');
    const results: Visibility[] = [];
    while (results.length < znodes.length) {
      const batch = znodes.slice(results.length, results.length + adminLimits.checkedPathsMax);
      const ask = (): Promise<Visibility[]> =>
        this.#main.ask('visibilities', visitor, batch, named);
      results.push(...(await this.#queries.run(ask)));
    }
    return results;
  }
}

/** A change with its place in the log. */
export interface Entry {
  readonly transaction: Transaction;
  readonly index: number;
  readonly change: Change;
}

/** Returns the changes of transactions that have a matching path, in order. */
export function entriesOf(
  transactions: readonly Transaction[],
  matches: (path: string) => boolean,
): Entry[] {
  const entries: Entry[] = [];
  for (const transaction of transactions) {
    for (const [index, change] of transaction.changes.entries()) {
      if (matches(change.path)) entries.push({ transaction, index, change });
    }
  }
  return entries;
}

/**
 * A change concerns the znode before its transaction, unless it has created one that outlives it.
 */
function znodeOf({ transaction, change: { type, path } }: Entry): PastZnode {
  const isNew = type === 'create' && !deletedPaths(transaction).has(path);
  return [path, isNew ? transaction.zxid : transaction.zxid - 1];
}

function deletedPaths(transaction: Transaction): ReadonlySet<string> {
  const known = knownDeletions.get(transaction);
  if (known !== undefined) return known;
  const deletions = transaction.changes.filter(({ type }) => type === 'delete');
  const paths = new Set(deletions.map(({ path }) => path));
  if (transaction.changes.length > 1) knownDeletions.set(transaction, paths);
  return paths;
}

const knownDeletions = new WeakMap<Transaction, ReadonlySet<string>>();
