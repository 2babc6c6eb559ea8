import type { EditConflict, EditPlan } from '../plan/edit-plan.ts';
import { type Abilities, abilitiesOf } from '../tree/abilities.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { Quotas } from './quotas.ts';
import { Rehearsal } from './rehearsal.ts';
import { Schedule } from './schedule.ts';

/** A plan with its transactions. */
export interface ScheduledPlan extends EditPlan {
  readonly schedule: Schedule;
  /** False if its writes can miss a change of their znodes; see `inexactText`. */
  readonly isExact: boolean;
}

/** A plan that the servers were asked about. */
export interface CheckedPlan extends ScheduledPlan {
  /** The reasons why the transactions would fail: permissions, quotas, limits, settings. */
  readonly obstacles: readonly EditConflict[];
  /** The znodes whose versions go back, because the user has waived the minimums. */
  readonly lowVersions: readonly string[];
}

/** What a plan cannot check unless it `isExact`. */
export const inexactText =
  'The leader checks only versions, as ZooKeeper does. It does not notice a znode that is replaced, or gets another ACL, just before its write.';

/**
 * Divides a plan into transactions, and finds out whether the ensemble would accept them. Changes
 * no znode.
 *
 * @param raise false lets versions and counters start again
 */
export async function checkPlan(
  tree: LiveTree,
  plan: EditPlan,
  raise = true,
): Promise<CheckedPlan> {
  const checker = new PlanChecker(tree);
  const scheduled = await checker.add(raise ? plan : { ...plan, minimums: new Map() });
  const obstacles = [...scheduled.schedule.obstacles, ...(await checker.finish())];
  return { ...scheduled, obstacles, lowVersions: raise ? [] : lowVersionsOf(plan) };
}

/** Divides a plan into transactions. */
export async function schedulePlan(tree: LiveTree, plan: EditPlan): Promise<ScheduledPlan> {
  const hasConditions = !plan.isUnconditional && plan.edits.some(({ type }) => type !== 'create');
  const isPlain = !hasConditions && plan.minimums.size === 0;
  const [path = '/'] = plan.minimums.keys();
  const { isExact, raises } = isPlain
    ? needless
    : await abilitiesOf(tree, plan.edits.at(-1)?.path ?? path);
  const schedule = new Schedule(plan, raises, tree);
  return { ...plan, schedule, isExact: isExact || !hasConditions };
}

/** Checks plans that are written one after the other. */
export class PlanChecker {
  readonly #tree: LiveTree;
  readonly #rehearsal: Rehearsal;
  readonly #quotas: Quotas;

  constructor(tree: LiveTree) {
    this.#tree = tree;
    this.#rehearsal = new Rehearsal(tree);
    this.#quotas = new Quotas(tree);
  }

  async add(plan: EditPlan): Promise<ScheduledPlan> {
    const scheduled = await schedulePlan(this.#tree, plan);
    this.#rehearsal.add(plan, scheduled.schedule.parts);
    await this.#quotas.add(plan);
    return scheduled;
  }

  /**
   * Returns the obstacles that the schedules do not have.
   *
   * @param rehearses false leaves the permissions to the writes themselves
   */
  async finish(rehearses = true): Promise<EditConflict[]> {
    return [...(rehearses ? await this.#rehearsal.run() : []), ...this.#quotas.exceeded];
  }
}

/** A plan that only creates znodes, or deletes them whatever they hold, needs no abilities. */
const needless: Abilities = { isExact: true, raises: 'none' };

function lowVersionsOf({ edits, minimums, present }: EditPlan): string[] {
  return edits
    .filter(({ type, path }) => {
      const version = type === 'create' ? 0 : (present.get(path)?.version ?? 0) + 1;
      return (type === 'create' || type === 'set') && version < (minimums.get(path)?.version ?? 0);
    })
    .map(({ path }) => path);
}
