/**
 * The one way to change a live subtree: walk, plan, check, apply. The playground runs it in a
 * browser, so it must not lead to a module of Node.
 */
export * from './apply/journal.ts';
export * from './apply/plan-rest.ts';
export { isProgressPath } from './apply/progress-znode.ts';
export * from './apply/run-plan.ts';
export * from './apply/series.ts';
export * from './apply/write-parts.ts';
export * from './apply/write-repair.ts';
export * from './apply/written.ts';
export * from './base/columns.ts';
export * from './base/limits.ts';
export * from './base/phases.ts';
export * from './base/plan-error.ts';
export * from './base/quota-limits.ts';
export type { Scratch } from './base/scratch.ts';
export { inexactText } from './check/check-plan.ts';
export { type CheckedRepair, checkRepair } from './check/check-repair.ts';
export * from './check/plan-report.ts';
export * from './check/preview.ts';
export type { PlanReport, ReportTotal } from './check/repair-report.ts';
export * from './export/export-format.ts';
export * from './export/export-tree.ts';
export { type Edit, editsBetween, isSameAcl, isSameData } from './plan/edit.ts';
export type {
  EditConflict,
  EditPlan,
  KeyChange,
  PlanNote,
} from './plan/edit-plan.ts';
export { fitEdits } from './plan/fit-edits.ts';
export { planCopy, planMove } from './plan/plan-copy.ts';
export { planDeletion } from './plan/plan-deletion.ts';
export * from './plan/plan-import.ts';
export { isMasked } from './plan/readers.ts';
export * from './plan/repair-plan.ts';
export * from './tree/client-live-tree.ts';
export * from './tree/live-tree.ts';
export { Present } from './tree/present.ts';
