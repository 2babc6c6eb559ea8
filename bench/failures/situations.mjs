// The rows of the benchmark. The faults in this file are permanent. All but `slow-disks` leave two
// healthy members that reach each other.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { RunningProgram } from '../../tests/support/running-program.ts';
import { until } from '../../tests/support/until.ts';
import { processorMs } from '../shared/servers.mjs';
import { nameLifeSeconds } from './network.mjs';
import { operations } from './operations.mjs';
import { outages } from './outages.mjs';
import { faultyFollower, faultyOf } from './scene.mjs';

/** @import { Command } from '../../tests/support/running-program.ts' */
/** @import { Member, Place, Scene, Situation } from './scene.mjs' */
/** @import { System } from './systems.mjs' */

/** A real firewall waits for minutes. */
const idleMs = 20_000;

const slowSyncMs = 1000;
const slowCoreShare = 0.02;
const slowLink = { programs: ['tc'] };
const slowDisk = { programs: ['gcc'], wrapper: withSlowDisk };
/** These writes need more than the member's share of a core. */
const slowCore = { writeIntervalMs: 25 };

/** @param {Scene} scene */
const killLeader = ({ leader }) => leader.server.kill();

/** @type {Situation[]} */
export const situations = [
  ...outages,
  ...operations,
  { name: 'kill', title: 'kill -9 of the leader', strike: killLeader },
  {
    name: 'proxies',
    title: 'sidecar proxies, then kill -9',
    config: { quorumListenOnAllIPs: 'true' },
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
    ...faultyFollower,
    pauseMs: 500,
    prepare: async ({ machine }, { memberPorts }) => {
      if (machine.id === 3) await machine.drop([`tcp dport ${memberPorts[0]}`]);
    },
    strike: restartLeader,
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
    ...slowDisk,
    strike: async ({ leader }) => {
      delaySyncs(leader, -1);
      await untilSyncWaits(leader);
    },
  },
  {
    name: 'cut-off',
    title: 'leader cut off from members and clients',
    strike: ({ leader, network }) => network.cutOff([leader.machine]),
  },
  {
    name: 'leader-link',
    title: 'the leader sends slowly, a burst',
    ...slowLink,
    strike: async ({ leader, followers: [follower = leader] }) => {
      await leader.machine.slowLink('out');
      burst(follower, 1);
    },
  },
  {
    name: 'follower-link',
    title: 'a follower receives slowly, a burst',
    ...slowLink,
    ...faultyFollower,
    strike: async (scene) => {
      await faultyOf(scene).machine.slowLink('in');
      burst(scene.leader, 2);
    },
  },
  {
    name: 'follower-uplink',
    title: 'a follower sends slowly, a burst through it',
    ...slowLink,
    ...faultyFollower,
    strike: async (scene) => {
      await faultyOf(scene).machine.slowLink('out');
      burst(faultyOf(scene), 2);
    },
  },
  {
    name: 'leader-disk',
    title: 'slow disk of the leader',
    ...slowDisk,
    strike: async ({ leader }) => {
      delaySyncs(leader, slowSyncMs);
      await untilSyncWaits(leader);
    },
  },
  {
    name: 'follower-disk',
    title: 'slow disk of a follower, the leader restarts',
    ...slowDisk,
    ...faultyFollower,
    pauseMs: 500,
    strike: (scene) => {
      delaySyncs(faultyOf(scene), slowSyncMs);
      return restartLeader(scene);
    },
  },
  {
    name: 'slow-disks',
    title: 'all disks are slow, then kill -9',
    ...slowDisk,
    outageMs: 2.5 * slowSyncMs,
    precede: async ({ members }) => {
      for (const member of members) delaySyncs(member, slowSyncMs);
      await Promise.all(members.map(untilSyncWaits));
      await delay(slowSyncMs);
    },
    strike: killLeader,
  },
  {
    name: 'leader-cpu',
    title: 'slow processor of the leader',
    ...slowCore,
    strike: async ({ leader }) => void throttle(leader),
  },
  {
    name: 'follower-cpu',
    title: 'slow processor of a follower',
    ...faultyFollower,
    ...slowCore,
    strike: async (scene) => void throttle(faultyOf(scene)),
  },
];

/** @param {Scene} scene */
async function restartLeader({ leader }) {
  await leader.server.kill();
  leader.server.start();
}

/**
 * Sends large writes at once, and does not repeat them. Each occupies a slow link for over 7 s.
 * @param {Member} member
 * @param {number} writes
 */
function burst({ server }, writes) {
  const write = server.writeOf(Buffer.alloc(900_000, 'x'), 60_000);
  for (let i = 0; i < writes; i++) void write();
}

/**
 * Stops a member whenever its threads have used more than their share of a core, as the quota of a
 * container does. Linux counts in steps of 10 ms, so a pause takes about half a second.
 * @param {Member} member
 */
async function throttle({ server }) {
  const usedMs = () => processorMs(`/proc/${server.pid()}/stat`);
  const [startMs, usedBeforeMs] = [performance.now(), usedMs()];
  while (server.isRunning()) {
    const hasTime = usedMs() - usedBeforeMs < slowCoreShare * (performance.now() - startMs);
    server.signal(hasTime ? 'SIGCONT' : 'SIGSTOP');
    await delay(2);
  }
}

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
  for (const { machine } of [leader, ...followers]) {
    await machine.drop(await machine.idleConnections(idleMs));
  }
}

/**
 * @param {Place} place
 * @returns {Command}
 */
function withSlowDisk({ directory }) {
  const source = fileURLToPath(new URL('../shared/programs/slow_disk.c', import.meta.url));
  const program = join(directory, 'slow_disk');
  execFileSync('gcc', ['-std=gnu23', '-O2', '-pthread', '-o', program, source]);
  return [program, join(directory, 'delay')];
}

/**
 * @param {Place} place
 * @param {number} ms of each sync; -1 for no end
 */
function delaySyncs({ directory }, ms) {
  writeFileSync(join(directory, 'delay'), `${ms}`);
}

/** @param {Place} place */
function untilSyncWaits({ directory }) {
  return until('a member waits for its disk', () => existsSync(join(directory, 'delay.hit')));
}
