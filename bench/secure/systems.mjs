// Three members of each system on loopback, with the certificates of one `meerkat init`.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { declareStore, dialOf, parseMix, runLoad } from '@meerkat/cli';
import { javaServerArguments } from '../../tests/support/peers.ts';
import { freePort } from '../../tests/support/ports.ts';
import { RunningProgram } from '../../tests/support/running-program.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { until } from '../../tests/support/until.ts';
import { measureEtcd, withEtcd } from '../shared/etcd.mjs';
import { runSteadyLoad, withCannedServer } from '../shared/programs.mjs';
import { startEnsemble } from '../shared/servers.mjs';

/**
 * @typedef {object} Load
 * @property {'get' | 'set'} mix
 * @property {number} connections
 * @property {number} seconds
 */

/**
 * @typedef {object} System
 * @property {readonly { pid: number | undefined }[]} members
 * @property {(load: Load, onMeasuring: () => void) => Promise<number>} measure returns the requests
 * per second, and calls back at the start and the end of the measured time
 */

/** @typedef {<T>(folder: string, use: (system: System) => Promise<T>) => Promise<T>} WithSystem */
/**
 * @typedef {object} Target
 * @property {string} folder
 * @property {number[]} ports
 * @property {number} writeMarginMs the time that the work of a write can lag behind it
 */
/** @typedef {Record<'client' | 'quorum' | 'election' | 'admin', number>} Ports */

export const user = 'application';
const ids = [1, 2, 3];
/** The default of `backup.interval`. An upload has the writes of that long a time. */
const backupIntervalMs = 10_000;
/** The lines of a member's zoo.cfg that ZooKeeper gets too. */
const sharedLines = /^(dataDir|tickTime|\w+Limit|ssl|enforce\.|X509|autopurge\.)/;

/**
 * Runs `meerkat init`, and returns its folder.
 * @param {string} directory
 */
export async function createFolder(directory, executable = meerkatPath) {
  const folder = join(directory, 'cluster');
  const members = (await choosePorts()).map(
    ({ client, quorum, election, admin }) => `127.0.0.1:${client}:${quorum}:${election}:${admin}`,
  );
  const store = join(directory, 'backups');
  mkdirSync(store, { recursive: true });
  declareStore(store);
  const options = ['--members', members.join(), '--user', user, '--backup', store];
  execFileSync(process.execPath, [executable, 'init', ...options, folder]);
  // Before Meerkat writes to it. The database has the ACL of the root.
  cpSync(folder, `${folder}-java`, { recursive: true });
  return folder;
}

/** @type {Record<'meerkat' | 'plain' | 'floor' | 'java' | 'etcd', WithSystem>} */
export const systems = {
  meerkat(folder, use) {
    const { members, ports } = startMembers(folder, meerkatPath);
    return withMembers(members, { folder, ports, writeMarginMs: backupIntervalMs }, use);
  },

  async plain(folder, use) {
    const ensemble = await startEnsemble('meerkat', join(folder, '../plain'));
    try {
      const ports = ensemble.members.map(({ port }) => port);
      await runLoad(probeOf(ports));
      const measure = measurer({ folder, ports, writeMarginMs: 1000 }, '-');
      return await use({ members: ensemble.members, measure });
    } finally {
      await ensemble.kill();
    }
  },

  floor(folder, use) {
    return withCannedServer(join(folder, '..'), join(folder, 'zk1/server.pem'), (port, pid) =>
      use({ members: [{ pid }], measure: measurer({ folder, ports: [port], writeMarginMs: 0 }) }),
    );
  },

  async java(folder, use) {
    const { members, ports } = await startJavaMembers(folder);
    return withMembers(members, { folder, ports, writeMarginMs: 1000 }, use);
  },

  etcd(folder, use) {
    const files = join(folder, 'clients', user);
    const tls = { identity: join(files, 'client.pem'), authority: join(files, 'ca.pem') };
    return withEtcd(
      join(folder, '..'),
      (endpoints, members) =>
        use({
          members,
          measure: ({ mix, ...load }, onMeasuring) =>
            measureEtcd(
              { ...load, ...tls, endpoints, writes: mix === 'set', serializable: true },
              onMeasuring,
            ),
        }),
      folder,
    );
  },
};

