import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectOptions } from '@meerkat/client';
import { shellWord } from '@meerkat/protocol';
import { signInLink } from '@meerkat/server';
import { commandLine } from '../../base/command-line.ts';
import { type Addresses, clientProperties } from '../../folder/client-properties.ts';
import { InitError } from '../../folder/init-error.ts';
import { writePrivateFile } from '../../folder/init-folder.ts';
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
import { renameMembers, trialOf, writeTrial } from './trial-folder.ts';

/** A local ensemble whose files are written. */
export interface PreparedEnsemble {
  readonly options: EnsembleOptions;
  readonly plan: EnsemblePlan;
  /** The options with which a client can connect. */
  readonly client: ConnectOptions;
  readonly shellCommand: string;
  /** The `client.properties` with the addresses of all members and their admin servers. */
  readonly clientFile: string;
  readonly consoleAdvice: string;
  /** Names the folder of a trial. */
  readonly folderAdvice?: string;
}

/**
 * Chooses the ports of a local ensemble and writes its files.
 *
 * A folder of `meerkat init` determines the members, and gets a trial. So the members' directories
 * can still be copied to their machines.
 *
 * @param port the first port; 0 chooses free ports
 * @throws PortInUseError, EnsembleFolderError, InitError, or the error of the file system
 */
export async function prepareEnsemble(
  options: EnsembleOptions,
  port: number,
): Promise<PreparedEnsemble> {
  const folders = trialOf(options.folder);
  if (folders === null) return withPlainClientFile(await writeMembers(options, port));
  const { real, trial } = folders;
  const { members } = await real.readManifest();
  if (members[0]?.adopted) {
    throw new InitError(
      `Cannot try ${real.path}: its ensemble was adopted, so the folder has no certificates. Use another --folder`,
    );
  }
  const voters = members.filter(({ isObserver }) => !isObserver);
  const observers = members.filter(({ isObserver }) => isObserver);
  await renameMembers(trial, members.length);
  const prepared = await writeMembers(
    { members: voters.length, observers: observers.length, folder: trial.path, isTrial: true },
    port,
  );
  const manifest = await writeTrial(folders, [...voters, ...observers], prepared.plan);
  const dataDirectories = prepared.plan.members.map(({ dataDirectory }) => dataDirectory);
  if (!dataDirectories.some((directory) => existsSync(join(directory, 'version-2')))) {
    await writeFirstDatabase(trial, manifest, dataDirectories);
  }
  const user = manifest.users.find((name) => subtreeOf(name, manifest) === undefined) ?? superuser;
  const file = join(trial.path, 'client.properties');
  const stores = userStores(`clients/${user}/`);
  await writePrivateFile(file, clientProperties(addressesOf(prepared.plan), stores));
  return {
    ...prepared,
    clientFile: file,
    client: { tls: trial.superuserTls },
    shellCommand: commandLine([
      'shell',
      '-server',
      prepared.plan.connectString,
      '-client-configuration',
      file,
    ]),
    consoleAdvice: `the browser needs a certificate: see ${trial.user(user, 'connect.txt')}`,
    folderAdvice: `as its superuser, and to change its users: --folder ${shellWord(trial.path)}`,
  };
}

type Members = Omit<PreparedEnsemble, 'clientFile' | 'consoleAdvice'>;

async function writeMembers(options: EnsembleOptions, port: number): Promise<Members> {
  checkEnsembleFolder(options);
  const count = options.members + options.observers;
  const plan = planEnsemble(options, await choosePorts(port, count));
  writeEnsemble(plan);
  const shellCommand = commandLine(['shell', '-server', plan.connectString]);
  return { options, plan, client: {}, shellCommand };
}

/** With `--folder .`, a file named client.properties could be the user's own. */
async function withPlainClientFile(prepared: Members): Promise<PreparedEnsemble> {
  const { server, adminUrl } = addressesOf(prepared.plan);
  const clientFile = join(prepared.options.folder, 'ensemble.properties');
  await writePrivateFile(clientFile, `${serverKey}=${server}\n${adminUrlKey}=${adminUrl}\n`);
  const link = signInLink(prepared.plan.members[0]?.dataDirectory ?? '');
  return { ...prepared, clientFile, consoleAdvice: `to open the first as the superuser: ${link}` };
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
