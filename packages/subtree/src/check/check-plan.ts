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

/** What a plan cannot check unless it `isExact`. */
export const inexactText =
  'The leader checks only versions, as ZooKeeper does. It does not notice a znode that is replaced, or gets another ACL, just before its write.';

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
