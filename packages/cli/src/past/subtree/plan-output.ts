import { bytesText, counted } from '@meerkat/api/text';
import { type ResolvedPoint, type UndoRequest, zxidRangeText } from '@meerkat/archive';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import {
  type Edit,
  type EditConflict,
  inexactText,
  type KeyChange,
  type PlanNote,
  type PlanReport,
  type ReportTotal,
} from '@meerkat/subtree';
import { applyAdvice, changeFields, closingLine } from '../../base/change.ts';
import { cliLimits } from '../../base/limits.ts';
import { printJson, printLine } from '../../base/run-operation.ts';
import { stampText } from '../../base/time-text.ts';
import { pointJson, pointText } from '../points.ts';
import { type SplitDeletion, splitJson, splitWarning } from '../split-deletion.ts';
import { historyCommand, type PastPlace, pastCommand } from '../store-commands.ts';
import type { UndoSubject, WritingOptions } from './subtree-options.ts';

/** The state to which a plan returns. */
export interface PlannedPast {
  /** Only of a restore. */
  readonly target?: ResolvedPoint;
  readonly splitDeletion?: SplitDeletion | null;
  /** Only of an undo. */
  readonly undone?: Undone;
}

/** Prints a plan. Only JSON has all paths. */
export function printPlan(plan: PlanReport, options: WritingOptions, past: PlannedPast = {}): void {
  const { target, splitDeletion, undone } = past;
  const hasWork = Boolean(plan.parts > 0 || options.resume || options.rollBack);
  // Otherwise the result follows.
  const isLast = !options.apply || !hasWork;
  if (options.json) {
    const fields = isLast && changeFields(!options.apply, hasWork);
    return printJson({ plan: planJson(plan, past), ...fields });
  }
  if (target !== undefined) {
    printLine(`state: ${pointText(target)}`);
    if (target.firstOut !== null)
      printLine(`       the first transaction after it: ${stampText(target.firstOut)}`);
  }
  printLine(`plan:  ${summary(plan)}`);
  const lines = [
    ...Object.entries(verbs).flatMap(([type, [verb]]) =>
      listed(
        editsOf(plan, type).map(({ path }) => `${verb} ${path}`),
        plan.counts[type as Edit['type']],
      ),
    ),
    ...noteLines(plan),
    ...conflictLines(plan.skipped, totalOf(plan, 'skipped')).map((line) => `skipped: ${line}`),
    sizeLine(plan, options.server),
  ];
  for (const line of lines) printLine(`       ${line}`);
  if (!plan.isExact && hasWork) printLine(inexactText);
  if (splitDeletion)
    printLine(splitWarning(splitDeletion, target ? undefined : 'begin the range at'));
  const advice = undone && undoAdvice(plan, undone, !options.apply);
  if (advice) printLine(advice);
  if (hasWork && !options.apply) printLine(applyAdvice(options));
  const last = closingLine(!options.apply, hasWork);
  if (last !== null) printLine(last);
}

/** Prints the result of at least one transaction. @param undo the command that takes it back */
export function printResult(
  plan: PlanReport,
  zxids: readonly Zxid[],
  { json, resume }: WritingOptions,
  undo: string | null,
): void {
  if (json) return printJson({ written: zxids.map(formatZxid), undo, changed: true });
  const done = Object.entries(verbs).flatMap(([type, [, verb]]) =>
    ifAny(plan.counts[type as Edit['type']], (count) => `${verb} ${counted(count, 'znode')}`),
  );
  // The undo of a resumed run has the edits of the earlier runs too.
  const hint = undo === null || (done.length === 0 && !resume) ? '' : ` To take it back: ${undo}`;
  printLine(`${done.join(', ') || 'written'} at ${rangeOf(zxids)}.${hint}`);
}

/** Returns a line for each of the first conflicts. */
export function conflictLines(conflicts: readonly EditConflict[], count?: number): string[] {
  return listed(
    conflicts.map(({ path, reason }) => `${path} ${reason}`),
    count,
  );
}

/** Returns the first lines, and the number of the others. @param count includes unknown lines */
export function listed(lines: readonly string[], count: number = lines.length): string[] {
  const shown =
    count > cliLimits.listedPathsMax + 1 ? lines.slice(0, cliLimits.listedPathsMax) : lines;
  const more = count - shown.length;
  return more > 0 ? [...shown, `and ${more.toLocaleString('en')} more`] : [...shown];
}

function summary(plan: PlanReport): string {
  return [
    `create ${plan.counts.create}, change ${plan.counts.set}`,
    ...ifAny(plan.counts.delete, (count) => `delete ${count}`),
    ...ifAny(plan.counts.setAcl, (count) => `set ${counted(count, 'ACL')}`),
    ...ifAny(
      totalOf(plan, 'ephemeral'),
      (count) => `leave out ${counted(count, 'ephemeral')} (their owners make them again)`,
    ),
    ...ifAny(
      totalOf(plan, 'raisedCounters'),
      (count) => `raise ${counted(count, 'sequence counter')}`,
    ),
  ].join(', ');
}

