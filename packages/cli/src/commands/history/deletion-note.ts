import { type Fold, foldRoot } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { pastCommand } from '../../past/store-commands.ts';

/** Finds the start of the printed deletions of the session that has last deleted many znodes. */
export class DeletionNote {
  #newest: Fold | undefined;
  #firstZxid = Infinity;
  #lines = 0;

  /** Takes the folds by their last zxids, newest first. They can overlap. */
  add(fold: Fold): void {
    if (fold.descendants > 0) this.#newest ??= fold;
    if (fold.transaction.session !== this.#newest?.transaction.session) return;
    this.#firstZxid = Math.min(this.#firstZxid, fold.first.zxid);
    this.#lines++;
  }

  /**
   * Returns undefined unless the session has several lines.
   *
   * @param root the subtree whose history was printed
   * @param source undefined if the members were asked
   */
  text(root: string, source?: string): string | undefined {
    if (this.#newest === undefined || this.#lines < 2) return undefined;
    const words = ['undo', 'subtree', root, '--before', formatZxid(this.#firstZxid)];
    return (
      `The session that has deleted in ${foldRoot(this.#newest)} has several of these lines. ` +
      `To take all of them back, run \`${pastCommand(words, { source })}\`.`
    );
  }
}
