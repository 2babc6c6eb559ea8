import { type SessionTicket, ZooKeeperError } from '@meerkat/client/browser';
import { ErrorCode, type Zxid } from '@meerkat/protocol';
import { unpacked } from '../base/columns.ts';
import { PlanError } from '../base/plan-error.ts';
import { Shelf } from '../base/scratch.ts';
import { type CheckedRepair, checkPlans, type RepairSettings } from '../check/check-repair.ts';
import type { Listing, PlanReport } from '../check/repair-report.ts';
import type { Edit } from '../plan/edit.ts';
import type { EditConflict } from '../plan/edit-plan.ts';
import type { StoredPlan } from '../plan/repair-plan.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { beginJournal, type Journal, type JournalFiles, type RepairJournal } from './journal.ts';
import { planResume, planRollBack, type RestPlan } from './plan-rest.ts';
import { findProgressPlace } from './progress-znode.ts';
import { RunWriter } from './run-writer.ts';
import { RefusedPartError } from './write-parts.ts';
import type { Written } from './written.ts';

/** One run of `undo subtree` or `undo`, and its surroundings. */
export interface PlanRun extends RepairSettings {
  /** Names the progress znode. */
  readonly id: bigint;
  /** Is called before the first write. Returns the session that `tree` has from then on. */
  beginWriting(): Promise<SessionTicket>;
  readonly options: {
    readonly apply?: boolean;
    readonly rollBack?: boolean;
    readonly message?: string | undefined;
  };
  readonly folder: JournalFolder;
  /** Returns the command that lists the changes of a znode, for advice. */
  historyCommand(path: string): string;
  /** Returns the command that takes back what is written of a change. */
  undoCommand?(written: Written): Promise<string | null>;
  /** Connects a second client, which resumes a session. */
  connect(session: SessionTicket): Promise<{ close(): Promise<void> }>;
  /** Describes the first of so many conflicts for an error message. */
  conflictLines(conflicts: readonly EditConflict[], count: number): string[];
  /** Receives the plan before any of it is written. */
  show(report: PlanReport): void;
}

/** The durable place of the journal of one ensemble and subject. */
export interface JournalFolder extends JournalFiles {
  /** Removes the journal, and keeps the plan that was shown. */
  removeJournal(): void;
  /** Removes all files. */
  remove(): void;
}

/** The end of a run. */
export interface RunResult {
  readonly report: PlanReport;
  /** The parts that it has written. */
  readonly zxids: readonly Zxid[];
  /** Absent after a dry run. */
  readonly written?: Written;
}

/**
 * Shows a new repair, and writes it with `apply`.
 *
 * @throws PlanError when it has conflicts or obstacles; any error after an interruption
 */
export async function beginRun(run: PlanRun, repair: CheckedRepair): Promise<RunResult> {
  const { options, folder, tree } = run;
  const { report, conflicts, plans } = repair;
  refuseAll(
    run,
    conflicts,
    `\`${run.historyCommand(conflicts.items[0]?.path ?? '/')}\` shows the later changes. Undo them first, or limit the plan with --path.`,
  );
  refuseAll(run, repair.obstacles, obstacleAdvice(repair.obstacles.items));
  const hasParts = report.parts > 1;
  if (hasParts) refuseAll(run, repair.irreversible, permissionAdvice);
  run.show(report);
  if (!options.apply) return { report, zxids: [] };
  const place = hasParts ? await findProgressPlace(tree, run.id, editsOf(plans)) : undefined;
  const journal = hasParts
    ? await beginJournal(folder, plans, journalSteps(tree, plans.length))
    : undefined;
  const session = await run.beginWriting();
  const record = journal && { journal, progress: { ...journal.progress, session, place } };
  const writer = new RunWriter(tree, options.message, record);
  try {
    await writer.write(repair, true);
  } catch (error) {
    const { zxids, written } = writer;
    if (error instanceof RefusedPartError && zxids.length === 0) {
      await writer.removeProgressZnode().catch(advise(continueAdvice));
      folder.removeJournal();
      refuse([error.message], planAgainAdvice);
    }
    const single = `${written.isUnanswered ? 'Either all or nothing' : 'Nothing'} is written. ${planAgainAdvice}`;
    advise(journal ? await stopText(run, report, writer, continueAdvice) : single)(error);
  }
  folder.remove();
  return { report, zxids: writer.zxids, written: writer.written };
}

/**
 * Resumes an interrupted run, or rolls it back. Znodes that others have changed meanwhile are kept,
 * so it can always end.
 */
