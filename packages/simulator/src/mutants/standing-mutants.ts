import type { Mutant } from './mutant.ts';

type Row = readonly [name: string, test: string, fault: string, find: string, replace: string];

/** A fault for each row of the table of voters, in its order. */
const rows: readonly Row[] = [
  [
    'voter-without-database-counts',
    'row 1.1:',
    'a voter without a database counts for a new epoch',
    "if (files === 'none')",
    'if (false)',
  ],
  [
    'replaced-files-count',
    'row 7.3:',
    'a voter counts with files that lack the id that it has stored',
    "files === 'unidentified' && isReplaced",
    'false',
  ],
  [
    'joined-voters-forgotten',
    'row 1.2:',
    "only a member's own record shows which voters have joined",
    'witnesses.some(({ joined })',
    'witnesses.slice(0, 1).some(({ joined })',
  ],
  [
    'first-data-votes',
    'row 1.3:',
    'first data or a clone counts as the data of a voter that has joined',
    "? 'lost' : 'older'",
    "? 'lost' : 'kept'",
  ],
  [
    'older-copy-votes',
    'row 1.5:',
    'a voter counts with an earlier epoch than is remembered for it',
    'witnesses.some(isBehind)',
    'false',
  ],
  [
    'stray-voter-leads',
    'row 1.8:',
    'a voter may lead although it has passed the epoch of a fork without it',
    'hasStrayed(claim, each)',
    'false',
  ],
  [
    'forgetful-witness-trusted',
    'row 1.6:',
    'a new voter counts although a lost one may have synchronised it',
    ' && !hasForgotten',
    '',
  ],
  [
    'new-voter-trusted',
    'row 1.6:',
    'a new voter counts although an absent one may have synchronised it',
    'areAllHere || isIntended',
    'true',
  ],
  [
    'first-data-founds',
    'row 1.6:',
    'a part of the voters founds an ensemble from the first data of init',
    'evidence.dbAutocreate ?',
    'true ?',
  ],
  [
    'no-founders',
    'row 1.6:',
    'the members of a new ensemble wait for all voters',
    'areAllHere || isIntended',
    'areAllHere',
  ],
  [
    'blank-voter-leads',
    'row 1.6:',
    'a new, empty voter may lead an old ensemble',
    'witnesses.some(({ isFinal }) => isFinal)',
    'false',
  ],
  [
    'silent-voter-lost',
    'row 1.9:',
    'a voter without a claim does not count',
    "if (claim === null) return 'kept';",
    "if (claim === null) return 'lost';",
  ],
  [
    'intact-voters-need-quorum',
    'row 1.10:',
    'an ensemble waits although its intact voters meet every quorum',
    'view.meetsEveryQuorum(',
    'view.isQuorum(intactOf(rows)) && view.meetsEveryQuorum(',
  ],
  [
    'quorum-ignores-lists',
    'row 4.5:',
    'a quorum of one list elects beside a quorum of another',
    'view.meetsEveryQuorum(',
    'view.isQuorum(intactOf(rows)) || view.meetsEveryQuorum(',
  ],
  [
    'absent-voter-vouches',
    'row 1.10:',
    'a lost voter votes because of an intact one that is gone',
    'isPresent && claim !== null',
    'claim !== null',
  ],
  [
    'accepted-loss-is-no-fork',
    'row 2.2:',
    'an epoch after an accepted loss passes for an ordinary one',
    "return 'forks';",
    "return 'continues';",
  ],
  [
    'lost-voter-accepts-loss',
    'row 2.1:',
    'a voter that has lost its data can accept that loss itself',
    " && files !== 'lost'",
    '',
  ],
  [
    'foreign-voter-counts',
    'row 3.1:',
    'a voter with another history id counts for a new epoch',
    '.filter((row) => !row.isForeign)',
    '',
  ],
  [
    'restore-forgotten',
    'row 3.2:',
    'a restored member and one with the replaced history elect each other',
    ' || excludes(a, b) || excludes(b, a)',
    '',
  ],
  [
    'forks-forgotten',
    'row 3.3:',
    'the members of two forks elect each other',
    'lacksFork(a, b, a.quorumEpoch) || lacksFork(b, a, b.quorumEpoch)',
    'false',
  ],
  [
    'given-up-fork-separates',
    'row 3.3:',
    'a fork that no quorum has run makes a member foreign',
    'Math.min(epoch, other.quorumEpoch)',
    'epoch',
  ],
  [
    'provisional-restore-followed',
    'row 3.4:',
    'a member gives up its history for a restore that no quorum has stored',
    'later.isFinal && ',
    '',
  ],
  [
    'voter-listed-forever',
    'row 7.5:',
    'a voter that was foreign is ignored with any history of that epoch',
    ' && voter.zxid === candidate.zxid',
    '',
  ],
  [
    'outvoted-member-stands',
    'row 3.5:',
    'a member stands although a quorum runs another history',
    'isOutvoted || ',
    '',
  ],
  [
    'foreign-epoch-stands',
    'row 3.6:',
    'a member stands with an epoch that no quorum has accepted',
    ' || evidence.isOwnEpochForeign',
    '',
  ],
  [
    'unlisted-voter-stands',
    'row 4.1:',
    'a new voter stands for election although another one does not list it',
    'if (differing.length === 0)',
    'if (true)',
  ],
  [
    'unlisted-voter-is-always-spared',
    'row 4.1:',
    'a voter that a list lacks is spared although its writes may be needed',
    " && waiverOf(present, view, otherListsOf(rows, view)) === 'continues'",
    '',
  ],
  [
    'answer-counts-as-vote',
    'row 4.2:',
    'the answer of a voter whose list lacks this member counts as its vote',
    'isLooking && lacks',
    'false && lacks',
  ],
];

