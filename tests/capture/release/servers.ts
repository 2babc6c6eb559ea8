/** Writes the files of servers and clients. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ZooKeeper } from '@meerkat/client';
import type * as Install from '#packages/cli/src/commands/set-up/installation.ts';
import type * as Members from '#packages/cli/src/commands/set-up/member-directory.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import {
  configKeys,
  type Expected,
  readTree,
  runIn,
  saveFiles,
  serverConfig,
  tlsOfUser,
  workFolder,
} from '../../support/stored-data.ts';
import { until } from '../../support/until.ts';
import { keepOnly, type Release, withPreload, writeAllKinds, writeChanges } from './release.ts';

/** A data directory after `kill -9`, with `/snapshot` only in a snapshot and `/log` in a log. */
export async function standalone(
  release: Release,
  folder: string,
  compression: string,
): Promise<Expected> {
  const server = await release.start(folder, { 'snapshot.compression.method': compression });
  const expected = await fillAndKill(release, server);
  keepOnly(folder, 'data');
  keepOnly(server.dataDirectory, 'version-2');
  return expected;
}

/** A data directory after `kill -9`, whose `chain` names a closed log and an open one. */
export async function chain(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(folder);
  let tree: Expected['tree'] = [];
  for (const root of ['/closed', '/open']) {
    const zk = await release.connect(server);
    await writeChanges(zk, root);
    tree = await readTree(zk);
    await zk.close();
    await server.kill();
    if (root === '/closed') await server.restart();
  }
  keepOnly(folder, 'data');
  keepOnly(server.dataDirectory, 'version-2');
  return { tree };
}

/** The member that is left after a reconfiguration, with the logs of two epochs. */
export async function member(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startEnsemble(release, 2);
  const [leader, follower] = [await ensemble.leader(), await ensemble.follower()];
  const zk = await release.connect(leader);
  await zk.reconfig({ leaving: `${follower.id}` });
  await zk.close();
  await follower.kill();
  const expected = await fillAndKill(release, leader);
  keepOnly(leader.dataDirectory, 'version-2', 'myid');
  rmSync(`${leader.configPath}.bak`, { force: true });
  saveFiles(leader.directory, folder);
  return expected;
}

async function fillAndKill(release: Release, server: ServerProcess): Promise<Expected> {
  const first = await release.connect(server);
  await writeAllKinds(first, '/snapshot');
  const sessions = [await leaveOpen(first)];
  await server.stop();
  const oldFiles = server.dataFiles().filter((name) => /^(log|snapshot)\./.test(name));
  await server.restart();
  const second = await release.connect(server);
  await writeAllKinds(second, '/log');
  await second.setData('/snapshot/job-0000000002', 'changed in the log');
  const expected = { tree: await readTree(second), zxid: await server.zxid() };
  sessions.push(await leaveOpen(second));
  await server.kill();
  // A standalone server takes a snapshot at its start. Without the older files, it is needed.
  if (server.id === 0) {
    for (const name of oldFiles) rmSync(join(server.dataDirectory, 'version-2', name));
  }
  return { ...expected, sessions };
}

async function leaveOpen(zk: ZooKeeper): Promise<{ id: string; password: string }> {
  const { session } = zk;
  assert.ok(session);
  await zk.close({ keepSession: true });
  return { id: `${session.id}`, password: Buffer.from(session.password).toString('hex') };
}

async function startEnsemble({ command }: Release, size: number): Promise<Ensemble> {
  const ensemble = await Ensemble.create({
    voters: Array.from({ length: size }, () => 'meerkat'),
    hasClientAddresses: true,
    config: { ...serverConfig, reconfigEnabled: 'true', standaloneEnabled: 'false' },
    memberOptions: () => ({ command }),
  });
  await ensemble.start();
  return ensemble;
}

/** The list of a leader that has seen a voter with an epoch of another ensemble. */
export async function foreignVoters(release: Release, folder: string): Promise<Expected> {
  const ensemble = await startEnsemble(release, 3);
  const [leader, foreign] = [await ensemble.leader(), await ensemble.follower()];
  await foreign.stop();
  for (const name of ['acceptedEpoch', 'currentEpoch']) {
    writeFileSync(join(foreign.dataDirectory, 'version-2', name), '50');
  }
  foreign.start();
  const list = join(leader.dataDirectory, 'version-2/foreignVoters');
  await until('the leader lists the voter', () => existsSync(list));
  await ensemble.kill();
  cpSync(list, join(folder, 'foreignVoters'));
  return { facts: { leader: foreign.id, peerEpoch: 50, zxid: 50 * 2 ** 32 } };
}

