import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Client from '@meerkat/client';
import type * as Recipes from '@meerkat/client/recipes';
import type { Command } from '../../support/running-program.ts';
import { type Config, ServerProcess } from '../../support/server-process.ts';
import { clientOptions, outputOf, serverConfig } from '../../support/stored-data.ts';

/** The programs of a release. */
export interface Release {
  readonly command: Command;
  readonly client: typeof Client;
  readonly recipes: typeof Recipes;
  /** Loads a module by its path below `packages`. */
  load(file: string): Promise<unknown>;
  /** Opens a session of the superuser. */
  connect(server: ServerProcess): Promise<Client.ZooKeeper>;
  /** Starts a standalone server with the files `zoo.cfg` and `data` in a folder. */
  start(folder: string, config?: Config): Promise<ServerProcess>;
}

/** Loads the programs of an installed checkout. */
export async function loadRelease(checkout: string): Promise<Release> {
  const load = (file: string): Promise<unknown> =>
    import(pathToFileURL(join(checkout, 'packages', file)).href);
  const command: Command = [process.execPath, join(checkout, 'packages/cli/bin/meerkat.js')];
  const client = (await load('client/src/index.ts')) as typeof Client;
  return {
    command,
    client,
    recipes: (await load('client/src/recipes/index.ts')) as typeof Recipes,
    load,
    connect: (server) => client.connect(server.connectString, clientOptions),
    start: (directory, config) =>
      ServerProcess.start({ command, directory, config: { ...serverConfig, ...config } }),
  };
}

/** Returns a command that first runs the code of a module. */
export function withPreload([node, ...args]: Command, code: string): Command {
  return [node, `--import=data:text/javascript,${encodeURIComponent(code)}`, ...args];
}

/** Runs commands in a folder, and returns their lines of JSON. */
export async function outputsOf(
  { command }: Release,
  folder: string,
  lines: readonly string[],
): Promise<Record<string, unknown[]>> {
  const outputs: Record<string, unknown[]> = {};
  for (const line of lines) outputs[line] = await outputOf(folder, command, line);
  return outputs;
}

/** Removes everything in a folder except these names. */
export function keepOnly(folder: string, ...names: readonly string[]): void {
  for (const name of readdirSync(folder)) {
    if (!names.includes(name)) rmSync(join(folder, name), { recursive: true });
  }
}

/** Writes a few changes of JSON values, ACLs and children under a new znode. */
export async function writeChanges(zk: Client.ZooKeeper, root: string): Promise<void> {
  await zk.create(root, '{"pool":20,"名":"值"}');
  await zk.create(`${root}/null`, null);
  await zk.create(`${root}/bytes`, Uint8Array.of(0, 255, 13, 10, 128), {
    acl: [
      { scheme: 'auth', id: '', perms: 31 },
      { scheme: 'ip', id: '10.0.0.0/8', perms: 1 },
      { scheme: 'world', id: 'anyone', perms: 17 },
    ],
  });
  await zk.multi([
    { op: 'check', path: root, version: 0, tag: { firstZxid: 0, kind: 'import', message: '名' } },
    { op: 'create', path: `${root}/job-`, data: '', mode: 'persistentSequential' },
    { op: 'create', path: `${root}/gone` },
    { op: 'delete', path: `${root}/gone` },
    { op: 'setData', path: root, data: '{"pool":40,"名":"值"}' },
  ]);
  await zk.setAcl(`${root}/null`, [{ scheme: 'world', id: 'anyone', perms: 3 }]);
}

/** Writes changes and znodes of all kinds under a new znode. */
export async function writeAllKinds(zk: Client.ZooKeeper, root: string): Promise<void> {
  await writeChanges(zk, root);
  await zk.create(`${root}/ephemeral`, 'alive', { mode: 'ephemeral' });
  // Their children keep these two, whatever the date.
  await zk.multi([
    { op: 'create', path: `${root}/ttl`, mode: 'persistentWithTtl', ttlMs: 1 },
    { op: 'create', path: `${root}/ttl/child` },
    { op: 'create', path: `${root}/container`, mode: 'container' },
    { op: 'create', path: `${root}/container/child` },
  ]);
  await zk.create(`/zookeeper/quota${root}`);
  await zk.create(
    `/zookeeper/quota${root}/zookeeper_limits`,
    'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=9',
  );
  await zk.create(`/zookeeper/quota${root}/zookeeper_stats`, 'count=0,bytes=0');
  // A failed multi is a transaction too.
  await zk.multi([{ op: 'check', path: root, version: 99 }]).catch(() => {});
}
