import {
  AbsentSubtreeError,
  AmbiguousDeletionError,
  describeReading,
  findSplitDeletion,
  LogSearch,
  latestChange,
  planSubtree,
  planUndo,
  repeatedUndo,
  resolvePoint,
  splitByUndo,
  takenBackBy,
  type UndoRequest,
} from '@meerkat/archive';
import { type ChangeId, formatChangeId } from '@meerkat/protocol';
import { printLine } from '../../base/run-operation.ts';
import { checkClientAddresses } from '../../lookup/find-admin.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { Target } from '../../lookup/target.ts';
import { pointOf } from '../points.ts';
import { readingsText } from '../readings.ts';
import { splitOf } from '../split-deletion.ts';
import { historyCommand, type PastPlace } from '../store-commands.ts';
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
  return runPlan(options, path, async ({ tree, scratch }, client, shownZxid) => {
    const source = await openWritingSource(options, ensemble, client, path);
    const target = await resolvePoint(
      source,
      shownZxid === undefined ? pointOf(options) : { kind: 'zxid', zxid: shownZxid },
    );
    const { zxid } = target;
    const repair = await planSubtree(source, tree, scratch, { ...options, path, zxid }).catch(
      (error: unknown) => {
        if (error instanceof AbsentSubtreeError)
          error.message += ` Find its deletion with: ${historyCommand(path, options)}`;
        throw error;
      },
    );
    const split = await findSplitDeletion(source, path, zxid);
    return { repair, pastOf: async () => ({ target, splitDeletion: split && splitOf(split) }) };
  });
}

/** `meerkat undo` with a source: returns the exit status. */
export async function undo(subject: UndoSubject, given: UndoOptions): Promise<number> {
  const ensemble = await findEnsemble(given);
  const options = withServer(given, ensemble);
  return runPlan(options, subjectText(subject), async ({ scratch }, client) => {
    const root = typeof subject === 'string' ? subject : (options.path ?? '/');
    const source = await openWritingSource(options, ensemble, client, root);
    const request =
      typeof subject === 'string'
        ? await latestChange(source, await LogSearch.open(source), subject).catch(
            withReadings(given),
          )
        : requestOf(subject, options);
    if (typeof subject === 'string') {
      const earlier = await takenBackBy(source, request);
      if (earlier !== null) throw repeatedUndo(subject, request.lastZxid, earlier);
      if (!options.json) printLine(`undo:  ${formatChangeId(request)} in ${subject}`);
    }
    const undone = { ...request, subject, place: given };
    return {
      repair: await planUndo(source, scratch, request),
      async pastOf(report) {
        // A path stands for a whole deletion.
        const maySplit = report.counts.create > 0 && typeof subject !== 'string';
        const split = maySplit ? await splitByUndo(source, request) : null;
        return { splitDeletion: split && splitOf(split), undone };
      },
    };
  });
}

/** Returns the changes that an id and the options of the command select. */
export function requestOf(
  id: ChangeId,
  { path, session }: Pick<UndoOptions, 'path' | 'session'>,
): UndoRequest {
  return { ...id, path, ...(session !== undefined && { sessions: [session] }) };
}

/** Returns a function that throws an error, with the commands for its readings if it has some. */
function withReadings(place: PastPlace): (error: unknown) => never {
  return (error) => {
    if (error instanceof AmbiguousDeletionError)
      error.message += `\n${readingsText(error.readings.map(describeReading), place)}`;
    throw error;
  };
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
  return typeof subject === 'string' ? `the latest change of ${subject}` : formatChangeId(subject);
}
