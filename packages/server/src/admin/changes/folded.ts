import type { Folded, Tag } from '@meerkat/api';
import {
  changeIdOf,
  type Fold,
  foldRoot,
  hasSeveral,
  isFold,
  type Revision,
} from '@meerkat/archive';
import { formatChangeId, formatZxid } from '@meerkat/protocol';

/** Returns the fields of a row that has a tag, or that stands for several revisions. */
export function foldFields(row: Revision | Fold): { tag?: Tag; folded?: Folded } {
  const tag = isFold(row) ? row.tag : row.transaction.tag;
  return {
    ...(tag && { tag: { kind: tag.kind, message: tag.message, from: formatZxid(tag.firstZxid) } }),
    ...(hasSeveral(row) && { folded: foldedOf(row) }),
  };
}

function foldedOf(fold: Fold): Folded {
  const path = foldRoot(fold);
  const deleted = fold.effects.find(({ type }) => type === 'delete');
  const withRoot = deleted?.path === path && deleted.withRoot;
  return {
    path,
    descendants: (deleted?.count ?? 0) - Number(withRoot),
    withRoot,
    effects: [...fold.effects],
    change: formatChangeId(changeIdOf(fold)),
    from: formatZxid(fold.first.zxid),
    time: fold.first.timeMs,
  };
}
