import type { Folded } from '@meerkat/api';
import { type Fold, foldRoot, type Revision } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';

/** Returns the field of a change that stands for several deletions, or no field. */
export function foldedField(revision: Revision | Fold): { folded?: Folded } {
  if (!('first' in revision) || revision.descendants === 0) return {};
  const { first, descendants, parent } = revision;
  const from = formatZxid(first.zxid);
  const path = foldRoot(revision);
  return { folded: { path, descendants, withRoot: parent === null, from, time: first.timeMs } };
}

/** A page must not end after this zxid: the next one would list a part of a fold again. */
export function oldestZxidOf(revision: Revision | Fold): number {
  return 'first' in revision ? revision.first.zxid : revision.transaction.zxid;
}
