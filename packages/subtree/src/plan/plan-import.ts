import { joinPaths } from '@meerkat/protocol';
import type { Description } from '../tree/description.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import type { EditConflict, EditPlan, PlanNote } from './edit-plan.ts';
import { Placement, type PlacementOptions } from './placement.ts';

/** A znode of an export. Its path is relative: `/` is the root of the export. */
export interface ExportedZnode extends Description {
  readonly path: string;
}

/** How an export falls short of a snapshot of its whole subtree. */
export interface ExportGaps {
  /** Number of subtrees that were left out. */
  unreadable: number;
  /** The relative path of a znode that was written while the subtree was read. */
  changed?: string | undefined;
}

/** The options of an import. */
export interface ImportOptions extends Pick<PlacementOptions, 'overwrite' | 'ignoreAcls'> {
  /** Takes an export that is no snapshot, which is a conflict otherwise. */
  readonly acceptChanges?: boolean;
}

/** Yields the plans that write the znodes of an export below `root`. */
export async function* planImport(
  tree: LiveTree,
  root: string,
  znodes: Iterable<ExportedZnode, ExportGaps | undefined>,
  options: ImportOptions = {},
): AsyncGenerator<EditPlan> {
  await tree.sync();
  const placement = await Placement.begin(tree, root, options);
  const iterator = znodes[Symbol.iterator]();
  let next = iterator.next();
  for (; !next.done; next = iterator.next()) {
    if (placement.isFull) yield await placement.take(false);
    placement.add({ path: joinPaths(root, next.value.path), description: next.value });
  }
  const plan = await placement.take(true);
  const { unreadable = 0, changed } = next.value ?? {};
  const notes: PlanNote[] = unreadable > 0 ? [{ type: 'partialExport', path: root }] : [];
  const conflicts =
    changed === undefined || options.acceptChanges ? [] : [tornAt(joinPaths(root, changed))];
  yield { ...plan, notes: [...plan.notes, ...notes], conflicts: [...conflicts, ...plan.conflicts] };
}

function tornAt(path: string): EditConflict {
  const reason = 'was changed during the export, which may therefore hold half a transaction';
  return { path, reason, name: 'sourceChanged' };
}
