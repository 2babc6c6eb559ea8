import { schedulePlan } from '../check/check-plan.ts';
import type { CheckedRepair } from '../check/check-repair.ts';
import { RepairSchedule } from '../check/repair-schedule.ts';
import { openedPlan, type RepairPlan } from '../plan/repair-plan.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { type PartSender, writeParts } from './write-parts.ts';
import type { Written } from './written.ts';

/**
 * Writes the plans of a repair. The observer of the tree can stop it between two parts.
 *
 * @param written is brought up to date, also if this fails
 * @param senderOf returns the sender for the plan at a position
 * @throws the errors of `writeParts`
 */
export async function writeRepair(
  tree: LiveTree,
  { plans, raise, report }: CheckedRepair,
  written: Written,
  senderOf: (position: number, plan: RepairPlan) => PartSender = () => (writes) =>
    tree.write(writes),
): Promise<void> {
  const total = Object.values(report.counts).reduce((sum, count) => sum + count);
  const phase = { name: 'Writing to the ensemble', unit: 'change', total };
  const observed = { ...tree, observer: () => tree.observer?.(phase, written.editCount) };
  const schedule = new RepairSchedule(tree, raise);
  let position = -1;
  for (const stored of plans) {
    position++;
    const opened = openedPlan(stored);
    const plan = await schedulePlan(tree, await schedule.next(opened));
    if (plan.schedule.parts.length === 0) continue;
    const send = senderOf(position, opened);
    await writeParts(observed, plan, written, async (writes, part) => {
      const outcome = await send(writes, part);
      if ('zxid' in outcome) schedule.onWritten(writes, outcome.zxid);
      return outcome;
    });
  }
}
