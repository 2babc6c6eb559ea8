import { ArchiveError, beginPhase, observePhases } from '@meerkat/archive';
import { ConnectionLossError, connect, type ZooKeeper } from '@meerkat/client';
import type { Zxid } from '@meerkat/protocol';
import { garbageLimiter } from '@meerkat/server/offline';
import {
  beginRun,
  checkRepair,
  continueAdvice,
  finishRun,
  type LiveTree,
  type PhaseObserver,
  type PlanReport,
  type PlanRun,
  planAgainAdvice,
  type Repair,
  type RepairJournal,
  type RunResult,
  refuse,
  type Scratch,
  type Written,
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
import { PlanHashes, shownTarget } from './shown-plan.ts';
import type { WritingOptions } from './subtree-options.ts';
import { undoHint } from './undo-hint.ts';

/** Makes the repair of a command. `shownZxid` is the target that `--apply` refers to. */
export type Planner = (
  run: { readonly tree: LiveTree; readonly scratch: Scratch },
  client: ZooKeeper,
  shownZxid: Zxid | undefined,
) => Promise<{ repair: Repair; pastOf: (report: PlanReport) => Promise<PlannedPast> }>;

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
  const [progress, limitGarbage] = [secondTreeProgress(), garbageLimiter()];
  const observer: PhaseObserver = (phase, done) => {
    limitGarbage();
    progress(phase, done);
  };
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
  const journal = requireJournal(folder, options, subject);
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
    using scratch = folder.openScratch();
    const undoCommand = async (written: Written): Promise<string | null> => {
      const change = await written.changeId(session.client);
      return change && undoHint(change, session.client.sessionId, options);
    };
    const run: Run = {
      options,
      folder,
      tree: session.tree,
      scratch,
      raise: options.raise,
      listedCharactersMax: options.json ? Infinity : cliLimits.listedCharactersMax,
      id: session.client.sessionId,
      beginWriting() {
        // Ctrl-C now stops between two parts, and a second one ends the process.
        process.once('SIGINT', interrupt);
        return session.keep();
      },
      connect: (ticket) => connect(server, { ...connectOptions, session: ticket }),
      historyCommand: (path) => historyCommand(path, options),
      undoCommand,
      conflictLines,
      show: (report) => printPlan(report, options),
    };
    const { report, zxids, written } = await (journal === null
      ? begin(run, session.client, planner)
      : finishRun(run, journal));
    // A resumed run may only have deleted the progress znode, and so has ended the change.
    const own = zxids.length === 0 && options.resume ? (written?.zxids ?? []) : zxids;
    if (written !== undefined && own.length > 0)
      printResult(report, own, options, await undoCommand(written));
    return options.apply && report.skipped.length > 0 ? 1 : 0;
  } finally {
    process.off('SIGINT', interrupt);
    await session.client.close();
  }
}

/** Returns the journal that the options ask for. @throws ArchiveError if the folder disagrees */
function requireJournal(
  folder: PlanFolder,
  { server, resume, rollBack }: WritingOptions,
  subject: string,
): RepairJournal | null {
  const journal = folder.readJournal();
  if (journal === null && (resume || rollBack)) {
    throw new ArchiveError(
      `There is no interrupted run for ${subject} on ${server}. Use the machine, user, --server and --journal of that run.`,
    );
  }
  if (journal !== null && !resume && !rollBack) {
    throw new ArchiveError(
      `A run for ${subject} is not finished. ${continueAdvice} To abandon it, delete ${folder.path}.`,
    );
  }
  return journal;
}

interface Run extends PlanRun {
  readonly options: WritingOptions;
  readonly folder: PlanFolder;
}

/** Runs a new plan, unless it differs from the one that was shown. */
async function begin(run: Run, client: ZooKeeper, planner: Planner): Promise<RunResult> {
  const { options, folder } = run;
  const shown = options.apply ? folder.readShown() : null;
  const { repair, pastOf } = await planner(run, client, shownTarget(shown));
  const hashes = shown === null && options.apply ? null : new PlanHashes(shown);
  const checked = await checkRepair({ ...run, onPlan: (plan) => hashes?.add(plan) }, repair);
  if (shown !== null && hashes !== null) {
    const time = timeText(shown.timeMs);
    const lines = hashes.differences().map((name) => `${name} differs from the plan of ${time}`);
    refuse(listed(lines), planAgainAdvice);
  }
  const past = await pastOf(checked.report);
  const show = (report: PlanReport): void => {
    if (!options.apply && hashes !== null) folder.saveShown(hashes.shownPlan(past.target?.zxid));
    printPlan(report, options, past);
  };
  return beginRun({ ...run, show }, checked);
}
