import { isInSubtree } from '@meerkat/protocol';
import { isProgressPath } from '@meerkat/subtree';
import { type AttemptTruth, type Field, fields } from './attempt-truth.ts';
import { isExposed } from './readers.ts';
import type { Revision } from './timeline.ts';

/** Checks each change that an attempt has made, however it has ended. @throws Violation */
export function checkWrites(truth: AttemptTruth): void {
  const { job } = truth;
  const steps = new Set<string>();
  for (const revision of truth.own) {
    const { path, type, before } = revision;
    const isAncestor = isInSubtree(job.path, path) && (type === 'create' || type === 'delete');
    const isInside = isInSubtree(path, job.path) || isAncestor;
    truth.demand(isInside, 'nothing outside the subtree changes', path);
    for (const field of fieldsOf[type]) checkOverwritten(truth, revision, field);
    truth.demand(!isExposed(truth.timeline, revision), 'no value gets a wider ACL', path);
    if (truth.isNeutral(revision)) continue;
    if (type === 'create' && job.raise) checkCounter(truth, revision);
    const step = `${truth.isRollBack(revision)} ${type} ${path} ${isOfTemporaryAcl(truth, revision)}`;
    truth.demand(!steps.has(step), 'each step takes effect at most once', path);
    steps.add(step);
    const isLeftAlone = before?.kind !== 'ephemeral';
    truth.demand(isLeftAlone, 'ephemerals are left alone', path);
    if (truth.isRollBack(revision)) checkInverse(truth, revision);
    else checkWanted(truth, revision);
  }
  checkTransactions(truth);
}

/** Whether a change sets a temporary ACL, or takes that step back. */
function isOfTemporaryAcl(truth: AttemptTruth, revision: Revision): boolean {
  const { before, after } = revision;
  return truth.isTemporaryAcl(
    truth.isRollBack(revision) ? { ...revision, before: after, after: before } : revision,
  );
}

/** The values that a change replaces. The plan of a deletion compares the data alone. */
const fieldsOf = { create: [], set: ['data'], delete: ['data'], setAcl: ['acl'] } as const;

/** A restore replaces what its plan has shown. An undo replaces only what it takes back. */
function checkOverwritten(truth: AttemptTruth, revision: Revision, field: Field): void {
  const { job, timeline } = truth;
  const { path, zxid, before } = revision;
  const author = timeline.revisions(path, 0, zxid - 1).findLast(({ type, zxid, after }) => {
    // A multi that replaces a znode is one revision, with the type of its first operation.
    return after?.czxid === zxid || type === (field === 'data' ? 'set' : 'setAcl');
  });
  if (author === undefined || truth.isOwn(author)) return;
  const expected = timeline.at(path, job.command === 'undo' ? job.badZxid : truth.plannedZxid);
  // States are compared by content, and the open ACL has many authors.
  const isKnown =
    (job.command === 'restore' && author.zxid < truth.plannedZxid) ||
    before?.[field] === expected?.[field] ||
    (field === 'acl' && (truth.isNeutral(revision) || wasOwnAcl(truth, revision)));
  truth.demand(isKnown, 'no write of another client is overwritten', path);
}

/** Other clients can take a sequence number as soon as a znode is back, also between two parts. */
function checkCounter(truth: AttemptTruth, revision: Revision): void {
  const { job, timeline } = truth;
  const { path, zxid } = revision;
  const deletion = truth.own.find((own) => own.path === path && own.type === 'delete');
  const used = truth.isRollBack(revision)
    ? timeline.counter(path, (deletion?.zxid ?? zxid) - 1)
    : timeline.counter(path, job.goodZxid, job.badZxid);
  truth.demand(timeline.counter(path, zxid) >= used, 'no sequence number is given out twice', path);
}

function wasOwnAcl(truth: AttemptTruth, { path, zxid, before }: Revision): boolean {
  return truth.own.some((own) => {
    return own.path === path && own.zxid < zxid && own.after?.acl === before?.acl;
  });
}

function checkWanted(truth: AttemptTruth, revision: Revision): void {
  const { path, type, after } = revision;
  const good = truth.good(path);
  const written = type === 'create' ? fields : fieldsOf[type];
  const isAsked = type === 'create' || written.every((field) => truth.asksFor(path, field));
  if (truth.isTemporaryAcl(revision)) {
    const isNeeded = isAsked && truth.asksFor(path, 'data');
    truth.demand(isNeeded, 'a command writes only the wanted state', path);
    return;
  }
  const isGood =
    written.every((field) => truth.value(path, after, field) === good?.[field]) &&
    (type !== 'create' || after?.kind === good?.kind);
  truth.demand(isAsked && isGood, 'a command writes only the wanted state', path);
}

function checkInverse(truth: AttemptTruth, revision: Revision): void {
  const { path, type, after } = revision;
  const inverse = type === 'create' ? 'delete' : type === 'delete' ? 'create' : type;
  const steps = truth.own.filter((own) => {
    return own.path === path && own.type === inverse && !truth.isNeutral(own);
  });
  const step = steps.find((own) => truth.isTemporaryAcl(own) === isOfTemporaryAcl(truth, revision));
  if (step === undefined || step === revision) {
    truth.demand(false, 'a roll-back takes back only its own steps', path);
  } else {
    const field = type === 'setAcl' ? 'acl' : 'data';
    const isBefore = truth.value(path, after, field) === truth.value(path, step.before, field);
    truth.demand(isBefore, 'a roll-back writes the state before', path);
  }
}

/** Compares the transactions of each run with what it has told its operator. */
function checkTransactions(truth: AttemptTruth): void {
  const { runs, job } = truth.attempt;
  for (const { session, parts, result, error } of runs) {
    const zxids = truth.timeline.transactions
      .filter(
        (each) =>
          each.session === session && each.changes.some(({ path }) => !isProgressPath(path)),
      )
      .map(({ zxid }) => zxid);
    const partsMax = error?.includes('Nothing is written') ? 0 : (parts ?? 0);
    truth.demand(zxids.length <= partsMax, 'a run writes only the parts that it names', job.path);
    if (result === null) continue;
    truth.demand(zxids.join() === result.zxids.join(), 'a run reports its zxids', job.path);
    const late = truth.own.find(({ zxid }) => zxid > result.endZxid);
    truth.demand(late === undefined, 'nothing is written after the end', late?.path ?? job.path);
  }
}
