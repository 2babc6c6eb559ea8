import { ArchiveError, planSubtree, planUndo, resolvePoint, zxidRangeText } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';
import { pointBefore } from '../base/arguments.ts';
import { openSource } from '../source/open-source.ts';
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
    return {
      plan: await planSubtree(source, tree, { ...options, path, zxid: target.zxid }),
      target,
    };
  });
}

/** `meerkat undo`: returns the exit status. */
export function undo([firstZxid, lastZxid]: [Zxid, Zxid], options: UndoOptions): Promise<number> {
  return runPlan(options, zxidRangeText(firstZxid, lastZxid), async (tree) => {
    const source = refusingUnverified(await openSource(options.source), options);
    return { plan: await planUndo(source, tree, { ...options, firstZxid, lastZxid }) };
  });
}
