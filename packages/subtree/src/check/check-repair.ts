/** Finds out whether the ensemble would accept all plans of a repair. Changes no znode. */
import type { Zxid } from '@meerkat/protocol';
import { observePhase } from '../base/phases.ts';
import { type Scratch, Shelf } from '../base/scratch.ts';
import type { EditConflict } from '../plan/edit-plan.ts';
import { planRepair } from '../plan/plan-repair.ts';
import { isMasked } from '../plan/readers.ts';
import { type Repair, type RepairPlan, type StoredPlan, storedPlan } from '../plan/repair-plan.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { PlanChecker } from './check-plan.ts';
import { Listing, type PlanReport, RepairSum } from './repair-report.ts';
import { RepairSchedule } from './repair-schedule.ts';

/** The surroundings of a check. */
export interface RepairSettings {
  readonly tree: LiveTree;
  /** Keeps the plans until they are written. */
  readonly scratch: Scratch;
  /** False lets versions and counters start again. */
  readonly raise: boolean;
  /** The length of the paths of each kind that the result lists. */
  readonly listedCharactersMax: number;
  /** Receives each plan, for a digest. */
  readonly onPlan?: ((plan: RepairPlan) => void) | undefined;
}

/** A repair after its check. Exactly these plans are written. */
export interface CheckedRepair extends Pick<RepairSettings, 'raise'> {
  readonly plans: Shelf<StoredPlan>;
  readonly report: PlanReport;
  /** The edits that do not fit. They are in no plan. */
  readonly conflicts: Listing<EditConflict>;
  /** The reasons why the transactions would fail: permissions, quotas, limits, settings. */
  readonly obstacles: Listing<EditConflict>;
  /** The deletions that no roll-back could take back. */
  readonly irreversible: Listing<EditConflict>;
}

/** Plans a new repair, and checks it. */
export function checkRepair(settings: RepairSettings, repair: Repair): Promise<CheckedRepair> {
  return checkPlans(settings, (tree, onRemarks) => planRepair(tree, repair, onRemarks));
}

/** Checks the plans that a function yields, in the order of their writing. */
export async function checkPlans(
  settings: RepairSettings,
  plansOf: (
    tree: LiveTree,
    onRemarks: Parameters<typeof planRepair>[2],
  ) => AsyncIterable<RepairPlan>,
): Promise<CheckedRepair> {
  const { raise, listedCharactersMax } = settings;
  const phase = { name: 'Checking the plan', unit: 'znode', isLoading: true };
  const advance = observePhase(settings.tree.observer, phase);
  const tree = { ...settings.tree, observer: () => advance(0) };
  const [checker, schedule] = [new PlanChecker(tree), new RepairSchedule(tree, raise)];
  const sum = new RepairSum(listedCharactersMax);
  const plans = new Shelf<StoredPlan>(settings.scratch);
  const obstacles = new Listing<EditConflict>(listedCharactersMax);
  const irreversible = new Listing<EditConflict>(listedCharactersMax);
  for await (const plan of plansOf(tree, (remarks) => sum.addRemarks(remarks))) {
    settings.onPlan?.(plan);
    const scheduled = await checker.add(await schedule.next(plan));
    for (const { writes } of scheduled.schedule.parts) schedule.onWritten(writes, unwritten);
    sum.addPlan(scheduled);
    if (!raise) sum.addLowVersions(plan);
    for (const obstacle of scheduled.schedule.obstacles) obstacles.add(obstacle);
    for (const edit of plan.edits) {
      if (edit.type === 'delete' && edit.content.acl.some(isMasked))
        irreversible.add({ path: edit.path, reason: maskedReason });
    }
    plans.push(storedPlan(plan));
    advance(plan.edits.length);
  }
  for (const obstacle of await checker.finish()) obstacles.add(obstacle);
  return { plans, raise, report: sum.report, conflicts: sum.conflicts, obstacles, irreversible };
}

const unwritten = Number.NaN as Zxid;
const maskedReason = 'needs the permission ADMIN, to save its ACL for a roll-back';
