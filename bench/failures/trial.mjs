// Measures one system in one situation. It prints an empty line when its programs have started, and
// then the trial as JSON. It is the first process of new namespaces, so its end takes all others
// with it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../tests/support/until.ts';
import { contend, openHolders, takeLocks } from '../shared/holders.mjs';
import { externalLibrary, meerkatLibrary } from '../shared/libraries.mjs';
import { isConnected, lossOf } from './figures.mjs';
import { Machine, NameServer, Network } from './network.mjs';
import { situations } from './situations.mjs';
import { raisePriority, watchStalls } from './stalls.mjs';
import { connectStringOf, memberIds, systems, tickTimeMs } from './systems.mjs';
import { Writer } from './writers.mjs';

/** @import { Command } from '../../tests/support/running-program.ts' */
/** @import { HolderRecord, Trial } from './figures.mjs' */
/** @import { Holder } from '../shared/holders.mjs' */
/** @import { Member, Scene, Situation } from './scene.mjs' */
/** @import { System } from './systems.mjs' */

/**
 * @typedef {object} Order
 * @property {string} system
 * @property {string} situation
 * @property {string} directory
 * @property {Record<string, Command>} libraries the programs of the external ones, by name
 * @property {string} logPrefix the start of the paths for the members' logs
 */

const sessionTimeoutsMs = [4000, 6000, 10_000, 18_000, 30_000];
/** A session expires up to a tick after its timeout. Its lock then needs time to move. */
const watchMsMin = Math.max(...sessionTimeoutsMs) + tickTimeMs + 1000;
const watchMsMax = 60_000;
/** Writes have to succeed for this long before the fault, and before the end. */
const steadyMs = 2000;
const writeMsMax = 5000;
/** Behind proxies, ZooKeeper can need several times `initLimit` for its first leader. */
const startMsMax = 180_000;

if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0) {
  throw new Error('Cannot run a trial outside of new namespaces: use npm run bench -- failures');
}
// Ctrl-C reaches only the parent, whose end closes this input.
process.stdin.on('end', () => process.exit(1)).resume();
const order = /** @type {Order} */ (JSON.parse(process.argv[2] ?? ''));
const system = /** @type {System} */ (systems.find(({ name }) => name === order.system));
const situation = /** @type {Situation} */ (situations.find((s) => s.name === order.situation));
const data = Buffer.alloc(situation.writeBytes ?? 100, 'x');
process.stdout.write(JSON.stringify(await runTrial()), () => process.exit(0));

async function runTrial() {
  const network = new Network(memberIds.map((id) => new Machine(id, order.directory)));
  await network.create();
  const members = await Promise.all(network.machines.map(createMember));
  process.on('exit', () => {
    for (const { machine, server } of members) {
      writeFileSync(`${order.logPrefix}-${machine.id}.log`, server.log());
    }
  });
  const names = new NameServer(network.machines);
  if (situation.hasHostNames) await names.start(order.directory);
  await start(members.filter(({ machine }) => machine.id !== situation.lateId));
  await start(members);
  const leader = await leaderOf(members);
  const followers = members.filter((member) => member !== leader);
  const scene = { members, leader, followers, network, names };
  await situation.fill?.(scene);
  const holders = system.hasSessions ? await openAllHolders(members) : [];
  console.log();
  await raisePriority();
  // The fault must not have a fixed place between two ticks.
  await delay(Math.random() * tickTimeMs);
  await takeLocks(holders);
  return measure(scene, holders);
}

/**
 * @param {Machine} machine
 * @returns {Promise<Member>}
 */
async function createMember(machine) {
  const directory = join(order.directory, `${machine.id}`);
  const place = { machine, directory };
  mkdirSync(directory);
  await situation.prepare?.(place, system);
  const server = await system.create({
    id: machine.id,
    directory,
    launcher: [...machine.launcher, ...(situation.wrapper?.(place) ?? [])],
    situation,
  });
  return { ...place, server };
}

