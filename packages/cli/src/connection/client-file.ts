/** Finds and reads `client.properties`: the file of Java's client, with two keys of Meerkat. */

import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { errorText } from '@meerkat/protocol';
import { readText } from '@meerkat/protocol/node';
import { CliError, invalidInvocation, parseProperties } from '@meerkat/shell';

/** The variables of the process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the file of a command that has no `--client-configuration`. Kafka and others use the same
 * name, so a file in a default place counts only if it has `meerkat.server`.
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
      ? [isOwn(fileName) && '.', own && join(own, 'meerkat'), '/etc/meerkat', '/var/lib/meerkat']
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

const fileName = 'client.properties';
const pathKeys =
  /Store\.(location|passwordPath)$|^java\.security\.(auth\.login\.config|krb5\.conf)$/;

function readProperties(file: string): Map<string, string> {
  try {
    return parseProperties(readText(file));
  } catch (error) {
    const message = `Cannot read the file of -client-configuration: ${errorText(error)}`;
    throw new CliError(message, invalidInvocation);
  }
}

/** A member's file is not readable for the other users of its machine, who do without. */
function namesServers(file: string): boolean {
  try {
    return readProperties(file).has(serverKey);
  } catch {
    return false;
  }
}

/** In a directory like /tmp, another user's file could attract passwords and writes. */
function isOwn(file: string): boolean {
  return (
    existsSync(file) && (process.getuid === undefined || statSync(file).uid === process.getuid())
  );
}
