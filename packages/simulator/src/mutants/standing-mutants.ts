import type { Mutant } from './mutant.ts';

/** Name, fault, text and replacement for each row of the table of voters, in its order. */
const rows: readonly (readonly [name: string, fault: string, find: string, replace: string])[] = [
  [
    'silent-voter-lost',
    'a voter without a claim does not count',
    "if (claim === null)\n        return 'kept';",
    "if (claim === null)\n        return 'lost';",
  ],
  [
    'marked-voter-blank',
    'a voter with the data of this history may not lead',
    "case 'marked':\n            return 'kept';",
    "case 'marked':\n            return 'blank';",
  ],
  [
    'unmarked-voter-lost',
    'a voter with data from before the history ids does not count',
    "isReplaced ? 'lost' : 'kept'",
    "'lost'",
  ],
  [
    'no-founders',
    'the members of a new ensemble may not lead',
    "? 'blank' : 'kept'",
    "? 'blank' : 'blank'",
  ],
  [
    'blank-voter-leads',
    'a new, empty voter may lead an old ensemble',
    "? 'blank' : 'kept'",
    "? 'kept' : 'kept'",
  ],
  [
    'joined-voters-forgotten',
    "only a member's own record shows which voters have joined",
    'witnesses.some(({ joined })',
    'witnesses.slice(0, 1).some(({ joined })',
  ],
  [
    'replaced-files-count',
    'a voter counts with files that lack the id that it has stored',
    "isReplaced ? 'lost' : 'kept'",
    "'kept'",
  ],
  [
    'voter-without-database-counts',
    'a voter without a database counts for a new epoch',
    "case 'none':\n            return 'lost';",
    "case 'none':\n            return 'blank';",
  ],
  [
    'lost-voter-accepts-loss',
    'a voter that has lost its data can accept that loss itself',
    " && filesOf(sid, claim, known) !== 'lost'",
    '',
  ],
  [
    'oracle-forgotten-in-loss',
    'one of two voters is taken to have every write, although an oracle could replace it',
    'verifier.oracle === null && !',
    '!',
  ],
  [
    'foreign-voter-counts',
    'a voter with another history id counts for a new epoch',
    'counts = !isForeign && ',
    'counts = ',
  ],
  [
    'restore-forgotten',
    'a restored member and one with the replaced history elect each other',
    ' || hasLeft(a, b) || hasLeft(b, a)',
    '',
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
    ' || isOutvoted',
    '',
  ],
  [
    'foreign-epoch-stands',
    'a member stands with an epoch that no quorum has accepted',
    ' || evidence.isOwnEpochForeign',
    '',
  ],
];

/** Deliberate faults in the decision whose vote counts. */
export const standingMutants: readonly Mutant[] = rows.map(([name, fault, find, replace]) => ({
  name,
  fault,
  detectedBy: { script: 'standings.test.ts' },
  file: 'engine/replication/trust/standings.js',
  find,
  replace,
}));
