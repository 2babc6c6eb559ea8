import type { Mutant } from './mutant.ts';

/** Name, fault, text and replacement for each row of the table of voters, in its order. */
const rows: readonly (readonly [name: string, fault: string, find: string, replace: string])[] = [
  [
    'voter-without-database-counts',
    'a voter without a database counts for a new epoch',
    "if (files === 'none')",
    'if (false)',
  ],
  [
    'replaced-files-count',
    'a voter counts with files that lack the id that it has stored',
    "files === 'unmarked' && isReplaced",
    'false',
  ],
  [
    'joined-voters-forgotten',
    "only a member's own record shows which voters have joined",
    'witnesses.some(({ joined })',
    'witnesses.slice(0, 1).some(({ joined })',
  ],
  [
    'first-data-votes',
    'first data or a clone counts as the data of a voter that has joined',
    "? 'lost' : 'older'",
    "? 'lost' : 'kept'",
  ],
  [
    'older-copy-votes',
    'a voter counts with an earlier epoch than is remembered for it',
    'witnesses.some(isBehind)',
    'false',
  ],
  [
    'stray-voter-leads',
    'a voter may lead although it has passed the epoch of a fork without it',
    'hasStrayed(claim, each)',
    'false',
  ],
  [
    'forgetful-witness-trusted',
    'a new voter counts although a lost one may have synchronised it',
    ' && !hasForgotten',
    '',
  ],
  [
    'new-voter-trusted',
    'a new voter counts although an absent one may have synchronised it',
    'areAllHere || isIntended',
    'true',
  ],
  [
    'first-data-founds',
    'a part of the voters founds an ensemble from the first data of init',
    'evidence.dbAutocreate ?',
    'true ?',
  ],
  [
    'no-founders',
    'the members of a new ensemble wait for all voters',
    'areAllHere || isIntended',
    'areAllHere',
  ],
  [
    'blank-voter-leads',
    'a new, empty voter may lead an old ensemble',
    'witnesses.some(({ isFinal }) => isFinal)',
    'false',
  ],
  [
    'silent-voter-lost',
    'a voter without a claim does not count',
    "if (claim === null)\n        return 'kept';",
    "if (claim === null)\n        return 'lost';",
  ],
  [
    'intact-voters-need-quorum',
    'an ensemble waits although its intact voters meet every quorum',
    'view.meetsEveryQuorum(',
    'view.isQuorum(intactOf(rows)) && view.meetsEveryQuorum(',
  ],
  [
    'quorum-ignores-lists',
    'a quorum of one list elects beside a quorum of another',
    'view.meetsEveryQuorum(',
    'view.isQuorum(intactOf(rows)) || view.meetsEveryQuorum(',
  ],
  [
    'absent-voter-vouches',
    'a lost voter votes because of an intact one that is gone',
    'isPresent && claim !== null',
    'claim !== null',
  ],
  [
    'accepted-loss-is-no-fork',
    'an epoch after an accepted loss passes for an ordinary one',
    "return 'forks';",
    "return 'continues';",
  ],
  [
    'lost-voter-accepts-loss',
    'a voter that has lost its data can accept that loss itself',
    " && files !== 'lost'",
    '',
  ],
  [
    'foreign-voter-counts',
    'a voter with another history id counts for a new epoch',
    '.filter((row) => !row.isForeign)',
    '',
  ],
  [
    'restore-forgotten',
    'a restored member and one with the replaced history elect each other',
    ' || excludes(a, b) || excludes(b, a)',
    '',
  ],
  [
    'forks-forgotten',
    'the members of two forks elect each other',
    'lacksFork(a, b, a.quorumEpoch) || lacksFork(b, a, b.quorumEpoch)',
    'false',
  ],
  [
    'given-up-fork-separates',
    'a fork that no quorum has run makes a member foreign',
    'Math.min(epoch, other.quorumEpoch)',
    'epoch',
  ],
  [
    'provisional-restore-followed',
    'a member gives up its history for a restore that no quorum has stored',
    'later.isFinal && ',
    '',
  ],
  [
    'voter-listed-forever',
    'a voter that was foreign is ignored with any history of that epoch',
    ' && voter.zxid === candidate.zxid',
    '',
  ],
  [
    'outvoted-member-stands',
    'a member stands although a quorum runs another history',
    'isOutvoted || ',
    '',
  ],
  [
    'foreign-epoch-stands',
    'a member stands with an epoch that no quorum has accepted',
    ' || evidence.isOwnEpochForeign',
    '',
  ],
  [
    'unlisted-voter-stands',
    'a new voter stands for election although another one does not list it',
    'if (differing.length === 0)',
    'if (true)',
  ],
  [
    'unlisted-voter-is-always-spared',
    'a voter that a list lacks is spared although its writes may be needed',
    " && waiverOf(present, view, otherListsOf(rows, view)) === 'continues'",
    '',
  ],
  [
    'answer-counts-as-vote',
    'the answer of a voter whose list lacks this member counts as its vote',
    'isLooking && lacks',
    'false && lacks',
  ],
];

/** The faults that are in `lineage.ts`. */
const ofLineage =
  /^(restore-forgotten|forks-forgotten|given-up-fork-separates|provisional-restore-followed)$/;

const inTable: readonly Mutant[] = rows.map(([name, fault, find, replace]) => ({
  name,
  fault,
  detectedBy: { script: 'standings.test.ts' },
  file: `engine/replication/trust/${ofLineage.test(name) ? 'lineage' : 'standings'}.js`,
  find,
  replace,
}));

const otherLists = 'engine/replication/trust/other-lists.js';

/** Deliberate faults in the decision whose vote counts. */
export const standingMutants: readonly Mutant[] = [
  ...inTable,
  {
    name: 'stored-lists-ignored',
    fault: 'a quorum of a new list elects without a quorum of the list of the last leader',
    detectedBy: { seed: 4 },
    file: otherLists,
    find: 'latest?.lists ?? []',
    replace: '[]',
    isOfLiveness: true,
  },
  {
    name: 'new-list-serves-unknown',
    fault: 'a leader serves before a quorum of the old list has stored its new one',
    detectedBy: { seed: 15 },
    file: otherLists,
    find: 'lists.slice(0, -1)',
    replace: '[]',
    isOfLiveness: true,
  },
  {
    name: 'half-a-list-elects',
    fault: 'half of the old list promises an epoch with a new one',
    detectedBy: { script: 'standings.test.ts' },
    file: otherLists,
    find: 'list.containsQuorum(voters)',
    replace: 'true',
  },
  {
    name: 'former-voter-ahead-counts',
    fault: 'a former voter counts for its list although the leader lacks its writes',
    detectedBy: { script: 'former-voters.test.ts' },
    file: otherLists,
    find: 'former.lastZxid > ownEnd',
    replace: 'false',
  },
  {
    name: 'id-final-without-keepers',
    fault: 'a member stays out with an id that a quorum has lost with its disks',
    detectedBy: { script: 'back-to-zookeeper.test.ts' },
    file: 'engine/replication/trust/trust.js',
    find: ', isFinal: false',
    replace: '',
  },
  {
    name: 'one-new-disk-drops-the-id',
    fault: 'a voter that has run ZooKeeper on a new disk may lead with a foreign one',
    detectedBy: { script: 'back-to-zookeeper.test.ts' },
    file: 'engine/replication/trust/trust.js',
    find: '!view.isQuorum(keepers)',
    replace: 'true',
  },
];
