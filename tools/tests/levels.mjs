// Decides which command runs a test file.

/** @typedef {'quick' | 'integration' | 'soak' | 'release'} Level */

/** The folders of the gate whose tests open real sockets and start real servers. */
export const processFolders = [
  'tests/process/',
  ...['server', 'testing', 'cli'].map((name) => `packages/${name}/`),
];

/**
 * The files of `tests/process/` that `npm test` runs. They need only Node.js. All others of that
 * folder are integration tests.
 */
export const quickProcessFiles = filesIn('tests/process', [
  'promises/surface',
  'promises/later-formats',
  'promises/old-commands',
  'promises/old-programs',
  'failover',
  'kill-9',
]);

/** The integration tests outside of `tests/process/`: they are slow, or need other programs. */
export const slowFiles = [
  ...filesIn('packages/simulator/src', [
    'series/explorer',
    'series/mutants',
    'series/pinned-cases',
    'pinned/harm',
    'pinned/liveness',
    'pinned/recipes',
    'series/backup-simulation',
    'series/ensemble-simulation',
    'series/recipe-simulation',
    'branches/unexecuted-places',
    'cluster/other-lists',
    'cluster/change-by-restarts',
    'cluster/reconfiguration',
    'cluster/interrupted-change',
    'cluster/slow-links',
    'hostile/hostile-leaders',
    'regressions/synchronisation',
    'regressions/membership',
    'regressions/history-id',
    'regressions/far-epochs',
    'regressions/back-to-zookeeper',
    'regressions/foreign-disk',
    'regressions/operator-steps',
    'regressions/counter-ends',
    'regressions/archived-gaps',
    'regressions/links',
    'cluster/former-voters',
    'cluster/long-synchronisation',
    'cluster/transaction-size',
    'requests/bounds',
    'requests/totals',
    'requests/keeper-long-reads',
    'series/subtree-simulation',
    'storage/adoption-crashes',
    'storage/remedies',
    'cluster/leases',
    'cluster/election-hold',
  ]),
  ...filesIn('packages/client/src', ['recipes/contract', 'settles']),
  ...filesIn('packages/archive/src', ['source/load-snapshot']),
  ...filesIn('packages/playground/src', ['lessons/solutions', 'lessons/results']),
  ...filesIn('packages/cli/src', [
    'commands/set-up/installation',
    'commands/set-up/access',
    'commands/set-up/local-server',
    'commands/member/member-change',
    'folder/ensemble-record',
    'folder/init-folder',
    'commands/ensemble/run-ensemble',
    'commands/test-server/test-server',
    'commands/shell/shell-tls',
    'base/command-line',
  ]),
  ...filesIn('packages/testing/src', ['test-ensemble', 'random-verbs']),
  ...filesIn('packages/server/src', [
    'directory-lock/data-directory-lock',
    'start-server',
    'logging/log-output',
  ]),
  ...filesIn('tests', [
    'fuzz/targets',
    'fuzz/fuzzer/fuzzer',
    'cross-package/loss-acceptor',
    'repository/test-runner',
  ]),
];

/** The files that run their seeds from a variable. */
export const seriesFiles = filesIn('packages/simulator/src', [
  'series/all-series',
  'series/partition-simulation',
  'series/fork-simulation',
  'election/election-simulation',
  'storage/storage-crash',
  'storage/file-loss-seeds',
  'requests/order-property',
  'model/model',
  'limits/data-quota-seeds',
]);

/** Both commands run these files, each with its share of the seeds or releases. */
export const dividedFiles = [
  ...seriesFiles,
  ...filesIn('tests/process', ['promises/stored-data', 'judge']),
];

/**
 * The share of each command. A range begins again at 1 if its test asserts something that only
 * the whole range shows. Each of the 24 scenarios of recipes gets two seeds.
 */
const shares = {
  ENSEMBLE_SEEDS: { quick: '1..2', integration: '3..24' },
  STANDALONE_SEEDS: { quick: '1..2', integration: '3..5' },
  HARM_SEEDS: { quick: '1..17', integration: '18..96' },
  CROWD_SEEDS: { quick: '1..8', integration: '9..32' },
  HANDSHAKE_SEEDS: { quick: '1..3', integration: '4..9' },
  LIVENESS_SEEDS: { quick: '1..3', integration: '4..30' },
  BACKUP_SEEDS: { quick: '1..2', integration: '3..5' },
  SUBTREE_SEEDS: { quick: '1..2', integration: '1..10' },
  RECIPE_SIMULATION_SEEDS: { quick: '1..6', integration: '7..48' },
  PARTITION_SEEDS: { quick: '1..5', integration: '6..50' },
  FORK_SEEDS: { quick: '1..2', integration: '1..20' },
  ELECTION_SEEDS: { quick: '1..30', integration: '31..150' },
  STORAGE_SEEDS: { quick: '1..10', integration: '11..30' },
  FILE_LOSS_SEEDS: { quick: '1..4', integration: '5..40' },
  QUOTA_SEEDS: { quick: '1..6', integration: '7..40' },
  ORDER_SEEDS: { quick: '1..30', integration: '31..150' },
  MODEL_SEEDS: { quick: '1..3', integration: '4..25' },
  JUDGE_SEEDS: { quick: '1..8', integration: '9..50' },
  RELEASES: { quick: 'newest', integration: 'earlier' },
};

/**
 * @param {string} source the path of a test file from the top of the repository
 * @returns {Level[]}
 */
export function levelsOf(source) {
  if (source.startsWith('tests/soak/')) return ['soak'];
  if (source.startsWith('tests/release/')) return ['release'];
  if (dividedFiles.includes(source)) return ['quick', 'integration'];
  if (quickProcessFiles.includes(source)) return ['quick'];
  const isSlow = source.startsWith('tests/process/') || slowFiles.includes(source);
  return [isSlow ? 'integration' : 'quick'];
}

/**
 * Whether CI runs a file for every change.
 * @param {string} source
 */
export function isInGate(source) {
  return levelsOf(source).some((level) => level === 'quick' || level === 'integration');
}

/**
 * Returns the variables for the test files of a level. Those that are set already stay.
 * @param {'quick' | 'integration'} level
 * @returns {NodeJS.ProcessEnv}
 */
export function environmentOf(level) {
  /** @type {NodeJS.ProcessEnv} */
  const environment = level === 'quick' ? { PEERS: 'none' } : {};
  for (const [name, share] of Object.entries(shares)) {
    environment[name] = process.env[name] ?? share[level];
  }
  return environment;
}

/**
 * @param {string} folder
 * @param {readonly string[]} names of test files, without `.test.ts`
 */
export function filesIn(folder, names) {
  return names.map((name) => `${folder}/${name}.test.ts`);
}
