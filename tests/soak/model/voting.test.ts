/** Checks the models with Spin. README.md explains them and their parameters. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

const defaults = {
  model: 'voting.pml',
  N: 3,
  ELECTIONS: 3,
  MISHAPS: 2,
  FOUNDED: 1,
  COPIES: 0,
  AUTOCREATE: 0,
  FIRST: 0,
  SECOND: 0,
  THIRD: 0,
  WRITES: 0,
  WITHOUT: 'None',
};
type Bounds = Partial<typeof defaults>;

/** The variables that the assertions of the properties begin with. */
type Property = 'keepsWrites' | 'keepsForks' | 'staysRelated' | 'elects' | 'readsLatest';

const timeoutMs = 600_000;

/** Each list is a set of voters, with one bit for each. */
const lists = { model: 'lists.pml', N: 4, ELECTIONS: 2, MISHAPS: 1, OBSERVERS: 0 };
const sites = { ...lists, FIRST: 0b0011, SECOND: 0b1100, THIRD: 0b0111, OBSERVERS: 1 };
const removals = { ...lists, FIRST: 0b1111, SECOND: 0b0111, THIRD: 0b1110 };
const replacement = { ...lists, FIRST: 0b0111, SECOND: 0b1011, THIRD: 0b1111 };
const five = { ...lists, N: 5, MISHAPS: 0 };

const early = { model: 'early-commits.pml', WRITES: 3 };
const earlyFive = { ...early, N: 5, WRITES: 1, MISHAPS: 1 };

const searches: Record<string, Bounds> = {
  'three voters with early commits': early,
  'two voters with early commits': { ...early, N: 2 },
  'five voters, which get no offers': earlyFive,
  'three voters that are founded from first files': { FOUNDED: 0 },
  'three voters that are founded with db.autocreate': { FOUNDED: 0, AUTOCREATE: 1 },
  'three voters that lose three disks': { MISHAPS: 3 },
  'three voters with two copies or lost disks': { COPIES: 1, ELECTIONS: 2 },
  'three voters with one copy in three elections': { COPIES: 1, MISHAPS: 1 },
  'two voters': { N: 2, FOUNDED: 0, COPIES: 1, ELECTIONS: 4, MISHAPS: 3 },
  'four voters': { N: 4, ELECTIONS: 2, MISHAPS: 4 },
  'four voters of which two different ones are removed': removals,
  'the same in three elections': { ...removals, ELECTIONS: 3, MISHAPS: 0 },
  'three voters of which one is replaced, or that grow to four': replacement,
  'the same lists in three elections': { ...replacement, ELECTIONS: 3, MISHAPS: 0 },
  'two voters that grow to three or shrink to one': {
    ...lists,
    N: 3,
    FIRST: 3,
    SECOND: 7,
    THIRD: 1,
    ELECTIONS: 4,
  },
  'voters and observers that exchange their roles': sites,
  'three voters of which any but one observe, in three elections': {
    ...sites,
    N: 3,
    FIRST: 7,
    SECOND: 1,
    THIRD: 4,
    ELECTIONS: 3,
  },
  'five voters that shrink to either three': { ...five, FIRST: 31, SECOND: 7, THIRD: 28 },
  'three voters that grow to five, or of which two are replaced': {
    ...five,
    FIRST: 7,
    SECOND: 31,
    THIRD: 28,
  },
};

