import { StatsTrack } from '@meerkat/engine';
import { isInSubtree, parentOf } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { type Edit, isMasked } from './edit.ts';
import type { EditConflict, EditPlan } from './edit-plan.ts';
import { type LiveTree, Present } from './live-tree.ts';
import { canRaise, rehearse } from './rehearsal.ts';
import { Schedule } from './schedule.ts';

/** A plan with its transactions. */
export interface CheckedPlan extends EditPlan {
  readonly schedule: Schedule;
  /** The reasons why the transactions would fail: permissions, quotas, settings. */
  readonly obstacles: readonly EditConflict[];
}

/**
 * Divides a plan into transactions, and finds out whether the ensemble would accept them. Changes
 * no znode.
 *
 * @throws ArchiveError when a znode or a counter exceeds its limit
 */
export async function checkPlan(tree: LiveTree, plan: EditPlan): Promise<CheckedPlan> {
  const schedule = new Schedule(plan, await canRaise(tree), tree.requestBytesMax);
  const obstacles = [
    ...(await rehearse(
      tree,
      plan,
      schedule.parts.flatMap(({ writes }) => writes),
    )),
    ...(await exceededQuotas(tree, plan.edits)),
    ...(schedule.parts.length > 1 ? irreversibleDeletes(plan.edits) : []),
  ];
  return { ...plan, schedule, obstacles };
}

/** Servers compare each operation with the usage before its multi, so a trial would miss these. */
async function exceededQuotas(tree: LiveTree, edits: readonly Edit[]): Promise<EditConflict[]> {
  const quotas = await Present.synced(tree);
  await quotas.readSubtree(quotaRoot).catch((error: unknown) => {
    // Quotas that the session may not read are left to the servers.
    if (!(error instanceof ArchiveError)) throw error;
  });
  const conflicts: EditConflict[] = [];
  for (const [limitsPath, { data }] of quotas.znodes) {
    if (!limitsPath.endsWith('/zookeeper_limits')) continue;
    const path = parentOf(limitsPath).slice(quotaRoot.length);
    const limits = StatsTrack.parse(data ?? null);
    const usage = StatsTrack.parse(
      quotas.znodes.get(`${quotaRoot}${path}/zookeeper_stats`)?.data ?? null,
    );
    const growth = growthOf(edits.filter((edit) => isInSubtree(edit.path, path)));
    for (const [unit, used, more, limit] of [
      ['znodes', usage.count, growth.count, limits.countHardLimit],
      ['bytes', usage.bytes, growth.bytes, limits.byteHardLimit],
    ] as const) {
      if (limit < 0 || more <= 0 || used + more <= limit) continue;
      conflicts.push({
        path,
        reason: `would have ${used + more} ${unit}, and its hard quota is ${limit}`,
      });
    }
  }
  return conflicts;
}

/** Deletes come last, and therefore make no room. */
function growthOf(edits: readonly Edit[]): { count: number; bytes: number } {
  let count = 0;
  let bytes = 0;
  for (const edit of edits) {
    if (edit.type === 'set') bytes += (edit.to?.length ?? 0) - (edit.from?.length ?? 0);
    if (edit.type !== 'create') continue;
    count++;
    bytes += edit.content.data?.length ?? 0;
  }
  return { count, bytes };
}

function irreversibleDeletes(edits: readonly Edit[]): EditConflict[] {
  return edits
    .filter((edit) => edit.type === 'delete' && edit.content.acl.some(isMasked))
    .map(({ path }) => ({
      path,
      reason: 'needs the permission ADMIN, to save its ACL for a roll-back',
    }));
}

const quotaRoot = '/zookeeper/quota';
