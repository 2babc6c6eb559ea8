/**
 * A deletion, a copy or an import of any size is a series of plans, of which the memory has only
 * one. All of them are checked first. A long series is then planned again while it is written.
 */

import { subtreeLimits } from '../base/limits.ts';
import { observePhase } from '../base/phases.ts';
import { PlanError } from '../base/plan-error.ts';
import { PlanChecker, type ScheduledPlan, schedulePlan } from '../check/check-plan.ts';
import { NewestZnodes } from '../check/newest-znodes.ts';
import { factsOf, unorderedFactsOf } from '../check/plan-report.ts';
import { Preview } from '../check/preview.ts';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { LiveTree, ReadableTree } from '../tree/live-tree.ts';
import { withOwnTransactions } from '../tree/own-transactions.ts';
import { memoryOf } from '../tree/present.ts';
import type { SourceWalk } from '../tree/source-walk.ts';
import { writeParts } from './write-parts.ts';
import type { Written } from './written.ts';

/** A change of a subtree. */
export interface Series<Tree extends ReadableTree = LiveTree> {
  /** Yields its plans. They are the same each time while the tree is. */
  plan(tree: Tree): AsyncIterable<EditPlan>;
  /**
   * A series with digests writes only the plans that it has checked. One without them has shown no
   * preview, and writes the plans that it makes last.
   */
  readonly digests?: Digests;
  /** Whether a copy may succeed although its source changes meanwhile. */
  readonly acceptsChanges?: boolean;
  /** Number of its znodes, if that is known. */
  readonly total?: number | undefined;
}

/** The hash functions of a series. */
export interface Digests {
  /** Returns a digest of texts in their order. */
  hash(texts: Iterable<string>): string;
  /** Begins a digest that does not depend on the order of its texts. */
  newSum(): { add(text: string): void; digest(): string };
}

/** A series after its check. */
export interface CheckedSeries {
  readonly preview: Preview;
  /**
   * Changes with the edits and their znodes, but not with their order or their division into plans,
   * which follow the limits of a member. Empty without `digests`.
   */
  readonly digest: string;
  /** Empty without `digests`. */
  readonly newest: NewestZnodes;
  /**
   * Writes the series. Its preview must have no conflicts.
   *
   * @param written is brought up to date, also if this fails
   * @returns with `acceptsChanges`, a znode that has changed in the source of a copy; else null
   * @throws ChangedSeriesError; the errors of `writeParts`
   */
  readonly apply: (written: Written) => Promise<string | null>;
}

/** A plan is no longer the one that was checked, or the source of a copy has changed. */
export class ChangedSeriesError extends PlanError {
  override readonly name: string = 'ChangedSeriesError';
  /** The znode that has changed, if it is known. */
  readonly path: string | null;
  /** Whether the whole series is written all the same. */
  readonly isComplete: boolean;

  constructor(message: string, path: string | null, isComplete = false) {
    super(message);
    this.path = path;
    this.isComplete = isComplete;
  }
}

/** Plans a series without a session, so its preview lacks the obstacles to its writes. */
export async function previewSeries<Tree extends ReadableTree>(
  tree: Tree,
  series: Series<Tree>,
  onPlan: (plan: EditPlan, preview: Preview) => Promise<void> = async () => {},
): Promise<Pick<CheckedSeries, 'preview' | 'digest' | 'newest'>> {
  const advance = observePhase(tree.observer, {
    name: 'Checking',
    unit: 'znode',
    total: series.total,
  });
  const preview = new Preview();
  const sum = series.digests?.newSum();
  const newest = new NewestZnodes();
  for await (const plan of series.plan({ ...tree, observer: () => advance(0) })) {
    preview.add(plan);
    if (sum !== undefined) {
      for (const fact of unorderedFactsOf(plan)) sum.add(fact);
      newest.add(plan);
    }
    await onPlan(plan, preview);
    advance(plan.edits.length + plan.conflicts.length);
  }
  return { preview, digest: sum?.digest() ?? '', newest };
}

/**
 * Plans a series, and finds out whether the ensemble would accept all of it. Changes no znode.
 *
 * @param isDryRun false saves the trials of a single transaction, which is its own trial
 */
