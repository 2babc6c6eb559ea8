import { OpCode } from '@meerkat/protocol';
import type { Stamp } from '../base/point.ts';
import { DeletionRuns } from './deletion-runs.ts';
import { emptyFold, extendFold, type Fold, isFold, isScaffolding } from './fold.ts';
import { type Gap, isGap } from './log-search.ts';
import type { Revision } from './revisions.ts';

/** Limits the rows of `foldChanges`. */
export interface RowFilter<Item> {
  /** A fold is listed if one of its revisions is. Default: all. */
  isListed?(revision: Item): boolean;
  /** Whether an earlier list has a revision already. */
  isSkipped?(revision: Item): boolean;
  /**
   * Ends the list before a revision. The folds of the list are still read to their beginnings.
   *
   * @param rows the number of rows so far, including those that have not been yielded yet
   */
  endsBefore?(revision: Item, rows: number): boolean;
  /** Receives the first revision of each new row, whose values that row keeps. */
  onRow?(revision: Item): void;
  /** Receives the number of rows that would be cut short if the revisions ended now. */
  onWaiting?(rows: number): void;
}

/**
 * Turns revisions into the rows of the history. A change by Meerkat's tools is one row, by its
 * tags. So is a run of deletions by another program. What other clients have written meanwhile
 * follows that row, and waits in memory until the row is complete: see `endsBefore`.
 *
 * @param results newest first
 */
export async function* foldChanges<Item extends Revision>(
  results: AsyncIterable<Item | Gap>,
  filter: RowFilter<Item> = {},
): AsyncGenerator<Item | (Item & Fold) | Gap, undefined> {
  let rows = new Rows<Item>();
  for await (const result of results) {
    if (isGap(result)) {
      yield* rows.take();
      if (rows.isEnded) return;
      yield result;
      rows = new Rows(rows.count);
      continue;
    }
    if (filter.isSkipped?.(result)) continue;
    rows.isEnded ||= filter.endsBefore?.(result, rows.count) ?? false;
    const { count } = rows;
    rows.add(result, filter.isListed?.(result) ?? true);
    if (rows.count > count) filter.onRow?.(result);
    for (const row of rows.take(result.transaction)) yield row;
    filter.onWaiting?.(rows.waitingCount);
    if (rows.isEnded && rows.waitingCount === 0) return;
  }
  yield* rows.take();
}

/** The rows that are not complete yet, and those that wait behind them. */
class Rows<Item extends Revision> {
  /** Number of listed rows, including those that were taken. */
  count: number;
  /** Whether further revisions only complete the listed rows. */
  isEnded = false;
  readonly #runs = new DeletionRuns<Item>();
  /** The oldest change so far of each session. */
  readonly #changes = new Map<string, Item & Fold>();
  /** The undos by their first zxids. Only an undo can be resumed by another session. */
  readonly #undos = new Map<number, Item & Fold>();
  /** In the order of their newest revisions. */
  readonly #waiting = new Set<Item | (Item & Fold)>();
  readonly #listed = new Set<object>();
  #previous: Revision | undefined;
  /** The effects of a change before its last revision was added. */
  #previousEffects: Fold['effects'] = [];

  constructor(count = 0) {
    this.count = count;
  }

  /** Number of listed rows that have not been taken. */
  get waitingCount(): number {
    return this.#listed.size;
  }

  add(revision: Item, isListed: boolean): void {
    const change = this.#changeOf(revision);
    if (change !== undefined || revision.change.type !== 'delete') this.#runs.addOther(revision);
    if (change !== undefined) this.#addToChange(change, revision, isListed);
    else if (revision.change.type === 'delete') this.#addDeletion(revision, isListed);
    else if (isListed && this.#list(revision)) this.#waiting.add(revision);
    this.#previous = revision;
  }

  /** Returns the complete rows. @param next the oldest transaction so far; absent at the end */
  take(next?: Stamp): (Item | (Item & Fold))[] {
    const rows: (Item | (Item & Fold))[] = [];
    for (const row of this.#waiting) {
      if (isFold(row) && row.tag !== undefined) {
        if (next !== undefined && this.#isOpen(row, next)) break;
        this.#forget(row);
      } else if (isFold(row)) {
        if (next !== undefined && this.#runs.isOpen(row, next)) break;
        this.#runs.close(row);
      }
      this.#waiting.delete(row);
      if (this.#listed.delete(row)) rows.push(row);
    }
    return rows;
  }

  /** A write without room for a tag belongs to the change that its session is in the middle of. */
  #changeOf(revision: Item): (Item & Fold) | undefined {
    const { transaction } = revision;
    const { tag, session, type } = transaction;
    const own = this.#changes.get(session);
    if (tag === undefined)
      return own && type !== OpCode.closeSession && this.#isOpen(own, transaction)
        ? own
        : undefined;
    if (own?.tag?.firstZxid === tag.firstZxid) return own;
    const resumed = tag.kind === 'undo' ? this.#undos.get(tag.firstZxid) : undefined;
    const fold = resumed ?? { ...emptyFold(revision), tag };
    if (own !== undefined) this.#forget(own);
    this.#changes.set(session, fold);
    if (tag.kind === 'undo') this.#undos.set(tag.firstZxid, fold);
    return fold;
  }

  #isOpen(change: Fold, next: Stamp): boolean {
    const isKnown = this.#changes.get(change.sessions[0] as string) === change;
    return isKnown && next.zxid >= (change.tag?.firstZxid ?? Infinity);
  }

  #forget(change: Fold): void {
    for (const session of change.sessions)
      if (this.#changes.get(session) === change) this.#changes.delete(session);
    const firstZxid = change.tag?.firstZxid ?? 0;
    if (this.#undos.get(firstZxid) === change) this.#undos.delete(firstZxid);
  }

  #addToChange(fold: Item & Fold, revision: Item, isListed: boolean): void {
    const { transaction, change } = revision;
    if (!fold.sessions.includes(transaction.session)) fold.sessions.unshift(transaction.session);
    fold.tag = transaction.tag ?? fold.tag;
    if (isScaffolding(change.path)) return;
    const previous = this.#previous;
    // A znode that keeps its version is created by a create and a setData, which count as one.
    const isRaised =
      change.type === 'create' &&
      previous?.change.type === 'set' &&
      previous.change.path === change.path &&
      previous.transaction.zxid === transaction.zxid;
    if (isRaised) fold.effects = this.#previousEffects;
    this.#previousEffects = fold.effects;
    if (fold.effects.length === 0) Object.assign(fold, revision);
    extendFold(fold, revision);
    if (isListed && this.#list(fold)) this.#waiting.add(fold);
  }

  #addDeletion(deletion: Item, isListed: boolean): void {
    if (this.isEnded && !this.#runs.hasRunsOf(deletion)) return;
    const { run, joined } = this.#runs.addDeletion(deletion);
    for (const other of joined) {
      this.#waiting.delete(other as Item & Fold);
      if (!this.#listed.delete(other)) continue;
      if (this.#listed.has(run)) this.count--;
      else this.#listed.add(run);
    }
    if (isListed) this.#list(run);
    this.#waiting.add(run);
  }

  /** Lists a row, unless the list has ended. Returns whether the row is listed. */
  #list(row: object): boolean {
    if (this.#listed.has(row)) return true;
    if (this.isEnded) return false;
    this.#listed.add(row);
    this.count++;
    return true;
  }
}