export async function finishRun(run: PlanRun, journal: RepairJournal): Promise<RunResult> {
  const { options, folder, tree } = run;
  if (options.apply) await endLastSession(run, journal);
  const progresses = new Shelf<Pick<RestPlan, 'position' | 'progress'>>(run.scratch);
  let first = journal.progress;
  const repair = await checkPlans(run, async function* (observed) {
    for await (const plan of (options.rollBack ? planRollBack : planResume)(observed, journal)) {
      const { position, progress } = plan;
      if (position === 0) first = progress;
      else progresses.push({ position, progress });
      yield plan;
    }
  });
  const { report } = repair;
  refuseAll(run, repair.obstacles, obstacleAdvice(repair.obstacles.items));
  const place =
    journal.progress.place ??
    (await findProgressPlace(tree, run.id, editsOf(plansOf(folder, journal))));
  run.show(report);
  if (!options.apply) return { report, zxids: [] };
  // A roll-back is a change of its own.
  const isNewChange = options.rollBack && !journal.progress.isRollingBack;
  const change = isNewChange ? undefined : first.change;
  const progress = { ...first, change, session: await run.beginWriting(), place };
  // The first progress is saved first, because it bars a resume after a roll-back has begun.
  const writer = new RunWriter(tree, options.message, { journal, progress });
  const step = journalSteps(tree, progresses.length);
  for (const { position, progress } of progresses) {
    folder.writeProgress(position, progress);
    await step();
  }
  await writer.write(repair, false).catch(async (error: unknown) => {
    advise(await stopText(run, report, writer, againAdvice))(error);
  });
  folder.remove();
  return { report, zxids: writer.zxids, written: writer.written };
}

/** Returns a function for the time between two files. Its round trip lets the session ping. */
function journalSteps(tree: LiveTree, total: number): () => Promise<unknown> {
  const phase = { name: 'Writing the journal', unit: 'file', total };
  let done = 0;
  return () => {
    tree.observer?.(phase, ++done);
    return tree.sync();
  };
}

/** Says how far a run has come, and how to go on. */
async function stopText(
  run: PlanRun,
  { parts }: PlanReport,
  { zxids, written }: RunWriter,
  advice: string,
): Promise<string> {
  const next = written.isUnanswered ? ', and perhaps the next one' : '';
  // Only the journal can find out about a part without an answer.
  const undo = zxids.length > 0 && !written.isUnanswered && (await run.undoCommand?.(written));
  const elsewhere = undo ? ` Without the journal, this takes them back: ${undo}` : '';
  return `This run has written ${zxids.length} of ${parts} parts${next}. ${advice}${elsewhere}`;
}

function* editsOf(plans: Iterable<StoredPlan>): Generator<Edit> {
  for (const { edits } of plans) yield* unpacked(edits);
}

function* plansOf(files: JournalFiles, { planCount }: RepairJournal): Generator<StoredPlan> {
  for (let position = 0; position < planCount; position++) yield files.readPlan(position);
}

function refuseAll(run: PlanRun, { items, count }: Listing<EditConflict>, advice: string): void {
  refuse(run.conflictLines(items, count), advice);
}

/** @throws PlanError if there is a reason not to write a plan */
export function refuse(reasons: readonly string[], advice: string): void {
  if (reasons.length > 0)
    throw new PlanError([...reasons, `Nothing is written. ${advice}`].join('\n'));
}

/** A part of the interrupted run may still be on its way. Without its session, it is refused. */
async function endLastSession(run: PlanRun, { progress }: Journal): Promise<void> {
  if (progress.session === undefined) return;
  try {
    await (await run.connect(progress.session)).close();
  } catch (error) {
    const hasEnded = error instanceof ZooKeeperError && error.code === ErrorCode.sessionExpired;
    if (!hasEnded) advise(againAdvice)(error);
  }
}

/** Returns the advice for the first of the obstacles of a plan. */
function obstacleAdvice([first]: readonly EditConflict[]): string {
  if (first?.reason.startsWith('cannot keep')) return raiseAdvice;
  if (first?.code !== ErrorCode.marshallingError) return permissionAdvice;
  return "Pass the servers' jute.maxbuffer as --max-buffer, and raise it if it is too low.";
}

/** Returns a function that throws an error with a further line. */
function advise(advice: string): (error: unknown) => never {
  return (error) => {
    if (error instanceof Error) error.message += `\n${advice}`;
    throw error;
  };
}

const permissionAdvice =
  'If permissions are missing, sign in with MEERKAT_AUTH or --client-configuration.';
/** The advice for a version or a counter that cannot be kept. */
export const raiseAdvice =
  'If versions and sequence numbers may be given out again, pass --no-raise.';
const againAdvice = 'Run the command again.';
/** The advice after a plan that no longer fits. */
export const planAgainAdvice = 'Run the command without --apply for a new plan.';
/** The advice after an interruption. */
export const continueAdvice =
  'Add --resume to write the remaining parts, or --roll-back to take the others back.';
