// The selection that `npm test` runs: all quick tests, and the slow ones whose subject has changed.
// `npm run test:all` runs everything, and so does `npm test` where `CI` or `PEERS` is set.
import { spawnSync } from 'node:child_process';
import { root } from './set-up.mjs';

/**
 * Seeds and repetitions of the tests that have many. The whole run uses the defaults of the test
 * files. Variables that are set in the environment have precedence.
 * @type {Readonly<Record<string, string>>}
 */
const shortSeries = {
  ENSEMBLE_SEEDS: '1..4',
  RECIPE_SIMULATION_SEEDS: '1..20',
  BACKUP_SEEDS: '1..3',
  STORAGE_SEEDS: '1..30',
  ELECTION_SEEDS: '1..100',
  ORDER_SEEDS: '1..40',
  MODEL_SEEDS: '1..8',
  KILL_9_COUNT: '5',
  DIFFERENTIAL_REQUESTS: '5000',
};

/**
 * Tests that start many processes, each with the folders whose changes add it to the quick run.
 * Keys and folders are beginnings of paths, and the first matching key counts. A test also runs
 * when its own file has changed.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
const slowTests = {
  'packages/cli/src/ensemble/run-ensemble': ['packages/cli/src/ensemble/', 'packages/server/'],
  'packages/cli/src/init/init-folder': ['packages/cli/src/init/'],
  'tests/peers/security/init': ['packages/cli/src/init/'],
  'tests/peers/security/secrets': ['packages/server/src/configuration/keys/'],
  'packages/cli/src/test-server/': ['packages/cli/src/test-server/', 'packages/testing/'],
  'packages/server/src/start-server': ['packages/server/', 'packages/engine/'],
  'packages/cli/src/main': ['packages/cli/', 'packages/server/'],
  'packages/simulator/src/ensemble/ensemble-simulation': [
    'packages/protocol/',
    'packages/engine/',
    'packages/client/src/session/',
    'packages/simulator/',
  ],
  'packages/simulator/src/backup/backup-simulation': ['packages/archive/', 'packages/simulator/'],
  'tests/peers/archive/backup-mishaps': ['packages/cli/src/operations/backup/'],
  'tests/peers/archive/backup-s3': ['packages/cli/src/operations/stores/'],
  'tests/peers/archive/backup.': ['packages/cli/src/operations/backup/'],
  'packages/simulator/src/mutants/mutants.': ['packages/simulator/'],
  'packages/simulator/src/recipes/recipe-simulation': [
    'packages/client/',
    'packages/simulator/src/recipes/',
  ],
  'packages/playground/src/world/': ['packages/playground/', 'packages/simulator/'],
  'packages/playground/src/lessons/': [
    'packages/playground/',
    'packages/engine/',
    'packages/client/',
    'packages/simulator/',
  ],
  'tests/client-document': ['packages/client/', 'docs/client.md'],
  'tests/recipes-document': ['packages/client/', 'docs/recipes.md'],
  'tests/examples.': ['packages/client/', 'packages/testing/', 'docs/', 'README'],
  'tests/example-folders': ['examples/'],
  'tests/peers/archive/history': [
    'packages/archive/src/history/',
    'packages/cli/src/operations/history/',
  ],
  'tests/peers/archive/past-': ['packages/admin/src/past/', 'packages/server/src/admin/'],
  'tests/fuzz/fuzz': ['tests/fuzz/'],
  'tests/peers/security/tls-': [
    'packages/tls/',
    'packages/server/src/security/tls/',
    'packages/server/src/security/tls-threads/',
    'packages/server/src/io-threads/',
    'packages/server/src/listener/',
  ],
  'tests/support/differential': [
    'packages/protocol/',
    'packages/engine/',
    'tests/support/differential/',
  ],
  'tests/peers/moving-connections': [
    'packages/server/src/io-threads/',
    'packages/server/src/placement/',
    'packages/server/src/listener/',
  ],
  'tests/peers/slow-readers': ['packages/server/src/io-threads/', 'packages/server/src/listener/'],
  'tests/peers/stuck-threads': ['packages/server/src/io-threads/', 'packages/server/src/listener/'],
  'tests/process/kill-9': ['packages/engine/src/storage/', 'packages/server/src/ports/'],
  'tests/peers/console/tree': ['packages/console/'],
  'tests/peers/playground/command': ['packages/cli/src/playground/', 'packages/admin/src/static/'],
  'tests/peers/playground/fault-lab': [
    'packages/playground/src/seeds/',
    'packages/playground/src/page/seed-player/',
  ],
  'tests/peers/playground/seeds': ['packages/simulator/src/base/', 'tools/seeds/'],
  'tests/peers/playground/lessons': ['packages/playground/src/page/lesson/'],
  'tests/peers/playground/panels': ['packages/playground/src/page/panels/'],
  'tests/peers/handover': ['packages/engine/src/storage/', 'packages/engine/src/database/'],
  'tests/peers/ensemble.': ['packages/engine/src/replication/wire/'],
  'tests/peers/election': ['packages/engine/src/election/'],
  'tests/peers/kazoo': ['packages/engine/src/sessions/', 'packages/server/src/listener/'],
  'tests/soak/server/settings': ['packages/server/src/configuration/'],
  'tests/peers/four-letter-words': ['packages/server/src/four-letter-words/'],
  'tests/peers/security/sasl-': [
    'packages/sasl/',
    'packages/protocol/src/sasl/',
    'packages/client/src/sasl/',
    'packages/server/src/security/sasl/',
  ],
  'tests/peers/security/acl-table': ['packages/engine/src/access/'],
  'tests/peers/security/audit': ['packages/engine/src/audit/', 'packages/server/src/audit/'],
  'tests/peers/security/auth-providers': ['packages/server/src/security/access/'],
  'tests/peers/security/member-': [
    'packages/server/src/security/members/',
    'packages/server/src/ports/node-peer-network',
  ],
  'tests/peers/archive/doctor': ['packages/cli/src/operations/doctor/'],
  'tests/peers/archive/file-tools': ['packages/cli/src/operations/files/'],
  'tests/peers/admin/api-a': ['packages/admin/src/identity/', 'packages/server/src/admin/access/'],
  'tests/peers/admin/api-changes': ['packages/admin/src/changes/', 'packages/admin/src/log/'],
  'tests/peers/admin/api-znodes': ['packages/admin/src/znodes/', 'packages/admin/src/writes/'],
  'tests/peers/security/limits': ['packages/engine/src/connections/'],
  'tests/peers/admin/hostile-requests': ['packages/admin/src/listener/'],
  'tests/peers/admin/commands': ['packages/server/src/admin/commands/'],
  'tests/peers/archive/subtree-': [
    'packages/archive/src/subtree/',
    'packages/cli/src/operations/subtree/',
  ],
  'tests/peers/archive/worst-night': ['docs/worst-night.md'],
  'tests/peers/archive/restore-': [
    'packages/archive/src/restore/',
    'packages/cli/src/operations/restore/',
  ],
  'tests/peers/archive/undo-': ['packages/archive/src/subtree/'],
  'tests/peers/admin/locks': ['packages/admin/src/locks/', 'packages/api/src/locks/'],
  'tests/peers/admin/sessions': [
    'packages/admin/src/sessions/',
    'packages/server/src/admin/sessions/',
  ],
  'tests/peers/admin/backup': ['packages/server/src/admin/backup/'],
  'tests/peers/admin/shell-terminal': ['packages/cli/src/shell/'],
  'tests/peers/admin/completions': ['packages/cli/src/completion/'],
  'tests/peers/admin/image': ['deploy/Dockerfile', 'deploy/docker/'],
  'tests/peers/shell': ['packages/cli/src/shell/'],
  'tests/peers/recipes-curator': ['packages/client/src/recipes/'],
  'tests/peers/': [],
  'tests/release/': [],
};

/**
 * Whether the environment asks for the whole run: a build server sets `CI`, and `PEERS=required`
 * asks for tests that the quick run does not have.
 * @param {Readonly<Record<string, string | undefined>>} environment
 * @returns {boolean}
 */
