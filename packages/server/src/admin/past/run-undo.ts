import type { UndoBody, UndoReport } from '@meerkat/api';
import {
  AmbiguousDeletionError,
  ArchiveError,
  describeReading,
  foldRoot,
  IncompleteSourceError,
  latestChange,
  NoChangeError,
  planUndo,
  repeatedUndo,
  splitByUndo,
  takenBackBy,
  type UndoRequest,
} from '@meerkat/archive';
import { ScratchError, ScratchFile } from '@meerkat/archive/scratch-file';
import { asZxid, formatZxid } from '@meerkat/protocol';
import {
  checkRepair,
  type LiveTree,
  RefusedPartError,
  type RepairPlan,
  UnreadableError,
  Written,
  writeRepair,
} from '@meerkat/subtree';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { digests, hash, requireDigest } from '../writes/plan-digest.ts';
import { hiddenHint } from './hints.ts';
import type { PastFiles, Reach } from './past-files.ts';

/** The body of `POST /undo`, with its selection parsed. */
export interface UndoJob extends Omit<UndoBody, 'path' | 'change' | 'from' | 'to' | 'session'> {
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
  using scratch = new ScratchFile(() => files.dataDir, 'Run the command with --source.');
  const repair = await planUndo(files.source, scratch, request);
  if (files.unverifiedZxid !== null && !job.unverifiedIsFine)
    throw unverified(files.unverifiedZxid);
  const sum = digests.newSum();
  const onPlan = (plan: RepairPlan): void => {
    for (const fact of factsOf(plan)) sum.add(fact);
  };
  const { raise = true } = job;
  const listedCharactersMax = adminLimits.undoListedCharactersMax;
  const checked = await checkRepair({ tree, scratch, raise, listedCharactersMax, onPlan }, repair);
  const { skipped: _skipped, totals: _totals, ...report } = checked.report;
  const { firstZxid, lastZxid, path, sessions } = request;
  const selection = {
    from: formatZxid(firstZxid),
    to: formatZxid(lastZxid),
    ...(path !== undefined && { path }),
    ...(sessions !== undefined && { session: sessions.join() }),
  };
  const digest = hash([JSON.stringify(selection), sum.digest()]);
  requireDigest(job.digest, digest);
  const refusals = [...checked.conflicts.items, ...checked.obstacles.items];
  const conflicts = refusals.map(({ path, reason }) => ({ path, reason }));
  // A path stands for a whole deletion, and a digest for a plan whose warning was shown.
  const maySplit = report.counts.create > 0 && !isPath && job.digest === undefined;
  const split = maySplit ? await splitByUndo(files.source, request) : null;
  const written = new Written('undo', job.message);
  if (job.apply && conflicts.length === 0) await writeRepair(tree, checked, written);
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
    written: written.zxids.map(formatZxid),
  };
}

async function select(files: PastFiles, { subject, reach }: UndoJob): Promise<UndoRequest> {
  const request =
    typeof subject === 'string'
      ? await latestChange(files.source, await files.search(), subject, reach.throughZxid).catch(
          async (error: unknown) => {
            if (
              error instanceof AmbiguousDeletionError &&
              error.readings[1].firstZxid > reach.afterZxid
            )
              throw error;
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

/** Yields a text for each edit, which changes with its znode. */
function* factsOf({ edits, present }: RepairPlan): Generator<string> {
  for (const { type, path } of edits) {
    const { czxid, mzxid, aversion } = present.get(path) ?? {};
    yield `${type} ${path}\0${czxid} ${mzxid} ${aversion}`;
  }
}

function unverified(zxid: number): ApiError {
  return new ApiError(
    'CANNOTUNDO',
    `Cannot undo: no digest shows whether transactions are missing before the election at ${formatZxid(zxid)}.`,
    'Ask another member, or accept that with --unverified-is-fine (unverifiedIsFine in the API).',
  );
}

function explained(error: unknown, { storeHint }: UndoJob): unknown {
  if (error instanceof UnreadableError) return new ApiError('NOAUTH', error.message, 'Sign in.');
  if (error instanceof RefusedPartError) return new ApiError('CANNOTUNDO', error.message, '');
  if (error instanceof ScratchError) return new ApiError('TOOLARGE', error.message, '');
  if (!(error instanceof ArchiveError)) return error;
  const { message } = error;
  if (error instanceof AmbiguousDeletionError) {
    const hint = 'Send "change" and "path" of one of the readings.';
    const details = { readings: error.readings.map(describeReading) };
    return new ApiError('AMBIGUOUS', message, hint, { status: 409, details });
  }
  if (error instanceof NoChangeError) {
    const hint = 'Check the path. `meerkat history -r` lists the changes below it, and creations.';
    return new ApiError('NOTFOUND', `Cannot undo: ${message}`, hint);
  }
  if (error instanceof IncompleteSourceError) return new ApiError('TOOOLD', message, storeHint);
  return new ApiError('CANNOTUNDO', message, '');
}
