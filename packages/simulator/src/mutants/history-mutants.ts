import type { Mutant } from './mutant.ts';

/** Deliberate faults in how an ensemble treats disks that hold another history. */
export const historyMutants: readonly Mutant[] = [
  {
    name: 'empty-voter-counts',
    fault: 'a voter that has joined and comes back empty still votes',
    detectedBy: { script: 'history-id.test.ts' },
    file: 'engine/replication/trust/standings.js',
    find: 'joined.includes(sid)',
    replace: 'false',
  },
  {
    name: 'forgetful-voter-joins-at-once',
    fault: 'a voter that has lost its files gives a quorum to a leader that was replaced',
    detectedBy: { script: 'forgotten-epoch.test.ts' },
    file: 'engine/replication/leader/learner-admission.js',
    find: '!this.#mayHaveForgotten(link)',
    replace: 'true',
  },
  {
    name: 'history-ids-ignored',
    fault: 'members with different history ids elect each other',
    detectedBy: { script: 'standings.test.ts' },
    file: 'engine/replication/trust/lineage.js',
    find: '(a.isFinal && b.isFinal) || ',
    replace: '',
  },
  {
    name: 'tree-not-proved',
    fault: 'a recovered tree is not compared with the digests in its log',
    detectedBy: { script: 'hidden-gaps.test.ts' },
    file: 'engine/database/history-proof.js',
    find: 'difference === null || ',
    replace: 'true || ',
  },
  {
    name: 'replaced-files-deleted',
    fault: 'files that a snapshot of the leader replaces are deleted',
    detectedBy: { script: 'hidden-gaps.test.ts' },
    file: 'engine/storage/set-aside.js',
    find: 'this.#changer.rename(path, this.#placeFor(path, name));',
    replace: 'this.#changer.remove(path);',
  },
  {
    name: 'foreign-votes-count',
    fault: 'a vote for a history of another ensemble counts like any other',
    detectedBy: { script: 'foreign-disk.test.ts' },
    file: 'engine/replication/trust/standings.js',
    find: 'if (isProvedForeign(vote, standings.evidence.listed))',
    replace: 'if (false)',
  },
  {
    name: 'foreign-without-a-quorum',
    fault:
      'a follower calls a voter foreign without knowing whether a quorum still follows its leader',
    detectedBy: { script: 'foreign-disk.test.ts' },
    file: 'engine/replication/learner/learner.js',
    find: 'this.#forwardedWrites.sync(onConfirmed);',
    replace: 'onConfirmed();',
  },
  {
    name: 'digests-not-compared',
    fault: 'a learner with matching zxids is accepted regardless of its digest',
    detectedBy: { script: 'foreign-disk.test.ts' },
    file: 'engine/replication/wire/tree-digest.js',
    find: 'return a !== null && b !== null && (a.hi !== b.hi || a.lo !== b.lo);',
    replace: 'return false;',
  },
  {
    name: 'later-history-believed',
    fault: 'a leader steps down for a voter with a history that the ensemble never had',
    detectedBy: { script: 'foreign-disk.test.ts' },
    file: 'engine/replication/leader/later-epoch-reports.js',
    find: 'if (isAhead)',
    replace: 'if (false)',
  },
];
