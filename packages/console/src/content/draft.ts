import type { Znode } from '@meerkat/api';
import { Store } from '../base/store.ts';
import { warnBeforeLeaving } from '../data/visitor.ts';
import { t } from '../language/translate.ts';
import { toEditable } from './editable.ts';

/** An edit that has not been saved. */
export interface Draft {
  /** The znode as it was when the edit began. */
  readonly original: Znode;
  readonly text: string;
  /** The znode as it was after a refused save. The next save replaces this one. */
  readonly theirs?: Znode;
}

/** The edit in progress. It survives a visit to another znode or screen. */
export const draft = new Store<Draft | undefined>(undefined);

/** Begins to edit a znode, unless the user wants to keep the changes to another one. */
export function beginDraft(original: Znode): void {
  if (draft.value?.original.path === original.path || !discardDraft()) return;
  draft.set({ original, text: toEditable(original).text });
}

/** Ends the edit, after a question if it has changes. Returns whether it has ended. */
export function discardDraft(): boolean {
  const path = draft.value?.original.path ?? '';
  if (hasChanges() && !confirm(t('Discard your changes to {path}?', { path }))) return false;
  draft.set(undefined);
  return true;
}

warnBeforeLeaving(hasChanges);

function hasChanges(): boolean {
  return draft.value !== undefined && draft.value.text !== toEditable(draft.value.original).text;
}
