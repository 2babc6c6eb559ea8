/** Writes what an ensemble and its folder record about members, users, settings and rules. */

import { appendFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Accounts from '#packages/cli/src/folder/account-file.ts';
import type * as Changes from '#packages/cli/src/folder/change-ensemble.ts';
import type * as Records from '#packages/cli/src/folder/ensemble-record.ts';
import type * as Folders from '#packages/cli/src/folder/init-folder.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { RunningProgram } from '../../support/running-program.ts';
import {
  addressWithPorts,
  type Expected,
  readTree,
  runIn,
  tlsOfUser,
  workFolder,
} from '../../support/stored-data.ts';
import { until } from '../../support/until.ts';
import { keepOnly, type Release } from './release.ts';
import { installationOf, runInit } from './servers.ts';

/**
 * Three killed members with the record, rules of all kinds, and a permit. Their folder `cluster`
 * has a confined user, a removed one, a former member, and later revisions of the settings with a
 * secret. `older` is its copy from before these changes.
 */
export async function record(release: Release, folder: string): Promise<Expected> {
  const members = [await addressWithPorts(4), await addressWithPorts(4), await addressWithPorts(4)];
  const users = '--user orders=/orders --user billing';
  const cluster = await runInit(release, folder, `--members ${members.join()} ${users}`);
  cpSync(cluster, join(folder, 'older'), { recursive: true });
  const run = (line: string): Promise<string> => runIn(folder, release.command, line);
  await recordFormerMember(release, cluster);
  const ids = [1, 2, 3];
  const install = async (id: number, lines: string) => {
    appendFileSync(join(cluster, `zk${id}/zoo.cfg`), lines);
    const installation = await installationOf(release, join(folder, `${id}`), cluster, id);
    installation.compare(null, {});
    await installation.writeFiles();
    await installation.writeSettings();
    return installation.record;
  };
  for (const id of ids) await install(id, 'preAllocSize=1\n');
  const settings = await install(1, 'snapCount=5000\nssl.trustStore.password=unused\n');
  const start = async (id: number): Promise<RunningProgram> => {
    const program = new RunningProgram(
      ['server', 'zoo.cfg'],
      join(folder, `${id}`),
      release.command,
    );
    await program.printed(/serves clients/);
    return program;
  };
  // The second election appends updates to `historyId`.
  await Promise.all((await Promise.all(ids.map(start))).map((program) => program.close('SIGKILL')));
  const running = await Promise.all(ids.map(start));

  await run('user remove billing --folder cluster');
  const admin = '--client-configuration cluster/clients/admin/client.properties';
  await run(`rules limit x509:CN=orders --requests 500 --bytes 1000000 ${admin}`);
  await run(`rules confine x509:CN=kafka /kafka --read /shared ${admin}`);
  await run(`rules block 10.0.3.0/24 --for 36500d ${admin}`);
  await until('a permit is granted', () => run(`member take-permit 2 ${admin}`).catch(() => false));
  const { rules } = JSON.parse(await run(`rules --json ${admin}`)) as { rules: unknown };
  const records = (await release.load('cli/src/folder/ensemble-record.ts')) as typeof Records;
  const server = members[0]?.split(':', 2).join(':') ?? '';
  const options = { tls: tlsOfUser(cluster, 'admin') };
  const tree = await records.EnsembleRecord.use(server, options, async (stored) => {
    await stored.writeSettings(1, settings);
    return await readTree(stored.zk);
  });
  await Promise.all(running.map((program) => program.close('SIGKILL')));
  for (const id of ids) {
    keepOnly(join(folder, `${id}/data`), 'myid', 'version-2');
    for (const name of ['zoo.cfg.bak', 'audit.log'])
      rmSync(join(folder, `${id}`, name), { force: true });
  }
  return { tree, facts: { rules } };
}

/** Changes a folder as `member add` and `member remove` do. The commands need a fourth server. */
async function recordFormerMember(release: Release, cluster: string): Promise<void> {
  const { InitFolder } = (await release.load('cli/src/folder/init-folder.ts')) as typeof Folders;
  const changes = (await release.load('cli/src/folder/change-ensemble.ts')) as typeof Changes;
  const folder = new InitFolder(cluster);
  const manifest = await folder.readManifest();
  const added = changes.newMembers(folder, manifest, await addressWithPorts(4), 'the host');
  await changes.setMembers(folder, [...manifest.members, ...added]);
  await changes.setMembers(folder, manifest.members);
}

/** The folder of `meerkat adopt` for members without TLS, whose lines have client addresses. */
export async function adoptedFolder({ command }: Release, folder: string): Promise<Expected> {
  const lines = [`dataDir=${folder}/data`, 'initLimit=10', 'syncLimit=5'];
  for (const id of [1, 2, 3]) {
    lines.push(`server.${id}=${await addressWithPorts(2)};${await addressWithPorts(1)}`);
  }
  const file = join(workFolder(), 'zoo.cfg');
  writeFileSync(file, `${lines.join('\n')}\n`);
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'data/myid'), '1\n');
  // Without the identity of `runIn`, the command creates a superuser and needs no running member.
  const [node, ...args] = command;
  await runProgramOk(node, [...args, 'adopt', file, '--folder', 'cluster'], { cwd: folder });
  keepOnly(folder, 'cluster');
  return {};
}

/** The user of an adopted service. The command writes this file only beside a unit of systemd. */
export async function serviceAccount(release: Release, folder: string): Promise<Expected> {
  const accounts = (await release.load('cli/src/folder/account-file.ts')) as typeof Accounts;
  const account = { user: 'kafka', group: 'streams' };
  writeFileSync(join(folder, accounts.accountName), accounts.formatAccount(account));
  return { facts: account };
}
