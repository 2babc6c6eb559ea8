/** Writes the files of members whose history an operator or a leader has replaced. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as Engine from '@meerkat/engine';
import type * as Server from '@meerkat/server';
import { Ensemble } from '../../support/ensemble.ts';
import { logFiles } from '../../support/log-files.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import {
  type Expected,
  readTree,
  runIn,
  saveFiles,
  serverConfig,
  workFolder,
  type Znode,
} from '../../support/stored-data.ts';
import { keepOnly, outputsOf, type Release, withPreload, writeChanges } from './release.ts';

/**
 * Three members with a `dataLogDir`. The first two have forked with `accept-loss`, and the third
 * still has `/lost`, which they have given up.
 */
export async function fork(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startMembers(release, folder, true);
  const [one, two] = [ensemble.member(1), ensemble.member(2)];
  await write(release, ensemble, '/before');
  await one.kill();
  await write(release, ensemble, '/lost');
  await ensemble.kill();
  two.wipe();
  rmSync(join(two.directory, 'logs'), { recursive: true });
  for (const member of [one, two]) member.start();
  await one.until('waits', async () => one.log.includes('server 2 has lost the data'));
  await runIn(one.directory, release.command, 'accept-loss zoo.cfg');
  const tree = await write(release, ensemble, '/forked');
  await ensemble.stop();
  ensemble.members.forEach(keepStored);
  const lines = [1, 2].map((id) => `history /forked --source ${id}/zoo.cfg`);
  return { tree, outputs: await outputsOf(release, folder, lines) };
}

/** Three members, with a pending `accept-loss` on the first and `discard-data` on the second. */
export async function decisions(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startMembers(release, folder);
  const tree = await write(release, ensemble, '/app');
  await ensemble.kill();
  ensemble.members.forEach(keepStored);
  await runIn(folder, release.command, 'accept-loss 1/zoo.cfg');
  await runIn(folder, release.command, 'member discard-data 2/zoo.cfg');
  keepOnly(folder, '1', '2', '3');
  return { tree };
}

/** The name of `writeAcceptance` in 0.8.0, which ignores the last argument. */
interface EngineOf080 {
  readonly decideAutomatically?: typeof Engine.writeAcceptance;
}

/**
 * Two of three members. The second has lost its data, and the first has a pending decision of
 * `acceptLossAutomatically`. A server takes its own decision at once, so only a crash leaves it.
 */
export async function automaticDecision(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startMembers(release, folder);
  const tree = await write(release, ensemble, '/app');
  await ensemble.kill();
  ensemble.members.forEach(keepStored);
  ensemble.member(2).wipe();
  const engine = (await release.load('engine/src/index.ts')) as typeof Engine & EngineOf080;
  const { NodeDisk } = (await release.load('server/src/index.ts')) as typeof Server;
  const decide = engine.decideAutomatically ?? engine.writeAcceptance;
  decide(new NodeDisk(), ensemble.member(1).dataDirectory, 'automatic');
  keepOnly(folder, '1', '2');
  return { tree };
}

/** Kills the process when it begins to set its files aside for the snapshot of its leader. */
const killDuringAdoption = `
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  for (const [owner, name] of [[fs, 'renameSync'], [fs.promises, 'rename']]) {
    const rename = owner[name];
    owner[name] = (from, to) =>
      to.includes('.replaced-') ? process.kill(process.pid, 'SIGKILL') : rename(from, to);
  }
  syncBuiltinESMExports();`;

/** A data directory with `adopting`, a leader's snapshot, and the damaged history before it. */
export async function adoption(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startMembers(release, workFolder());
  await write(release, ensemble, '/first');
  await ensemble.kill();
  await ensemble.start();
  const tree = await write(release, ensemble, '/second');
  const damaged = await ensemble.follower();
  await damaged.kill();
  rmSync(logFiles(join(damaged.dataDirectory, 'version-2'))[0] ?? '');
  damaged.command = withPreload(release.command, killDuringAdoption);
  damaged.start();
  await damaged.ended();
  await ensemble.kill();
  assert.ok(existsSync(join(damaged.dataDirectory, 'version-2/adopting')), damaged.log);
  saveFiles(join(damaged.dataDirectory, 'version-2'), join(folder, 'data/version-2'));
  return { tree: tree.filter(({ path }) => /^\/(first|second)/.test(path)) };
}

async function startMembers(
  { command }: Release,
  folder: string,
  hasLogDirectory = false,
): Promise<Ensemble> {
  const ensemble = await Ensemble.create({
    voters: ['meerkat', 'meerkat', 'meerkat'],
    config: serverConfig,
    memberOptions: (id) => ({
      command,
      directory: join(folder, `${id}`),
      config: hasLogDirectory ? { dataLogDir: join(folder, `${id}/logs`) } : {},
    }),
  });
  await ensemble.start();
  return ensemble;
}

/** Writes a subtree to all running members, and returns the whole tree. */
async function write(release: Release, ensemble: Ensemble, root: string): Promise<Znode[]> {
  const zk = await release.connect(await ensemble.leader());
  await writeChanges(zk, root);
  const tree = await readTree(zk);
  await zk.close();
  await ensemble.untilEqual();
  return tree;
}

/** Removes the locks of a member, which name its process. */
function keepStored({ directory }: ServerProcess): void {
  for (const name of readdirSync(directory).filter((each) => each !== 'zoo.cfg')) {
    keepOnly(join(directory, name), 'myid', 'version-2', 'history');
  }
}
