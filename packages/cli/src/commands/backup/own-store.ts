/** Finds the store of a command that names none. */
import { readIdentity } from '@meerkat/archive/member-files';
import { CliError } from '@meerkat/shell';
import { ExitCode } from '../../base/exit-codes.ts';
import { printNote } from '../../base/run-operation.ts';
import { findFolder, openFolder } from '../../folder/open-folder.ts';
import { asService } from '../../machine/as-service.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { LocalMember } from '../../past/backup/local-member.ts';
import { Connection } from '../../target/connection.ts';
import { findMemberFile, serviceFile } from '../../target/this-member.ts';
import { storeOfFolder } from './folder-store.ts';

/** The options of a command that finds its store. */
export interface StoreOptions extends Partial<ListOptions> {
  readonly folder?: string;
}

/** Returns the zoo.cfg of the member on this machine, whichever ensemble the variables name. */
export function ownMemberFile(): string | undefined {
  return findMemberFile(new Connection({})) ?? serviceFile();
}

/**
 * Runs a command with the first of these stores, and names one that it has found itself:
 *
 * 1. that of `--store` or `--folder`;
 * 2. that of the member on this machine, unless a variable or a file names the ensemble;
 * 3. that of the ensemble folder;
 * 4. that of the member on this machine.
 *
 * The store of a member needs its key, and the variables and the user of its service.
 */
export async function withStore<Options extends StoreOptions, Result>(
  options: Options,
  action: (options: Options & ListOptions) => Promise<Result>,
): Promise<Result> {
  const { store, folder: path } = options;
  if (store) return action({ ...options, store });
  // A script with an unset variable must not reach the store of another ensemble.
  if (store === '' || path === '') {
    const name = store === '' ? '--store or MEERKAT_STORE' : '--folder';
    throw new CliError(`No store is given: ${name} is empty. Give it a value.`, ExitCode.usage);
  }
  const run = (place: string, found: Pick<ListOptions, 'store' | 'keyFile'>): Promise<Result> => {
    printNote(`Using the store of ${place}: ${found.store}`);
    return action({ ...found, ...options, store: found.store });
  };
  const isOnMember = path === undefined && findMemberFile(new Connection({})) !== undefined;
  const file = path === undefined ? ownMemberFile() : undefined;
  if (!isOnMember) {
    const folder = path === undefined ? findFolder() : openFolder({ folder: path });
    const found = folder && (await storeOfFolder(folder));
    if (folder && found) return run(folder.path, found);
    if (folder && file === undefined) {
      throw new Error(
        `No store is given, and no zoo.cfg in ${folder.path} has one. Pass --store with a folder or s3://bucket/folder, or turn the backup on with meerkat backup enable.`,
      );
    }
  }
  if (file === undefined) throw noStore('this user finds no member and no ensemble folder here');
  return asService(file, () => {
    const member = new LocalMember(file);
    const own = member.configured ?? readIdentity(member.dataDir);
    if (own === null) throw noStore(`${file} has none`);
    return run(file, { store: own.store, ...(own.keyFile && { keyFile: own.keyFile }) });
  });
}

function noStore(reason: string): Error {
  return new Error(
    `No store is given, and ${reason}. Pass --store with a folder or s3://bucket/folder, name the ensemble folder with --folder, or run the command as root on a member with backup.store.`,
  );
}
