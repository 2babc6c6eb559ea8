// `npm run bench`: runs the benchmarks of this project. For options: `npm run bench -- --help`.
// Each has a folder, and `shared/` has their common code. bench/README.md lists them.
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildWhenNeeded } from '../tools/build/parts.ts';
import { installWhenNeeded, root } from '../tools/shared/set-up.mjs';

/**
 * @typedef {object} BenchSettings
 * @property {string} data where the servers' directories are made: the disk that is measured
 * @property {string[] | undefined} reportParts
 * @property {number} rounds
 * @property {number} seconds
 * @property {number} warmUpSeconds
 * @property {number} connections
 * @property {number} sessions
 * @property {number} znodes
 * @property {number} failovers
 * @property {number[]} participants
 * @property {string[] | undefined} rows
 * @property {string[] | undefined} systems
 * @property {string | undefined} logs
 * @property {string} results
 * @property {number[] | undefined} sizes
 * @property {string[] | undefined} transports
 * @property {number[] | undefined} limits
 * @property {number | undefined} parallel
 * @property {string[] | undefined} floods
 * @property {string | undefined} quota
 * @property {number} tlsClients
 * @property {string | undefined} generator
 * @property {'java' | 'meerkat' | undefined} only
 */

const usage = `npm run bench [-- [scenario...] [options]]

Scenarios (default: throughput):
  throughput  operations per second of a standalone server beside Java, in alternating rounds
  tail        p99.9 of reads during snapshots, purges and other long work, beside Java
  ensemble    three members beside three Java members: operations per second
  elections   clients that are disconnected, and the longest write, when a leader goes; beside Java
  audit       writes with and without an audit log, in short alternating windows
  flood       latency of 20 clients while another one floods a server, or a follower
  steps       the longest steps of the engine that one client can cause
  tls-speed   reads and handshakes over TLS beside the Java server and beside plain reads
  tls-storm   many TLS clients return after a change of leader: the delay for plain clients
  tls-chains  forged certificate chains on client and member ports: the delay for clients
  tls         these three
  sizing      one server with --znodes; then three lose a disk and their leader, and are restored
  client      pipelined calls of the client library, beside node-zookeeper-client
  pick        time of ServiceProvider.pick() with each strategy
  watches     memory and time of a million watches
  all         all of these
  failures    lost sessions, disconnects, time without writes and with two holders of a lock after
              faults, under three client libraries; beside the newest release and Java (Linux)
  failures-page writes a summary of the saved failures into bench/failures/results.md
  crowd       thousands of sessions under load and after faults, beside Java; writes its figures (Linux)
  crowd-idle  memory and processor time for 50,000 idle sessions, and a stopped follower (Linux)
  crowd-rules checks the clients of these two against Java's client, kazoo and Curator (Linux)
  busy        speed and closed connections of three saturated members, beside the newest release
  recipes     requests of each recipe, and the client's time and memory at --sizes; beside Curator
  tools       walks, copies, deletions, imports, undo and history through each interface, at two sizes;
              beside zkCli (Linux, GNU time)
  linearizable ordinary and linearizable reads of three members, beside etcd (needs Go)
  zones       writes, locks and missed writes of members that are 1 and 10 ms apart and have network
              disks, beside Java; writes its figures (Linux)
  secure      the ensemble of meerkat init beside Java and etcd; writes its figures (Linux, Go)
  report      writes docs/internals/performance.md: ensembles, throughput, floor, costs, tail, footprint (Linux)

Options:
  --rounds <n>         rounds of each measurement (3; failures: 1)
  --seconds <s>        measured in each (8; crowd-idle: 10; secure: 10; zones: 2; client: 1; pick: 0.1)
  --warm-up <s>        before that (3; secure: 20; zones: 5); repeated in comparisons while Java compiles;
                       of crowd: the longest time for that (20)
  --connections <n>    of the load (50)
  --generator <path>   load for throughput from this program, which takes zkload's arguments
  --only <server>      measures java or meerkat alone
  --data <directory>   where the servers keep their data (the system's folder for temporary files)
  --znodes <n>         of tail, report and sizing (1100000)
  --sessions <n>       that expire in tail (10000); each takes a descriptor in two processes: see ulimit -n
  --report-parts <a,b> measures only these parts of report, and keeps the others of the same day
  --failovers <n>      rounds of elections (10)
  --rows <a,b>         of failures, such as kill, leader-dead or leader-dead-6: see
                       bench/README.md; of recipes, such as Mutex;
                       of zones: plain, observer, secure, one, many, lock, missed (all);
                       of crowd: reads, large, list, move, follower, leader, restart (all);
                       of tools: a row or an interface, such as deleteall or http (all)
  --participants <a,b> of recipes, and the instances of pick (10,100,1000)
  --systems <a,b>      of failures: meerkat, release, java, etcd (all but etcd);
                       of secure: meerkat, java, etcd, plain, floor (all);
                       of zones: java, meerkat, early (all);
                       of crowd and crowd-idle: meerkat, release, java (meerkat, java)
  --results <directory> where failures and crowd write their results (.build/failures, .build/crowd)
  --sizes <a,b>        sessions of crowd (1000,10000) and crowd-idle (50000); znodes of tools (100000,1000000)
                       and of recipes (500,50000), whose locks get a tenth as many waiters
  --transports <a,b>   of crowd: plain, tls (both; crowd-idle: plain)
  --limits <a,b>       of crowd: the cores that each member may use; 0 for no limit (0,0.25)
  --parallel <n>       trials of failures at a time (four for each core)
  --logs <directory>   keeps the logs of all rounds of failures and busy
  --floods <a,b>       large-writes, long-lists, reads, writes, multis, watches, connections (all)
  --quota <n>          fairServiceQuota during floods; 0 turns fair service off
  --tls-clients <n>    of tls-storm (2000)

The load runs on the same machine, so leave it alone meanwhile. The Java server is that of the tests
(.ci/install-peers gate), or the class path in ZOOKEEPER_CLASSPATH. For failures and recipes, run
.ci/install-peers bench.
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string' },
    seconds: { type: 'string' },
    'warm-up': { type: 'string' },
    connections: { type: 'string', default: '50' },
    generator: { type: 'string' },
    only: { type: 'string' },
    'report-parts': { type: 'string' },
    data: { type: 'string', default: tmpdir() },
    znodes: { type: 'string', default: '1100000' },
    sessions: { type: 'string', default: '10000' },
    failovers: { type: 'string', default: '10' },
    participants: { type: 'string', default: '10,100,1000' },
    rows: { type: 'string' },
    systems: { type: 'string' },
    logs: { type: 'string' },
    results: { type: 'string' },
    sizes: { type: 'string' },
    transports: { type: 'string' },
    limits: { type: 'string' },
    parallel: { type: 'string' },
    floods: { type: 'string' },
    quota: { type: 'string' },
    'tls-clients': { type: 'string', default: '2000' },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

const crowdResults = resolve(root, '.build/crowd');
/** @type {Record<string, Partial<BenchSettings>>} */
const ownDefaults = {
  crowd: { warmUpSeconds: 20, results: crowdResults },
  'crowd-idle': { seconds: 10, results: crowdResults },
  failures: { rounds: 1 },
  zones: { seconds: 2, warmUpSeconds: 5 },
  client: { seconds: 1, warmUpSeconds: 1 },
  pick: { seconds: 0.1, warmUpSeconds: 0.1 },
};

if (values.help) {
  console.log(usage);
} else {
  installWhenNeeded();
  buildWhenNeeded('command');
  await runScenarios(positionals.length === 0 ? ['throughput'] : positionals);
}

/** @param {string[]} names */
async function runScenarios(names) {
  // Imported after the build, which they depend on.
  const { throughput } = await import('./throughput/throughput.mjs');
  const { audit } = await import('./audit/audit.mjs');
  const { report } = await import('./report/report.mjs');
  const { tail } = await import('./tail/tail.mjs');
  const { ensemble } = await import('./throughput/ensemble.mjs');
  const { elections } = await import('./elections/elections.mjs');
  const { failures, failuresPage } = await import('./failures/failures.mjs');
  const { crowdScenarios } = await import('./crowd/crowd.mjs');
  const { busy } = await import('./busy/busy.mjs');
  const { linearizable } = await import('./linearizable/linearizable.mjs');
  const { secure, secureTimes } = await import('./secure/secure.mjs');
  const { zones } = await import('./zones/zones.mjs');
  const { sizing } = await import('./sizing/sizing.mjs');
  const { flood } = await import('./flood/flood.mjs');
  const { longestSteps } = await import('./steps/steps.mjs');
  const { tlsSpeed } = await import('./tls/tls-speed.mjs');
  const { tlsStorm } = await import('./tls/tls-storm.mjs');
  const { tlsChains } = await import('./tls/tls-chains.mjs');
  const { clientSpeed, pickSpeed } = await import('./client/client.mjs');
  const { recipeRequests } = await import('./recipes/requests.mjs');
  const { recipeSizes } = await import('./recipes/sizes.mjs');
  const { tools } = await import('./tools/tools.mjs');
  const { watches } = await import('./watches/watches.mjs');
  const tls = { 'tls-speed': tlsSpeed, 'tls-storm': tlsStorm, 'tls-chains': tlsChains };
  const chosen = names.flatMap((name) => (name === 'tls' ? Object.keys(tls) : name));
  /** @type {Record<string, (settings: BenchSettings) => Promise<void> | void>} */
  const scenarios = {
    throughput,
    audit,
    tail,
    sizing,
    flood,
    steps: longestSteps,
    ensemble,
    elections,
    ...tls,
    client: clientSpeed,
    pick: pickSpeed,
    watches,
  };
  /** @type {typeof scenarios} */
  const withOthers = {
    ...scenarios,
    failures,
    'failures-page': failuresPage,
    ...crowdScenarios,
    busy,
    recipes: (settings) => recipeRequests(settings).then(() => recipeSizes(settings)),
    tools,
    linearizable,
    secure,
    zones,
    report,
  };
  for (const name of names.includes('all') ? Object.keys(scenarios) : chosen) {
    const scenario = withOthers[name];
    if (scenario === undefined)
      throw new Error(`Cannot run "${name}": no such scenario\n\n${usage}`);
    await scenario(readSettings(name === 'secure' ? secureTimes : ownDefaults[name]));
  }
}

/**
 * @param {Partial<BenchSettings>} [defaults] of the scenario
 * @returns {BenchSettings}
 */
function readSettings({ rounds = 3, seconds = 8, warmUpSeconds = 3, results } = {}) {
  const { only } = values;
  if (only !== undefined && only !== 'java' && only !== 'meerkat') {
    throw new Error(`Cannot run the benchmarks: --only is ${only}, expected java or meerkat`);
  }
  return {
    data: resolve(values.data),
    reportParts: values['report-parts']?.split(','),
    rounds: Number(values.rounds ?? rounds),
    seconds: Number(values.seconds ?? seconds),
    warmUpSeconds: Number(values['warm-up'] ?? warmUpSeconds),
    connections: Number(values.connections),
    sessions: Number(values.sessions),
    failovers: Number(values.failovers),
    tlsClients: Number(values['tls-clients']),
    znodes: Number(values.znodes),
    participants: values.participants.split(',').map(Number),
    rows: values.rows?.split(','),
    systems: values.systems?.split(','),
    logs: values.logs === undefined ? undefined : resolve(values.logs),
    results: resolve(values.results ?? results ?? resolve(root, '.build/failures')),
    sizes: values.sizes?.split(',').map(Number),
    transports: values.transports?.split(','),
    limits: values.limits?.split(',').map(Number),
    parallel: values.parallel === undefined ? undefined : Number(values.parallel),
    floods: values.floods?.split(','),
    quota: values.quota,
    generator: values.generator,
    only,
  };
}
