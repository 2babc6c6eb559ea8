import { planSubtree, planUndo } from '@meerkat/archive';
import type { SessionTicket, ZooKeeper } from '@meerkat/client/browser';
import { asZxid } from '@meerkat/protocol';
import {
  beginRun,
  type EditPlan,
  finishRun,
  type Journal,
  type LiveTree,
  type PlanRun,
} from '@meerkat/subtree';
import { Command } from './command.ts';
import type { Attempt, Job, Run } from './job.ts';
import type { MemoryFolder } from './memory-folder.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** Runs the production code of `undo subtree` and `undo` with `--apply`, in place of the CLI. */
export class SubtreeCommand extends Command {
  readonly run: Run;
  readonly #job: Job;
  readonly #folder: MemoryFolder;
  readonly #journal: Journal | null;

  /** Adds a run to an attempt. A mode other than `begin` needs a journal in the folder. */
  constructor(world: SubtreeWorld, attempt: Attempt, folder: MemoryFolder, mode: Run['mode']) {
    const { job } = attempt;
    super(world, job, `${job.command} ${job.path} (${mode})`);
    this.#job = job;
    this.#folder = folder;
    this.#journal = folder.readJournal();
    this.run = { mode, session: null, parts: null, result: null, error: null };
    attempt.runs.push(this.run);
  }

  get isPlanning(): boolean {
    return this.run.mode === 'begin' && !this.isWriting;
  }

  protected async work(tree: LiveTree, zk: ZooKeeper): Promise<void> {
    const { run } = this;
    this.#folder.onStep = () => this.step('journal');
    const planRun: PlanRun = {
      tree,
      options: { apply: true, rollBack: run.mode === 'rollBack', raise: this.#job.raise },
      folder: this.#folder,
      id: zk.sessionId,
      beginWriting: async () => zk.session as SessionTicket,
      connect: (session) => this.connect({ session }),
      historyCommand: (path) => `meerkat history ${path}`,
      conflictLines: (conflicts) => conflicts.map(({ path, reason }) => `${path} ${reason}`),
      show: ({ edits, schedule }) => {
        run.parts = schedule.parts.length;
        this.isWriting = true;
        this.log(`plans ${edits.length} edits in ${run.parts} parts, in session ${run.session}`);
      },
    };
    const { plan, zxids } = await (this.#journal === null
      ? beginRun(planRun, await this.#plan(tree))
      : finishRun(planRun, this.#journal));
    const skipped = plan.conflicts.map(({ path }) => path);
    run.result = { zxids, skipped, endZxid: this.world.history.lastZxid };
    this.log(['ends', ...planRun.conflictLines(plan.conflicts)].join('; skipped: '));
  }

  #plan(tree: LiveTree): Promise<EditPlan> {
    const job = this.#job;
    const { source, path, goodZxid, badZxid } = job;
    return job.command === 'restore'
      ? planSubtree(source, tree, { ...job, zxid: goodZxid })
      : planUndo(source, tree, { path, firstZxid: asZxid(goodZxid + 1), lastZxid: badZxid });
  }
}