export function isWholeRun({ CI = '', PEERS }) {
  return PEERS === 'required' || !['', '0', 'false'].includes(CI);
}

/**
 * Whether a test file is in the quick run.
 * @param {string} source its path from the top of the repository
 * @param {readonly string[]} changed the result of `changedFiles`
 * @returns {boolean}
 */
export function isInQuickRun(source, changed) {
  const [, subjects] = Object.entries(slowTests).find(([test]) => source.startsWith(test)) ?? [];
  if (subjects === undefined) return true;
  return changed.some((file) => file === source || subjects.some((path) => file.startsWith(path)));
}

/**
 * Lists the files that differ from the main branch of the origin, or else from the last commit,
 * including new ones. Outside a git clone there are none.
 * @returns {string[]}
 */
export function changedFiles() {
  const [base = 'HEAD'] = git('merge-base', 'HEAD', 'origin/HEAD');
  return [
    ...git('diff', '--name-only', base),
    ...git('ls-files', '--others', '--exclude-standard'),
  ];
}

/**
 * @param {string[]} args
 * @returns {string[]} the printed lines; none when the command fails
 */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.split('\n').filter((line) => line !== '') : [];
}

/**
 * Sets the variables that shorten series of seeds, for this process and its children.
 * @param {Record<string, string | undefined>} environment
 */
export function shortenSeries(environment) {
  for (const [name, value] of Object.entries(shortSeries)) environment[name] ??= value;
}
