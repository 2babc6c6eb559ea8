// A process with one client, whose costs sizes.mjs measures. CuratorSizes.java is the same for
// Curator. Reads a step per line, and prints a number when the step is done.
import { createInterface } from 'node:readline';
import { connect } from '@meerkat/client';
import * as recipes from '@meerkat/client/recipes';

/** @typedef {{ change: () => Promise<unknown>, stop?: () => Promise<unknown> }} Started */

const zk = await connect(process.argv[2] ?? '', { sessionTimeoutMs: Number(process.argv[3]) });

/** @type {Record<string, (path: string, size: number) => Promise<Started> | Started>} */
const starts = {
  async ChildrenCache(path) {
    const cache = await recipes.ChildrenCache.start(zk, path);
    const changes = cache.changes({ initial: false });
    // The first call subscribes.
    let next = changes.next();
    const change = async () => {
      for (let isAdded = false; !isAdded; next = changes.next())
        isAdded = (await next).value?.type === 'added';
    };
    return { change, stop: () => cache.close() };
  },
  async GroupMember(path) {
    const member = await recipes.GroupMember.join(zk, path, 'measured');
    const changes = member.changes();
    await changes.next();
    return { change: () => changes.next(), stop: () => member.close() };
  },
  async ServiceProvider(path) {
    const provider = await recipes.ServiceProvider.start(zk, '/', path.slice(1));
    const changes = provider.cache.changes();
    await changes.next();
    provider.pick();
    return {
      change: () => changes.next().then(() => provider.pick()),
      stop: () => provider.close(),
    };
  },
  async PriorityQueue(path) {
    const queue = new recipes.PriorityQueue(zk, path);
    const change = async () => (await queue.take()).done();
    await change();
    return { change };
  },
  Mutex(path, size) {
    const turn = async () => (await new recipes.Mutex(zk, path).acquire()).release();
    const turns = Promise.all(Array.from({ length: size }, turn));
    return { change: () => turns };
  },
};

/** @type {Started | undefined} */
let started;
for await (const line of createInterface(process.stdin)) {
  const [step, recipe = '', path = '', size] = line.split('\t');
  if (step === 'start') started = await starts[recipe]?.(path, Number(size));
  if (step === 'change') await started?.change();
  if (step === 'stop') {
    await started?.stop?.();
    started = undefined;
  }
  console.log(step === 'memory' ? usedBytes() : step === 'time' ? usedUs() : 0);
}
await zk.close();

function usedBytes() {
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function usedUs() {
  const { user, system } = process.cpuUsage();
  return user + system;
}
