// The areas of `npm run soak`.
import { join } from 'node:path';
import { root } from './set-up.mjs';
import { processFolders } from './test-phases.mjs';

/**
 * @typedef {object} Area
 * @property {string[]} [parts] runs the test files whose path has one of these parts
 * @property {number} [concurrency] of these files. Default: 1
 * @property {string[]} [program] runs this script with its arguments instead
 * @property {Record<string, string>} [environment] additional variables
 * @property {{ project: string, name: string }} [node] another Node.js: an npm project, and its
 * package
 * @property {string[]} [projects] further npm projects that its tests need
 */

const downloads = join(root, 'tools', 'release', 'downloads');

/** Files of the soak that also run on the other versions of Node.js. */
const onEveryNode = [
  'admin/api-ensemble',
  'admin/applications',
  'admin/long-recovery',
  'admin/restored-members',
  'admin/silent-thread',
  'archive/backup-mishaps',
  'archive/command-failures',
  'archive/printed-commands',
  'archive/restore-mishaps',
  'archive/subtree-commands',
  'archive/supervised-archiver',
  'archive/wrong-trees',
  'browsers/console/phone',
  'browsers/console/step-down',
  'journey/three-members',
  'security/secure-restore',
  'security/tls-silent-clients',
  'server/differential',
].map((name) => `tests/soak/${name}.test.ts`);

/**
 * @param {number} seed the first seed of everything that takes one
 * @returns {Record<string, Area>} by name, in the order of a run
 */
export function soakAreas(seed) {
  /** @type {(name: string, concurrency?: number) => Area} */
  const folder = (name, concurrency = 1) => ({ parts: [`tests/soak/${name}/`], concurrency });
  const processes = { parts: [...processFolders, ...onEveryNode], concurrency: 2 };
  const shippedNode = { project: join(downloads, 'runtimes'), name: `node-linux-${process.arch}` };
  return {
    ensembles: folder('ensembles'),
    'zookeeper-3.9': { ...folder('ensembles'), environment: { ZOOKEEPER: '3.9' } },
    'zookeeper-3.8': { ...folder('ensembles'), environment: { ZOOKEEPER: '3.8' } },
    upgrade: folder('upgrade'),
    server: folder('server', 2),
    security: folder('security', 2),
    admin: folder('admin', 2),
    archive: folder('archive', 2),
    journey: folder('journey'),
    clients: folder('clients', 2),
    suites: folder('suites'),
    applications: folder('applications'),
    browsers: folder('browsers'),
    'oldest-node': {
      ...processes,
      node: { project: join(downloads, 'consumers'), name: `node-20-${process.arch}` },
    },
    'shipped-node': {
      ...processes,
      node: shippedNode,
      environment: {
        DIFFERENTIAL_SEED: `${seed}`,
        DIFFERENTIAL_REQUESTS: '100000',
        KILL_9_SEED: `${seed}`,
        KILL_9_COUNT: '50',
      },
    },
    // The executable, the Debian package and the image contain that Node.js anyway.
    'shipped-release': {
      parts: ['tests/soak/upgrade/', 'tests/release/npm/'],
      node: shippedNode,
      projects: [join(downloads, 'consumers')],
    },
    'fixed-seeds': { parts: ['-simulation.test', 'storage-crash'] },
    seeds: newSeeds(seed),
    model: folder('model'),
    explore: { program: ['packages/simulator/dist/explorer/explore.js', '--soak'] },
    mutants: {
      parts: ['series/mutants.', 'series/explorer-mutants.'],
      environment: { MUTANTS: 'all' },
    },
    branches: { program: ['packages/simulator/dist/branches/simulate-branches.js'] },
    speed: { program: ['bench/release.mjs'] },
    fuzz: { ...folder('fuzz'), environment: { FUZZ_SEED: `${seed}` } },
    porcupine: folder('porcupine'),
    chaos: { program: ['tests/dist/chaos/chaos.js', '--minutes', '3', '--seed', `${seed}`] },
  };
}

/**
 * @param {number} seed the first one
 * @returns {Area}
 */
function newSeeds(seed) {
  /** @param {number} count */
  const seeds = (count) => `${seed}..${seed + count - 1}`;
  return {
    parts: [
      '-simulation.test',
      'storage-crash',
      'order-property',
      'model/model.',
      'hostile/fuzz',
      'client/src/recipes/faults.',
    ],
    environment: {
      ENSEMBLE_SEEDS: seeds(1000),
      RECIPE_SIMULATION_SEEDS: seeds(500),
      BACKUP_SEEDS: seeds(60),
      SUBTREE_SEEDS: seeds(300),
      LIVENESS_SEEDS: seeds(500),
      PARTITION_SEEDS: seeds(500),
      FORK_SEEDS: seeds(300),
      ELECTION_SEEDS: seeds(500),
      STORAGE_SEEDS: seeds(100),
      ORDER_SEEDS: seeds(150),
      MODEL_SEEDS: seeds(25),
      RECIPE_FIRST_SEED: `${seed}`,
      FUZZ_SEED: `${seed}`,
    },
  };
}
