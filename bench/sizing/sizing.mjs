// Measures one server with a very large tree. Then three members with that tree and the default
// settings lose a disk and a leader under load, and are backed up and restored.
import { rmSync, statSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { writeThrough } from '../shared/election-writers.mjs';
import { copyData, createZnodes, snapshotsIn } from '../shared/large-tree.mjs';
import {
  residentBytes,
  runCommand,
  startEnsemble,
  untilAnswering,
  withDirectory,
  withServer,
} from '../shared/servers.mjs';
import { fixed, megabytes, printTable, whole } from '../shared/table.mjs';

/** @import { Ensemble } from '../../tests/support/ensemble.ts' */

/** @typedef {(name: string, value: string) => void} Recording */

/** Three members, a restore, and the system's cache. */
const treesInMemory = 5;

/** @param {import('../run.mjs').BenchSettings} settings */
export function sizing({ data, znodes, warmUpSeconds }) {
  return withDirectory(data, async (directory) => {
    /** @type {string[][]} */
    const rows = [];
    /** @type {Recording} */
    const record = (name, value) => {
      console.error(`  ${name}: ${value}`);
      rows.push([name, value]);
    };
    const original = join(directory, 'alone');
    const { count, bytes } = await measureOneServer(original, znodes, record);
    if (treesInMemory * bytes > totalmem()) record('three members', 'too little memory');
    else {
      for (const id of ['1', '2', '3']) copyData(original, join(directory, id));
      rmSync(original, { recursive: true });
      const ensemble = await startEnsemble('meerkat', directory);
      try {
        await loseMembers(ensemble, warmUpSeconds, record);
        await expectZnodes(ensemble, count);
        await backUpAndRestore(ensemble, join(directory, 'store'), record);
        await expectZnodes(ensemble, count);
      } finally {
        await ensemble.kill();
      }
    }
    printTable(`${whole(znodes)} znodes of 100 bytes`, ['', 'measured'], rows);
  });
}

/**
 * Returns the number of znodes, and the resident memory after a restart.
 * @param {string} dataDirectory
 * @param {number} znodes
 * @param {Recording} record
 */
async function measureOneServer(dataDirectory, znodes, record) {
  const config = { 'autopurge.purgeInterval': '10s' };
  const count = await withServer({ target: 'meerkat', dataDirectory, config }, async (server) => {
    await createZnodes(server, znodes);
    record('resident memory after the creates', megabytes(residentBytes(server)));
    return server.monitored('zk_znode_count');
  });
  return withServer({ target: 'meerkat', dataDirectory }, async (server) => {
    const bytes = residentBytes(server);
    record('restart', seconds(server.startMs));
    record('resident memory after it', megabytes(bytes));
    await expectZnodes({ members: [server] }, count);
    return { count, bytes };
  });
}

/**
 * @param {Ensemble} ensemble
 * @param {number} warmUpSeconds
 * @param {Recording} record
 */
async function loseMembers(ensemble, warmUpSeconds, record) {
  const follower = await ensemble.follower();
  await follower.kill();
  follower.wipe();
  const others = ensemble.without(follower);
  const duringReturn = await writeThrough(others, warmUpSeconds, async () => {
    const startMs = performance.now();
    follower.start();
    await untilAnswering(follower, 100);
    record('an empty follower serves after', seconds(performance.now() - startMs));
  });
  record('clients meanwhile', describeWriters(duringReturn));
  record('resident memory of that follower', megabytes(residentBytes(follower)));
  // The snapshots that were written during the creates have only a part of the tree.
  const sizes = [...snapshotsIn(follower.dataDirectory)].map(
    (name) => statSync(join(follower.dataDirectory, 'version-2', name)).size,
  );
  record('its snapshot', megabytes(Math.max(...sizes)));
  const leader = await ensemble.leader();
  const duringElection = await writeThrough(ensemble.members, warmUpSeconds, () => leader.kill());
  record('clients of the others when the leader dies', describeWriters(duringElection));
  leader.start();
  await untilAnswering(leader, 100);
}

/**
 * @param {Ensemble} ensemble
 * @param {string} store
 * @param {Recording} record
 */
async function backUpAndRestore(ensemble, store, record) {
  const leader = await ensemble.leader();
  const backup = await runCommand('backup', 'now', leader.configPath, '--store', store);
  record('backup into a folder', seconds(backup.elapsedMs));
  await ensemble.stop();
  for (const member of ensemble.members) member.wipe();
  const apply = ['--source', store, '--apply'];
  const first = await runCommand('restore', leader.configPath, '--at', 'latest', ...apply);
  record('restore of the first member', seconds(first.elapsedMs));
  const name = /--as (\S+)/.exec(first.stdout)?.[1];
  if (name === undefined) throw new Error('Cannot measure: the restore has printed no name');
  for (const { configPath } of ensemble.without(leader)) {
    const { elapsedMs } = await runCommand('restore', configPath, '--as', name, ...apply);
    record('restore of another member', seconds(elapsedMs));
  }
  for (const member of ensemble.members) member.start();
  await Promise.all(ensemble.members.map((member) => untilAnswering(member, 100)));
}

/**
 * Throws unless each member has so many znodes, besides the ephemerals of the load.
 * @param {Pick<Ensemble, 'members'>} ensemble
 * @param {number} count
 */
async function expectZnodes({ members }, count) {
  for (const member of members) {
    const all = await member.monitored('zk_znode_count');
    const found = all - (await member.monitored('zk_ephemerals_count'));
    if (found === count) continue;
    throw new Error(`Cannot measure: ${member.name} has ${found} znodes, expected ${count}`);
  }
}

/** @param {Awaited<ReturnType<typeof writeThrough>>} writers */
function describeWriters({ disconnected, longestMs }) {
  return `${disconnected} disconnected, longest write ${whole(longestMs)} ms`;
}

/** @param {number} ms */
function seconds(ms) {
  return `${fixed(ms / 1000, 1)} s`;
}
