import {
  AbsentSubtreeError,
  ArchiveError,
  findSplitDeletion,
  planSubtree,
  planUndo,
  resolvePoint,
  zxidRangeText,
} from '@meerkat/archive';
import { asZxid, type Zxid } from '@meerkat/protocol';
import { pointBefore } from '../base/arguments.ts';
import { openSource } from '../source/open-source.ts';
import { historyCommand } from '../source/store-commands.ts';
import { refusingUnverified } from '../source/unverified.ts';
import { runPlan } from './run-plan.ts';
import type { RestoreSubtreeOptions, UndoOptions } from './subtree-options.ts';

/** `meerkat restore --server`: returns the exit status. */
export function restoreSubtree(options: RestoreSubtreeOptions): Promise<number> {
  const { path, at, before } = options;
  if (path === undefined)
    throw new ArchiveError('--server needs --path. For the whole tree, pass --path /.');
  return runPlan(options, path, async (tree, shownZxid) => {
    const point = before === undefined ? at : pointBefore(before);
    if (point === undefined || before?.kind === 'latest')
      throw new ArchiveError('No target is given. Pass --at or --before with a zxid or time.');
    const source = refusingUnverified(await openSource(options.source), options);
    const target = await resolvePoint(
      source,
      shownZxid === undefined ? point : { kind: 'zxid', zxid: shownZxid },
    );
    const { zxid } = target;
    const plan = await planSubtree(source, tree, { ...options, path, zxid }).catch(
      (error: unknown) => {
        if (error instanceof AbsentSubtreeError)
          error.message += ` Find its deletion with: ${historyCommand(path, options)}`;
        throw error;
      },
    );
    return { plan, target, splitDeletion: await findSplitDeletion(source, path, zxid) };
  });
}

/** `meerkat undo`: returns the exit status. */
export function undo([firstZxid, lastZxid]: [Zxid, Zxid], options: UndoOptions): Promise<number> {
  return runPlan(options, zxidRangeText(firstZxid, lastZxid), async (tree) => {
    const source = refusingUnverified(await openSource(options.source), options);
    const plan = await planUndo(source, tree, { ...options, firstZxid, lastZxid });
    const returning = plan.edits.find(({ type }) => type === 'create')?.path;
    if (returning === undefined) return { plan };
    const root = options.path ?? `/${returning.split('/')[1]}`;
    return { plan, splitDeletion: await findSplitDeletion(source, root, asZxid(firstZxid - 1)) };
  });
}
