import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectOptions } from '@meerkat/client';
import { shellWord } from '@meerkat/protocol';
import { commandName } from '../../base/invocation.ts';
import { type Addresses, clientProperties } from '../../folder/client-properties.ts';
import { InitFolder, writePrivateFile } from '../../folder/init-folder.ts';
import { subtreeOf, superuser } from '../../folder/manifest.ts';
import { writeFirstDatabase } from '../../folder/root-acl.ts';
import { userStores } from '../../folder/user-files.ts';
import { adminUrlKey, serverKey } from '../../lookup/client-file.ts';
import { checkEnsembleFolder, writeEnsemble } from './ensemble-folder.ts';
import {
  type EnsembleOptions,
  type EnsemblePlan,
  planEnsemble,
  portsPerMember,
} from './ensemble-plan.ts';
import { findPorts, nextFreePorts } from './ports.ts';

/** A local ensemble whose files are written. */
export interface PreparedEnsemble {
  readonly options: EnsembleOptions;
  readonly plan: EnsemblePlan;
  /** The options with which a client can connect. */
  readonly client: ConnectOptions;
  readonly shellCommand: string;
  /** The `client.properties` with the addresses of all members and their admin servers. */
  readonly clientFile: string;
  readonly consoleAdvice?: string;
  /** The commands that cannot use `clientFile`. */
  readonly fileAdvice?: string;
}

/**
 * Chooses the ports of a local ensemble and writes its files.
 *
 * A folder of `meerkat init` determines the members and their certificates. The data is then kept
 * in its directory `local`, so that the members' directories can still be copied to their machines.
 *
 * @param port the first port; 0 chooses free ports
 * @throws PortInUseError, EnsembleFolderError, InitError, or the error of the file system
 */
export async function prepareEnsemble(
  options: EnsembleOptions,
  port: number,
): Promise<PreparedEnsemble> {
  const folder = new InitFolder(options.folder);
  if (!folder.hasManifest) return withPlainClientFile(await writeMembers(options, port));
  const manifest = await folder.readManifest();
  const voters = manifest.members.filter(({ isObserver }) => !isObserver);
  const observers = manifest.members.filter(({ isObserver }) => isObserver);
  const storeDirectories = [...voters, ...observers].map(({ id }) => folder.member(id));
  const local = join(folder.path, 'local');
  const prepared = await writeMembers(
    { members: voters.length, observers: observers.length, folder: local, storeDirectories },
    port,
  );
  const dataDirectories = prepared.plan.members.map(({ dataDirectory }) => dataDirectory);
  if (!dataDirectories.some((directory) => existsSync(join(directory, 'version-2')))) {
    await writeFirstDatabase(folder, manifest, dataDirectories);
  }
  const user = manifest.users.find((name) => subtreeOf(name, manifest) === undefined) ?? superuser;
  const file = join(local, 'client.properties');
  const stores = userStores(`../clients/${user}/`);
  await writePrivateFile(file, clientProperties(addressesOf(prepared.plan), stores));
  return {
    ...prepared,
    clientFile: file,
    client: { tls: folder.superuserTls },
    shellCommand: `${prepared.shellCommand} -client-configuration ${shellWord(file)}`,
    consoleAdvice: `the browser needs a certificate: see ${folder.user(user, 'connect.txt')}`,
    fileAdvice:
      'with that variable, commands that change the folder and its real members refuse to run',
  };
}

type Members = Omit<PreparedEnsemble, 'clientFile'>;

async function writeMembers(options: EnsembleOptions, port: number): Promise<Members> {
  checkEnsembleFolder(options);
  const count = options.members + options.observers;
  const plan = planEnsemble(options, await choosePorts(port, count));
  writeEnsemble(plan);
  const shellCommand = `${commandName} shell -server ${plan.connectString}`;
  return { options, plan, client: {}, shellCommand };
}

/** With `--folder .`, a file named client.properties could be the user's own. */
async function withPlainClientFile(prepared: Members): Promise<PreparedEnsemble> {
  const { server, adminUrl } = addressesOf(prepared.plan);
  const clientFile = join(prepared.options.folder, 'ensemble.properties');
  await writePrivateFile(clientFile, `${serverKey}=${server}\n${adminUrlKey}=${adminUrl}\n`);
  return { ...prepared, clientFile };
}

function addressesOf({ connectString, members }: EnsemblePlan): Addresses {
  return { server: connectString, adminUrl: members.map(({ consoleUrl }) => consoleUrl).join(',') };
}

/** Many programs use port 8080, so the consoles take the next free ones. */
async function choosePorts(first: number, count: number): Promise<readonly number[]> {
  if (first === 0) return findPorts(0, count * (portsPerMember + 1));
  const ports = await findPorts(first, count * portsPerMember);
  return [...ports, ...(await nextFreePorts(8080, count, ports))];
}
