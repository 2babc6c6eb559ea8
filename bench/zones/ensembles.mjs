// Three members on this machine, with the round trips of three zones and the syncs of network
// disks.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { dialOf, runLoad } from '@meerkat/cli';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import {
  configOf,
  createFolder,
  probeOf,
  startJavaMembers,
  startMembers,
  untilServing,
  user,
} from '../secure/systems.mjs';
import { compile } from '../shared/programs.mjs';
import { startEnsemble } from '../shared/servers.mjs';

/** @typedef {'java' | 'meerkat' | 'early'} SystemName */

/**
 * @typedef {object} Zones
 * @property {string} directory has the compiled programs and the members' data
 * @property {Record<string, string>} environment puts a member into a zone
 * @property {(ms: number) => void} setRoundTrip
 * @property {(port: number) => { host: string, port: number }} across returns the address at which
 * another zone reaches a port of loopback
 * @property {() => void} close
 */

/**
 * @typedef {object} ZonedEnsemble
 * @property {readonly { pid: number | undefined }[]} members
 * @property {number[]} ports the client ports; the leader's is the last
 * @property {{ ca: string, cert: string, key: string } | undefined} tls the files of a client
 * @property {() => Promise<unknown>} close
 */

/** The time of a sync. */
export const syncMs = 1.5;

/**
 * Starts the relay between the zones.
 * @param {string} directory
 * @returns {Promise<Zones>}
 */
export async function startZones(directory) {
  compile('load', directory);
  const library = compile('in_zone', directory, ['-shared', '-fPIC', '-ldl']);
  const relay = spawn(compile('relay', directory, []), { stdio: ['pipe', 'pipe', 'inherit'] });
  const port = Number(await once(relay.stdout, 'data'));
  return {
    directory,
    environment: { LD_PRELOAD: library, SYNC_US: `${1000 * syncMs}`, RELAY_PORT: `${port}` },
    setRoundTrip: (ms) => relay.stdin.write(`${1000 * ms}\n`),
    across: (target) => ({ host: `127.1.${target >> 8}.${target & 0xff}`, port }),
    close: () => relay.stdin.end(),
  };
}

/**
 * Starts members without TLS.
 * @param {SystemName} name
 * @param {Zones} zones
 * @param {number} observers
 * @returns {Promise<ZonedEnsemble>}
 */
export async function startPlain(name, { directory, environment }, observers = 0) {
  const config = name === 'early' ? { earlyCommits: 'true' } : {};
  const ensemble = await startEnsemble(
    name === 'java' ? 'java' : 'meerkat',
    join(directory, `plain-${observers}-${name}`),
    () => config,
    { environment, observers },
  );
  const close = () => ensemble.kill();
  return closeOnError(close, async () => {
    const ports = ensemble.members.map(({ port }) => port);
    await runLoad(probeOf(ports));
    const dial = await dialOf(undefined);
    return {
      members: ensemble.members,
      ports: await leaderLast(ports, dial),
      tls: undefined,
      close,
    };
  });
}

/**
 * Starts the ensemble of `meerkat init`, or ZooKeeper with its certificates.
 * @param {SystemName} name
 * @param {Zones} zones
 * @returns {Promise<ZonedEnsemble>}
 */
export async function startSecure(name, { directory, environment }) {
  const folder = await createFolder(join(directory, `secure-${name}`));
  for (const id of name === 'early' ? [1, 2, 3] : []) {
    appendFileSync(configOf(folder, id), 'earlyCommits=true\n');
  }
  const { members, ports } =
    name === 'java'
      ? await startJavaMembers(folder, environment)
      : startMembers(folder, meerkatPath, environment);
  const close = () => Promise.all(members.map((member) => member.close()));
  return closeOnError(close, async () => {
    const dial = await untilServing(members, { folder, ports });
    const files = join(folder, 'clients', user);
    const identity = join(files, 'client.pem');
    const tls = { ca: join(files, 'ca.pem'), cert: identity, key: identity };
    return { members, ports: await leaderLast(ports, dial), tls, close };
  });
}

/**
 * @param {() => Promise<unknown>} close
 * @param {() => Promise<ZonedEnsemble>} describe
 */
async function closeOnError(close, describe) {
  try {
    return await describe();
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * @param {number[]} ports
 * @param {Awaited<ReturnType<typeof dialOf>>} dial
 */
async function leaderLast(ports, dial) {
  for (const port of ports) {
    const socket = dial({ host: '127.0.0.1', port });
    socket.write('srvr');
    const isLeader = (await text(socket)).includes('Mode: leader');
    if (isLeader) return [...ports.filter((other) => other !== port), port];
  }
  throw new Error('Cannot measure: no member leads');
}
