// The members of Meerkat, ZooKeeper and etcd behind one interface, with their usual timeouts.
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../tests/support/paths.ts';
import { hasPeer, javaZooKeeperVersion } from '../../tests/support/peers.ts';
import { buildRelease, newestRelease } from '../../tests/support/releases.ts';
import { RunningProgram } from '../../tests/support/running-program.ts';
import { ServerProcess } from '../../tests/support/server-process.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { asInProduction } from '../shared/servers.mjs';
import { addressOf, hostNameOf, nameLifeSeconds } from './network.mjs';
import { askEtcd, etcdWrite, zooKeeperWrite } from './writers.mjs';

/** @import { Command } from '../../tests/support/running-program.ts' */

/**
 * @typedef {object} MemberOptions
 * @property {number} id
 * @property {string} directory
 * @property {Command} launcher
 * @property {import('./scene.mjs').Situation} situation
 */

/**
 * @typedef {object} Server
 * @property {() => void} start
 * @property {() => Promise<void>} kill
 * @property {() => number | undefined} pid
 * @property {(signal: NodeJS.Signals) => void} signal
 * @property {() => boolean} isRunning
 * @property {() => Promise<boolean>} isLeader
 * @property {() => Promise<number>} epoch in etcd the term, or 0 without an answer
 * @property {(data: Buffer, attemptMsMax: number) => import('./writers.mjs').Write} writeOf
 * @property {() => string} log
 */

/**
 * @typedef {object} System
 * @property {string} name as in --systems
 * @property {string} title
 * @property {[number, ...number[]]} memberPorts the first one carries the writes
 * @property {boolean} hasSessions whether it speaks ZooKeeper's protocol
 * @property {() => string | Promise<string>} version throws if the system is not installed
 * @property {(options: MemberOptions) => Server | Promise<Server>} create
 */

export const memberIds = [1, 2, 3];
export const tickTimeMs = 2000;
const clientPort = 2181;
/** Options of a JVM that needs little processor time for a short, light load. */
export const lightJvm = [
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
  // These files are named by process ids, which other namespaces use too.
  '-XX:-UsePerfData',
];

/** @type {System[]} */
export const systems = [
  {
    name: 'meerkat',
    title: 'Meerkat',
    memberPorts: [2888, 3888],
    hasSessions: true,
    version: () => execFileSync(process.execPath, [meerkatPath, '--version'], { encoding: 'utf8' }),
    create: (options) => zooKeeperServer('meerkat', options),
  },
  {
    name: 'release',
    title: 'Release',
    memberPorts: [2888, 3888],
    hasSessions: true,
    version: () => buildRelease().then(() => newestRelease),
    create: async (options) => zooKeeperServer('meerkat', options, await buildRelease()),
  },
  {
    name: 'java',
    title: 'ZooKeeper',
    memberPorts: [2888, 3888],
    hasSessions: true,
    version: () => (hasPeer('zookeeper.jar') ? javaZooKeeperVersion() : missing('ZooKeeper')),
    create: (options) => zooKeeperServer('java', options),
  },
  {
    name: 'etcd',
    title: 'etcd',
    memberPorts: [2380],
    hasSessions: false,
    version: () => execFileSync(findEtcd(), ['--version'], { encoding: 'utf8' }),
    create: etcdServer,
  },
];

/** @param {import('./scene.mjs').Place[]} members */
export function connectStringOf(members) {
  return members.map(({ machine }) => `${machine.address}:${clientPort}`).join();
}

/** @param {string} title @returns {never} */
function missing(title) {
  throw new Error(
    `Cannot compare: no ${title} here. Run .ci/install-peers bench, or leave it out of --systems`,
  );
}

/** Debian's is newer than that of `.ci/conda-tools`. */
function findEtcd() {
  const paths = ['etcd', join(repositoryRoot, '.build/conda/bin/etcd')];
  return paths.find((path) => spawnSync(path, ['--version']).status === 0) ?? missing('etcd');
}

/**
 * @param {import('../shared/servers.mjs').Target} target
 * @param {MemberOptions} options
 * @param {Command} [command] of another Meerkat than this clone
 * @returns {Server}
 */
function zooKeeperServer(target, options, command) {
  const { id, directory, launcher, situation } = options;
  const hostOf = situation.hasHostNames ? hostNameOf : addressOf;
  const config = {
    tickTime: tickTimeMs,
    syncLimit: 5,
    initLimit: 10,
    dataLogDir: join(directory, 'log'),
    maxSessionTimeout: undefined,
    ...situation.config,
    ...Object.fromEntries(memberIds.map((n) => [`server.${n}`, `${hostOf(n)}:2888:3888`])),
  };
  const usual = asInProduction({ target, dataDirectory: join(directory, 'data'), config });
  const javaOptions = [
    ...(usual.javaOptions ?? []),
    // Java keeps an address for 30 s, whatever DNS says. This spares the trial that wait.
    `-Dsun.net.inetaddr.ttl=${nameLifeSeconds}`,
    '-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.quorum=info',
    '-Dorg.slf4j.simpleLogger.showDateTime=true',
    '-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSSX',
    ...lightJvm,
    ...(situation.javaOptions ?? []),
  ];
  const host = addressOf(id);
  const server = new ServerProcess(clientPort, {
    ...usual,
    ...(command && { command }),
    id,
    host,
    directory,
    launcher,
    javaOptions,
  });
  return {
    start: () => server.start(),
    kill: () => server.kill(),
    pid: () => server.pid,
    signal: (signal) => server.signal(signal),
    isRunning: () => server.isRunning,
    isLeader: async () => (await server.mode()) === 'leader',
    epoch: async () =>
      Number(readFileSync(join(server.dataDirectory, 'version-2/currentEpoch'), 'utf8')),
    writeOf: (data, attemptMsMax) => zooKeeperWrite(host, clientPort, data, attemptMsMax),
    log: () => server.log,
  };
}

/**
 * @param {MemberOptions} options
 * @returns {Server}
 */
function etcdServer({ id, directory, launcher, situation }) {
  const peerUrlOf = (/** @type {number} */ n) =>
    `http://${situation.hasHostNames ? hostNameOf(n) : addressOf(n)}:2380`;
  const url = `http://${addressOf(id)}:2379`;
  const args = [
    `--name=m${id}`,
    `--data-dir=${join(directory, 'data')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    // It cannot listen on a name.
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--initial-advertise-peer-urls=${peerUrlOf(id)}`,
    `--initial-cluster=${memberIds.map((n) => `m${n}=${peerUrlOf(n)}`).join(',')}`,
    '--pre-vote',
  ];
  /** @type {Command} */
  const command = [...launcher, findEtcd()];
  /** @type {RunningProgram[]} */
  const programs = [];
  const askStatus = async () =>
    /** @type {{ leader?: string, raftTerm: string, header: { member_id: string } } | null} */ (
      await askEtcd(`${url}/v3/maintenance/status`, {})
    );
  return {
    start: () => void programs.push(new RunningProgram(args, directory, command)),
    kill: async () => programs.at(-1)?.close('SIGKILL'),
    pid: () => programs.at(-1)?.pid,
    signal: (signal) => programs.at(-1)?.signal(signal),
    isRunning: () => programs.at(-1)?.ending === null,
    isLeader: async () => {
      const status = await askStatus();
      return status !== null && status.leader === status.header.member_id;
    },
    epoch: async () => Number((await askStatus())?.raftTerm ?? 0),
    writeOf: (data, attemptMsMax) => etcdWrite(url, data, attemptMsMax),
    log: () => programs.map(({ output }) => output).join('--- restart\n'),
  };
}
