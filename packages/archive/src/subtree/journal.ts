import { ArchiveError } from '../base/archive-error.ts';
import { type Curtain, closedAcl } from './curtain.ts';
import { type Edit, invertEdit, isSameAcl, type Numbers } from './edit.ts';
import { type EditPlan, fitEdits } from './edit-plan.ts';
import { type LiveTree, Present } from './live-tree.ts';

/** The durable record of a plan with several parts. */
export interface Journal {
  readonly plan: EditPlan;
  readonly progress: Progress;
  /** Replaces `progress`, and returns when that is durable. */
  save(progress: Progress): void;
}

/** Positions in the edits of a journal. */
export interface Progress {
  /** Number of edits that were acknowledged. */
  readonly written: number;
  /** Number of edits that may have been written. */
  readonly sent: number;
  readonly isRollingBack: boolean;
}

/**
 * Plans the rest of an interrupted run. Acknowledged edits are not repeated: a restored item of a
 * queue may have been consumed since.
 *
 * @throws ArchiveError after a roll-back has begun
 */
export async function planResume(tree: LiveTree, { plan, progress }: Journal): Promise<EditPlan> {
  if (progress.isRollingBack)
    throw new ArchiveError('Cannot resume: a roll-back has begun. Finish it with --roll-back.');
  const { present, curtain } = await readBehindCurtain(tree, plan);
  const { minimums } = plan;
  await present.read(
    [...minimums].filter(([, { createCounter }]) => createCounter > 0).map(([path]) => path),
  );
  const fitted = await fitEdits(plan.edits.slice(progress.written), present);
  const hasRoot =
    curtain !== null &&
    (present.znodes.has(curtain.path) || fitted.edits.some(({ path }) => path === curtain.path));
  return { ...fitted, minimums, curtain: hasRoot ? curtain : null, notes: [] };
}

/** Plans the return to the state before an interrupted run. Raised numbers stay. */
export async function planRollBack(tree: LiveTree, { plan, progress }: Journal): Promise<EditPlan> {
  const { present, curtain } = await readBehindCurtain(tree, plan);
  const inverses = plan.edits.slice(0, progress.sent).map(invertEdit);
  const minimums = new Map<string, Numbers>();
  for (const { type, path } of inverses) {
    const znode = plan.present.get(path);
    if (type === 'create' && znode !== undefined) minimums.set(path, { ...znode, aversion: 0 });
  }
  return {
    ...(await fitEdits(inverses, present)),
    minimums,
    curtain: curtain?.isClosed ? curtain : null,
    notes: [],
  };
}

/** A closed curtain hides the root's data from this session too. Its version tells which it has. */
async function readBehindCurtain(
  tree: LiveTree,
  plan: EditPlan,
): Promise<{ present: Present; curtain: Curtain | null }> {
  const present = await Present.synced(tree);
  if (plan.curtain === null) return { present, curtain: null };
  const { path, acl } = plan.curtain;
  await present.read([path]);
  const root = present.znodes.get(path);
  if (root === undefined || isSameAcl(root.acl, acl)) return { present, curtain: plan.curtain };
  // An administrator has set another ACL, which stays.
  if (!isSameAcl(root.acl, closedAcl(plan.curtain))) return { present, curtain: null };
  const edit = plan.edits.find((each) => each.path === path);
  const data =
    root.data === undefined && edit !== undefined ? dataAt(root.version, edit, plan) : root.data;
  present.znodes.set(path, { ...root, acl, data });
  return { present, curtain: { path, acl, isClosed: true } };
}

/** Returns the data before an edit, after it, or after its roll-back; else undefined. */
function dataAt(version: number, edit: Edit, plan: EditPlan): Uint8Array | null | undefined {
  const writes = version - (plan.present.get(edit.path)?.version ?? 0);
  if (edit.type === 'set') return [edit.from, edit.to, edit.from][writes];
  return edit.type === 'create' && writes === 0 ? edit.content.data : undefined;
}
