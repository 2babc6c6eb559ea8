import { OpCode } from '@meerkat/protocol';
import { type Fold, foldDeletions } from './fold-deletions.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type Gap, type HistoryQuery, isGap, type LogSearch } from './log-search.ts';
import { type Revision, revisions, withoutData } from './revisions.ts';

/**
 * Like `foldDeletions`, for the revisions of one znode, which lack its descendants. The subtree is
 * read once, and only from the newest deletion of the znode on.
 *
 * @param results those of `query`, newest first
 */
export async function* countDeletions(
  results: AsyncIterable<Revision | Gap>,
  search: LogSearch,
  query: HistoryQuery,
): AsyncGenerator<Revision | Fold | Gap> {
  let folds: AsyncGenerator<Revision | Fold | Gap, undefined> | undefined;
  const foldOf = async (deletion: Revision): Promise<Revision | Fold> => {
    const { zxid } = deletion.transaction;
    const { path } = deletion.change;
    const subtree = { ...query, paths: selectSubtree(path), throughZxid: zxid };
    folds ??= foldDeletions(withoutData(revisions(search, subtree), () => true));
    for (;;) {
      const { value: fold } = await folds.next();
      if (fold !== undefined && isGap(fold)) continue;
      if (fold === undefined || fold.transaction.zxid < zxid) return deletion;
      if ('first' in fold && fold.change.path === path) return fold;
    }
  };
  for await (const result of results) {
    if (isGap(result) || result.change.type !== 'delete') yield result;
    // An ephemeral has no descendants.
    else yield result.transaction.type === OpCode.closeSession ? result : await foldOf(result);
  }
}
