/** Finds the store of a command that names none. */

import { readIdentity } from '@meerkat/archive/member-files';
import { CliError } from '@meerkat/shell';
import { ExitCode } from '../../base/exit-codes.ts';
import { printNote } from '../../base/run-operation.ts';
import { storeOfFolder } from '../../folder/folder-store.ts';
import { findTarget } from '../../lookup/find-target.ts';
import { localMemberOf } from '../../lookup/same-ensemble.ts';
import { asService } from '../../machine/as-service.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { LocalMember } from '../../past/backup/local-member.ts';

/** The options of a command that finds its store. */
export interface StoreOptions extends Partial<ListOptions> {
  readonly folder?: string;
}

/**
 * Runs a command with the store that it names, or else with that of its ensemble: from the ensemble
 * folder, or from its member on this machine. The store of a member needs its key, and the
 * variables and the user of its service.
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
  const target = await findTarget({ folder: path }, 'folder', { isQuiet: true });
  const { folder, source } = target;
  const found = folder && (await storeOfFolder(folder));
  if (found) return run(folder, found);
  const file = path === undefined ? await localMemberOf(target) : undefined;
  if (file === undefined && folder !== undefined) {
    throw new Error(
      `No store is given, and no zoo.cfg in ${folder} has one. Pass --store with a folder or s3://bucket/folder, or turn the backup on with meerkat backup enable.`,
    );
  }
  if (file === undefined) {
    const ensemble = source === undefined ? '' : ` of the ensemble of ${source.name}`;
    throw noStore(`this user finds no member${ensemble} on this machine`);
  }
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
