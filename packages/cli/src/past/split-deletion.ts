import { type Fold, foldRoot, type Stamp } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { stampJson, stampText } from '../base/time-text.ts';

/** A deletion in the middle of which a plan begins. */
export interface SplitDeletion {
  readonly path: string;
  readonly first: Stamp;
}

/** Converts a result of `findSplitDeletion`. */
export function splitOf(fold: Fold): SplitDeletion {
  return { path: foldRoot(fold), first: fold.first };
}

/**
 * Returns the warning of a plan.
 *
 * @param remedy the words before the first zxid of the deletion
 */
export function splitWarning({ path, first }: SplitDeletion, remedy = 'pass --before'): string {
  return (
    `WARNING: this is the middle of a deletion in ${path}, which began at ` +
    `${stampText(first)}. To take all of it back, ${remedy} ${formatZxid(first.zxid)}`
  );
}

/** Returns the same for `--json`. */
export function splitJson(split: SplitDeletion | null | undefined): object | null {
  return split ? { path: split.path, first: stampJson(split.first) } : null;
}
