import type { CheckedPlan } from './check-plan.ts';
import type { Edit } from './edit.ts';
import type { EditConflict, PlanNote } from './edit-plan.ts';
import { writesBytes } from './parts.ts';

/** A plan as an operator sees it: without the data and ACLs of its znodes. */
export interface PlanReport {
  readonly edits: readonly Pick<Edit, 'type' | 'path'>[];
  readonly notes: readonly PlanNote[];
  readonly skipped: readonly EditConflict[];
  readonly raisedCounters: readonly string[];
  readonly lowVersions: readonly string[];
  /** Number of transactions, and their size. */
  readonly parts: number;
  readonly bytes: number;
}

/** Describes a plan. */
export function reportOf({ edits, notes, conflicts, schedule }: CheckedPlan): PlanReport {
  const { parts, raisedCounters, lowVersions } = schedule;
  return {
    edits: edits.map(({ type, path }) => ({ type, path })),
    notes,
    skipped: conflicts,
    raisedCounters,
    lowVersions,
    parts: parts.length,
    bytes: parts.reduce((sum, { writes }) => sum + writesBytes(writes), 0),
  };
}
