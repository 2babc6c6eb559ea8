// Measures the client library: pipelined calls beside node-zookeeper-client, and `pick()`.
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { connect } from '@meerkat/client';
import * as recipes from '@meerkat/client/recipes';
import { withEmptyServer } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { fixed, median, printTable, ratio, whole } from '../shared/table.mjs';

/** @import { ZooKeeper } from '@meerkat/client' */
/** @import { BenchSettings } from '../run.mjs' */
/** @typedef {(error: Error | null) => void} Callback */

/**
 * @typedef {object} OtherClient
 * @property {() => void} connect
 * @property {() => void} close
 * @property {(path: string, done: Callback) => void} getData
 * @property {(path: string, data: Buffer, done: Callback) => void} setData
 */

const depth = 100;

/** @param {BenchSettings} settings */
export function clientSpeed(settings) {
  return withClient(settings, async (zk, address) => {
    /** @type {(name: string) => { createClient(address: string): OtherClient }} */
    const load = createRequire(import.meta.url);
    const other = load('node-zookeeper-client').createClient(address);
    const value = Buffer.alloc(100);
    await zk.create('/a', value);
    other.connect();
    /** @type {Record<string, (() => Promise<unknown>)[]>} */
    const calls = {
      getData: [() => zk.getData('/a'), promisify(other.getData.bind(other, '/a'))],
      setData: [() => zk.setData('/a', value), promisify(other.setData.bind(other, '/a', value))],
    };
    const rows = [];
    for (const [name, both] of Object.entries(calls)) {
      const rounds = await alternateRounds(both, settings, (call, { seconds }) =>
        repeat(seconds, depth, () => Promise.all(Array.from({ length: depth }, () => call()))),
      );
      const [us = 0, otherUs = 0] = rounds.map((all) => median(all.map((one) => one.us)));
      const [rate = 0, otherRate = 0] = rounds.map((all) => median(all.map((one) => one.rate)));
      rows.push(
        [`${name}, processor µs`, fixed(us, 1), fixed(otherUs, 1), ratio(otherUs, us)],
        [`${name} per second`, whole(rate), whole(otherRate), ratio(rate, otherRate)],
      );
    }
    other.close();
    const head = ['', 'Meerkat', 'node-zookeeper-client', 'speed'];
    printTable(`Calls with ${value.length} bytes, ${depth} at once`, head, rows);
  });
}

/** @param {BenchSettings} settings */
export function pickSpeed(settings) {
  return withClient(settings, async (zk) => {
    const names = settings.participants.map(String);
    for (const name of names) {
      for (let id = 0; id < Number(name); id++) {
        await recipes.ServiceRegistration.start(zk, '/', { name, weight: 1 + (id % 3) });
      }
    }
    const { roundRobin, randomInstance, weightedRandom, sticky, leastLoaded } = recipes;
    const rows = [];
    for (const create of [roundRobin, randomInstance, weightedRandom, sticky, leastLoaded]) {
      const providers = await Promise.all(
        names.map((name) => recipes.ServiceProvider.start(zk, '/', name, { strategy: create() })),
      );
      const rounds = await alternateRounds(providers, settings, (provider, { seconds }) =>
        repeat(seconds, depth, () => {
          for (let pick = 0; pick < depth; pick++) provider.pick();
        }),
      );
      rows.push([create.name, ...rounds.map((all) => fixed(median(all.map(({ us }) => us)), 2))]);
    }
    printTable('Processor µs of pick(), by the number of instances', ['strategy', ...names], rows);
  });
}

/**
 * @param {BenchSettings} settings
 * @param {(zk: ZooKeeper, address: string) => Promise<void>} use
 */
function withClient({ data }, use) {
  return withEmptyServer(
    data,
    { config: { forceSync: 'no' } },
    async ({ connectString: address }) => {
      const zk = await connect(address);
      try {
        await use(zk, address);
      } finally {
        await zk.close();
      }
    },
  );
}

/**
 * Repeats a batch of calls. Returns the processor time of one call, and the calls per second.
 * @param {number} seconds
 * @param {number} batchSize
 * @param {() => unknown} runBatch
 */
async function repeat(seconds, batchSize, runBatch) {
  const [startMs, before] = [performance.now(), process.cpuUsage()];
  let calls = 0;
  for (; performance.now() - startMs < seconds * 1000; calls += batchSize) await runBatch();
  const { user, system } = process.cpuUsage(before);
  return { us: (user + system) / calls, rate: (1000 * calls) / (performance.now() - startMs) };
}
