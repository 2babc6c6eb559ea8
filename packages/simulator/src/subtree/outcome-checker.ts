import { isInSubtree, parentOf } from '@meerkat/protocol';
import { type AttemptTruth, type Field, fields, lasting } from './attempt-truth.ts';
import type { Run } from './job.ts';
import { isWider, withRead } from './readers.ts';
import type { ZnodeState } from './timeline.ts';

type Result = NonNullable<Run['result']>;

/**
 * Checks the state in which an attempt has ended. Applications may change a znode at any time, so
 * it must have had the promised value at some moment. If they have left it alone, that is the end.
 *
 * @throws Violation
 */
export function checkOutcome(truth: AttemptTruth): void {
  const { job, runs } = truth.attempt;
  const { result, mode, error } = runs.at(-1) as Run;
  if (result === null) {
    const isAtomic = runs.length === 1 && (runs[0]?.parts ?? 0) <= 1;
    truth.demand(isAtomic || truth.own.length === 0, 'a plan of several parts is ended', job.path);
    if (error?.includes('Nothing is written')) checkRefusal(truth, error);
    return;
  }
  const acl = truth.timeline.at(job.path, result.endZxid)?.acl ?? '';
  truth.demand(acl === withRead(acl), 'no curtain stays', job.path);
  checkSkipped(truth, result);
  if (mode === 'rollBack') checkRolledBack(truth, result);
  else checkRestored(truth, result);
}

/** Without this rule, a command that refuses every plan would pass. */
function checkRefusal(truth: AttemptTruth, error: string): void {
  const { job, timeline } = truth;
  const hasCause = timeline.paths.some((path) => {
    if (!isInSubtree(path, job.path)) return false;
    const isEphemeral = timeline.at(path, job.badZxid)?.kind === 'ephemeral';
    return isEphemeral || wouldExpose(truth, path) || truth.others(path, job.badZxid).length > 0;
  });
  truth.demand(hasCause, 'a command refuses only for a cause', job.path);
  for (const [, path = ''] of error.matchAll(/^(\S+) has a wider ACL/gm)) {
    const isExposing = wouldExpose(truth, path) || truth.others(path, job.badZxid).length > 0;
    truth.demand(isExposing, 'a command refuses only for a cause', path);
  }
}

/** Whether a value would return under an ACL that stays, and shows it to more clients. */
function wouldExpose(truth: AttemptTruth, path: string): boolean {
  const [good, bad] = [truth.good(path), truth.timeline.at(path, truth.job.badZxid)];
  if (good === null || bad === null || good.data === bad.data) return false;
  return isWider(bad.acl, good.acl) && !truth.asksFor(path, 'acl');
}

function checkSkipped(truth: AttemptTruth, { skipped, endZxid }: Result): void {
  const { job, startZxid } = truth.attempt;
  const isDisturbed = truth.timeline.paths.some((path) => {
    const isNear = isInSubtree(path, job.path) || isInSubtree(job.path, parentOf(path));
    return isNear && truth.others(path, startZxid, endZxid).length > 0;
  });
  for (const path of skipped)
    truth.demand(
      isDisturbed || truth.isAboveUnfinished(path),
      'only other clients make a command skip a znode',
      path,
    );
}

function checkRestored(truth: AttemptTruth, { skipped, endZxid }: Result): void {
  const { job, startZxid } = truth.attempt;
  for (const path of truth.timeline.paths) {
    if (skipped.includes(path)) continue;
    for (const field of fields) {
      if (!truth.asksFor(path, field)) continue;
      const isReached = reaches(truth, path, field, truth.good(path), [startZxid, endZxid]);
      truth.demand(isReached, 'a success means the wanted state', path);
    }
    const isCreated = truth.own.some((own) => own.path === path && own.type === 'create');
    const isWanted = job.command === 'restore' && isInSubtree(path, job.path);
    if ((isCreated || isWanted) && truth.good(path) !== null)
      checkNumbers(truth, path, [job.goodZxid, job.badZxid], endZxid);
  }
}

function checkRolledBack(truth: AttemptTruth, { skipped, endZxid }: Result): void {
  const { startZxid } = truth.attempt;
  for (const step of [...truth.own, ...truth.unfinished]) {
    const { path, type, before, zxid } = step;
    if (truth.isRollBack(step) || truth.isNeutral(step)) continue;
    if (skipped.includes(path)) continue;
    // The step from a temporary ACL is taken back with the step to it.
    const first = truth.own.find((own) => own.path === path && truth.isTemporaryAcl(own));
    if (type === 'setAcl' && first !== undefined && first !== step) continue;
    const isRestored = truth.own.some((own) => own.path === path && own.zxid > zxid);
    const written: readonly Field[] =
      type === 'delete' && isRestored ? fields : [type === 'setAcl' ? 'acl' : 'data'];
    for (const field of written) {
      const isReached = reaches(truth, path, field, before, [zxid, endZxid]);
      truth.demand(isReached, 'a roll-back gives the state before', path);
    }
    if (type === 'delete') checkNumbers(truth, path, [startZxid, startZxid], endZxid);
  }
}

function reaches(
  truth: AttemptTruth,
  path: string,
  field: Field,
  wanted: ZnodeState | null,
  [fromZxid, endZxid]: readonly [number, number],
): boolean {
  const states = truth.timeline.states(path, fromZxid, endZxid);
  const isAlone = truth.others(path, fromZxid, endZxid).length === 0;
  return states.slice(isAlone ? -1 : 0).some((state) => {
    return truth.value(path, lasting(state), field) === truth.value(path, wanted, field);
  });
}

/** No number that a znode had in a range of the past is given out again. */
function checkNumbers(
  truth: AttemptTruth,
  path: string,
  past: readonly [number, number],
  endZxid: number,
): void {
  const demand = (holds: boolean, rule: string): void => truth.demand(holds, rule, path);
  const { job, startZxid } = truth.attempt;
  const { timeline } = truth;
  const now = timeline.at(path, endZxid);
  const others = truth.others(path, startZxid, endZxid);
  if (!job.raise || now === null || others.some(({ type }) => type === 'create')) return;
  const isCounterHigh = timeline.counter(path, endZxid) >= timeline.counter(path, ...past);
  demand(isCounterHigh, 'no sequence number is given out twice');
  const states = timeline.states(path, ...past).filter((state) => state !== null);
  const written = truth.own.findLast((own) => own.path === path && own.type !== 'setAcl');
  const after = written?.after;
  if (after) {
    const isHigh = states.every(({ version, data }) => {
      return after.version >= version + (data === after.data ? 0 : 1);
    });
    demand(isHigh, 'no version stands for two values');
  }
  if (job.acl && written?.type === 'create' && !truth.isRollBack(written) && others.length === 0) {
    const isHigh = states.every(({ aversion }) => now.aversion >= aversion);
    demand(isHigh, 'an ACL version does not go back');
  }
}
