// The faults. Each of them is permanent, and leaves two healthy members that reach each other.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { RunningProgram } from '../../tests/dist/harness/running-program.js';
import { until } from '../../tests/dist/harness/until.js';
import { nameLifeSeconds } from './network.mjs';
import { timeoutMs } from './systems.mjs';

/** @import { Command } from '../../tests/dist/harness/running-program.js' */
/** @import { Machine, NameServer } from './network.mjs' */
/** @import { Server, System } from './systems.mjs' */

/** @typedef {{ machine: Machine, directory: string }} Place */
/** @typedef {Place & { server: Server }} Member */
/** @typedef {{ leader: Member, followers: Member[], names: NameServer }} Scene */

/**
 * @typedef {object} Situation
 * @property {string} name as in --rows
 * @property {string} title
 * @property {(place: Place, system: System) => Promise<void>} [prepare] before the start
 * @property {(place: Place) => Command} [wrapper] executes the command of a server
 * @property {(scene: Scene) => Promise<void>} [precede] the fault, while the writers run
 * @property {(scene: Scene) => Promise<void>} strike
 * @property {number} [lateId] a member that starts when the others serve, and therefore follows
 * @property {number} [faultyId] a follower that is not healthy
 * @property {number} [pauseMs] without writes before the fault, so that all histories are equal
 * @property {number} [writeBytes]
 * @property {number} [watchMs] for a fault that may interrupt the writes only later
 * @property {boolean} [hasHostNames]
 * @property {boolean} [listensOnAllAddresses]
 * @property {string[]} [programs] that only this situation needs
 */

/** A real firewall waits for minutes. */
const idleMs = 2 * timeoutMs;

/** @param {Scene} scene */
const killLeader = ({ leader }) => leader.server.kill();

/** @type {Situation[]} */
export const situations = [
  { name: 'kill', title: 'kill -9 of the leader', strike: killLeader },
  {
    name: 'proxies',
    title: 'sidecar proxies, then kill -9',
    listensOnAllAddresses: true,
    prepare: startSidecar,
    strike: killLeader,
  },
  {
    name: 'firewall',
    title: 'a firewall forgets idle links, then kill -9',
    programs: ['ss'],
    precede: forgetIdleLinks,
    strike: killLeader,
  },
  {
    name: 'closed-port',
    title: 'closed port of a follower, the leader restarts',
    // The highest id wins an election among equal histories.
    lateId: 3,
    faultyId: 3,
    pauseMs: 500,
    prepare: async ({ machine }, { memberPorts }) => {
      if (machine.id === 3) await machine.drop([`tcp dport ${memberPorts[0]}`]);
    },
    strike: async ({ leader }) => {
      await leader.server.kill();
      leader.server.start();
    },
  },
  {
    name: 'mtu',
    title: 'large packets of the leader are lost',
    lateId: 1,
    writeBytes: 4096,
    strike: async ({ leader, followers }) => {
      const match = `ip saddr ${leader.machine.address} ip length gt 1400`;
      await Promise.all(followers.map(({ machine }) => machine.drop([match])));
    },
  },
  {
    name: 'dns',
    title: 'DNS is down, then kill -9',
    hasHostNames: true,
    programs: ['mount'],
    precede: async ({ names }) => {
      names.isDown = true;
      await delay((nameLifeSeconds + 1) * 1000);
    },
    strike: killLeader,
  },
  {
    name: 'disk',
    title: 'the disk of the leader hangs',
    programs: ['gcc'],
    watchMs: 3 * timeoutMs,
    wrapper: withHangingDisk,
    strike: async ({ leader }) => {
      const flag = join(leader.directory, 'hang');
      writeFileSync(flag, '');
      await until('the leader waits for its disk', () => existsSync(`${flag}.hit`));
    },
  },
  {
    name: 'cut-off',
    title: 'the leader is cut off silently',
    strike: ({ leader }) => leader.machine.cutOff(),
  },
];

/**
 * @param {Place} place
 * @param {System} system
 */
async function startSidecar({ machine, directory }, { memberPorts }) {
  const offset = 10_000;
  for (const port of memberPorts) await machine.redirect(port, port + offset);
  const script = fileURLToPath(new URL('./sidecar.mjs', import.meta.url));
  const pairs = memberPorts.map((port) => `${port + offset}:${port}`);
  const sidecar = new RunningProgram([script, ...pairs], directory, [
    ...machine.launcher,
    process.execPath,
  ]);
  await sidecar.printed(/listening/);
}

/** @param {Scene} scene */
async function forgetIdleLinks({ leader, followers }) {
  await delay(idleMs);
  let ends = 0;
  for (const { machine } of [leader, ...followers]) {
    const matches = await machine.idleConnections(idleMs);
    await machine.drop(matches);
    ends += matches.length;
  }
  console.error(`    the firewall forgets ${Math.ceil(ends / 2)} connections`);
}

/**
 * @param {Place} place
 * @returns {Command}
 */
function withHangingDisk({ directory }) {
  const source = fileURLToPath(new URL('../programs/hanging_disk.c', import.meta.url));
  const program = join(directory, 'hanging_disk');
  execFileSync('gcc', ['-O2', '-o', program, source]);
  return [program, join(directory, 'hang')];
}
