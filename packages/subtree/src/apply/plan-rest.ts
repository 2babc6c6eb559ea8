import { utf8 } from '@meerkat/protocol';
import { PlanError } from '../base/plan-error.ts';
import { type Curtain, closedAcl } from '../plan/curtain.ts';
import { type Edit, isSameAcl, isTemporaryAcl } from '../plan/edit.ts';
import type { EditPlan } from '../plan/edit-plan.ts';
import { fitEdits, RepairFit, type Veto } from '../plan/fit-edits.ts';
import type { RepairPlan } from '../plan/repair-plan.ts';
import type { LiveTree, LiveZnode } from '../tree/live-tree.ts';
import type { Present } from '../tree/present.ts';
import { isUnwritten, possibleZxids } from './baselines.ts';
import {
  isHalfWritten,
  type Journal,
  mayBeWritten,
  type Progress,
  type RepairJournal,
  rollBackJournal,
} from './journal.ts';

/** The rest of one plan. Its conflicts include those that earlier runs have skipped. */
export interface RestPlan extends RepairPlan {
  /** The position of the plan in the journal. */
  readonly position: number;
  /** Save that of each plan before the first part is written: all share one progress znode. */
  readonly progress: Progress;
}

/**
 * Plans the rest of an interrupted run. No edit is repeated: a restored item of a queue may have
 * been consumed since.
 *
 * @throws PlanError after a roll-back has begun
 */
export async function* planResume(
  tree: LiveTree,
  journals: RepairJournal,
): AsyncGenerator<RestPlan, void, undefined> {
  if (journals.progress.isRollingBack)
    throw new PlanError('Cannot resume: a roll-back has begun. Finish it with --roll-back.');
  const fit = await RepairFit.synced(tree);
  let curtain: Curtain | null = null;
  for (let position = 0; position < journals.planCount; position++) {
    const journal = journals.at(position);
    const { plan } = journal;
    const progress = await examineLastPart(journal, fit.present);
    const isFirst = position === 0;
    if (isFirst)
      curtain = await lookBehindCurtain(
        fit.present,
        { plan, progress },
        rootWrites(plan, progress),
      );
    const rest = await fitRest(plan, progress, fit, (edit, now) => changedSince(plan, edit, now));
    if (isFirst && curtain !== null && !fitsRoot(curtain, rest)) curtain = null;
    yield { ...rest, position, curtain };
  }
}

/** A curtain leaves its ACL behind, so the root must have that one, or get it from an edit. */
function fitsRoot({ path, acl }: Curtain, { present, edits }: EditPlan): boolean {
  const root = present.get(path);
  if (root !== undefined && isSameAcl(root.acl, acl)) return true;
  return edits.some((edit) => edit.path === path && (!root || edit.type === 'setAcl'));
}

/**
 * Plans the return to the state before an interrupted run, from its last plan to its first. Raised
 * numbers stay. The parts of each plan are written with its `rollBackJournal`.
 */
export async function* planRollBack(
  tree: LiveTree,
  journals: RepairJournal,
): AsyncGenerator<RestPlan, void, undefined> {
  const fit = await RepairFit.synced(tree);
  const first = await examineBothWays(journals, fit.present);
  const progress = { ...first.settled, back: first.back };
  const curtain = await lookBehindCurtain(
    fit.present,
    { plan: first.plan, progress },
    first.writes,
  );
  const rootValue = first.inverse.edits.find(
    ({ type, path }) => type === 'set' && path === first.plan.curtain?.path,
  );
  for (let position = journals.planCount - 1; position >= 0; position--) {
    const { plan, settled, inverse, back } =
      position === 0 ? first : await examineBothWays(journals.at(position), fit.present);
    const veto: Veto = (edit, now) =>
      // The value of the curtain's root is in the first plan, and its last ACL in the last one.
      position > 0 && rootValue?.path === edit.path && isTemporaryAcl(edit)
        ? writtenByOthers({ plan: first.plan, progress }, rootValue, now)
        : writtenByOthers({ plan, progress: settled }, edit, now);
    const rest = await fitRest(inverse, back, fit, veto);
    yield {
      ...rest,
      position,
      curtain: curtain?.isClosed ? curtain : null,
      progress: { ...settled, isRollingBack: true, back: rest.progress },
    };
  }
}