/** The fallback file of the configuration recipe. */
export async function configFallback(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(workFolder());
  const zk = await release.connect(server);
  const fallback = release.client.fileStore(join(folder, 'config.json'));
  const keys = {
    pool: { ...configKeys.pool, default: null },
    greeting: { ...configKeys.greeting, default: null },
  };
  const center = await release.recipes.ConfigCenter.start(zk, '/config', { keys, fallback });
  await center.set({ pool: { max: 20 }, greeting: '你好' });
  await center.set({ pool: { max: 40, hosts: ['a', 'b'] } });
  await until('the values arrive', () => JSON.stringify(center.values).includes('hosts'));
  const { values, versions } = center.current;
  await center.close();
  await zk.close();
  await server.stop();
  return { facts: { values, versions } };
}

/**
 * Certificates live for ten years at most. For `meerkat init`, this module moves their end by a
 * century, and their beginning back by ten years, so that no clock of a test is outside.
 */
const longLife = `
  const year = 365 * 864e5;
  const stretch = (ms, ahead = ms - Date.now()) =>
    ahead > year / 2 && ahead < 11 * year ? ms + 100 * year
    : ahead < 0 && ahead > -year ? ms - 10 * year : ms;
  globalThis.Date = new Proxy(Date, {
    construct: (type, args) =>
      args.length === 1 && typeof args[0] === 'number' ? new type(stretch(args[0])) : new type(...args),
  });`;

/** Runs `meerkat init`, and returns the path of its folder. */
export async function runInit(
  { command }: Release,
  folder: string,
  options: string,
): Promise<string> {
  await runIn(folder, withPreload(command, longLife), `init ${options} --folder cluster`);
  return join(folder, 'cluster');
}

/**
 * A folder of `meerkat init` with an observer, a name and a backup, and in `machine` the settings
 * that `meerkat set-up` has installed from it. The command itself needs root and systemd.
 */
export async function setUp(release: Release, folder: string): Promise<Expected> {
  const options = '--members zk1.example --observers zk2.example --name shop --backup /mnt/backup';
  const cluster = await runInit(release, folder, options);
  await (await installationOf(release, join(folder, 'machine'), cluster, 1)).writeSettings();
  return {};
}

/** The part of `meerkat set-up` that copies the directory of a member to `home`. */
export async function installationOf(
  release: Release,
  home: string,
  cluster: string,
  id: number,
): Promise<Install.Installation> {
  const { Installation } = (await release.load(
    'cli/src/commands/set-up/installation.ts',
  )) as typeof Install;
  const directories = (await release.load(
    'cli/src/commands/set-up/member-directory.ts',
  )) as typeof Members;
  return new Installation(home, directories.readMemberDirectory(join(cluster, `zk${id}`)));
}

/** A folder of `meerkat init` that has never run. */
export async function init(release: Release, folder: string): Promise<Expected> {
  const ports: number[] = [];
  while (ports.length < 9) ports.push(await freePort());
  const members = [0, 3, 6].map((at) => ['127.0.0.1', ...ports.slice(at, at + 3)].join(':'));
  const cluster = await runInit(release, folder, `--members ${members.join()} --user orders`);
  const tls = tlsOfUser(cluster, 'admin');
  for (const { validTo } of [tls.ca, tls.cert].map((text) => new X509Certificate(text))) {
    assert.ok(new Date(validTo).getFullYear() > 2100, validTo);
  }

  const copy = workFolder();
  cpSync(cluster, copy, { recursive: true });
  const running = [1, 2, 3].map((id) => {
    const file = join(copy, `zk${id}/zoo.cfg`);
    writeFileSync(file, `${readFileSync(file, 'utf8')}admin.enableServer=false\n`);
    return new RunningProgram(['server', 'zoo.cfg'], join(copy, `zk${id}`), release.command);
  });
  await Promise.all(running.map((program) => program.printed(/serves clients/)));
  const zk = await release.client.connect(`127.0.0.1:${ports[0]}`, { tls });
  const tree = await readTree(zk);
  await zk.close();
  await Promise.all(running.map((program) => program.close()));
  return { tree };
}
