import type { ValueStart } from '@meerkat/api';
import { apiLimits, encodeData } from '@meerkat/api/transfer';
import { PathMap } from '@meerkat/protocol';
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
  /** The values of the changes among `paths.set`, cut to what a preview shows. */
  readonly changes: PathMap<readonly [from: ValueStart, to: ValueStart]> = new PathMap();
  readonly #notes = new Map<PlanNote['type'], { count: number; readonly firstPath: string }>();

  get editCount(): number {
    return Object.values(this.counts).reduce((sum, count) => sum + count);
  }

  noteCount(type: PlanNote['type']): number {
    return this.#notes.get(type)?.count ?? 0;
  }

  /** Sentences about what the series does not keep as it is. */
  get noteTexts(): string[] {
    return [...this.#notes].flatMap(([type, { count, firstPath }]) => {
      const subject = count === 1 ? firstPath : `${firstPath} and ${count - 1} more`;
      return noteTexts[type]?.(subject) ?? [];
    });
  }

  add({ edits, conflicts, notes, present }: EditPlan): void {
    for (const edit of edits) {
      const { type, path } = edit;
      this.counts[type]++;
      if (type === 'delete') this.deletedBytes += present.get(path)?.dataBytes ?? 0;
      const paths = this.paths[type];
      const isFull = paths.length === apiLimits.listedPathsMax;
      if (isFull && path > (paths.at(-1) as string)) continue;
      paths.splice(paths.findLastIndex((other) => other < path) + 1, 0, path);
      if (edit.type === 'set') this.changes.set(path, [startOf(edit.from), startOf(edit.to)]);
      const unlisted = isFull ? paths.pop() : undefined;
      if (type === 'set' && unlisted !== undefined) this.changes.delete(unlisted);
    }
    for (const { type, path } of notes) {
      const sum = this.#notes.get(type) ?? { count: 0, firstPath: path };
      this.#notes.set(type, sum);
      sum.count++;
    }
    this.refuse(conflicts);
  }

  refuse(conflicts: readonly EditConflict[]): void {
    this.conflictCount += conflicts.length;
    this.conflicts.push(...conflicts.slice(0, apiLimits.listedPathsMax - this.conflicts.length));
  }
}

const noteTexts: Partial<Record<PlanNote['type'], (subject: string) => string>> = {
  lowCounter: (subject) =>
    `The sequence counter of ${subject} stays too low, so new sequential znodes there can get used numbers. Raising it takes Meerkat as leader, and a new path or a superuser.`,
  unknownKind: (subject) =>
    `ZooKeeper does not show containers and TTL znodes, so those in ${subject} become persistent.`,
  otherKind: (subject) => `The kind of ${subject} differs from that in the export, and stays.`,
  partialExport: (subject) =>
    `The export lacks the subtrees that its author could not read, and so does ${subject}.`,
};

function startOf(value: Uint8Array | null): ValueStart {
  let end = apiLimits.shownValueBytesMax;
  // Half a character would turn a text into base64.
  for (let left = 3; left > 0 && (value?.[end] ?? 0) >> 6 === 0b10; left--) end--;
  return { ...encodeData(value?.subarray(0, end) ?? null), bytes: value?.length ?? 0 };
}
