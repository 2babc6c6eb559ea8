/** What an operator can do. A further operation needs a function like these, and a row here. */
import type { Scene } from '../scene.ts';
import { copySubtree, moveSubtree } from './copy.ts';
import { deleteSubtree, deleteTwice } from './delete.ts';
import { followHistory, undoForeignDeletion } from './foreign.ts';
import { returnSubtree } from './return.ts';
import { importBack, importElsewhere } from './transfer.ts';
import { undoEarlierChange } from './undo.ts';

/**
 * Draws its arguments and calls `Scene.perform`, which checks the readers and the numbers. Then it
 * checks what a success means, and leaves the undo to `afterChange`.
 */
export type Operation = (scene: Scene) => Promise<void>;

export const operations: readonly (readonly [weight: number, operation: Operation])[] = [
  [4, deleteSubtree],
  [1, deleteTwice],
  [4, copySubtree],
  [3, moveSubtree],
  [3, importElsewhere],
  [3, importBack],
  [3, undoForeignDeletion],
  [1, followHistory],
  [2, returnSubtree],
  [2, undoEarlierChange],
];
