import { type Edit, isTemporaryAcl } from '../plan/edit.ts';
import type { EditConflict, EditPlan, PlanNote } from '../plan/edit-plan.ts';
import type { ScheduledPlan } from './check-plan.ts';
import { writesBytes } from './parts.ts';

/** A repair as an operator sees it: without the data and ACLs of its znodes. */
export interface PlanReport {
  /** Each list has the first items of each type. */
  readonly edits: readonly Pick<Edit, 'type' | 'path'>[];
  readonly notes: readonly PlanNote[];
  readonly skipped: readonly EditConflict[];
  readonly raisedCounters: readonly string[];
  /** The znodes whose versions go back, because the user has waived the minimums. */
  readonly lowVersions: readonly string[];
  /** The numbers of all edits. */
  readonly counts: Readonly<Record<Edit['type'], number>>;
  /** The numbers of all items of the other lists. Absent where a list has to tell. */
  readonly totals?: Readonly<Partial<Record<ReportTotal, number>>>;
  readonly isExact: boolean;
  /** Number of transactions, and their size. */
  readonly parts: number;
  readonly bytes: number;
}

/** A type of notes, or another list of a report. */
export type ReportTotal = PlanNote['type'] | 'skipped' | 'raisedCounters' | 'lowVersions';

/** Counts items by their types, and lists the first of each type. */
export class Listing<Item extends string | { readonly path: string }, Type extends string = ''> {
  readonly items: Item[] = [];
  readonly counts: Partial<Record<Type, number>> = {};
  count = 0;
  readonly #characters: Partial<Record<Type, number>> = {};
  readonly #charactersMax: number;

  /** @param charactersMax the length of the listed paths of each type */
  constructor(charactersMax: number) {
    this.#charactersMax = charactersMax;
  }

  add(item: Item, type = '' as Type): void {
    const characters = this.#characters[type] ?? 0;
    if (characters < this.#charactersMax) this.items.push(item);
    this.#characters[type] = characters + (typeof item === 'string' ? item : item.path).length;
    this.counts[type] = (this.counts[type] ?? 0) + 1;
    this.count++;
  }
}

/** Adds up the plans of a repair. */
export class RepairSum {
  /** The edits that do not fit. */
  readonly conflicts: Listing<EditConflict>;
  readonly #edits: Listing<Pick<Edit, 'type' | 'path'>, Edit['type']>;
  readonly #notes: Listing<PlanNote, PlanNote['type']>;
  readonly #raisedCounters: Listing<string>;
  readonly #lowVersions: Listing<string>;
  readonly #whole = { isExact: true, parts: 0, bytes: 0 };

  /** @param charactersMax see `Listing` */
  constructor(charactersMax: number) {
    this.conflicts = new Listing(charactersMax);
    this.#edits = new Listing(charactersMax);
    this.#notes = new Listing(charactersMax);
    this.#raisedCounters = new Listing(charactersMax);
    this.#lowVersions = new Listing(charactersMax);
  }

  get report(): PlanReport {
    return {
      edits: this.#edits.items,
      notes: this.#notes.items,
      skipped: this.conflicts.items,
      raisedCounters: this.#raisedCounters.items,
      lowVersions: this.#lowVersions.items,
      counts: { create: 0, set: 0, delete: 0, setAcl: 0, ...this.#edits.counts },
      totals: {
        ...this.#notes.counts,
        skipped: this.conflicts.count,
        raisedCounters: this.#raisedCounters.count,
        lowVersions: this.#lowVersions.count,
      },
      ...this.#whole,
    };
  }

  addRemarks({ notes, conflicts }: Pick<EditPlan, 'notes' | 'conflicts'>): void {
    for (const note of notes) this.#notes.add(note, note.type);
    for (const conflict of conflicts) this.conflicts.add(conflict);
  }

  addPlan(plan: ScheduledPlan): void {
    this.addRemarks(plan);
    for (const edit of plan.edits)
      if (!isTemporaryAcl(edit)) this.#edits.add({ type: edit.type, path: edit.path }, edit.type);
    const { parts, raisedCounters } = plan.schedule;
    for (const path of raisedCounters) this.#raisedCounters.add(path);
    this.#whole.isExact &&= plan.isExact;
    this.#whole.parts += parts.length;
    for (const { writes } of parts) this.#whole.bytes += writesBytes(writes);
  }

  /** Lists the versions that stay below the minimums of a plan which is written without them. */
  addLowVersions({ edits, minimums, present }: EditPlan): void {
    for (const { type, path } of edits) {
      if (type !== 'create' && type !== 'set') continue;
      const version = type === 'create' ? 0 : (present.get(path)?.version ?? 0) + 1;
      if (version < (minimums.get(path)?.version ?? 0)) this.#lowVersions.add(path);
    }
  }
}
