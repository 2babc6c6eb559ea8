import { type Point, pointBefore } from '../base/point.ts';
import type { Change } from '../base/transaction.ts';
import { findListEnd } from '../source/find-boundary.ts';
import type { Source } from '../source/source.ts';
import { selectPaths, selectSubtree } from './index/path-selection.ts';
import type { HistoryQuery } from './log-search.ts';
import type { Revision } from './revisions.ts';

/** The changes of a znode that an operator asks for. By default, all of its own. */
export interface ChangeFilter {
  readonly recursive?: boolean;
  readonly from?: Point;
  readonly to?: Point;
  readonly session?: string;
  readonly only?: readonly Change['type'][];
}

/** Returns the paths and zxids of a filter. Its other parts are for `isSelected`. */
export async function historyQuery(
  source: Source,
  path: string,
  { recursive, from, to }: ChangeFilter,
): Promise<Required<Omit<HistoryQuery, 'newestFirst'>>> {
  const zxidOf = async (point: Point, end: 'from' | 'to'): Promise<number> =>
    point.kind === 'zxid'
      ? point.zxid
      : ((await findListEnd(source, point, end)).lastIn?.zxid ?? 0);
  return {
    paths: recursive ? selectSubtree(path) : selectPaths(new Set([path])),
    afterZxid: from ? Math.max(0, await zxidOf(pointBefore(from), 'from')) : 0,
    throughZxid: to ? await zxidOf(to, 'to') : Infinity,
  };
}

/** Whether a revision has the session and one of the types of a filter. */
export function isSelected({ change, transaction }: Revision, filter: ChangeFilter): boolean {
  const { only, session } = filter;
  if (session !== undefined && BigInt(session) !== BigInt(transaction.session)) return false;
  return only?.includes(change.type) ?? true;
}
