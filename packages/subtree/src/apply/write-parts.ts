import { ErrorCode, errorName, PathSet, parentOf } from '@meerkat/protocol';
import { observePhase } from '../base/phases.ts';
import { PlanError } from '../base/plan-error.ts';
import type { ScheduledPlan } from '../check/check-plan.ts';
import type { Part } from '../check/parts.ts';
import type { LiveTree, Refusal, Write } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';
import { Expectations, findUnexpected } from './expectations.ts';
import type { Written } from './written.ts';

/** Sends the writes of a part. */
export type PartSender = (writes: readonly Write[], part: Part) => ReturnType<LiveTree['write']>;

/**
 * Writes the parts of a plan one after the other. The observer of the tree can stop it between two.
 *
 * @param written is brought up to date, also if this fails
 * @throws RefusedPartError; the error of the observer, or of the session
 */
export async function writeParts(
  tree: LiveTree,
  plan: ScheduledPlan,
  written: Written,
  send: PartSender = (writes) => tree.write(writes),
): Promise<void> {
  const phase = { name: 'Writing to the ensemble', unit: 'change', total: plan.edits.length };
  const advance = observePhase(tree.observer, phase);
  const expectations = new Expectations(plan);
  let unreported = 0;
  for (const part of plan.schedule.parts) {
    const isSecondHalf = part.writes[0]?.isSecondHalf === true;
    if (!isSecondHalf) advance(unreported);
    let writes = plan.isUnconditional ? part.writes : expectations.addTo(part);
    const isExact = plan.isExact && !writes[0]?.isPlain;
    const index =
      isExact || (isSecondHalf && writes.length === 1) ? -1 : await findUnexpected(tree, writes);
    if (index !== -1) throw new RefusedPartError({ code: ErrorCode.badVersion, index }, writes);
    let goneCount = 0;
    while (writes.length > 0) {
      const outcome = await written.send(tree, writes, (tagged) => send(tagged, part));
      if ('zxid' in outcome) {
        expectations.onWritten(writes, outcome.zxid);
        break;
      }
      // A plan that can be rolled back has to know who has deleted a znode, and stops.
      const mayGoOn = outcome.code === ErrorCode.noNode && plan.partWritesMax !== undefined;
      const rest = mayGoOn ? await withoutGone(tree, plan, writes) : writes;
      if (rest.length === writes.length) throw new RefusedPartError(outcome, writes);
      goneCount += writes.length - rest.length;
      writes = rest;
    }
    written.editCount += part.editCount - goneCount;
    unreported = part.editCount + (isSecondHalf ? unreported : 0);
  }
}

/** The servers have refused a part, and written nothing of it. */
export class RefusedPartError extends PlanError {
  override readonly name: string = 'RefusedPartError';
  readonly code: ErrorCode;
  /** The znode at fault. */
  readonly path: string;
  /** Whether another client has changed it. */
  readonly isChanged: boolean;

  constructor({ code, index }: Refusal, writes: readonly Write[]) {
    const write = writes[index ?? 0] as Write;
    const isParent = write.op === 'create' && code === ErrorCode.badVersion;
    const path = isParent ? parentOf(write.path) : write.path;
    const isChanged = changeCodes.has(code);
    const reason = isChanged ? 'it has changed since the plan' : 'the servers refuse it';
    super(`Cannot write ${path}: ${reason} (${errorName(code)}).`);
    this.code = code;
    this.path = path;
    this.isChanged = isChanged;
  }
}

/**
 * Returns writes without the deletions that are done. Servers delete emptied containers themselves,
 * and an unconditional deletion does not mind what other clients delete.
 */
async function withoutGone(
  tree: LiveTree,
  plan: ScheduledPlan,
  writes: readonly Write[],
): Promise<readonly Write[]> {
  const paths = writes
    .filter(
      ({ op, path }) =>
        op === 'delete' && (plan.isUnconditional || plan.present.get(path)?.childCount),
    )
    .map(({ path }) => path);
  const present = await Present.synced({ ...tree, observer: undefined });
  const unreadable = await present.tryToRead(paths, false);
  const gone = new PathSet(
    paths.filter((path) => !present.znodes.has(path) && !unreadable.has(path)),
  );
  return writes.filter(({ op, path }) => op !== 'delete' || !gone.has(path));
}

const changeCodes: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.badVersion,
  ErrorCode.noNode,
  ErrorCode.nodeExists,
  ErrorCode.notEmpty,
]);