/**
 * Waits until members of ZooKeeper or Meerkat serve, and stops them afterwards.
 * @template T
 * @param {RunningProgram[]} members
 * @param {Target} target
 * @param {(system: System) => Promise<T>} use
 */
async function withMembers(members, target, use) {
  try {
    await untilServing(members, target);
    return await use({ members, measure: measurer(target) });
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
}

/**
 * Starts the members of a folder.
 * @param {string} folder
 * @param {string} executable
 * @param {Record<string, string>} environment additional variables
 */
export function startMembers(folder, executable, environment = {}) {
  const files = ids.map((id) => configOf(folder, id));
  const portIn = (/** @type {string} */ file) =>
    Number(/^secureClientPort=(\d+)/m.exec(readFileSync(file, 'utf8'))?.[1]);
  const command = /** @type {const} */ ([process.execPath, executable]);
  return {
    ports: files.map(portIn),
    members: files.map(
      (file) => new RunningProgram(['server', file], folder, command, environment),
    ),
  };
}

/**
 * Starts three members of ZooKeeper with the certificates and the settings of a folder.
 * @param {string} folder
 * @param {Record<string, string>} environment additional variables
 */
export async function startJavaMembers(folder, environment = {}) {
  const ports = await choosePorts();
  // The time of a compiler's thread that has ended could not be left out.
  const options = [
    '-Xmx1g',
    '-XX:-UseDynamicNumberOfCompilerThreads',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  ];
  const members = ports.map(({ client }, index) => {
    const config = configOf(`${folder}-java`, index + 1);
    const lines = [
      ...readFileSync(config, 'utf8')
        .split('\n')
        .filter((line) => sharedLines.test(line)),
      ...ports.map((own, at) => `server.${at + 1}=127.0.0.1:${own.quorum}:${own.election}`),
      `secureClientPort=${client}`,
      'secureClientPortAddress=127.0.0.1',
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      'admin.enableServer=false',
    ];
    writeFileSync(config, lines.join('\n'));
    const args = [...javaServerArguments(options), config];
    return new RunningProgram(args, join(config, '..'), ['java'], environment);
  });
  return { members, ports: ports.map(({ client }) => client) };
}

/**
 * Returns the dialler of the user.
 * @param {RunningProgram[]} members
 * @param {Pick<Target, 'folder' | 'ports'>} target
 */
export async function untilServing(members, { folder, ports }) {
  const dial = await dialOf(join(folder, 'clients', user, 'client.properties'));
  await until('all members serve', () => runLoad(probeOf(ports), { dial }).catch(() => false), {
    detail: () => members.map(({ output }) => output.slice(-4000)).join('\n'),
  });
  return dial;
}

/**
 * Returns a load that only creates the znodes.
 * @param {number[]} ports
 */
export function probeOf(ports) {
  const hosts = ports.map((port) => ({ host: '127.0.0.1', port }));
  const znodes = { root: '/bench', keys: 1000, payloadBytes: 100, keep: true };
  const shared = { ...znodes, hosts, depth: 1, multiOperations: 1, sessionTimeoutMs: 30_000 };
  return { ...shared, mix: parseMix('get'), connections: 3, warmUpMs: 0, durationMs: 1 };
}

/**
 * @param {Target} target
 * @param {string} identity a PEM file; `-` for no TLS
 * @returns {System['measure']}
 */
function measurer(
  { folder, ports, writeMarginMs },
  identity = join(folder, 'clients', user, 'client.pem'),
) {
  return async ({ mix, connections, seconds }, onMeasuring) => {
    const warmUpMs = Math.max(1000, mix === 'set' ? writeMarginMs : 0);
    const load = { identity, mix, connections, warmUpMs, seconds, ports };
    const { perSecond } = await runSteadyLoad(join(folder, '..'), load, onMeasuring);
    // That work must not fall into the round of another system.
    if (mix === 'set') await delay(writeMarginMs);
    return perSecond;
  };
}

/**
 * @param {string} folder
 * @param {number} id
 */
export function configOf(folder, id) {
  return join(folder, `zk${id}`, 'zoo.cfg');
}

/** @returns {Promise<Ports[]>} */
function choosePorts() {
  return Promise.all(
    ids.map(async () => ({
      client: await freePort(),
      quorum: await freePort(),
      election: await freePort(),
      admin: await freePort(),
    })),
  );
}
