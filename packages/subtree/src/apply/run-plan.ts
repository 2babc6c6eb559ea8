import { type SessionTicket, ZooKeeperError } from '@meerkat/client/browser';
import { ErrorCode, type Zxid } from '@meerkat/protocol';
import { observePhase } from '../base/phases.ts';
import { PlanError } from '../base/plan-error.ts';
import { type CheckedPlan, checkPlan } from '../check/check-plan.ts';
import type { EditConflict, EditPlan } from '../plan/edit-plan.ts';
import { isMasked } from '../plan/readers.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { type Journal, rollBackJournal } from './journal.ts';
import { planResume, planRollBack } from './plan-rest.ts';
import { findProgressPlace, type ProgressPlace, removeProgressZnode } from './progress-znode.ts';
import { recordingSender } from './record-parts.ts';
import { RefusedPartError, writeParts } from './write-parts.ts';
import { Written } from './written.ts';

/** One run of `undo subtree` or `undo`, and its surroundings. */
export interface PlanRun {
  readonly tree: LiveTree;
  /** Names the progress znode. */
  readonly id: bigint;
  /** Is called before the first write. Returns the session that `tree` has from then on. */
  beginWriting(): Promise<SessionTicket>;
  readonly options: {
    readonly apply?: boolean;
    readonly rollBack?: boolean;
    readonly raise: boolean;
    readonly message?: string | undefined;
  };
  readonly folder: JournalFolder;
  /** Returns the command that lists the changes of a znode, for advice. */
  historyCommand(path: string): string;
  /** Connects a second client, which resumes a session. */
  connect(session: SessionTicket): Promise<{ close(): Promise<void> }>;
  /** Describes conflicts for an error message. */
  conflictLines(conflicts: readonly EditConflict[]): string[];
  /** Receives the plan before any of it is written. */
  show(plan: CheckedPlan): void;
}

/** The durable place of the journal of one ensemble and subject. */
export interface JournalFolder {
  /** Writes the journal of a new run. */
  beginJournal(plan: EditPlan): Journal;
  /** Removes the journal, and keeps the plan that was shown. */
  removeJournal(): void;
  /** Removes all files. */
  remove(): void;
}

/** The end of a run. The conflicts of its plan were skipped. */
export interface RunResult {
  readonly plan: CheckedPlan;
  /** The transactions that it has written. */
  readonly zxids: readonly Zxid[];
  /** Absent after a dry run. */
  readonly written?: Written;
}

/**
 * Checks and shows a new plan, and writes it with `apply`.
 *
 * @throws PlanError when it has conflicts or obstacles; any error after an interruption
 */
export async function beginRun(run: PlanRun, unchecked: EditPlan): Promise<RunResult> {
  const { options, folder, tree } = run;
  refuse(
    run.conflictLines(unchecked.conflicts),
    `\`${run.historyCommand(unchecked.conflicts[0]?.path ?? '/')}\` shows the later changes. Undo them first, or limit the plan with --path.`,
  );
  const plan = await check(run, unchecked);
  const hasParts = plan.schedule.parts.length > 1;
  if (hasParts) refuse(run.conflictLines(irreversibleDeletes(plan)), permissionAdvice);
  run.show(plan);
  if (!options.apply) return { plan, zxids: [] };
  const place = hasParts ? await findProgressPlace(tree, run.id, plan.edits) : undefined;
  const journal = hasParts ? folder.beginJournal(plan) : undefined;
  const session = await run.beginWriting();
  journal?.save({ ...journal.progress, session, place });
  const written = new Written('undo', options.message);
  try {
    await (journal
      ? writeRecorded(tree, plan, written, journal, place)
      : writeParts(tree, plan, written));
  } catch (error) {
    if (error instanceof RefusedPartError && written.zxids.length === 0) {
      if (place) await removeProgressZnode(tree, place).catch(advise(continueAdvice));
      folder.removeJournal();
      refuse([error.message], planAgainAdvice);
    }
    const single = `${written.isUnanswered ? 'Either all or nothing' : 'Nothing'} is written. ${planAgainAdvice}`;
    advise(journal ? `${writtenText(plan, written)} ${continueAdvice}` : single)(error);
  }
  folder.remove();
  return { plan, zxids: written.zxids, written };
}

/**
 * Resumes an interrupted run, or rolls it back. Znodes that others have changed meanwhile are kept,
 * so it can always end.
 */
export async function finishRun(run: PlanRun, journal: Journal): Promise<RunResult> {
  const { options, folder, tree } = run;
  if (options.apply) await endLastSession(run, journal);
  const rest = await (options.rollBack ? planRollBack : planResume)(tree, journal);
  const plan = await check(run, rest);
  const place =
    journal.progress.place ?? (await findProgressPlace(tree, run.id, journal.plan.edits));
  run.show(plan);
  if (!options.apply) return { plan, zxids: [] };
  journal.save({ ...rest.progress, session: await run.beginWriting(), place });
  const written = new Written('undo', options.message);
  const recorded = options.rollBack ? rollBackJournal(journal) : journal;
  await writeRecorded(tree, plan, written, recorded, place).catch((error: unknown) =>
    advise(`${writtenText(plan, written)} ${againAdvice}`)(error),
  );
  folder.remove();
  return { plan, zxids: written.zxids, written };
}

/** Says how far a run has come. */
function writtenText({ schedule }: CheckedPlan, { zxids, isUnanswered }: Written): string {
  const next = isUnanswered ? ', and perhaps the next one' : '';
  return `This run has written ${zxids.length} of ${schedule.parts.length} parts${next}.`;
}

async function writeRecorded(
  tree: LiveTree,
  plan: CheckedPlan,
  written: Written,
  journal: Journal,
  place: ProgressPlace | undefined,
): Promise<void> {
  if (plan.schedule.parts.length > 0)
    await writeParts(tree, plan, written, await recordingSender(tree, journal, place));
  if (place) await removeProgressZnode(tree, place);
}

function irreversibleDeletes({ edits }: EditPlan): EditConflict[] {
  const reason = 'needs the permission ADMIN, to save its ACL for a roll-back';
  return edits
    .filter((edit) => edit.type === 'delete' && edit.content.acl.some(isMasked))
    .map(({ path }) => ({ path, reason }));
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

async function check(run: PlanRun, plan: EditPlan): Promise<CheckedPlan> {
  observePhase(run.tree.observer, { name: 'Checking the plan' });
  const checked = await checkPlan(run.tree, plan, run.options.raise);
  refuse(run.conflictLines(checked.obstacles), obstacleAdvice(checked.obstacles));
  return checked;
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
