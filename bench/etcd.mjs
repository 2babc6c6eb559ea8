// Three members of a current etcd on loopback, and a load from its own client. Needs Go.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../tests/dist/harness/paths.js';
import { freePort } from '../tests/dist/harness/ports.js';
import { RunningProgram } from '../tests/dist/harness/running-program.js';
import { withDirectory } from './servers.mjs';

const run = promisify(execFile);
const sources = join(repositoryRoot, 'bench/programs/etcd');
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
 * @param {(endpoints: string) => Promise<T>} use
 */
export function withEtcd(parent, use) {
  return withDirectory(parent, async (directory) => {
    const url = async () => `http://127.0.0.1:${await freePort()}`;
    const members = await Promise.all(
      ['m1', 'm2', 'm3'].map(async (name) => ({ name, client: await url(), peer: await url() })),
    );
    const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join();
    const programs = members.map(({ name, client, peer }) => {
      const args = [
        `--name=${name}`,
        `--listen-client-urls=${client}`,
        `--advertise-client-urls=${client}`,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=${cluster}`,
        '--log-level=error',
      ];
      return new RunningProgram(args, directory, [server]);
    });
    try {
      return await use(members.map(({ client }) => client).join());
    } finally {
      await Promise.all(programs.map((program) => program.close('SIGKILL')));
    }
  });
}

/**
 * Returns the reads per second.
 * @param {string} endpoints
 * @param {{ connections: number, seconds: number }} settings
 * @param {boolean} isLinearizable
 */
export async function measureEtcdReads(endpoints, { connections, seconds }, isLinearizable) {
  const options = { endpoints, connections, seconds, serializable: !isLinearizable };
  const args = Object.entries(options).map(([name, value]) => `-${name}=${value}`);
  return Number((await run(load, args)).stdout);
}
