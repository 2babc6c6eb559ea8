import {
  AbsentSubtreeError,
  findSplitDeletion,
  LogSearch,
  latestChange,
  planSubtree,
  planUndo,
  repeatedUndo,
  resolvePoint,
  splitByUndo,
  takenBackBy,
  zxidRangeText,
} from '@meerkat/archive';
import { printLine } from '../../base/run-operation.ts';
import { checkClientAddresses } from '../../lookup/find-admin.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { Target } from '../../lookup/target.ts';
import { pointOf } from '../points.ts';
import { splitOf } from '../split-deletion.ts';
import { historyCommand } from '../store-commands.ts';
import { runPlan } from './run-plan.ts';
import type {
  RestoreSubtreeOptions,
  UndoOptions,
  UndoSubject,
  WritingOptions,
} from './subtree-options.ts';
import { openWritingSource } from './writing-source.ts';

/** `meerkat undo subtree`: returns the exit status. */
export async function undoSubtree(given: RestoreSubtreeOptions): Promise<number> {
  const ensemble = await findEnsemble(given);
  const options = withServer(given, ensemble);
  const { path } = options;
  return runPlan(options, path, async (tree, client, shownZxid) => {
    const source = await openWritingSource(options, ensemble, client, path);
    const target = await resolvePoint(
      source,
      shownZxid === undefined ? pointOf(options) : { kind: 'zxid', zxid: shownZxid },
    );
    const { zxid } = target;
    const plan = await planSubtree(source, tree, { ...options, path, zxid }).catch(
      (error: unknown) => {
        if (error instanceof AbsentSubtreeError)
          error.message += ` Find its deletion with: ${historyCommand(path, options)}`;
        throw error;
      },
    );
    const split = await findSplitDeletion(source, path, zxid);
    return { plan, target, splitDeletion: split && splitOf(split) };
  });
}

/** `meerkat undo` with a source: returns the exit status. */
export async function undo(subject: UndoSubject, given: UndoOptions): Promise<number> {
  const ensemble = await findEnsemble(given);
  const options = withServer(given, ensemble);
  return runPlan(options, subjectText(subject), async (tree, client) => {
    const root = typeof subject === 'string' ? subject : (options.path ?? '/');
    const source = await openWritingSource(options, ensemble, client, root);
    const request =
      typeof subject === 'string'
        ? await latestChange(source, await LogSearch.open(source), subject)
        : { ...options, firstZxid: subject[0], lastZxid: subject[1] };
    if (typeof subject === 'string') {
      const earlier = await takenBackBy(source, request);
      if (earlier !== null) throw repeatedUndo(subject, request.lastZxid, earlier);
      if (!options.json)
        printLine(`undo:  ${zxidRangeText(request.firstZxid, request.lastZxid)} in ${subject}`);
    }
    const plan = await planUndo(source, tree, request);
    const split = await splitByUndo(source, request, plan);
    const { firstZxid, lastZxid, path, session } = request;
    const undone = { subject, firstZxid, lastZxid, path, session, place: given };
    return { plan, splitDeletion: split && splitOf(split), undone };
  });
}

async function findEnsemble(options: WritingOptions): Promise<Target> {
  const target = await findTarget(options, 'change');
  await checkClientAddresses(target, 'change');
  return target;
}

/**
 * Adds the client addresses. The credential of a default file goes only where that file is named.
 */
function withServer<Options extends WritingOptions>(options: Options, target: Target): Options {
  const { server = 'localhost:2181', source, auth, file } = target;
  const needsFile = source?.file !== undefined && auth !== undefined;
  return { ...options, server, ...(needsFile && { clientConfiguration: file }) };
}

/** Names the subject of an undo, for messages and for the folder of its plan. */
export function subjectText(subject: UndoSubject): string {
  return typeof subject === 'string'
    ? `the latest change of ${subject}`
    : zxidRangeText(...subject);
}
