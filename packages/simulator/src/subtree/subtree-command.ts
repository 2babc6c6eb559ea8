import { planSubtree, planUndo } from '@meerkat/archive';
import type { SessionTicket, ZooKeeper } from '@meerkat/client/browser';
import { asZxid } from '@meerkat/protocol';
import {
  beginRun,
  checkRepair,
  finishRun,
  type LiveTree,
  type PlanRun,
  type Repair,
  type RepairJournal,
} from '@meerkat/subtree';
import { Command } from './command.ts';
import type { Attempt, Job, Run } from './job.ts';
import type { MemoryFolder } from './memory-folder.ts';
import { memoryScratch } from './memory-scratch.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** Runs the production code of `undo subtree` and `undo` with `--apply`, in place of the CLI. */
export class SubtreeCommand extends Command {
  readonly run: Run;
  readonly #job: Job;
  readonly #folder: MemoryFolder;
  readonly #journal: RepairJournal | null;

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
      tree: { ...tree, ...this.#job.sizes },
      scratch: memoryScratch(this.#job.heldBytesMax),
      raise: this.#job.raise,
      listedCharactersMax: Infinity,
      options: { apply: true, rollBack: run.mode === 'rollBack' },
      folder: this.#folder,
      id: zk.sessionId,
      beginWriting: async () => zk.session as SessionTicket,
      connect: (session) => this.connect({ session }),
      historyCommand: (path) => `meerkat history ${path}`,
      conflictLines: (conflicts) => conflicts.map(({ path, reason }) => `${path} ${reason}`),
      show: ({ edits, parts }) => {
        run.parts = parts;
        this.isWriting = true;
        this.log(`plans ${edits.length} edits in ${run.parts} parts, in session ${run.session}`);
      },
    };
    const { report, zxids } = await (this.#journal === null
      ? beginRun(planRun, await checkRepair(planRun, await this.#plan(planRun)))
      : finishRun(planRun, this.#journal));
    const skipped = report.skipped.map(({ path }) => path);
    run.result = { zxids, skipped, endZxid: this.world.history.lastZxid };
    this.log(
      ['ends', ...planRun.conflictLines(report.skipped, skipped.length)].join('; skipped: '),
    );
  }

  #plan({ tree, scratch }: PlanRun): Promise<Repair> {
    const job = this.#job;
    const { source, path, goodZxid, badZxid } = job;
    return job.command === 'restore'
      ? planSubtree(source, tree, scratch, { ...job, zxid: goodZxid })
      : planUndo(source, scratch, { path, firstZxid: asZxid(goodZxid + 1), lastZxid: badZxid });
  }
}
