import type { Mutant } from './mutant.ts';

/** Deliberate faults in how a member protects data and clients beside ZooKeeper. */
export const javaMutants: readonly Mutant[] = [
  {
    name: 'java-gap-not-repaired',
    fault: 'a leader believes the zxid that a Java follower reports',
    detectedBy: { violation: 'a disk that lost nothing is trusted' },
    file: 'engine/replication/learner-master/java-logs.ts',
    find: '!ensemble.repairJavaFollowers',
    replace: 'true',
  },
  {
    name: 'java-follower-known-once',
    fault: 'a leader believes a Java follower that it has synchronised before',
    detectedBy: { violation: 'a disk that lost nothing is trusted' },
    file: 'engine/replication/learner-master/java-logs.ts',
    find: 'this.#ends.get(sid) !== peerLastZxid',
    replace: '!this.#ends.has(sid)',
  },
  {
    name: 'java-sync-believed',
    fault: 'a learner passes a sync to a Java leader without a write before it',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/replication/learner/forwarded-writes.ts',
    find: 'this.#link.runsMeerkat || this.#isQuorumAsked',
    replace: 'true',
  },
  {
    name: 'stop-without-waiting',
    fault: 'a leader ends the links of Java followers that have proposals to log',
    detectedBy: {
      script: 'java-followers.test.ts',
      test: 'a leader that is stopped lets a slow Java follower finish, and proposes nothing meanwhile',
    },
    file: 'engine/replication/leader/follower-wait.ts',
    find: 'return link.ackedZxid < zxid && link.syncedZxid < zxid;',
    replace: 'return false;',
  },
];