function noteLines(plan: PlanReport): string[] {
  const merges = plan.notes.flatMap((note) =>
    note.type === 'merged'
      ? [
          `${note.path} has changed since, in other keys: only ${listed(note.keys.map(keyText)).join(', ')}`,
        ]
      : [],
  );
  return [
    ...listed(merges, totalOf(plan, 'merged')),
    ...listed(
      notesOf(plan, 'extra').map(({ path }) => `keep ${path}, which is newer (see --delete-extra)`),
      totalOf(plan, 'extra'),
    ),
    ...listed(
      notesOf(plan, 'otherAcl').map(({ path }) => `keep the newer ACL of ${path} (see --acl)`),
      totalOf(plan, 'otherAcl'),
    ),
    ...ifAny(
      totalOf(plan, 'unseenDeletion'),
      (count) =>
        `the source shows no deletion of ${counted(count, 'znode')}, so it may lack the last versions and sequence numbers`,
    ),
    ...ifAny(
      totalOf(plan, 'lowVersions'),
      (count) => `${counted(count, 'version')} will be lower than before, because of --no-raise`,
    ),
  ];
}

function keyText({ key, after }: KeyChange): string {
  if (after === null) return `${key} is removed`;
  return `${key} goes back${after.length > cliLimits.listedValueCharactersMax ? '' : ` to ${after}`}`;
}

function sizeLine({ parts, bytes }: PlanReport, server: string): string {
  if (parts === 0) return `${server} needs no change`;
  const size = `${bytesText(bytes)} to ${server}`;
  return parts === 1
    ? `1 transaction of ${size}: all or nothing`
    : `not atomic: ${parts} parts, ${size}`;
}

function planJson(plan: PlanReport, { target, splitDeletion }: PlannedPast): object {
  const { edits, counts, notes, skipped, raisedCounters, lowVersions, isExact, parts, bytes } =
    plan;
  return {
    target: target && pointJson(target),
    splitDeletion: splitJson(splitDeletion),
    edits,
    counts,
    notes,
    skipped,
    raisedCounters,
    lowVersions,
    isExact,
    parts,
    bytes,
  };
}

function editsOf({ edits }: PlanReport, type: string): PlanReport['edits'] {
  return edits.filter((edit) => edit.type === type);
}

function notesOf({ notes }: PlanReport, type: PlanNote['type']): PlanNote[] {
  return notes.filter((note) => note.type === type);
}

/** Returns the number of all items of a kind, of which a report may list only the first. */
function totalOf(plan: PlanReport, kind: ReportTotal): number {
  const isList = kind === 'skipped' || kind === 'raisedCounters' || kind === 'lowVersions';
  return plan.totals?.[kind] ?? (isList ? plan[kind] : notesOf(plan, kind)).length;
}

function ifAny(count: number, text: (count: number) => string): string[] {
  return count === 0 ? [] : [text(count)];
}

function rangeOf(zxids: readonly Zxid[]): string {
  return zxidRangeText(zxids[0] as Zxid, zxids.at(-1) as Zxid);
}

const verbs: Record<Edit['type'], readonly [planned: string, done: string]> = {
  create: ['create', 'created'],
  set: ['change', 'changed'],
  delete: ['delete', 'deleted'],
  setAcl: ['set the ACL of', 'set the ACL of'],
};

/** The changes that an undo takes back. */
export interface Undone extends UndoRequest {
  readonly subject: UndoSubject;
  readonly place: PastPlace;
}

/** Names the command that tells more than the plan of an undo; null if there is no need. */
function undoAdvice(plan: PlanReport, undone: Undone, isPreview: boolean): string | null {
  const { subject, firstZxid, lastZxid, path = '/', sessions, place } = undone;
  if (plan.parts === 0 && plan.skipped.length === 0 && typeof subject === 'string')
    return `Nothing of that change is left to undo. For an earlier one, pass its zxid from: ${historyCommand(subject, place)}`;
  const [first, second] = plan.edits.filter(({ type }) => type === 'set');
  if (first === undefined || !isPreview) return null;
  const paths = second === undefined ? [first.path] : ['-r', path];
  const range = ['--since', formatZxid(firstZxid), '--until', formatZxid(lastZxid)];
  const author = sessions?.length === 1 ? ['--session', ...sessions] : [];
  const words = ['history', 'diff', ...paths, ...range, ...author];
  return `To see the values that it takes back: ${pastCommand(words, place)}`;
}
