import { ArchiveError, beginPhase, observePhases } from '@meerkat/archive';
import { ConnectionLossError, connect, type ZooKeeper } from '@meerkat/client';
import type { Zxid } from '@meerkat/protocol';
import {
  beginRun,
  type CheckedPlan,
  continueAdvice,
  type EditPlan,
  finishRun,
  type LiveTree,
  type PhaseObserver,
  type PlanRun,
  planAgainAdvice,
  type RunResult,
  refuse,
  reportOf,
} from '@meerkat/subtree';
import { NoAnswerError } from '../../base/exit-codes.ts';
import { cliLimits } from '../../base/limits.ts';
import { secondTreeProgress } from '../../base/terminal/progress.ts';
import { timeText } from '../../base/time-text.ts';
import { Target } from '../../lookup/target.ts';
import { historyCommand } from '../store-commands.ts';
import { PlanFolder } from './plan-folder.ts';
import { conflictLines, listed, type PlannedPast, printPlan, printResult } from './plan-output.ts';
import { PlanSession } from './plan-session.ts';
import { changedPaths, shownPlanOf, shownTarget } from './shown-plan.ts';
import type { WritingOptions } from './subtree-options.ts';
import { undoHint } from './undo-hint.ts';

/** Makes the plan of a command. `shownZxid` is the target of the plan that `--apply` refers to. */
export type Planner = (
  tree: LiveTree,
  client: ZooKeeper,
  shownZxid: Zxid | undefined,
) => Promise<PlannedPast & { plan: EditPlan }>;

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
  refuseChroot(options.server);
  const observer = secondTreeProgress();
  observePhases(observer);
  const folder = new PlanFolder(options, subject);
  const lock = options.apply ? await folder.lock() : null;
  try {
    return await runInFolder(folder, options, subject, planner, observer);
  } finally {
    lock?.release();
  }
}

/** @throws ArchiveError if client addresses end with a path */
export function refuseChroot(server: string | undefined): void {
  if (!server?.includes('/')) return;
  throw new ArchiveError(
    `Cannot connect: --server is ${server}, expected no chroot, because the log has whole paths.`,
  );
}

async function runInFolder(
  folder: PlanFolder,
  options: WritingOptions,
  subject: string,
  planner: Planner,
  observer: PhaseObserver,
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
  const connectOptions = {
    ...new Target(options, { javaFlags: [] }).clientOptions(),
    requestBytesMax: maxBuffer,
    connectTimeoutMs: cliLimits.connectTimeoutMs,
  };
  beginPhase({ name: 'Connecting' });
  const open = (): Promise<ZooKeeper> =>
    connect(server, connectOptions).catch((cause: unknown) => {
      throw cause instanceof ConnectionLossError
        ? new NoAnswerError(cause.message, { cause })
        : cause;
    });
  let isInterrupted = false;
  const interrupt = (): void => {
    isInterrupted = true;
  };
  const session = new PlanSession(await open(), open, (phase, done) => {
    if (isInterrupted) throw new ArchiveError('Interrupted.');
    observer(phase, done);
  });
  try {
    const run: Run = {
      options,
      folder,
      tree: session.tree,
      id: session.client.sessionId,
      beginWriting() {
        // Ctrl-C now stops between two parts, and a second one ends the process.
        process.once('SIGINT', interrupt);
        return session.keep();
      },
      connect: (ticket) => connect(server, { ...connectOptions, session: ticket }),
      historyCommand: (path) => historyCommand(path, options),
      conflictLines,
      show: (plan) => printPlan(reportOf(plan), options),
    };
    const { plan, zxids, written } = await (journal === null
      ? begin(run, session.client, planner)
      : finishRun(run, journal));
    if (zxids.length > 0) {
      const change = await written?.changeId(session.client);
      const undo = change && journal === null ? await undoHint(change, options) : null;
      printResult(reportOf(plan), zxids, options, undo);
    }
    return options.apply && plan.conflicts.length > 0 ? 1 : 0;
  } finally {
    process.off('SIGINT', interrupt);
    await session.client.close();
  }
}

interface Run extends PlanRun {
  readonly options: WritingOptions;
  readonly folder: PlanFolder;
}

/** Runs a new plan, unless it differs from the one that was shown. */
async function begin(run: Run, client: ZooKeeper, planner: Planner): Promise<RunResult> {
  const { options, folder, tree } = run;
  const shown = options.apply ? folder.readShown() : null;
  const { plan, ...past } = await planner(tree, client, shownTarget(shown));
  if (shown !== null) {
    const time = timeText(shown.timeMs);
    refuse(
      listed(changedPaths(shown, plan).map((path) => `${path} differs from the plan of ${time}`)),
      planAgainAdvice,
    );
  }
  const show = (checked: CheckedPlan): void => {
    if (!options.apply) folder.saveShown(shownPlanOf(checked, past.target?.zxid));
    printPlan(reportOf(checked), options, past);
  };
  return beginRun({ ...run, show }, plan);
}
