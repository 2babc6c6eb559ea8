import { ErrorCode, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { beginPhase } from '../base/phases.ts';
import { type CheckedPlan, checkPlan } from './check-plan.ts';
import type { EditConflict, EditPlan } from './edit-plan.ts';
import { type Journal, rollBackJournal } from './journal.ts';
import type { LiveTree } from './live-tree.ts';
import { planResume, planRollBack } from './plan-rest.ts';
import { failureOf, type SessionTicket } from './tree-client.ts';
import { RefusedPartError, writeParts } from './write-parts.ts';

/** One run of `undo subtree` or `undo`, and its surroundings. */
export interface PlanRun {
  readonly tree: LiveTree;
  /** The session of `tree`. */
  readonly session: SessionTicket | null;
  readonly options: {
    readonly apply?: boolean;
    readonly rollBack?: boolean;
    readonly raise: boolean;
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
}

/**
 * Checks and shows a new plan, and writes it with `apply`.
 *
 * @throws ArchiveError when it has conflicts or obstacles; any error after an interruption
 */
export async function beginRun(run: PlanRun, unchecked: EditPlan): Promise<RunResult> {
  const { options, folder, tree } = run;
  refuse(
    run.conflictLines(unchecked.conflicts),
    `\`${run.historyCommand(unchecked.conflicts[0]?.path ?? '/')}\` shows the later changes. Undo them first, or limit the plan with --path.`,
  );
  const plan = await check(run, unchecked);
  run.show(plan);
  if (!options.apply) return { plan, zxids: [] };
  const { parts } = plan.schedule;
  const journal = parts.length > 1 ? folder.beginJournal(plan) : null;
  journal?.save({ ...journal.progress, session: run.session ?? undefined });
  const zxids = await writeParts(tree, parts, journal, plan.present).catch((error: unknown) => {
    if (error instanceof RefusedPartError && error.writtenParts === 0) {
      folder.removeJournal();
      refuse([error.message], planAgainAdvice);
    }
    throw withAdvice(
      error,
      journal === null ? `Either all or nothing is written. ${planAgainAdvice}` : continueAdvice,
    );
  });
  folder.remove();
  return { plan, zxids };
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
  run.show(plan);
  if (!options.apply) return { plan, zxids: [] };
  journal.save({ ...rest.progress, session: run.session ?? undefined });
  const zxids = await writeParts(
    tree,
    plan.schedule.parts,
    options.rollBack ? rollBackJournal(journal) : journal,
    plan.present,
  ).catch((error: unknown) => {
    throw withAdvice(error, againAdvice);
  });
  folder.remove();
  return { plan, zxids };
}

/** @throws ArchiveError if there is a reason not to write a plan */
export function refuse(reasons: readonly string[], advice: string): void {
  if (reasons.length > 0)
    throw new ArchiveError([...reasons, `Nothing is written. ${advice}`].join('\n'));
}

/** A part of the interrupted run may still be on its way. Without its session, it is refused. */
async function endLastSession(run: PlanRun, { progress }: Journal): Promise<void> {
  if (progress.session === undefined) return;
  try {
    await (await run.connect(progress.session)).close();
  } catch (error) {
    if (failureOf(error)?.code !== ErrorCode.sessionExpired) throw withAdvice(error, againAdvice);
  }
}

async function check(run: PlanRun, plan: EditPlan): Promise<CheckedPlan> {
  beginPhase({ name: 'Checking the plan' });
  const checked = await checkPlan(
    run.tree,
    run.options.raise ? plan : { ...plan, minimums: new Map() },
  );
  refuse(
    run.conflictLines(checked.obstacles),
    'If permissions are missing, sign in with MEERKAT_AUTH or --client-configuration.',
  );
  return checked;
}

function withAdvice(error: unknown, advice: string): unknown {
  if (error instanceof Error) error.message += `\n${advice}`;
  return error;
}

const againAdvice = 'Run the command again.';
/** The advice after a plan that no longer fits. */
export const planAgainAdvice = 'Run the command without --apply for a new plan.';
/** The advice after an interruption. */
export const continueAdvice =
  'Add --resume to write the remaining parts, or --roll-back to take the others back.';
