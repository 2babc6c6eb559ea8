/** Finds and reads `client.properties`: the file of Java's client, with three keys of Meerkat. */

import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { errorText } from '@meerkat/protocol';
import { FileContentError, nearestKey, readText } from '@meerkat/protocol/node';
import { CliError, invalidInvocation, parseProperties } from '@meerkat/shell';
import { asOwnerOf, ownerOf } from '../machine/file-owner.ts';

/** The variables of the process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the file of a command that has no `--client-configuration`. Kafka and others use the same
 * name, so a file in a default place counts only if it has `meerkat.server`. It also counts
 * with a misspelling of that key, which is then refused: the next file may name another ensemble.
 *
 * @param memberFile the zoo.cfg that the command works on. The user's own files may be those of
 * another ensemble, so only the file beside it is a default.
 */
export function findClientFile(environment: Environment, memberFile?: string): string | undefined {
  const { MEERKAT_CLIENT_CONFIGURATION: named, XDG_CONFIG_HOME, HOME, USERPROFILE } = environment;
  if (named !== undefined) return named || undefined;
  const home = HOME ?? USERPROFILE;
  const own = XDG_CONFIG_HOME || (home && join(home, '.config'));
  const directories =
    memberFile === undefined
      ? [own && join(own, 'meerkat'), '/etc/meerkat', memberFolder]
      : [dirname(memberFile)];
  return directories.flatMap((each) => (each ? resolve(each, fileName) : [])).find(namesServers);
}

/**
 * Reads a file. Java looks for relative paths in the working directory, so they are tried there
 * first, and then beside the file. With `meerkat.server` the order is reversed: the directory of
 * another user has the same names, but another identity.
 *
 * @throws CliError with exit code 2
 */
export function readClientFile(file: string): Map<string, string> {
  const properties = readProperties(file);
  checkOwnKeys(file, properties);
  for (const [key, value] of properties) {
    if (!pathKeys.test(key) || value === '') continue;
    const beside = resolve(dirname(file), value);
    const prefersBeside = properties.has(serverKey) || !existsSync(value);
    if (prefersBeside && existsSync(beside)) properties.set(key, beside);
  }
  return properties;
}

/** The key with the client addresses. */
export const serverKey = 'meerkat.server';

/** The key with the addresses of the admin servers. */
export const adminUrlKey = 'meerkat.adminUrl';

/** The key with the file that has a credential, in the form of `MEERKAT_AUTH`. */
export const authFileKey = 'meerkat.authFile';

/** The keys whose values are files. */
export const pathKeys: RegExp =
  /[Ss]tore\.(location|passwordPath)$|^java\.security\.(auth\.login\.config|krb5\.conf)$|^meerkat\.authFile$/;

const ownKeys = [serverKey, adminUrlKey, authFileKey];
const fileName = 'client.properties';

function readProperties(file: string): Map<string, string> {
  if (existsSync(join(file, fileName))) {
    const message = `Cannot read ${file}: it is a directory. Name ${join(file, fileName)}`;
    throw new CliError(message, invalidInvocation);
  }
  try {
    return parseProperties(asOwnerOf(file, () => readText(file)));
  } catch (error) {
    const isExported = file === process.env.MEERKAT_CLIENT_CONFIGURATION;
    const source = isExported ? 'MEERKAT_CLIENT_CONFIGURATION' : '-client-configuration';
    const name = error instanceof FileContentError ? file : `the file of ${source}`;
    const message = `Cannot read ${name}: ${errorText(error)}`;
    throw new CliError(message, invalidInvocation);
  }
}

/** Without its addresses, a command would go to those of a variable, or to this machine. */
function checkOwnKeys(file: string, properties: ReadonlyMap<string, string>): void {
  for (const name of properties.keys()) {
    if (ownKeys.includes(name)) continue;
    const meant = misspeltKey(name);
    if (meant === undefined) continue;
    const shown = name.replace(/[^ -~]/gu, (one) => `\\u{${one.codePointAt(0)?.toString(16)}}`);
    throw new CliError(
      `Cannot connect: ${shown} in ${file} is unknown (nearest key: ${meant}). Correct or remove the line.`,
      invalidInvocation,
    );
  }
}

/** Returns the nearest key of Meerkat, if a name has its prefix or is almost one of its keys. */
function misspeltKey(name: string): string | undefined {
  const plain = name.normalize('NFKC');
  const nearest = nearestKey(plain, ownKeys);
  const hasPrefix = nearestKey(plain.replace(/[._-].*/, ''), ['meerkat'])?.isMisspelt;
  return hasPrefix || nearest?.isMisspelt ? (nearest?.key ?? serverKey) : undefined;
}

/** Whether a file names servers. One that this user may not read, like a member's, names none. */
function namesServers(file: string): boolean {
  try {
    return [...parseProperties(asOwnerOf(file, () => readText(file))).keys()].some(
      (name) => misspeltKey(name) === serverKey,
    );
  } catch (error) {
    return error instanceof FileContentError;
  }
}

/**
 * Returns the `client.properties` in the working directory, if it names servers and is not the file
 * in use. That of another user does not count: in /tmp, it could stop every command.
 */
export function unusedFileHere(used: string | undefined): string | undefined {
  const stats = statSync(fileName, { throwIfNoEntry: false });
  if (stats === undefined || stats.uid !== (process.getuid?.() ?? stats.uid)) return undefined;
  const isUsed = used !== undefined && realpathSync(used) === realpathSync(fileName);
  return !isUsed && namesServers(fileName) ? fileName : undefined;
}

/** The folder in which `set-up` installs a member. */
export const memberFolder = '/var/lib/meerkat';

/** Whether `meerkat init` or `meerkat adopt` has written a folder. */
export function isEnsembleFolder(path: string): boolean {
  return path !== '' && existsSync(join(path, 'ensemble.json'));
}

/** Returns the ensemble folder that has a user's `client.properties`. */
export function folderOfFile(file: string): string | undefined {
  // A link of another account must not lead root into a folder of that account's choice.
  const users = resolve(ownerOf(file) === null ? realpathSync(file) : file, '../..');
  const folder = dirname(users);
  return basename(users) === 'clients' && isEnsembleFolder(folder) ? folder : undefined;
}

/** Returns the file of the superuser in an ensemble folder. A lost folder has none for a while. */
export function superuserFile(folder: string): string | undefined {
  const file = join(folder, 'clients', 'admin', fileName);
  return existsSync(file) ? file : undefined;
}