/** The faults that are in `lineage.ts`. */
const ofLineage =
  /^(restore-forgotten|forks-forgotten|given-up-fork-separates|provisional-restore-followed)$/;

const inTable: readonly Mutant[] = rows.map(([name, test, fault, find, replace]) => ({
  name,
  fault,
  detectedBy: { script: 'standings.test.ts', test },
  file: `engine/replication/trust/${ofLineage.test(name) ? 'lineage' : 'standings'}.ts`,
  find,
  replace,
}));

const otherLists = 'engine/replication/trust/other-lists.ts';

/** Deliberate faults in the decision whose vote counts. */
export const standingMutants: readonly Mutant[] = [
  ...inTable,
  {
    name: 'stored-lists-ignored',
    fault: 'a quorum of a new list elects without a quorum of the list of the last leader',
    detectedBy: { violation: 'old lines elect no second leader' },
    file: otherLists,
    find: 'latest?.lists ?? []',
    replace: '[]',
    isOfLiveness: true,
  },
  {
    name: 'new-list-serves-unknown',
    fault: 'a leader serves before a quorum of the old list has stored its new one',
    detectedBy: { violation: 'old lines elect no second leader' },
    file: otherLists,
    find: 'lists.slice(0, -1)',
    replace: '[]',
    isOfLiveness: true,
  },
  {
    name: 'half-a-list-elects',
    fault: 'half of the old list promises an epoch with a new one',
    detectedBy: { script: 'standings.test.ts', test: 'row 4.3:' },
    file: otherLists,
    find: 'list.containsQuorum(voters)',
    replace: 'true',
  },
  {
    name: 'former-voter-ahead-counts',
    fault: 'a former voter counts for its list although the leader lacks its writes',
    detectedBy: {
      script: 'former-voters.test.ts',
      test: 'new voters that lack a write of the former ones use no epoch, and say how to keep it',
    },
    file: otherLists,
    find: 'former.lastZxid > ownEnd',
    replace: 'false',
  },
  {
    name: 'id-final-before-it-is-stored',
    fault: 'a member stays out with an id that a quorum has lost with its disks',
    detectedBy: {
      script: 'back-to-zookeeper.test.ts',
      test: 'three members serve in any order after two were synchronised as ZooKeeper on new disks',
    },
    file: 'engine/replication/trust/trust.ts',
    find: ', isFinal: false',
    replace: '',
  },
  {
    name: 'one-new-disk-drops-the-id',
    fault: 'a voter that has run ZooKeeper on a new disk may lead with a foreign one',
    detectedBy: {
      script: 'back-to-zookeeper.test.ts',
      test: 'a foreign disk wins no election after a voter has run ZooKeeper on a new disk',
    },
    file: 'engine/replication/trust/trust.ts',
    find: '!view.isQuorum(withId)',
    replace: 'true',
  },
];
