import { demand } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';

/**
 * Members of one version never refuse each other's packets: under any fault, a link or a role
 * ends only for one of the reasons listed here. A new reason of the engine that does not blame a
 * packet belongs in the list.
 *
 * @param mayJoinForked whether the member has a wrong disk, in an ensemble with ZooKeeper members
 * @throws Violation when a member has another reason
 */
export function checkLinkLoss(why: string, mayJoinForked: boolean, allowances: Allowances): void {
  if (networkReasons.test(why) || ensembleReasons.test(why) || diskReasons.test(why)) return;
  const isForked = mayJoinForked && why.includes('historyDifferent');
  const isAllowed = isForked && allowances.allow('fork-beside-zookeeper');
  demand(isAllowed, 'members accept the packets of other members', () => why);
}

/**
 * Whether a leader has ended a DIFF at a log that it cannot read, which only damaged files excuse.
 * No start reads the logs before its snapshot. The learner then gets a snapshot.
 */
export function isUnreadableLog(why: string): boolean {
  return /Cannot send (the logs|a log) /.test(why);
}

/** A stream closed, or the peer is silent, slow or busy. Streams pile up during a long pause. */
const networkReasons =
  /by the peer|connection refused|ETIMEDOUT|EAI_AGAIN|ECONNREFUSED|leaderSilent|has sent nothing|reads too slowly|does not acknowledge proposals|did not arrive in time|too many observers|too many streams|behind its leader/;
/** The leadership or the membership has changed. */
const ensembleReasons =
  /membersChanged|handedOver|steppedDown|followerPreferred|resigned|quorumLost|leaderTooSlow|epochTimeout|syncTimeout|voterAhead|historyLost|laterEpoch|epochOutdated|voterLooking|zxidsExhausted|accepted epoch|newer configuration|another ensemble|another history|cannot join epoch|connected again|lease of a learner|gets a snapshot next time/;
/** A disk fails, or has failed before. A purge can remove a log that is being sent. */
const diskReasons = /diskStuck|historyNotWritten|truncateFailed|historyDamaged|\/log\.\w+: ENOENT/;