/** Finds out how far a plan is written, and how far it is taken back. */
async function examineBothWays(journal: Journal, present: Present) {
  const { plan } = journal;
  const { isRollingBack } = journal.progress;
  // The positions of a roll-back depend on those of the run, which therefore change no more.
  const forward = isRollingBack ? journal.progress : await examineLastPart(journal, present);
  const settled = isRollingBack ? forward : settle(forward);
  const inverse = rollBackJournal({ ...journal, progress: settled });
  const back = await examineLastPart(inverse, present);
  // An earlier release has recorded nothing of its roll-back.
  const backWrites = isRollingBack && !forward.back ? 1 : rootWrites(inverse.plan, back);
  const writes = rootWrites(plan, forward) * (1 + backWrites);
  return { plan, settled, inverse: inverse.plan, back, writes };
}

type Recorded = Pick<Journal, 'plan' | 'progress'>;

/** Returns why an edit that was not written yet no longer has the znode of its plan. */
function changedSince({ present }: EditPlan, { type, path }: Edit, now: LiveZnode): string | null {
  const planned = present.get(path);
  // The first journals have no czxid.
  if (planned?.czxid === undefined) return null;
  if (now.czxid !== planned.czxid) return 'was replaced since';
  const numbers = ['version', 'aversion', 'createCounter'] as const;
  const isChanged = type === 'delete' && numbers.some((name) => now[name] !== planned[name]);
  return isChanged ? 'has changed since' : null;
}

/** Returns why a roll-back would not meet the work of its run, although the content fits. */
function writtenByOthers({ plan, progress }: Recorded, edit: Edit, now: LiveZnode): string | null {
  if (edit.type === 'setAcl') return changedSince(plan, edit, now);
  return progress.zxids?.includes(now.mzxid) === false ? 'has changed since' : null;
}

/** Returns the progress with or without the unanswered part, as far as that is certain. */
async function examineLastPart({ plan, progress }: Journal, present: Present): Promise<Progress> {
  const { written, sent, baselines, sentinel, zxids } = progress;
  if (sentinel !== undefined) {
    await present.read([sentinel.path]);
    const now = present.znodes.get(sentinel.path);
    const isAcl = sentinel.version === undefined;
    if (now === undefined || now.czxid !== sentinel.czxid)
      return isAcl ? progress : { ...progress, zxids: undefined };
    if (isAcl ? now.aversion === sentinel.aversion : now.version === sentinel.version)
      return { ...progress, sent: written, sentinel: undefined };
    // Any client may have set an ACL.
    return isAcl ? progress : { ...settle(progress), zxids: zxids && [...zxids, now.mzxid] };
  }
  if (baselines === undefined) return sent > written ? { ...progress, zxids: undefined } : progress;
  const edits = plan.edits
    .slice(written, sent)
    .filter((_, i) => mayBeWritten(progress, written + i));
  await present.read([...baselines.keys(), ...edits.map(({ path }) => path)]);
  if (isUnwritten(edits, baselines, present.znodes))
    return { ...progress, sent: written, baselines: undefined };
  const possible = possibleZxids(edits, baselines, present.znodes, plan.minimums);
  return { ...progress, zxids: zxids && [...zxids, ...possible] };
}

/**
 * Counts an unanswered part as written. Without any evidence, the content of its znodes decides.
 */
function settle(progress: Progress): Progress {
  if (progress.baselines === undefined && progress.sentinel === undefined) return progress;
  return { ...progress, written: progress.sent, baselines: undefined, sentinel: undefined };
}

/** Compares the edits from `written` on with the present, and records those that are left out. */
async function fitRest(
  plan: RepairPlan,
  progress: Progress,
  fit: RepairFit,
  veto: Veto,
): Promise<Omit<RestPlan, 'position'>> {
  const { minimums, branches, isDivided = false } = plan;
  const { present } = fit;
  const { written, sent } = progress;
  const next = settle(progress);
  await present.read(
    [...minimums]
      .filter(([, { createCounter, aversion }]) => createCounter > 0 || aversion > 0)
      .map(([path]) => path),
  );
  const unanswered = plan.edits.slice(written, next.written);
  const doubtful = await fitEdits(unanswered, present);
  const unwritten = new Set([...(progress.unwritten ?? [])].filter((position) => position < sent));
  // An earlier journal may have no evidence for its unanswered part. That part is planned again,
  // but not the edits that it has left out.
  const isOpen = (position: number): boolean =>
    position >= next.written && !unwritten.has(position);
  const open = plan.edits.filter((_, position) => isOpen(position));
  const fitted = await fit.add(open, veto);
  fit.keepOnly(branches[1]);
  const reasons = new Map([...doubtful.reasons, ...fitted.reasons]);
  for (const edit of doubtful.edits)
    reasons.set(edit, 'may have been written before the interruption, and changed back since');
  const fitting = new Set(fitted.edits);
  const skipped = new Map([...(progress.skipped ?? [])].filter(([at]) => !isOpen(at)));
  for (const [position, edit] of plan.edits.entries()) {
    if (position >= sent && !fitting.has(edit)) unwritten.add(position);
    const reason = reasons.get(edit);
    const isDecided = position < sent && unwritten.has(position);
    if (reason !== undefined && !isDecided) skipped.set(position, reason);
  }
  return {
    edits: fitted.edits,
    conflicts: [...skipped].map(([at, reason]) => ({
      path: (plan.edits[at] as Edit).path,
      reason,
    })),
    present: present.znodes,
    minimums,
    branches,
    isDivided,
    earlierEdits: plan.edits.filter((edit, at) => mayBeWritten(progress, at) && !fitting.has(edit)),
    curtain: null,
    notes: [],
    progress: { ...next, unwritten, skipped },
  };
}

