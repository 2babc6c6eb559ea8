import { createHash } from 'node:crypto';
import type { UndoBody, UndoReport } from '@meerkat/api';
import {
  ArchiveError,
  type CheckedPlan,
  checkPlan,
  foldRoot,
  IncompleteSourceError,
  type LiveTree,
  latestChange,
  NoChangeError,
  planUndo,
  RefusedPartError,
  repeatedUndo,
  reportOf,
  SubtreeTooLargeError,
  splitByUndo,
  takenBackBy,
  type UndoRequest,
  writeParts,
} from '@meerkat/archive';
import { asZxid, formatZxid, parentOf } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { hiddenHint } from './hints.ts';
import type { PastFiles, Reach } from './past-files.ts';

/** The body of `POST /undo`, with its selection parsed. */
export interface UndoJob extends Omit<UndoBody, 'path' | 'from' | 'to' | 'session'> {
  /** A path stands for its latest change. */
  readonly subject: string | UndoRequest;
  readonly reach: Reach;
  /** The advice for a change that is older than the files. */
  readonly storeHint: string;
}

/** The answer, without the session. */
export type UndoResult = Omit<UndoReport, 'writer'>;

/**
 * Plans an undo, and writes it if the job says so and nothing is in conflict.
 *
 * @throws ApiError
 */
export function runUndo(files: PastFiles, tree: LiveTree, job: UndoJob): Promise<UndoResult> {
  return run(files, tree, job).catch((error: unknown) => {
    throw explained(error, job);
  });
}

async function run(files: PastFiles, tree: LiveTree, job: UndoJob): Promise<UndoResult> {
  const request = await select(files, job);
  const { subject, reach } = job;
  const isPath = typeof subject === 'string';
  const bounds = { afterZxid: reach.afterZxid, indexes: files.indexes };
  const earlier = isPath || !job.apply ? await takenBackBy(files.source, request, bounds) : null;
  if (isPath && earlier !== null) throw repeatedUndo(subject, request.lastZxid, earlier);
  const unchecked = await planUndo(files.source, skippingOrphans(tree), request, adminLimits.undo);
  if (files.unverifiedZxid !== null && !job.unverifiedIsFine)
    throw unverified(files.unverifiedZxid);
  const minimums = job.raise === false ? new Map() : unchecked.minimums;
  const plan = await checkPlan(tree, { ...unchecked, minimums });
  const { firstZxid, lastZxid, path, session } = request;
  const selection = {
    from: formatZxid(firstZxid),
    to: formatZxid(lastZxid),
    ...(path !== undefined && { path }),
    ...(session !== undefined && { session }),
  };
  const digest = digestOf(selection, plan);
  if (job.digest !== undefined && job.digest !== digest) {
    const message = 'Nothing is written: the plan or its znodes have changed since it was shown.';
    throw new ApiError('BADVERSION', message, 'Look at a new plan.');
  }
  const conflicts = [...plan.conflicts, ...plan.obstacles];
  const split = await splitByUndo(files.source, request, plan);
  const parts = job.apply && conflicts.length === 0 ? plan.schedule.parts : [];
  const written = await writeParts(tree, parts, null, plan.present);
  const { skipped: _, ...report } = reportOf(plan);
  return {
    selection,
    // An undo has none of the notes of a restore.
    plan: report as UndoReport['plan'],
    digest,
    conflicts,
    splitDeletion:
      split === null || split.first.zxid <= reach.afterZxid
        ? null
        : { path: foldRoot(split), from: formatZxid(split.first.zxid), time: split.first.timeMs },
    ...(earlier !== null && { repeats: formatZxid(earlier) }),
    written: written.map(formatZxid),
  };
}

async function select(files: PastFiles, { subject, reach }: UndoJob): Promise<UndoRequest> {
  const request =
    typeof subject === 'string'
      ? await latestChange(files.source, await files.search(), subject, reach.throughZxid).catch(
          async (error: unknown) => {
            // The answer must not tell whether the hidden part of the log has the path.
            if (error instanceof ArchiveError && (await files.hides(reach))) return null;
            throw error;
          },
        )
      : subject;
  if (request !== null && request.firstZxid > reach.afterZxid) return request;
  const message = `Cannot undo: there is no such change after ${formatZxid(asZxid(reach.afterZxid))}.`;
  throw new ApiError('TOOOLD', message, hiddenHint);
}

/** Reads each parent once, and no child of a missing one: most of a deleted subtree is not read. */
function skippingOrphans(tree: LiveTree): LiveTree {
  const parents = new Map<string, Promise<boolean>>([['/', Promise.resolve(true)]]);
  const read: LiveTree['read'] = async (path) => {
    const parent = parentOf(path);
    const exists = parents.get(parent) ?? tree.read(parent).then((znode) => znode !== null);
    parents.set(parent, exists);
    return (await exists) ? tree.read(path) : null;
  };
  return { ...tree, read };
}

/** The selection and the state of the edited znodes determine all that is written. */
function digestOf(selection: UndoReport['selection'], { edits, present }: CheckedPlan): string {
  const hash = createHash('sha256').update(JSON.stringify(selection));
  for (const { type, path } of edits) {
    const { mzxid, aversion } = present.get(path) ?? {};
    hash.update(JSON.stringify([type, path, mzxid, aversion]));
  }
  return hash.digest('base64url');
}

function unverified(zxid: number): ApiError {
  return new ApiError(
    'CANNOTUNDO',
    `Cannot undo: no digest shows whether transactions are missing before the election at ${formatZxid(zxid)}.`,
    'Ask another member, or accept that with --unverified-is-fine (unverifiedIsFine in the API).',
  );
}

function explained(error: unknown, { storeHint }: UndoJob): unknown {
  if (!(error instanceof ArchiveError)) return error;
  const { message } = error;
  if (error instanceof NoChangeError) {
    const hint = 'Check the path. `meerkat history -r` lists the changes below it, and creations.';
    return new ApiError('NOTFOUND', `Cannot undo: ${message}`, hint);
  }
  if (error instanceof IncompleteSourceError) return new ApiError('TOOOLD', message, storeHint);
  if (error instanceof SubtreeTooLargeError) {
    const hint = 'Run `meerkat undo` with --source, and a zoo.cfg or a backup store.';
    return new ApiError('TOOLARGE', 'This undo needs more memory than a server grants.', hint);
  }
  if (!(error instanceof RefusedPartError))
    return new ApiError('CANNOTUNDO', message, 'Nothing is written.');
  const done = error.writtenParts === 0 ? 'Nothing is' : 'The parts before it are';
  return new ApiError('CANNOTUNDO', message, `${done} written. A new plan lists the rest.`);
}
