// Measures one system in one situation, and prints the result as JSON. It is the first process of
// new namespaces, so its end takes all others with it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../tests/dist/harness/until.js';
import { LockHolders } from '../lock-holders.mjs';
import { createBridge, Machine, NameServer } from './network.mjs';
import { situations } from './situations.mjs';
import { clientPort, memberIds, sessionTimeoutMs, systems, timeoutMs } from './systems.mjs';
import { Writer } from './writers.mjs';

/** @import { Member, Situation } from './situations.mjs' */
/** @import { System } from './systems.mjs' */

/**
 * @typedef {object} Order
 * @property {string} system
 * @property {string} situation
 * @property {string} directory
 * @property {number} limitMs the time without a write at which the trial ends
 * @property {string | undefined} logPrefix the start of the paths for the members' logs
 */

/**
 * @typedef {object} Result
 * @property {number | null} longestMs without a write; null if the system has not recovered
 * @property {import('../lock-holders.mjs').Harm | undefined} harm only of systems with sessions
 */

/** Writes have to succeed for this long before the fault, and before the end. */
const steadyMs = 2000;
/** Behind proxies, ZooKeeper can need several times `initLimit` for its first leader. */
const startMsMax = 120_000;
let timeline = '';

if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0) {
  throw new Error('Cannot run a trial outside of new namespaces: use npm run bench -- failures');
}
console.log(
  JSON.stringify(await runTrial(/** @type {Order} */ (JSON.parse(process.argv[2] ?? '')))),
);
process.exit(0);

/**
 * @param {Order} order
 * @returns {Promise<Result>}
 */
async function runTrial(order) {
  const system = /** @type {System} */ (systems.find(({ name }) => name === order.system));
  const situation = /** @type {Situation} */ (situations.find((s) => s.name === order.situation));
  await createBridge();
  const members = await Promise.all(
    memberIds.map((id) => createMember(id, order.directory, system, situation)),
  );
  const names = new NameServer(members.map(({ machine }) => machine));
  if (situation.hasHostNames) await names.start(order.directory);
  const connectString = members.map(({ machine }) => `${machine.address}:${clientPort}`).join();
  const holders = system.hasSessions ? new LockHolders(connectString, sessionTimeoutMs) : null;
  try {
    const longestMs = await measure(members, names, holders, situation, order.limitMs);
    return { longestMs, harm: holders?.harm };
  } finally {
    if (order.logPrefix !== undefined) {
      for (const { machine, server } of members) {
        writeFileSync(`${order.logPrefix}-${machine.id}.log`, server.log());
      }
      writeFileSync(`${order.logPrefix}-clients.log`, `${timeline}${holders?.log ?? ''}`);
    }
  }
}

/**
 * @param {number} id
 * @param {string} parent
 * @param {System} system
 * @param {Situation} situation
 * @returns {Promise<Member>}
 */
async function createMember(id, parent, system, situation) {
  const { hasHostNames = false, listensOnAllAddresses = false } = situation;
  const place = { machine: new Machine(id, parent), directory: join(parent, `${id}`) };
  const { machine, directory } = place;
  mkdirSync(directory);
  await machine.create();
  await situation.prepare?.(place, system);
  const server = await system.create({
    id,
    directory,
    launcher: [...machine.launcher, ...(situation.wrapper?.(place) ?? [])],
    hasHostNames,
    listensOnAllAddresses,
  });
  return { ...place, server };
}

/**
 * @param {Member[]} members
 * @param {NameServer} names
 * @param {LockHolders | null} holders
 * @param {Situation} situation
 * @param {number} limitMs
 */
async function measure(members, names, holders, situation, limitMs) {
  const { lateId, faultyId, pauseMs, writeBytes = 100, watchMs = 0, outageMs = 1000 } = situation;
  const data = Buffer.alloc(writeBytes, 'x');
  await start(
    members.filter(({ machine }) => machine.id !== lateId),
    data,
  );
  await start(members, data);
  const leader = await leaderOf(members);
  const followers = members.filter((member) => member !== leader);
  const healthy = followers.filter(({ machine }) => machine.id !== faultyId);
  const writers = healthy.map(
    ({ server }) => new Writer(server.writeOf(data, timeoutMs), outageMs),
  );
  const isSteady = () => writers.every((writer) => writer.steadyMs >= steadyMs);
  const scene = { members, leader, followers, names };
  await holders?.start();
  await until('writes succeed before the fault', isSteady);
  await situation.precede?.(scene);
  // The fault must not have a fixed place between two heartbeats.
  await delay(Math.random() * 500);
  if (leader.machine.id === faultyId || !(await leader.server.isLeader()) || !isSteady()) {
    throw new Error(
      'Cannot measure: the leader has changed before the fault. Is the machine busy?',
    );
  }

  if (pauseMs !== undefined) await Promise.all(writers.map((writer) => writer.pause(pauseMs)));
  for (const writer of writers) writer.reset();
  timeline += `${new Date().toISOString()} the fault begins, member ${leader.machine.id} leads\n`;
  await situation.strike(scene);
  const struckMs = performance.now();
  for (;;) {
    await delay(100);
    const longestMs = Math.max(...writers.map((writer) => writer.longestMs));
    const elapsedMs = performance.now() - struckMs;
    // The second limit ends a trial in which outages keep returning.
    if (longestMs >= limitMs || elapsedMs > 2 * limitMs) return null;
    const isSettled = (holders?.isSettled ?? true) || elapsedMs >= limitMs;
    if (elapsedMs >= Math.max(watchMs, steadyMs) && isSteady() && isSettled) return longestMs;
  }
}

/**
 * Starts those of the members that do not run, and waits until each has taken a write.
 * @param {Member[]} members
 * @param {Buffer} data
 */
async function start(members, data) {
  const starting = members.filter(({ server }) => !server.isRunning());
  for (const { server } of starting) server.start();
  for (const { machine, server } of starting) {
    const write = server.writeOf(data, 1000);
    const detail = () => server.log().slice(-4000);
    const takesWrite = async () => {
      if (!server.isRunning()) {
        throw new Error(`Cannot measure: member ${machine.id} has ended\n${detail()}`);
      }
      return write();
    };
    await until(`member ${machine.id} serves`, takesWrite, { deadlineMs: startMsMax, detail });
  }
}

/** @param {Member[]} members */
function leaderOf(members) {
  return until('a member leads', async () => {
    const leads = await Promise.all(members.map(({ server }) => server.isLeader()));
    return members[leads.indexOf(true)];
  });
}