/** Returns 1 if a run may have written the data of the curtain's root; else 0. */
function rootWrites({ edits, curtain }: EditPlan, progress: Progress): number {
  const position = edits.findIndex(({ type, path }) => path === curtain?.path && type !== 'setAcl');
  return mayBeWritten(progress, position) ? 1 : 0;
}

/**
 * A closed curtain hides the root's data from this session too. Its last zxid tells which it has.
 *
 * @param writesMax how often the runs may have written that data
 */
async function lookBehindCurtain(
  present: Present,
  journal: Recorded,
  writesMax: number,
): Promise<Curtain | null> {
  const { plan } = journal;
  if (plan.curtain === null) return null;
  const { path, acl } = plan.curtain;
  await present.read([path]);
  const root = present.znodes.get(path);
  if (root === undefined || isSameAcl(root.acl, acl)) return plan.curtain;
  const isBeforeEarlyAcl = plan.edits.some((edit) => {
    return (
      edit.path === path && edit.type === 'setAcl' && edit.isEarly && isSameAcl(root.acl, edit.from)
    );
  });
  if (isBeforeEarlyAcl && journal.progress.sent === 0) return plan.curtain;
  // An administrator has set another ACL, which stays.
  if (!isSameAcl(root.acl, closedAcl(plan.curtain))) return null;
  const guessed = isReplaced(journal, path, root)
    ? undefined
    : ownData(plan, root.version, writesMax);
  const own = journal.progress.zxids ? dataByZxid(journal, path, root) : guessed;
  const hidden = own === undefined ? dataOfOthers : own;
  present.znodes.set(path, { ...root, acl, data: root.data === undefined ? hidden : root.data });
  return { path, acl, isClosed: true };
}

/** Returns the root's data if the plan has read or written it; else undefined. */
function dataByZxid({ plan, progress }: Recorded, path: string, { mzxid }: LiveZnode) {
  const edit = plan.edits.find((each) => each.path === path && each.type !== 'setAcl');
  const isHalf = edit !== undefined && isHalfWritten(progress, plan.edits.indexOf(edit));
  if (!isHalf && progress.zxids?.includes(mzxid))
    return edit?.type === 'set' ? edit.to : edit?.type === 'create' ? edit.content.data : undefined;
  const isBefore = mzxid === plan.present.get(path)?.mzxid || progress.back?.zxids?.includes(mzxid);
  return isBefore && edit?.type === 'set' ? edit.from : undefined;
}

/** Whether another client has created the root. Its version then says nothing. */
function isReplaced({ plan, progress }: Recorded, path: string, root: LiveZnode): boolean {
  const planned = plan.present.get(path);
  // The first journals have no czxid.
  if (planned !== undefined) return root.czxid !== (planned.czxid ?? root.czxid);
  // A run creates the root closed, so without its reply, only a setACL shows another creator.
  return progress.rootZxid === undefined ? root.aversion > 0 : root.czxid !== progress.rootZxid;
}

/** Like `dataByZxid`, but by the version, for a journal without zxids. */
function ownData(plan: EditPlan, version: number, writesMax: number) {
  const edit = plan.edits.find(({ path }) => path === plan.curtain?.path);
  if (edit?.type === 'create')
    return writesMax > 0 && version === 0 ? edit.content.data : undefined;
  if (edit?.type !== 'set') return undefined;
  const writes = version - (plan.present.get(edit.path)?.version ?? 0);
  return writes <= writesMax ? [edit.from, edit.to, edit.from][writes] : undefined;
}

/** Stands for data that another client has written. It is compared, and never written. */
const dataOfOthers = utf8('\0written-behind-the-curtain');
