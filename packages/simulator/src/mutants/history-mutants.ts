import type { Mutant } from './mutant.ts';

/** Deliberate faults in how an ensemble treats disks that hold another history. */
export const historyMutants: readonly Mutant[] = [
  {
    name: 'empty-voter-counts',
    fault: 'a voter that has joined and comes back empty still votes',
    detectedBy: {
      script: 'history-id.test.ts',
      test: 'an empty majority begins another history, and the last copy stays as it is',
    },
    file: 'engine/replication/trust/standings.ts',
    find: 'joined.includes(sid)',
    replace: 'false',
  },
  {
    name: 'forgetful-voter-joins-at-once',
    fault: 'a voter that has lost its files gives a quorum to a leader that was replaced',
    detectedBy: {
      script: 'forgotten-epoch.test.ts',
      test: 'an emptied voter gives no quorum to a replaced leader, db.autocreate=false',
    },
    file: 'engine/replication/leader/learner-admission.ts',
    find: '!this.#mayHaveForgotten(link)',
    replace: 'true',
  },
  {
    name: 'history-ids-ignored',
    fault: 'members with different history ids elect each other',
    detectedBy: { script: 'standings.test.ts', test: 'row 1.6:' },
    file: 'engine/replication/trust/lineage.ts',
    find: '(a.isFinal && b.isFinal) || ',
    replace: '',
  },
  {
    name: 'tree-not-proved',
    fault: 'a recovered tree is not compared with the digests in its log',
    detectedBy: {
      script: 'hidden-gaps.test.ts',
      test: 'a member whose tree contradicts its log does not vote, and takes the state of the leader',
    },
    file: 'engine/database/without-chain.ts',
    find: 'difference === null || ',
    replace: 'true || ',
  },
  {
    name: 'replaced-files-deleted',
    fault: 'files that a snapshot of the leader replaces are deleted',
    detectedBy: {
      script: 'hidden-gaps.test.ts',
      test: 'a member whose tree contradicts its log does not vote, and takes the state of the leader',
    },
    file: 'engine/storage/set-aside.ts',
    find: 'this.#changer.rename(path, this.#placeFor(path, name));',
    replace: 'this.#changer.remove(path);',
  },
  {
    name: 'foreign-votes-count',
    fault: 'a vote for a history of another ensemble counts like any other',
    detectedBy: {
      script: 'foreign-disk.test.ts',
      test: 'nor does one that has joined as ZooKeeper, so that only the list of foreign voters shows it',
    },
    file: 'engine/replication/trust/standings.ts',
    find: 'if (isProvedForeign(vote, standings.evidence.listed))',
    replace: 'if (false)',
  },
  {
    name: 'foreign-without-a-quorum',
    fault:
      'a follower calls a voter foreign without knowing whether a quorum still follows its leader',
    detectedBy: {
      script: 'foreign-disk.test.ts',
      test: 'a voter that is legitimately ahead of a follower cut off from its ensemble keeps its vote',
    },
    file: 'engine/replication/learner/learner.ts',
    find: 'this.#forwardedWrites.confirmReads(onConfirmed);',
    replace: 'onConfirmed();',
  },
  {
    name: 'digests-not-compared',
    fault: 'a learner with matching zxids is accepted regardless of its digest',
    detectedBy: {
      script: 'foreign-disk.test.ts',
      test: 'a disk of another ensemble is replaced where zxids and epochs do not tell the two apart',
    },
    file: 'engine/replication/wire/tree-digest.ts',
    find: 'return a !== null && b !== null && (a.hi !== b.hi || a.lo !== b.lo);',
    replace: 'return false;',
  },
  {
    name: 'later-history-believed',
    fault: 'a leader steps down for a voter with a history that the ensemble never had',
    detectedBy: {
      script: 'foreign-disk.test.ts',
      test: 'a foreign member cannot depose a leader whose follower answers late',
    },
    file: 'engine/replication/leader/later-epoch-reports.ts',
    find: 'if (isAhead)',
    replace: 'if (false)',
  },
];
