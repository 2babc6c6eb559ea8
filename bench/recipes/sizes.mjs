// Measures a client's processor time for each change, and its memory, in small and large recipes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '@meerkat/client';
import { Mutex, PriorityQueue } from '@meerkat/client/recipes';
import { javaArguments } from '../../tests/support/java-programs.ts';
import { withEmptyServer } from '../shared/servers.mjs';
import { fixed, median, printTable, whole } from '../shared/table.mjs';
import { sessionTimeoutMs } from './libraries.mjs';

/** @import { ZooKeeper } from '@meerkat/client' */
/** @typedef {{ recipe: string, size: number }} Row */
/** @typedef {{ us: number, bytes: number }} Cost */
/** @typedef {Awaited<ReturnType<typeof startClient>>} Client */

const allRecipes = ['ChildrenCache', 'GroupMember', 'ServiceProvider', 'PriorityQueue', 'Mutex'];
/** A lock has this many times fewer waiters than the other recipes have znodes. */
const znodesPerWaiter = 10;
let trialCount = 0;

/** @param {import('../run.mjs').BenchSettings} settings */
export async function recipeSizes(settings) {
  const { data, only, rows: names, sizes = [500, 50_000] } = settings;
  const rows = allRecipes
    .filter((recipe) => names?.includes(recipe) ?? true)
    .flatMap((recipe) =>
      sizes.map((size) => ({
        recipe,
        size: recipe === 'Mutex' ? Math.ceil(size / znodesPerWaiter) : size,
      })),
    );
  if (rows.length === 0) return;
  const config = { forceSync: 'no', maxSessionTimeout: sessionTimeoutMs };
  const lines = await withEmptyServer(data, { config }, async ({ connectString }) => {
    const zk = await connect(connectString, { sessionTimeoutMs });
    const clients = [
      only === 'java' ? null : await startClient('meerkat', connectString),
      only === 'meerkat' ? null : await startClient('java', connectString),
    ];
    try {
      const all = [];
      for (const row of rows) all.push(await measureRow(zk, clients, row, settings));
      return all;
    } finally {
      await Promise.all([zk.close(), ...clients.map((client) => client?.close())]);
    }
  });
  const head = ['Recipe', 'Size', 'µs for a change', 'Curator', 'Share', 'MB', 'Curator'];
  printTable("The client's processor time and memory by the size of a recipe", head, lines);
}

/**
 * The libraries take turns. Their first round only warms them up.
 * @param {ZooKeeper} zk
 * @param {(Client | null)[]} clients
 * @param {Row} row
 * @param {{ rounds: number, seconds: number }} settings
 */
async function measureRow(zk, clients, row, { rounds, seconds }) {
  const costs = clients.map(() => /** @type {Cost[]} */ ([]));
  const measure = row.recipe === 'Mutex' ? measureTurns : measureChanges;
  for (let round = 0; round <= rounds; round++) {
    for (const [at, client] of clients.entries()) {
      if (client === null) continue;
      const path = `/sized-${++trialCount}`;
      await zk.create(path);
      const cost = await measure(zk, client, { ...row, path }, seconds);
      await client.step('stop');
      await zk.deleteTree(path);
      if (round > 0) costs[at]?.push(cost);
    }
  }
  const [ours = Number.NaN, theirs = Number.NaN] = costs.map((all) =>
    median(all.map(({ us }) => us)),
  );
  const memory = costs.map((all) => fixed(median(all.map(({ bytes }) => bytes)) / 1e6, 1));
  return [
    row.recipe,
    whole(row.size),
    whole(ours),
    whole(theirs),
    fixed(ours / theirs, 2),
    ...memory,
  ];
}

/**
 * Adds one znode after the other. A queue keeps its size, and a cache at most doubles.
 * @param {ZooKeeper} zk
 * @param {Client} client
 * @param {Row & { path: string }} trial
 * @param {number} seconds
 * @returns {Promise<Cost>}
 */
async function measureChanges(zk, client, { recipe, size, path }, seconds) {
  const isQueue = recipe === 'PriorityQueue';
  /** @type {(id: number, priority: number) => Promise<unknown>} */
  const add = (id, priority) =>
    isQueue
      ? new PriorityQueue(zk, path).put(priority, 'x')
      : zk.create(
          `${path}/${id}`,
          JSON.stringify({ name: path.slice(1), id: `${id}`, serviceType: 'STATIC' }),
        );
  for (let first = 0; first < size; first += 1000) {
    const length = Math.min(1000, size - first);
    await Promise.all(Array.from({ length }, (_, index) => add(first + index, 1)));
  }
  const emptyBytes = await client.step('memory');
  await client.step('start', recipe, path, size);
  const bytes = (await client.step('memory')) - emptyBytes;
  const [startUs, endMs] = [await client.step('time'), performance.now() + 1000 * seconds];
  const changesMax = isQueue ? Infinity : size;
  let changes = 0;
  while (changes < changesMax && performance.now() < endMs) {
    await add(size + changes++, 0);
    await client.step('change');
  }
  return { us: ((await client.step('time')) - startUs) / changes, bytes };
}

/**
 * All waiters join the queue of a held lock, and then take their turns.
 * @type {typeof measureChanges}
 */
async function measureTurns(zk, client, { recipe, size, path }) {
  const holder = await new Mutex(zk, path).acquire();
  const emptyBytes = await client.step('memory');
  const startUs = await client.step('time');
  await client.step('start', recipe, path, size);
  while ((await zk.exists(path))?.numChildren !== size + 1) await sleep(20);
  // The last waiters still read their lists.
  let joinedUs = await client.step('time');
  for (let beforeUs = -Infinity; joinedUs - beforeUs > 20_000;) {
    await sleep(300);
    [beforeUs, joinedUs] = [joinedUs, await client.step('time')];
  }
  const bytes = (await client.step('memory')) - emptyBytes;
  const releasedUs = await client.step('time');
  await holder.release();
  await client.step('change');
  return { us: (joinedUs - startUs + (await client.step('time')) - releasedUs) / size, bytes };
}

/**
 * @param {'meerkat' | 'java'} library
 * @param {string} address
 */
async function startClient(library, address) {
  const script = fileURLToPath(new URL('sized-client.mjs', import.meta.url));
  // The list of a large queue is longer than the replies that Java's client accepts by default.
  const properties = { 'jute.maxbuffer': 64 << 20 };
  const java =
    library === 'java' ? await javaArguments('CuratorSizes', 'curator-5.9', properties) : null;
  // With all of its compilers, and with collections that leave no garbage in the heap.
  const start = java
    ? ['-XX:MarkSweepDeadRatio=0', ...java.filter((one) => !one.includes('TieredStop'))]
    : ['--expose-gc', script];
  const child = spawn(
    java ? 'java' : process.execPath,
    [...start, address, `${sessionTimeoutMs}`],
    {
      stdio: ['pipe', 'pipe', 'inherit'],
    },
  );
  const exit = once(child, 'exit');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    /** @param {(string | number)[]} words */
    async step(...words) {
      child.stdin.write(`${words.join('\t')}\n`);
      const line = await lines.next();
      if (line.done) throw new Error(`Cannot measure ${library}: its process has ended`);
      return Number(line.value);
    },
    close() {
      child.kill();
      return exit;
    },
  };
}
