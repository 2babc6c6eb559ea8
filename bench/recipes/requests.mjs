// Counts the requests of each recipe at the server, beside those of Curator.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import { hasPeer } from '../../tests/support/peers.ts';
import { withEmptyServer } from '../shared/servers.mjs';
import { printTable, whole } from '../shared/table.mjs';
import { sessionTimeoutMs, startCurator, startMeerkat } from './libraries.mjs';
import { loads } from './loads.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */
/** @import { Library, Trial } from './libraries.mjs' */
/** @typedef {{ load: keyof typeof loads, recipe: string }} Row */

/** @type {(load: Row['load'], ...recipes: string[]) => Row[]} */
const under = (load, ...recipes) => recipes.map((recipe) => ({ load, recipe }));

const allRows = [
  ...under('turns', 'Mutex', 'ReentrantMutex', 'ReadWriteLock', 'MultiLock', 'Semaphore'),
  ...under('turns', 'LeaderLatch', 'LeaderSelector', 'Barrier'),
  ...under('calls', 'AtomicLong, one object'),
  ...under('together', 'AtomicLong', 'IdSequence', 'WorkerId', 'SnowflakeIds', 'NameTree'),
  ...under('together', 'DoubleBarrier', 'PersistentNode', 'ServiceRegistration', 'GroupMember'),
  ...under('readers', 'NodeCache', 'SharedCount', 'ConfigCenter', 'TransactionParticipant'),
  ...under('znodes', 'ChildrenCache', 'TreeCache', 'ServiceProvider'),
  ...under('producers', 'SimpleQueue', 'WorkQueue', 'PriorityQueue', 'DelayQueue'),
  ...under('consumers', 'SimpleQueue', 'WorkQueue'),
];
const notInCurator = [
  'IdSequence',
  'WorkerId',
  'SnowflakeIds',
  'NameTree',
  'ConfigCenter',
  'TransactionParticipant',
];
/**
 * A row is quadratic, and ends, when the requests per participant grow by more than this factor.
 */
const growthMax = 3;

/** @param {import('../run.mjs').BenchSettings} settings */
export async function recipeRequests({ data, rows: names, only, participants }) {
  if (only !== 'meerkat' && !hasPeer('application curator')) {
    throw new Error('Cannot count the requests of Curator: run .ci/install-peers bench');
  }
  const rows = allRows.filter(({ recipe }) => names?.includes(recipe.replace(/,.*/, '')) ?? true);
  const config = { forceSync: 'no', maxClientCnxns: 0, maxSessionTimeout: sessionTimeoutMs };
  /** @type {(start: typeof startMeerkat, some: Row[]) => ReturnType<typeof countRows>} */
  const count = (start, some) =>
    withEmptyServer(data, { config }, async (server) => {
      const library = await start(server.connectString);
      try {
        return await countRows(server, library, some, participants);
      } finally {
        await library.close();
      }
    });
  const shared = rows.filter(({ recipe }) => !notInCurator.includes(recipe));
  const ours = only === 'java' ? null : await count(startMeerkat, rows);
  const theirs = only === 'meerkat' ? null : await count(startCurator, shared);
  printTable(
    'Requests by the number of participants',
    ['Recipe', 'Load', ...participants.flatMap((size) => [whole(size), 'Curator'])],
    rows.map((row) => [
      row.recipe,
      row.load,
      ...participants.flatMap((_, at) =>
        [ours, theirs].map((counts) => whole(counts?.get(row)?.[at] ?? Number.NaN)),
      ),
    ]),
  );
}

/**
 * Returns the requests of each row, in the order of `sizes`.
 * @param {ServerProcess} server
 * @param {Library} library
 * @param {Row[]} rows
 * @param {number[]} sizes
 */
async function countRows(server, library, rows, sizes) {
  const results = new Map(rows.map((row) => [row, /** @type {number[]} */ ([])]));
  const growing = new Set(rows);
  for (const [at, count] of sizes.entries()) {
    for (const row of growing) {
      const trial = { recipe: row.recipe, path: `/${count}-${rows.indexOf(row)}`, count };
      const requests = await countTrial(server, library, row.load, trial);
      console.error(`${row.recipe}, ${row.load}, ${count}: ${requests}`);
      results.get(row)?.push(requests);
      const eachBefore = (results.get(row)?.[at - 1] ?? Infinity) / (sizes[at - 1] ?? 1);
      if (requests / count > growthMax * eachBefore) growing.delete(row);
    }
  }
  return results;
}

/**
 * @param {ServerProcess} server
 * @param {Library} library
 * @param {Row['load']} load
 * @param {Trial} trial
 */
async function countTrial(server, library, load, trial) {
  const { path, count } = trial;
  const all = Array.from({ length: count }, (_, index) => index);
  for (const index of all) await library.take('connect', index, trial);
  let own = 0;
  const zk = await connect(server.connectString, { hooks: { onCall: () => void own++ } });
  try {
    const quiet = () => requestsAtRest(server, 100 + count / 2);
    const before = await requestsSoFar(server);
    await zk.create(path);
    await loads[load]({ all, take: (step, at) => library.take(step, at, trial), quiet, zk, path });
    return (await quiet()) - before - own;
  } finally {
    await zk.close();
  }
}

/** @type {(server: ServerProcess, restMs: number) => Promise<number>} */
async function requestsAtRest(server, restMs) {
  for (let before = -1; ; await sleep(restMs)) {
    const requests = await requestsSoFar(server);
    if (requests === before) return requests;
    before = requests;
  }
}

/** @param {ServerProcess} server */
async function requestsSoFar(server) {
  const pattern = /^zk_op_count_(?!total|ping|\w+_session)\w+\t(\d+)$/gm;
  const lines = [...(await server.word('mntr')).matchAll(pattern)];
  return lines.reduce((sum, [, count]) => sum + Number(count), 0);
}
