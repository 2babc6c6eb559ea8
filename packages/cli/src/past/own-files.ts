/** The files of the member on this machine, as the source of a command that names none. */

import { accessSync, constants } from 'node:fs';
import { AdminError, isAbsence } from '../admin/admin-client.ts';
import { printNote } from '../base/run-operation.ts';
import { findTarget } from '../lookup/find-target.ts';
import type { TargetOptions } from '../lookup/target-options.ts';
import { dataFolders } from './open-source.ts';

/** Returns the member's zoo.cfg, if it has the ensemble of the options and readable data. */
export async function findOwnSource(options: TargetOptions): Promise<string | undefined> {
  const { memberFile: file } = await findTarget(options);
  if (file === undefined) return undefined;
  try {
    for (const folder of Object.values(dataFolders(file))) accessSync(folder, constants.R_OK);
    return file;
  } catch {
    return undefined;
  }
}

/**
 * Returns the member's zoo.cfg in place of admin servers that are off, or do not tell the past, as
 * in an ensemble without a superuser.
 *
 * @throws the failure of the admin servers, if the files are no remedy
 */
export async function ownSourceAfter(error: unknown, options: TargetOptions): Promise<string> {
  const refusals = ['NOTSIGNEDIN', 'NOAUTH', 'FORBIDDEN', 'TOOLARGE'];
  const isRefusal = error instanceof AdminError && refusals.includes(error.code);
  const file = isRefusal || isAbsence(error) ? await findOwnSource(options) : undefined;
  if (file === undefined) throw error;
  printNote(`Reading the files of this member, ${file}. ${(error as Error).message}`);
  return file;
}
