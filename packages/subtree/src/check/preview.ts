import { apiLimits } from '@meerkat/api/transfer';
import type { Edit } from '../plan/edit.ts';
import type { EditConflict, EditPlan, PlanNote } from '../plan/edit-plan.ts';

/** The sum of a series of plans. It counts everything, and lists the first of each kind. */
export class Preview {
  readonly counts: Record<Edit['type'], number> = { create: 0, set: 0, delete: 0, setAcl: 0 };
  /** The first paths by name, so parents come before their children. */
  readonly paths: Record<Edit['type'], string[]> = { create: [], set: [], delete: [], setAcl: [] };
  /** The conflicts of the plans, and the obstacles to their writes. */
  readonly conflicts: EditConflict[] = [];
  conflictCount = 0;
  /** Size of the data of the deleted znodes. */
  deletedBytes = 0;
  /** See `ScheduledPlan`. */
  isExact = true;
  readonly #noteCounts = new Map<PlanNote['type'], number>();

  get editCount(): number {
    return Object.values(this.counts).reduce((sum, count) => sum + count);
  }

  noteCount(type: PlanNote['type']): number {
    return this.#noteCounts.get(type) ?? 0;
  }

  add({ edits, conflicts, notes, present }: EditPlan): void {
    for (const { type, path } of edits) {
      this.counts[type]++;
      if (type === 'delete') this.deletedBytes += present.get(path)?.dataBytes ?? 0;
      const paths = this.paths[type];
      const isFull = paths.length === apiLimits.listedPathsMax;
      if (isFull && path > (paths.at(-1) as string)) continue;
      paths.splice(paths.findLastIndex((other) => other < path) + 1, 0, path);
      if (isFull) paths.pop();
    }
    for (const { type } of notes) this.#noteCounts.set(type, this.noteCount(type) + 1);
    this.refuse(conflicts);
  }

  refuse(conflicts: readonly EditConflict[]): void {
    this.conflictCount += conflicts.length;
    this.conflicts.push(...conflicts.slice(0, apiLimits.listedPathsMax - this.conflicts.length));
  }
}
