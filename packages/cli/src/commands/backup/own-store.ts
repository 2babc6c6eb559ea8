/** Finds the store of a command that names none. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { readIdentity } from '@meerkat/archive/member-files';
import { CliError } from '@meerkat/shell';
import { ExitCode } from '../../base/exit-codes.ts';
import { printNote } from '../../base/run-operation.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import { readSettings, valuesOf } from '../../folder/settings-file.ts';
import { findTarget } from '../../lookup/find-target.ts';
import { findMemberFile } from '../../lookup/this-member.ts';
import { asService } from '../../machine/as-service.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { LocalMember } from '../../past/backup/local-member.ts';

/** The options of a command that finds its store. */
export interface StoreOptions extends Partial<ListOptions> {
  readonly folder?: string;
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
  const memberFile = path === undefined ? (await findTarget({})).memberFile : undefined;
  const file = path === undefined ? (memberFile ?? findMemberFile()) : undefined;
  if (memberFile === undefined) {
    const { folder: place } = await findTarget({ folder: path }, 'folder', { isQuiet: true });
    const folder = place === undefined ? undefined : new InitFolder(place);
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

/**
 * Returns the store in the zoo.cfg files of an ensemble folder, with its key if that is on this
 * machine. Returns undefined if they name none.
 *
 * @throws Error if they name several
 */
async function storeOfFolder(
  folder: InitFolder,
): Promise<{ readonly store: string; readonly keyFile?: string } | undefined> {
  const found = (await folder.readManifest()).members.flatMap(({ id }) => {
    const file = folder.member(id, 'zoo.cfg');
    const values = valuesOf(existsSync(file) ? readSettings(file) : []);
    const [store, key] = [values.get('backup.store'), values.get('backup.keyFile')];
    const keyFile = key && resolve(folder.member(id), key);
    return store ? [{ store, ...(keyFile && existsSync(keyFile) && { keyFile }) }] : [];
  });
  const stores = [...new Set(found.map(({ store }) => store))];
  if (stores.length <= 1) return found[0];
  throw new Error(
    `Cannot tell which store is meant: the members in ${folder.path} have ${stores.join(' and ')}. Name one with --store.`,
  );
}
