// Three members of a current etcd on loopback, and a load from its own client. Needs Go.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../../tests/support/paths.ts';
import { freePort } from '../../tests/support/ports.ts';
import { RunningProgram } from '../../tests/support/running-program.ts';
import { withDirectory } from './servers.mjs';

const run = promisify(execFile);
const sources = join(repositoryRoot, 'bench/shared/programs/etcd');
const server = join(repositoryRoot, '.build/etcd/etcd');
const load = join(repositoryRoot, '.build/etcd/load');

/** Builds the versions of `go.mod`, and returns that of the server. */
export async function buildEtcd() {
  await run('go', ['build', '-o', load, '.'], { cwd: sources });
  await run('go', ['build', '-o', server, 'go.etcd.io/etcd/server/v3'], { cwd: sources });
  return /[\d.]+/.exec((await run(server, ['--version'])).stdout)?.[0];
}

/**
 * @template T
 * @param {string} parent gets the data
 * @param {(endpoints: string, programs: RunningProgram[]) => Promise<T>} use
 * @param {string} [certificates] a folder of `meerkat init`, for TLS on all ports
 */
export function withEtcd(parent, use, certificates) {
  return withDirectory(parent, async (directory) => {
    const scheme = certificates === undefined ? 'http' : 'https';
    const url = async () => `${scheme}://127.0.0.1:${await freePort()}`;
    const members = await Promise.all(
      ['m1', 'm2', 'm3'].map(async (name) => ({ name, client: await url(), peer: await url() })),
    );
    const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join();
    const programs = members.map(({ name, client, peer }, index) => {
      const args = [
        `--name=${name}`,
        `--listen-client-urls=${client}`,
        `--advertise-client-urls=${client}`,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=${cluster}`,
        '--log-level=error',
        ...(certificates === undefined ? [] : tlsArguments(join(certificates, `zk${index + 1}`))),
      ];
      return new RunningProgram(args, directory, [server]);
    });
    try {
      return await use(members.map(({ client }) => client).join(), programs);
    } finally {
      await Promise.all(programs.map((program) => program.close('SIGKILL')));
    }
  });
}

/** @param {string} member its directory */
function tlsArguments(member) {
  /** @type {(prefix: string, own: string, authority: string) => string[]} */
  const port = (prefix, own, authority) => [
    `--${prefix}cert-file=${join(member, own)}`,
    `--${prefix}key-file=${join(member, own)}`,
    `--${prefix}trusted-ca-file=${join(member, authority)}`,
    `--${prefix}client-cert-auth`,
  ];
  return [
    ...port('', 'server.pem', 'clients-ca.pem'),
    ...port('peer-', 'member.pem', 'members-ca.pem'),
    // The gateway would connect with the server's certificate, which is not one for clients.
    '--enable-grpc-gateway=false',
  ];
}

/**
 * Returns the reads per second.
 * @param {string} endpoints
 * @param {{ connections: number, seconds: number }} settings
 * @param {boolean} isLinearizable
 */
export function measureEtcdReads(endpoints, { connections, seconds }, isLinearizable) {
  return measureEtcd({ endpoints, connections, seconds, serializable: !isLinearizable });
}

/**
 * Returns the requests per second.
 * @param {Record<string, string | number | boolean>} options the flags of `load.go`
 * @param {() => void} [onMeasuring] called at the start and the end of the measurement
 */
export async function measureEtcd(options, onMeasuring = () => {}) {
  const args = Object.entries(options).map(([name, value]) => `-${name}=${value}`);
  const running = run(load, args);
  running.child.stdout?.on('data', onMeasuring);
  return Number((await running).stdout);
}
