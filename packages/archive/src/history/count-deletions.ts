import { OpCode } from '@meerkat/protocol';
import { type Fold, isFold } from './fold.ts';
import { foldChanges } from './fold-changes.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type Gap, type HistoryQuery, isGap, type LogSearch } from './log-search.ts';
import { type Revision, revisions, withoutData } from './revisions.ts';

/**
 * Like `foldChanges`, for the revisions of one znode, which lack its descendants: each deletion
 * becomes its fold. The subtree is read once, and only from the newest deletion of the znode on.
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
    folds ??= foldChanges(
      withoutData(revisions(search, subtree), () => true),
      { isListed: ({ change }) => change.type === 'delete' && change.path === path },
    );
    for (;;) {
      const { value: fold } = await folds.next();
      if (fold === undefined) return deletion;
      if (isFold(fold) && fold.first.zxid <= zxid) return fold;
    }
  };
  for await (const result of results) {
    if (isGap(result) || result.change.type !== 'delete') yield result;
    // An ephemeral has no descendants.
    else yield result.transaction.type === OpCode.closeSession ? result : await foldOf(result);
  }
}
