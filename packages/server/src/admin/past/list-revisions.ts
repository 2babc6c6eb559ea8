import type { Revision as Listed } from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import {
  asListedFold,
  type ChangeFilter,
  countDeletions,
  type Fold,
  foldChanges,
  type Gap,
  type HistoryQuery,
  historyQuery,
  isGap,
  isInFolds,
  isSelected,
  isStartOfHistory,
  type ListedFold,
  type LogSearch,
  type Revision,
  type RowFilter,
  revisions,
  selectPaths,
  withoutData,
} from '@meerkat/archive';
import { maskedEntry } from '@meerkat/engine';
import { formatPerms, formatZxid, OpCode } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';
import { foldFields } from '../changes/folded.ts';
import type { PastFiles, Reach } from './past-files.ts';

/** The parameters of `GET /revisions`, parsed. */
export interface RevisionsRequest extends ChangeFilter {
  readonly path: string;
  readonly fold: boolean;
  readonly limit: number;
  readonly oldest?: number;
  /** The folds of earlier pages. */
  readonly folds: readonly ListedFold[];
}

/** Revisions without their authors, newest first. */
export interface RevisionList {
  readonly revisions: Omit<Listed, 'address' | 'users'>[];
  /** The newest transaction of the next page. */
  nextZxid: number | null;
  /** The folds of this page and of the earlier ones. */
  readonly folds: ListedFold[];
  /** The end of the list, if earlier transactions exist. */
  missing: { readonly beforeZxid: number; readonly isHidden: boolean } | null;
}

/** Lists a page of revisions. It ends between two transactions, and at the first gap. */
export async function listRevisions(
  files: PastFiles,
  request: RevisionsRequest,
  reach: Reach,
): Promise<RevisionList> {
  const { source } = files;
  const wanted = await historyQuery(source, request.path, request);
  const afterZxid = Math.max(wanted.afterZxid, reach.afterZxid);
  const throughZxid = Math.min(wanted.throughZxid, reach.throughZxid);
  const search = await files.search();
  const range = { ...wanted, afterZxid, throughZxid };
  const query = { ...range, throughZxid: await endOf(search, range, request), newestFirst: true };
  const compared = request.only?.includes('set') === false ? [] : (['set'] as const);
  const all = revisions(search, query, compared, adminLimits.oldDataBytesMax);
  const list: RevisionList = {
    revisions: [],
    nextZxid: null,
    folds: [...request.folds],
    missing: null,
  };
  const page = new PageLimits(request, list);
  const read = page.withKeptValues(withoutData(all, (revision) => !page.isListed(revision)));
  const isFolded = request.fold && request.recursive === true;
  const counted = request.fold && !isFolded ? countDeletions(read, search, query) : read;
  for await (const row of isFolded ? foldChanges(read, page) : page.unfolded(counted)) {
    if (isGap(row)) {
      const missing = { beforeZxid: row.beforeZxid, isHidden: false };
      return { ...list, missing: (await isStartOfHistory(row, source)) ? null : missing };
    }
    list.revisions.push(listed(row));
    if (isFolded) list.folds.push(...asListedFold(row));
  }
  const isHidden = afterZxid > wanted.afterZxid && (await files.hides(reach));
  if (isHidden && list.nextZxid === null) list.missing = { beforeZxid: afterZxid + 1, isHidden };
  return list;
}

/** Returns the last zxid of a list. Its oldest changes are those after the last gap. */
async function endOf(
  search: LogSearch,
  range: Required<Omit<HistoryQuery, 'newestFirst'>>,
  request: RevisionsRequest,
): Promise<number> {
  let left = request.oldest;
  if (left === undefined) return range.throughZxid;
  let { afterZxid } = range;
  for await (const result of search.find({ ...range, paths: selectPaths(new Set()) }))
    if (isGap(result)) afterZxid = result.beforeZxid - 1;
  for await (const result of revisions(search, { ...range, afterZxid })) {
    if (!isGap(result) && isSelected(result, request) && --left === 0)
      return result.transaction.zxid;
  }
  return range.throughZxid;
}

/** Ends a page at its number of rows, or at the size of their values. */
class PageLimits implements RowFilter<Revision> {
  readonly #request: RevisionsRequest;
  readonly #list: RevisionList;
  #bytes = 0;
  #lastZxid = Infinity;

  constructor(request: RevisionsRequest, list: RevisionList) {
    this.#request = request;
    this.#list = list;
  }

  isListed(revision: Revision): boolean {
    return isSelected(revision, this.#request);
  }

  isSkipped(revision: Revision): boolean {
    return isInFolds(this.#request.folds, revision);
  }

  endsBefore(revision: Revision, rows: number): boolean {
    if (!this.isListed(revision)) return false;
    const { zxid } = revision.transaction;
    const isFull = rows >= this.#request.limit || this.#bytes >= adminLimits.revisionsBytesMax;
    if (isFull && zxid < this.#lastZxid) this.#list.nextZxid = zxid;
    this.#lastZxid = zxid;
    return this.#list.nextZxid !== null;
  }

  onRow({ change, before }: Revision): void {
    const dataBytes = 'data' in change ? (change.data?.length ?? 0) : 0;
    this.#bytes += revisionBytes + change.path.length + dataBytes + (before?.length ?? 0);
  }

  /** Applies the limits to revisions that are rows already. */
  async *unfolded(results: AsyncIterable<Revision | Gap>): AsyncGenerator<Revision | Gap> {
    for await (const result of results) {
      if (!isGap(result) && this.endsBefore(result, this.#list.revisions.length)) return;
      if (!isGap(result) && !this.isListed(result)) continue;
      if (!isGap(result)) this.onRow(result);
      yield result;
    }
  }

  /** A page has a whole multi, and the old values of a multi can be far larger than the multi. */
  async *withKeptValues(results: AsyncIterable<Revision | Gap>): AsyncGenerator<Revision | Gap> {
    for await (const result of results) {
      const isKept = isGap(result) || this.#bytes < 2 * adminLimits.revisionsBytesMax;
      yield isKept ? result : { ...result, before: undefined };
    }
  }
}

function listed(revision: Revision | Fold): RevisionList['revisions'][number] {
  const { transaction, change, before } = revision;
  const { type, path, version } = change;
  return {
    zxid: formatZxid(transaction.zxid),
    time: transaction.timeMs,
    session: transaction.session,
    sessionEnded: transaction.type === OpCode.closeSession,
    type,
    path,
    version,
    ...('kind' in change && { kind: change.kind }),
    ...('acl' in change && {
      acl: change.acl
        .map(maskedEntry)
        .map(({ id, perms }) => ({ ...id, permissions: formatPerms(perms) })),
    }),
    ...(before !== undefined && { before: encodeData(before) }),
    ...('data' in change && { after: encodeData(change.data) }),
    ...foldFields(revision),
  };
}

/** The size of a listed revision without its path and data. */
const revisionBytes = 300;
