// The areas of `npm run soak`.
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { filesIn, processFolders, seriesFiles } from '../tests/levels.mjs';

/**
 * @typedef {object} Area
 * @property {string[]} [parts] runs the test files whose path has one of these parts
 * @property {number} [concurrency] of these files. Default: 1
 * @property {number} [minutesMax] for each of them. Default: 20
 * @property {[string, ...string[]]} [program] runs this script with its arguments instead
 * @property {NodeJS.ProcessEnv} [environment] additional variables
 * @property {{ project: string, name: string }} [node] another Node.js: an npm project, and its
 * package
 * @property {string[]} [projects] further npm projects that its tests need
 * @property {string} [peers] the level of `.ci/install-peers` that it needs. Default: soak
 * @property {boolean} [isForRelease] whether it runs only by its name, or with `--release`
 */

const downloads = join(root, 'tools', 'release', 'downloads');

/** Files of the soak that also run on the Node.js of the executable and the image. */
const onShippedNode = filesIn('tests/soak', [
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
]);

/** The time of each test of a series at night, and its number of seeds before a release. */
const seriesBudgets = {
  ENSEMBLE_SEEDS: { seconds: 180, count: 1000 },
  STANDALONE_SEEDS: { seconds: 10, count: 100 },
  LIVENESS_SEEDS: { seconds: 60, count: 500 },
  HARM_SEEDS: { seconds: 30, count: 1600 },
  CROWD_SEEDS: { seconds: 30, count: 400 },
  HANDSHAKE_SEEDS: { seconds: 15, count: 100 },
  BACKUP_SEEDS: { seconds: 40, count: 60 },
  SUBTREE_SEEDS: { seconds: 30, count: 300 },
  RECIPE_SIMULATION_SEEDS: { seconds: 40, count: 500 },
  PARTITION_SEEDS: { seconds: 20, count: 500 },
  FORK_SEEDS: { seconds: 30, count: 300 },
  ELECTION_SEEDS: { seconds: 5, count: 500 },
  STORAGE_SEEDS: { seconds: 3, count: 100 },
  FILE_LOSS_SEEDS: { seconds: 5, count: 500 },
  ORDER_SEEDS: { seconds: 3, count: 150 },
  QUOTA_SEEDS: { seconds: 5, count: 200 },
  MODEL_SEEDS: { seconds: 5, count: 25 },
};

/**
 * @param {number} seed the first seed of everything that takes one
 * @param {boolean} isRelease whether the areas are whole. Some are a sample otherwise
 * @returns {Record<string, Area>} by name, in the order of a run
 */
export function soakAreas(seed, isRelease) {
  /** @type {(area: Area, sample: Area) => Area} */
  const sampled = (area, sample) => (isRelease ? area : { ...area, ...sample });
  /** @param {string} version */
  const beside = (version) =>
    sampled(folder('ensembles', 2, { ZOOKEEPER: version }), {
      parts: filesIn('tests/soak/ensembles', ['rolling-replacement', 'ensemble-sync']),
    });
  const others = Object.entries(releaseAreas(seed));
  return {
    ensembles: folder('ensembles', 3),
    'zookeeper-3.9': beside('3.9'),
    'zookeeper-3.8': beside('3.8'),
    upgrade: folder('upgrade', 2),
    failures: folder('failures', 1),
    crowd: folder('crowd', 1),
    memory: folder('memory', 1),
    server: folder('server', 3),
    security: folder('security', 3),
    admin: folder('admin', 3),
    archive: folder('archive', 3),
    journey: folder('journey', 2),
    'journey-of-release': {
      ...folder('journey', 2, { GUIDES: 'release' }),
      parts: filesIn('tests/soak/journey', ['production', 'on-call']),
    },
    clients: folder('clients', 2),
    applications: sampled(folder('applications', 1), {
      parts: filesIn('tests/soak/applications', ['kafka', 'solr', 'hbase', 'dubbo']),
      concurrency: 2,
      environment: { APPLICATIONS_ON: 'meerkat' },
    }),
    browsers: folder('browsers', 2),
    seeds: newSeeds(seed, isRelease),
    judge: {
      program: ['tests/judge/judge.ts', '--seed', `${seed}`, '--seeds', isRelease ? '1000' : '300'],
    },
    fuzz: folder('fuzz', 1, { FUZZ_SEED: `${seed}` }),
    porcupine: folder('porcupine', 1),
    chaos: { program: ['tests/chaos/chaos.ts', '--minutes', '3', '--seed', `${seed}`] },
    ...Object.fromEntries(others.map(([name, area]) => [name, { ...area, isForRelease: true }])),
  };
}

/**
 * @param {number} seed
 * @returns {Record<string, Area>}
 */
function releaseAreas(seed) {
  const shippedNode = { project: join(downloads, 'runtimes'), name: `node-linux-${process.arch}` };
  return {
    suites: folder('suites', 1),
    machine: { ...folder('machine', 2), peers: 'machine', minutesMax: 60 },
    containers: { ...folder('containers', 2), peers: 'containers', minutesMax: 120 },
    'shipped-node': {
      parts: [...processFolders, ...onShippedNode],
      concurrency: 2,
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
    'fixed-seeds': { parts: seriesFiles },
    model: folder('model', 1),
    explore: { program: ['packages/simulator/src/explorer/explore.ts', '--soak'] },
    mutants: {
      parts: ['series/mutants.', 'series/explorer-mutants.'],
      environment: { MUTANTS: 'all' },
      minutesMax: 180,
    },
    branches: { program: ['packages/simulator/src/branches/simulate-branches.ts'] },
    'chaos-of-three': {
      program: ['tests/chaos/chaos.ts', '--members', '3', '--minutes', '3', '--seed', `${seed}`],
    },
    speed: { program: ['bench/release/release.mjs'] },
  };
}

/**
 * @param {string} name in `tests/soak`
 * @param {number} concurrency
 * @param {NodeJS.ProcessEnv} [environment]
 * @returns {Area}
 */
function folder(name, concurrency, environment = {}) {
  return { parts: [`tests/soak/${name}/`], concurrency, environment };
}

/**
 * @param {number} seed the first one
 * @param {boolean} isRelease
 * @returns {Area}
 */
function newSeeds(seed, isRelease) {
  /** @type {NodeJS.ProcessEnv} */
  const environment = { RECIPE_FIRST_SEED: `${seed}`, FUZZ_SEED: `${seed}` };
  for (const [name, { seconds, count }] of Object.entries(seriesBudgets)) {
    environment[name] = isRelease ? `${seed}..${seed + count - 1}` : `${seed}+${seconds}s`;
  }
  return {
    parts: [...seriesFiles, 'hostile/fuzz', 'client/src/recipes/faults.'],
    environment,
    minutesMax: 180,
  };
}