export async function checkSeries(
  session: LiveTree,
  series: Series,
  isDryRun: boolean,
): Promise<CheckedSeries> {
  const { tree, countAfter } = withOwnTransactions(session);
  let checkedSource: SourceWalk | undefined;
  const checker = new PlanChecker({ ...tree, observer: undefined });
  const digests: string[] = [];
  const kept: ScheduledPlan[] = [];
  let [bytes, parts] = [0, 0];
  const checked = await previewSeries(tree, series, async (unchecked, sum) => {
    checkedSource = unchecked.source;
    digests.push(digestOf(series, unchecked));
    const plan = await checker.add(unchecked);
    sum.refuse(plan.schedule.obstacles);
    sum.isExact &&= plan.isExact;
    parts += plan.schedule.parts.length;
    bytes += memoryOfPlan(plan);
    if (bytes <= (tree.limits ?? subtreeLimits).keptSeriesBytesMax) kept.push(plan);
    else kept.length = 0;
  });
  const { preview, newest } = checked;
  preview.refuse(await checker.finish(isDryRun || parts > 1));
  const apply = async (written: Written): Promise<string | null> => {
    const { acceptsChanges } = series;
    if (!acceptsChanges && checkedSource?.changedPath)
      throw changedSource(checkedSource.changedPath, false);
    const phase = { name: 'Writing', unit: 'znode', total: written.editCount + preview.editCount };
    const observed = { ...tree, observer: () => tree.observer?.(phase, written.editCount) };
    const plans = kept.length > 0 ? kept : plannedAgain(observed, series, digests, newest.zxid);
    let source: SourceWalk | undefined;
    for await (const plan of plans) {
      await writeParts(observed, plan, written);
      source = plan.source;
    }
    const changedPath = (await source?.findChange(tree, countAfter(source.startZxid))) ?? null;
    if (changedPath !== null && !acceptsChanges) throw changedSource(changedPath, true);
    return changedPath;
  };
  return { ...checked, apply };
}

function changedSource(path: string, isComplete: boolean): ChangedSeriesError {
  const outcome = isComplete
    ? 'The copy is written, but differs from its source'
    : 'Cannot copy a subtree in use';
  return new ChangedSeriesError(`${outcome}: ${path} has changed meanwhile.`, path, isComplete);
}

function memoryOfPlan({ edits, present, notes }: EditPlan): number {
  let bytes = notes.length * subtreeLimits.znodeOverheadBytes;
  for (const edit of edits) {
    const data = edit.type === 'create' ? edit.content.data : edit.type === 'set' ? edit.to : null;
    bytes += memoryOf(edit.path, data);
  }
  for (const { data } of present.values()) bytes += data?.length ?? 0;
  return bytes;
}

async function* plannedAgain(
  tree: LiveTree,
  series: Series,
  digests: readonly string[],
  checkedZxid: number,
): AsyncGenerator<ScheduledPlan> {
  let at = 0;
  for await (const unchecked of series.plan(tree)) {
    const plan = await schedulePlan(tree, unchecked);
    const [conflict] = [...plan.conflicts, ...plan.schedule.obstacles];
    if (conflict !== undefined)
      throw new ChangedSeriesError(`Cannot go on: ${conflict.path} ${conflict.reason}.`, null);
    if (series.digests !== undefined && digestOf(series, plan) !== digests[at++]) {
      const path = new NewestZnodes().add(plan).changedAfter(checkedZxid);
      const near = plan.edits[0] === undefined ? '' : ` near ${plan.edits[0].path}`;
      const subject = path ?? `a znode${near}`;
      throw new ChangedSeriesError(`Cannot go on: ${subject} has changed since the plan.`, path);
    }
    yield plan;
  }
  if (series.digests !== undefined && at < digests.length)
    throw new ChangedSeriesError(
      'Cannot go on: the last znodes were deleted since the plan.',
      null,
    );
}

function digestOf({ digests }: Pick<Series, 'digests'>, plan: EditPlan): string {
  return digests?.hash(factsOf(plan, plan.present.keys())) ?? '';
}
