import type { Mutant } from './mutant.ts';

const choices = { 'early-commits': true, voters: '3' };
/** Plain seeds are short, and have fewer other faults that end the rare state. */
const plain = { ...choices, plain: true };
const offers = 'engine/replication/leader/early-commits.ts';
const broadcast = 'engine/replication/leader/leader-broadcast.ts';

/** Faults of early commits, in the order of the rules in `early-commits.ts`. */
export const earlyCommitMutants: readonly Mutant[] = [
  {
    name: 'offer-before-fsync',
    fault: 'a leader offers proposals that are not durable in its own log',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: offers,
    find: 'Math.min(durableZxid, zxidMax)',
    replace: 'Math.min(this.#context.recent.newestZxid, zxidMax)',
    choices,
  },
  {
    name: 'offer-without-quorum',
    fault: 'a leader makes offers to a follower with which it is no quorum',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: offers,
    find: 'agreedZxid(acked, view, reconfigZxid)',
    replace: 'zxid',
    choices: { ...choices, voters: '5' },
  },
  {
    name: 'early-commit-before-fsync',
    fault: 'a follower commits an offer that is not durable in its own log',
    detectedBy: { violation: 'an early commit is durable here' },
    file: 'engine/replication/learner/learner-broadcast.ts',
    find: ' && zxid < this.#ackFrom',
    replace: '',
    choices,
  },
  {
    name: 'offer-to-joining-follower',
    fault: 'a leader makes offers to a follower that has not entered the epoch',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: offers,
    find: '!link.isFollowing',
    replace: '!link.isForwarding',
    choices,
  },
  {
    name: 'offer-before-join-is-stored',
    fault: 'an offer counts a voter before the leader has stored that it has joined',
    detectedBy: { violation: 'an offer counts only stored voters' },
    file: broadcast,
    find: 'offerCommits(): void {\n    if (!this.#mayCommit)',
    replace: 'offerCommits(): void {\n    if (this.hasResigned)',
    choices,
  },
  {
    name: 'offer-of-reconfiguration',
    fault: 'a follower commits a reconfiguration without putting it in force',
    detectedBy: { violation: 'no reconfiguration is offered' },
    file: broadcast,
    find: '(reconfigZxid ?? Infinity) - 1',
    replace: 'Infinity',
    choices: { ...choices, spares: '1' },
  },
  {
    name: 'offer-overtakes-sync',
    fault: 'a follower commits a write before the answer to the sync in front of it',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: broadcast,
    find: 'this.requests?.awaitedZxid ?? 0',
    replace: 'Infinity',
    choices,
  },
  {
    name: 'early-commit-is-cut',
    fault: 'a follower that joins again has to cut what it has committed early',
    detectedBy: { violation: 'after the cut' },
    file: offers,
    find: 'Math.min(zxid, peerLastZxid)',
    replace: '0',
    choices,
  },
  {
    name: 'lost-early-commit-is-not-restored',
    fault: 'a follower with an empty disk gets a snapshot that lacks what it has committed early',
    detectedBy: { violation: 'after the cut' },
    file: offers,
    find: 'return { zxid, isLogged: false };',
    replace: 'return null;',
    choices: plain,
  },
  {
    name: 'ending-leader-cuts-early-commit',
    fault: 'a leader that hands over lets a follower cut what it has committed early',
    detectedBy: { violation: 'after the cut' },
    file: broadcast,
    find: 'if (isAhead()) return false;',
    replace: 'if (isAhead() && isActive) return false;',
    choices: plain,
  },
  {
    name: 'read-misses-early-commit',
    fault: 'a linearizable read on the leader does not wait for its offers',
    detectedBy: { violation: 'reads are linearizable' },
    file: broadcast,
    find: 'const zxid = this.earlyCommits.newestZxid;',
    replace: 'const zxid = 0;',
    choices: { ...choices, linearizable: true },
  },
  {
    name: 'failed-leader-forgets-offers',
    fault: 'a failed leader votes for a candidate that lacks what a follower has committed early',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/liveness/backoff.ts',
    find: 'Math.max(zxid, offeredZxid)',
    replace: 'zxid',
    choices: plain,
  },
];
