import { type Fold, foldRoot } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { stampJson, stampText } from '../base/time-text.ts';

/**
 * Returns the warning of a plan for a result of `findSplitDeletion`.
 *
 * @param remedy the words before the first zxid of the deletion
 */
export function splitWarning(fold: Fold, remedy = 'pass --before'): string {
  return (
    `WARNING: this is the middle of a deletion in ${foldRoot(fold)}, which began at ` +
    `${stampText(fold.first)}. To take all of it back, ${remedy} ${formatZxid(fold.first.zxid)}`
  );
}

/** Returns the same for `--json`. */
export function splitJson(fold: Fold | null | undefined): object | null {
  return fold ? { path: foldRoot(fold), first: stampJson(fold.first) } : null;
}
