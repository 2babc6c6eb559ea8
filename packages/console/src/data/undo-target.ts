import type { Change } from '@meerkat/api';
import { Store } from '../base/store.ts';

/** A row of Changes, or the id of a change of this window with the znode to open after its undo. */
export type UndoTarget =
  { readonly row: Change } | { readonly change: string; readonly path?: string | undefined };

/** The change in the dialog of undo. That outlives its row, which newer changes push away. */
export const undoTarget = new Store<UndoTarget | undefined>(undefined);
