import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathsMatching } from './environment-files.ts';
import { asUserWith, ownerOf } from './file-owner.ts';
import { ownerOfMember } from './member-owner.ts';
import { serviceOf } from './service.ts';
import { becomeUser, findUser, type User } from './service-user.ts';
import type { Service } from './unit-properties.ts';

/**
 * Lets root do the rest of a command as the server of a member would: as the owner of its files, or
 * else as the user of its service, and with the service's variables for the store, which only root
 * may read. The process gives up root for good, unless a file of the operator needs it.
 *
 * @param place a zoo.cfg or a data directory
 * @param named the files and folders in the options, which keep the permissions of the operator
 */
export async function asService<T>(
  place: string | null | undefined,
  action: () => T | Promise<T>,
  named: readonly string[] = [],
): Promise<T> {
  if (process.geteuid?.() !== 0 || !place) return action();
  const service = serviceOf(place);
  const serviceUser = service?.unitFile ? findUser(service) : null;
  const user = ownerOfMember(place) ?? (named.length === 0 ? serviceUser : null);
  if (user === null) return action();
  const others = named.filter((path) => ownerOf(path)?.uid !== user.uid);
  const keepsRoot = others.length > 0 || user.uid === 0;
  if (service !== null && user.uid === serviceUser?.uid) useVariables(service, keepsRoot);
  try {
    if (keepsRoot) return await asUserWith(user, others, action);
    becomeUser(user);
    return await action();
  } catch (error) {
    throw withAdvice(error, resolve(place), user);
  }
}

function withAdvice(error: unknown, place: string, { uid }: User): unknown {
  if (!(error instanceof Error) || !error.message.includes('EACCES')) return error;
  return new Error(
    `${error.message}\nFor ${place}, this command acts as the user of the service, which has the id ${uid}. Put the file where that user can reach it`,
    { cause: error },
  );
}

/**
 * Gives this process the service's variables for the store, unless it has its own. The user of the
 * service may own their file, so one such as `LD_PRELOAD` must not reach the programs of root.
 *
 * @param keepsRoot whether the process can return to root. It then takes no profile of AWS that
 *   another account can choose or write, because a profile can name a program to run.
 */
export function useVariables(
  { variables, environmentFiles }: Service,
  keepsRoot: boolean,
  environment: NodeJS.ProcessEnv = process.env,
): void {
  const isForeign = (path: string): boolean => ownerOf(path) !== null;
  const isChosenByOther = keepsRoot && environmentFiles.flatMap(pathsMatching).some(isForeign);
  for (const [name, value] of variables) {
    if (!/^(AWS|MEERKAT)_|_PROXY$|^TMPDIR$/i.test(name)) continue;
    const hasProfiles = /^AWS_(CONFIG|SHARED_CREDENTIALS)_FILE$/.test(name);
    if (isChosenByOther && (hasProfiles || name === 'AWS_PROFILE')) continue;
    // Another account may be able to create a missing file.
    if (keepsRoot && hasProfiles && (!existsSync(value) || isForeign(value))) continue;
    environment[name] ??= value;
  }
}
