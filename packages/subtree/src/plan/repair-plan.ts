/**
 * A repair is an undo, or the restore of a subtree. Its plans follow a walk through its znodes,
 * which creates a znode on entering it, and makes the other edits on leaving it. So two plans have
 * in common only the branch of the walk between them, and the memory has one plan at a time.
 */
import { PathMap } from '@meerkat/protocol';
import { type Packed, packed, unpacked } from '../base/columns.ts';
import type { LiveZnode, Numbers } from '../tree/live-tree.ts';
import type { Curtain } from './curtain.ts';
import type { Edit } from './edit.ts';
import type { EditPlan, PlanNote } from './edit-plan.ts';

/** The wishes of a repair, before they are compared with the present. */
export interface Repair {
  /** Each path is followed by all those that begin with it, as in a sorted list. Is read once. */
  readonly znodes: Iterable<WantedZnode>;
  /** The path of the curtain is among the first of `znodes`. */
  readonly curtain: Curtain | null;
  /** Returns the edit to make in place of a wanted one. May add to the notes. */
  readonly adapt?: (edit: Edit, znode: LiveZnode | undefined, notes: PlanNote[]) => Edit;
}

/** What a repair wants for one znode. */
export interface WantedZnode {
  readonly path: string;
  readonly edits: readonly Edit[];
  readonly notes: readonly PlanNote[];
  /** The numbers that the znode must reach. */
  readonly minimum?: Numbers | undefined;
  /** The znode, if the edits were derived from it. */
  readonly live?: LiveZnode | undefined;
}

/** One plan of a repair. Its `present` is the tree as it was read, without any planned edit. */
export interface RepairPlan extends EditPlan {
  /** The branch that it has in common with the plan before it, and with the one after it. */
  readonly branches: readonly [before: readonly string[], after: readonly string[]];
}

/** A plan as it is put away: without remarks, and with data only in its edits. */
export interface StoredPlan extends Pick<RepairPlan, 'curtain' | 'branches'> {
  readonly isDivided: boolean;
  readonly edits: Packed<Edit>;
  readonly earlierEdits: Packed<Edit>;
  readonly present: Packed<{ readonly path: string; readonly znode: LiveZnode }>;
  readonly minimums: Packed<{ readonly path: string; readonly numbers: Numbers }>;
}

export function storedPlan(plan: RepairPlan): StoredPlan {
  const { curtain, branches, isDivided = false, present, minimums } = plan;
  return {
    curtain,
    branches,
    isDivided,
    edits: packed(plan.edits),
    earlierEdits: packed(plan.earlierEdits ?? []),
    present: packed(
      Array.from(present, ([path, znode]) => ({ path, znode: { ...znode, data: undefined } })),
    ),
    minimums: packed(Array.from(minimums, ([path, numbers]) => ({ path, numbers }))),
  };
}

export function openedPlan(stored: StoredPlan): RepairPlan {
  return {
    ...stored,
    edits: unpacked(stored.edits),
    earlierEdits: unpacked(stored.earlierEdits),
    present: new PathMap(unpacked(stored.present).map(({ path, znode }) => [path, znode])),
    minimums: new PathMap(unpacked(stored.minimums).map(({ path, numbers }) => [path, numbers])),
    conflicts: [],
    notes: [],
  };
}
