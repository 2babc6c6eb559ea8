import type { ChangeId } from '@meerkat/protocol';
import type { Transaction } from './transaction.ts';

/** The changes to take back. */
export interface UndoRequest extends ChangeId {
  /** Only the changes in this subtree. Default: all but those of the rules and the record. */
  readonly path?: string | undefined;
}

/** Whether a transaction in the range of a change is one of its own. */
export function isOfChange(
  { sessions }: ChangeId,
  { session }: Pick<Transaction, 'session'>,
): boolean {
  return sessions?.includes(session) ?? true;
}
