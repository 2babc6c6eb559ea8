import {
  checkSeries,
  type EditPlan,
  type LiveTree,
  PlanError,
  planCopy,
  planDeletion,
  planImport,
  planMove,
  previewSeries,
  type Series,
  Written,
} from '@meerkat/subtree';
import { Command } from './command.ts';
import type { SeriesJob, SeriesRun } from './job.ts';
import { plainDigests } from './plain-digests.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** Runs the production code of a series, in place of the shell and the HTTP API. */
export class SeriesCommand extends Command {
  readonly run: SeriesRun;

  /** Adds a run to the world. */
  constructor(world: SubtreeWorld, job: SeriesJob) {
    super(world, job, `${job.command} ${job.path}`);
    this.run = {
      job,
      startZxid: world.history.lastZxid,
      session: null,
      readZxids: [],
      preview: null,
      written: new Written(job.command === 'deleteall' ? 'delete' : job.command),
      end: null,
      error: null,
    };
    world.seriesRuns.push(this.run);
  }

  get isPlanning(): boolean {
    return !this.isWriting && this.run.preview === null;
  }

  protected async work(tree: LiveTree): Promise<void> {
    const { run, world } = this;
    const read: LiveTree['read'] = async (paths, withData) => {
      const znodes = await tree.read(paths.slice(0, run.job.readZnodesMax), withData);
      run.readZxids.push(world.history.lastZxid);
      this.step('read');
      return znodes;
    };
    try {
      await this.#change({ ...tree, ...run.job.sizes, read });
      run.end = { zxid: world.history.lastZxid, isDone: true };
      this.log('ends');
    } catch (error) {
      if (error instanceof PlanError) run.end = { zxid: world.history.lastZxid, isDone: false };
      throw error;
    }
  }

  async #change(tree: LiveTree): Promise<void> {
    const { run } = this;
    const { job } = run;
    const series: Series = {
      plan: (each) => plansOf(job, each),
      ...(job.isConfirmed && { digests: plainDigests }),
    };
    const shown = job.isConfirmed ? await previewSeries(tree, series) : null;
    if (shown !== null)
      run.preview = { zxid: this.world.history.lastZxid, editCount: shown.preview.editCount };
    const { preview, digest, apply } = await checkSeries(tree, series, false);
    const [conflict] = [...(shown?.preview.conflicts ?? []), ...preview.conflicts];
    if (conflict !== undefined) throw new PlanError(`${conflict.path} ${conflict.reason}`);
    if (shown !== null && shown.digest !== digest) throw new PlanError('the preview is outdated');
    this.log(`plans ${preview.editCount} edits, in session ${run.session}`);
    this.isWriting = true;
    await apply(run.written);
  }
}

function plansOf(job: SeriesJob, tree: LiveTree): AsyncIterable<EditPlan> {
  const { command, path, target, exported, overwrite } = job;
  if (command === 'copy') return planCopy(tree, path, target);
  if (command === 'move') return planMove(tree, path, target);
  if (command === 'import') return planImport(tree, path, exported, { overwrite });
  return planDeletion(tree, path, { isUnconditional: command === 'deleteall' });
}