const oneCopy = { COPIES: 1, ELECTIONS: 2, MISHAPS: 1 };
const omissions: readonly (readonly [string, Property, Bounds])[] = [
  ['without memory, an older copy loses a write', 'keepsWrites', { ...oneCopy, WITHOUT: 'Memory' }],
  ['without an owner, a clone loses a write', 'keepsWrites', { ...oneCopy, WITHOUT: 'Owner' }],
  ['a new voter that always counts loses a write', 'keepsWrites', { FOUNDED: 0, WITHOUT: 'New' }],
  [
    'a new voter that counts beside a lost one loses a write',
    'keepsWrites',
    { FOUNDED: 0, WITHOUT: 'Remembered' },
  ],
  [
    'four voters wait in vain if the intact ones have to be a quorum',
    'elects',
    { N: 4, ELECTIONS: 2, WITHOUT: 'Meeting' },
  ],
  ['without the skip, a member that missed a fork is foreign', 'staysRelated', { WITHOUT: 'Skip' }],
  ['a foreign witness stops an election', 'elects', { WITHOUT: 'Foreign' }],
  ['an intact voter that lacks a fork stops an election', 'elects', { WITHOUT: 'Lacking' }],
  ['a leader that takes a learner of another fork erases it', 'keepsForks', { WITHOUT: 'Refusal' }],
  [
    'without stored lists, two lists lose a write',
    'keepsWrites',
    { ...removals, WITHOUT: 'Stored' },
  ],
  [
    'if half of the old list can promise, an epoch has two leaders',
    'keepsWrites',
    { ...removals, WITHOUT: 'Promise' },
  ],
  [
    'a leader that serves before the old list knows the new one loses a write',
    'keepsWrites',
    { ...removals, WITHOUT: 'Synced' },
  ],
  [
    'an epoch that drops the old list before it serves loses a write',
    'keepsWrites',
    { ...removals, WITHOUT: 'Attempts' },
  ],
  [
    'lost disks that count for the old list lose a write',
    'keepsWrites',
    { ...removals, WITHOUT: 'Meeting' },
  ],
  [
    'a former voter that counts although it is ahead loses a write',
    'keepsWrites',
    { ...sites, WITHOUT: 'Ahead' },
  ],
  [
    'an offer beyond the log of the leader loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'LeaderLog' },
  ],
  [
    'a follower that commits before its sync loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'FollowerLog' },
  ],
  [
    'an offer to a follower that has not entered the epoch loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'Entered' },
  ],
  [
    'a follower that joins again and cuts an offer loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'Joining' },
  ],
  [
    'a follower with a lost disk that joins without its offer loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'LostDisk' },
  ],
  [
    'an ending leader that lets a follower cut an offer loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'Ending' },
  ],
  [
    'a failed leader that votes without its offers loses a write',
    'keepsWrites',
    { ...early, WITHOUT: 'Vote' },
  ],
  ['an offer without a quorum loses a write', 'keepsWrites', { ...earlyFive, WITHOUT: 'Quorum' }],
  [
    'an offer that counts the log of another follower loses a write',
    'keepsWrites',
    { ...earlyFive, WITHOUT: 'OtherLogs' },
  ],
  [
    'a read that waits for no offer misses an early commit',
    'readsLatest',
    { ...early, WITHOUT: 'Read' },
  ],
];

for (const [name, bounds] of Object.entries(searches)) {
  peerTest(
    `the rules keep all properties for ${name}`,
    ['spin', 'gcc'],
    async (context) => {
      const { report, steps } = await verify(bounds, '-O2');
      assert.match(report, /errors: 0$/m, `${report}\n${steps}`);
      assert.doesNotMatch(report, /Search not completed|search depth too small/);
      context.diagnostic(/\S+ states, stored/.exec(report)?.[0] ?? report);
    },
    { timeoutMs },
  );
}

for (const [name, property, bounds] of omissions) {
  peerTest(
    name,
    ['spin', 'gcc'],
    async (context) => {
      const { report, steps } = await verify(bounds, '-O0');
      assert.match(report, new RegExp(`assertion violated \\(*${property}\\b`));
      context.diagnostic(steps);
    },
    { timeoutMs },
  );
}

/** Searches all states. Returns the report of the verifier, and the steps to a violation. */
async function verify(
  bounds: Bounds,
  optimisation: string,
): Promise<{ report: string; steps: string }> {
  const { model, ...parameters } = { ...defaults, ...bounds };
  const options = { cwd: temporaryDirectory('model'), timeoutMs };
  copyFileSync(join(repositoryRoot, 'tests/soak/model', model), join(options.cwd, model));
  const macros = Object.entries(parameters).map((pair) => `-D${pair.join('=')}`);
  await runProgramOk('spin', [...macros, '-a', model], options);
  const flags = [optimisation, '-w', '-DSAFETY', '-DNOREDUCE', '-DMEMLIM=3000'];
  await runProgramOk('gcc', [...flags, '-o', 'pan', 'pan.c'], options);
  const { stdout: report } = await runProgramOk(
    join(options.cwd, 'pan'),
    ['-n', '-m1000000'],
    options,
  );
  if (!report.includes('assertion violated')) return { report, steps: '' };
  const { stdout } = await runProgram('spin', [...macros, '-t', '-T', '-B', model], options);
  const lines = stdout.split('\n').filter((line) => line !== '' && !line.startsWith('spin:'));
  return { report, steps: lines.join('; ') };
}