/** @param {Member[]} members */
async function openAllHolders(members) {
  const servers = connectStringOf(members);
  const external = Object.entries(order.libraries).map(([name, command]) => ({
    name,
    library: externalLibrary(command, servers),
  }));
  const libraries = [...external, { name: 'Meerkat', library: meerkatLibrary(servers) }];
  const groups = libraries.flatMap(({ name, library }) =>
    sessionTimeoutsMs.map((timeoutMs) => openHolders(name, library, timeoutMs, members.length)),
  );
  return (await Promise.all(groups)).flat();
}

/**
 * @param {Scene} scene
 * @param {Holder[]} holders
 * @returns {Promise<Trial>}
 */
async function measure(scene, holders) {
  const { faultyId, pauseMs, writeIntervalMs = 100, outageMs = 1000 } = situation;
  const { members, leader, followers } = scene;
  const healthy = followers.filter(({ machine }) => machine.id !== faultyId);
  if (system.hasSessions) for (const member of healthy) contend(holders, connectStringOf([member]));
  const writers = healthy.map(
    ({ server }) => new Writer(server.writeOf(data, writeMsMax), writeIntervalMs, outageMs),
  );
  const isSteady = () => writers.every((writer) => writer.steadyMs >= steadyMs);
  await until('writes succeed before the fault', isSteady);
  if (holders.some(({ events }) => events.length > 1)) {
    throw new Error('Cannot measure: a holder was disconnected before the fault');
  }
  await situation.precede?.(scene);
  if (leader.machine.id === faultyId || !(await leader.server.isLeader()) || !isSteady()) {
    throw new Error('Cannot measure: the leader has changed before the fault');
  }

  const epoch = await epochOf(members);
  const stallMs = await watchStalls(order.directory);
  if (pauseMs !== undefined) await Promise.all(writers.map((writer) => writer.pause(pauseMs)));
  for (const writer of writers) writer.reset();
  const beganMs = Date.now();
  await Promise.all([situation.strike(scene), delay(watchMsMin)]);
  const isOver = () => isSteady() && holders.every(isSettled);
  while (!isOver() && Date.now() - beganMs < watchMsMax) await delay(200);
  const longestMs = Math.round(Math.max(...writers.map((writer) => writer.longestMs)));
  return {
    beganAt: new Date(beganMs).toISOString(),
    leaderId: leader.machine.id,
    withoutWritesMs: isSteady() ? longestMs : null,
    elections: Math.max(0, (await epochOf(members)) - epoch),
    endMs: Date.now() - beganMs,
    stallMs: stallMs(),
    holders: holders.map(({ library, timeoutMs, memberId, events }) => ({
      library,
      timeoutMs,
      role: roleOf(memberId, leader),
      events: events.map(({ type, atMs }) => ({ type, atMs: atMs - beganMs })),
    })),
  };
}

/**
 * Whether the holder is connected and has its session, or neither.
 * @param {Holder} holder
 */
function isSettled(holder) {
  return isConnected(holder) === (lossOf(holder) === undefined);
}

/**
 * @param {number} memberId
 * @param {Member} leader
 * @returns {HolderRecord['role']}
 */
function roleOf(memberId, leader) {
  if (memberId === leader.machine.id) return 'leader';
  return memberId === situation.faultyId ? 'faulty follower' : 'follower';
}

/** @param {Member[]} members */
async function epochOf(members) {
  return Math.max(...(await Promise.all(members.map(({ server }) => server.epoch()))));
}

/**
 * Starts those of the members that do not run, and waits until each has taken a write.
 * @param {Member[]} members
 */
async function start(members) {
  const starting = members.filter(({ server }) => !server.isRunning());
  for (const { server } of starting) server.start();
  for (const { machine, server } of starting) {
    const write = server.writeOf(data, 1000);
    const detail = () => server.log().slice(-4000);
    const takesWrite = async () => {
      if (!server.isRunning()) {
        throw new Error(`Cannot measure: member ${machine.id} has ended\n${detail()}`);
      }
      await delay(100);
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
