import {
  ArchiveError,
  type CheckedPlan,
  checkPlan,
  type EditPlan,
  type Journal,
  type LiveTree,
  planResume,
  planRollBack,
  RefusedPartError,
  type ResolvedPoint,
  writeParts,
} from '@meerkat/archive';
import { connect } from '@meerkat/client';
import type { Zxid } from '@meerkat/protocol';
import { commandName } from '../../base/invocation.ts';
import { cliLimits } from '../../base/limits.ts';
import { timeText } from '../base/time-text.ts';
import { connectOptionsOf } from '../connection/client-security.ts';
import { clientLiveTree } from './client-live-tree.ts';
import { PlanFolder } from './plan-folder.ts';
import { conflictLines, listed, printPlan, printResult, undoHint } from './plan-output.ts';
import { changedPaths, shownPlanOf, shownTarget } from './shown-plan.ts';
import type { WritingOptions } from './subtree-options.ts';

/** Makes the plan of a command. `shownZxid` is the target of the plan that `--apply` refers to. */
export type Planner = (
  tree: LiveTree,
  shownZxid: Zxid | undefined,
) => Promise<{ plan: EditPlan; target?: ResolvedPoint }>;

/**
 * Shows a plan, and writes it with `--apply`.
 *
 * @param subject identifies the plan and its journal, together with `--server`
 * @returns the exit status
 */
export async function runPlan(
  options: WritingOptions,
  subject: string,
  planner: Planner,
): Promise<number> {
  const { server } = options;
  if (server.includes('/')) {
    throw new ArchiveError(
      `Cannot connect: --server is ${server}, expected no chroot, because the log has whole paths.`,
    );
  }
  const folder = new PlanFolder(options, subject);
  const lock = options.apply ? await folder.lock() : null;
  try {
    return await runInFolder(folder, options, subject, planner);
  } finally {
    lock?.release();
  }
}

async function runInFolder(
  folder: PlanFolder,
  options: WritingOptions,
  subject: string,
  planner: Planner,
): Promise<number> {
  const { server, maxBuffer } = options;
  const journal = folder.readJournal();
  if (journal === null && (options.resume || options.rollBack)) {
    throw new ArchiveError(
      `There is no interrupted run for ${subject} on ${server}. Use the machine, user, --server and --journal of that run.`,
    );
  }
  if (journal !== null && !options.resume && !options.rollBack) {
    throw new ArchiveError(
      `A run for ${subject} is not finished. ${continueAdvice} To abandon it, delete ${folder.path}.`,
    );
  }
  const client = await connect(server, {
    ...connectOptionsOf(options),
    requestBytesMax: maxBuffer,
    connectTimeoutMs: cliLimits.connectTimeoutMs,
  });
  try {
    const run = {
      options,
      folder,
      tree: clientLiveTree(client, maxBuffer),
      sessionId: client.sessionId,
    };
    return await (journal === null ? begin(run, planner) : finish(run, journal));
  } finally {
    await client.close();
  }
}

interface Run {
  readonly options: WritingOptions;
  readonly folder: PlanFolder;
  readonly tree: LiveTree;
  readonly sessionId: bigint;
}

async function begin(run: Run, planner: Planner): Promise<number> {
  const { options, folder, tree } = run;
  const shown = options.apply ? folder.readShown() : null;
  const { plan: unchecked, target } = await planner(tree, shownTarget(shown));
  const changed = shown === null ? [] : changedPaths(shown, unchecked);
  if (shown !== null && changed.length > 0) {
    refuse(
      listed(changed.map((path) => `${path} differs from the plan of ${timeText(shown.timeMs)}`)),
      planAgainAdvice,
    );
  }
  refuse(
    conflictLines(unchecked.conflicts),
    `${commandName} history <path> shows the later changes. Undo them first, or limit the plan with --path.`,
  );
  const plan = await check(run, unchecked);
  if (!options.apply) folder.saveShown(shownPlanOf(plan, target?.zxid));
  printPlan(plan, options, target);
  const { parts } = plan.schedule;
  if (!options.apply) return 0;
  const journal = parts.length > 1 ? folder.beginJournal(plan) : null;
  const zxids = await writeParts(tree, parts, journal).catch((error: unknown) => {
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
  if (zxids.length > 0) printResult(plan, zxids, options, undoHint(zxids, run.sessionId, options));
  return 0;
}

/** Znodes that others have changed meanwhile are kept, so an interrupted run can always end. */
async function finish(run: Run, journal: Journal): Promise<number> {
  const { options, folder, tree } = run;
  const plan = await check(
    run,
    await (options.rollBack ? planRollBack : planResume)(tree, journal),
  );
  printPlan(plan, options);
  if (!options.apply) return 0;
  if (options.rollBack) journal.save({ ...journal.progress, isRollingBack: true });
  const zxids = await writeParts(
    tree,
    plan.schedule.parts,
    options.rollBack ? null : journal,
  ).catch((error: unknown) => {
    throw withAdvice(error, 'Run the command again.');
  });
  folder.remove();
  if (zxids.length > 0) printResult(plan, zxids, options, null);
  return plan.conflicts.length === 0 ? 0 : 1;
}

async function check({ tree, options }: Run, plan: EditPlan): Promise<CheckedPlan> {
  const checked = await checkPlan(tree, options.raise ? plan : { ...plan, minimums: new Map() });
  refuse(
    conflictLines(checked.obstacles),
    'If permissions are missing, sign in with MEERKAT_AUTH or --client-configuration.',
  );
  return checked;
}

/** Throws if there is a reason. */
function refuse(reasons: readonly string[], advice: string): void {
  if (reasons.length > 0)
    throw new ArchiveError([...reasons, `Nothing is written. ${advice}`].join('\n'));
}

function withAdvice(error: unknown, advice: string): unknown {
  if (error instanceof Error) error.message += `\n${advice}`;
  return error;
}

const planAgainAdvice = 'Run the command without --apply for a new plan.';
const continueAdvice =
  'Add --resume to write the remaining parts, or --roll-back to take the others back.';
