// Three members of each system on loopback, with the certificates of one `meerkat init`.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { dialOf, parseMix, runLoad } from '@meerkat/cli';
import { meerkatPath } from '../../tests/dist/harness/paths.js';
import { javaServerArguments } from '../../tests/dist/harness/peers.js';
import { freePort } from '../../tests/dist/harness/ports.js';
import { RunningProgram } from '../../tests/dist/harness/running-program.js';
import { until } from '../../tests/dist/harness/until.js';
import { measureEtcd, withEtcd } from '../etcd.mjs';

/**
 * @typedef {object} Load
 * @property {'get' | 'set'} mix
 * @property {number} connections
 * @property {number} seconds
 */

/**
 * @typedef {object} System
 * @property {RunningProgram[]} members
 * @property {(load: Load, onMeasuring: () => void) => Promise<number>} measure returns the requests
 * per second, and calls back at least twice within the measured time
 */

/** @typedef {<T>(folder: string, use: (system: System) => Promise<T>) => Promise<T>} WithSystem */
/** @typedef {Record<'client' | 'quorum' | 'election' | 'admin', number>} Ports */

const user = 'application';
const ids = [1, 2, 3];
/** The default of `backup.interval`. An upload has the writes of that long a time. */
const backupIntervalMs = 10_000;
/** The lines of a member's zoo.cfg that ZooKeeper gets too. */
const sharedLines = /^(dataDir|tickTime|\w+Limit|ssl|enforce\.|X509|autopurge\.)/;

/**
 * Runs `meerkat init`, and returns its folder.
 * @param {string} directory
 */
export async function createFolder(directory) {
  const folder = join(directory, 'cluster');
  const members = (await choosePorts()).map(
    ({ client, quorum, election, admin }) => `127.0.0.1:${client}:${quorum}:${election}:${admin}`,
  );
  const store = join(directory, 'backups');
  mkdirSync(store);
  const options = ['--members', members.join(), '--user', user, '--backup', store];
  execFileSync(process.execPath, [meerkatPath, 'init', ...options, folder]);
  // Before Meerkat writes to it. The database has the ACL of the root.
  cpSync(folder, `${folder}-java`, { recursive: true });
  return folder;
}

/** @type {Record<'meerkat' | 'java' | 'etcd', WithSystem>} */
export const systems = {
  meerkat(folder, use) {
    const ports = ids.map((id) =>
      Number(/^secureClientPort=(\d+)/m.exec(readFileSync(configOf(folder, id), 'utf8'))?.[1]),
    );
    const members = ids.map((id) => new RunningProgram(['server', configOf(folder, id)], folder));
    return withMembers(members, { folder, ports, writeMarginMs: backupIntervalMs }, use);
  },

  async java(folder, use) {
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
      return new RunningProgram(args, join(config, '..'), ['java']);
    });
    const clientPorts = ports.map(({ client }) => client);
    return withMembers(members, { folder, ports: clientPorts, writeMarginMs: 1000 }, use);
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
 * @param {{ folder: string, ports: number[], writeMarginMs: number }} options with the time
 * that the work of a write can lag behind it
 * @param {(system: System) => Promise<T>} use
 */
async function withMembers(members, { folder, ports, writeMarginMs }, use) {
  try {
    const dial = await dialOf(join(folder, 'clients', user, 'client.properties'));
    const hosts = ports.map((port) => ({ host: '127.0.0.1', port }));
    const znodes = { root: '/bench', keys: 1000, payloadBytes: 100, keep: true };
    const shared = { ...znodes, hosts, depth: 1, multiOperations: 1, sessionTimeoutMs: 30_000 };
    const probe = { ...shared, mix: parseMix('get'), connections: 3, warmUpMs: 0, durationMs: 1 };
    await until('all members serve', () => runLoad(probe, { dial }).catch(() => false), {
      detail: () => members.map(({ output }) => output.slice(-4000)).join('\n'),
    });
    return await use({
      members,
      async measure({ mix, connections, seconds }, onMeasuring) {
        const times = {
          warmUpMs: mix === 'set' ? writeMarginMs : 1000,
          durationMs: 1000 * seconds,
        };
        const result = await runLoad(
          { ...shared, ...times, mix: parseMix(mix), connections },
          { dial, onProgress: ({ phase }) => phase === 'measuring' && onMeasuring() },
        );
        const failed = result.errorCount + result.requestsLost;
        if (failed > 0) throw new Error(`Cannot measure: ${failed} requests failed`);
        // That work must not fall into the round of another system.
        if (mix === 'set') await delay(writeMarginMs);
        return result.operationsPerSecond;
      },
    });
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
}

/**
 * @param {string} folder
 * @param {number} id
 */
function configOf(folder, id) {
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
