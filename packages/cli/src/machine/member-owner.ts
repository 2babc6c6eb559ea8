/** Applies the rule of `file-owner.ts` to a member, whose files are used by one account. */
import { closeSync, openSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readProperties, versionDirectory } from '@meerkat/engine';
import { readPropertiesFile } from '@meerkat/server/offline';
import { ownerOf, userFor } from './file-owner.ts';
import { asUserSync, type User } from './service-user.ts';

/**
 * Returns the account that can change the settings of a member, or else its data; null as for
 * `ownerOf`.
 *
 * @param place a zoo.cfg, a data directory, or one of its files
 */
export function ownerOfMember(place: string): User | null {
  if (process.geteuid?.() !== 0) return null;
  let owner = ownerOf(place);
  if (owner === null) for (const path of pathsOf(place)) owner ??= ownerOf(path);
  return owner;
}

/** Runs a synchronous read of a zoo.cfg, which also opens `myid` and the dynamic file. */
export function readAsMember<T>(file: string, read: () => T): T {
  const owner = userFor(file) ?? ownerOfMember(file);
  // A zoo.cfg that only root can read is the operator's own.
  const isOperators = owner !== null && userFor(file) === null && !canRead(owner, file);
  return asUserSync(isOperators ? null : owner, read);
}

/** Whether a user may open a file. */
export function canRead(user: User, file: string): boolean {
  return asUserSync(user, () => {
    try {
      closeSync(openSync(file, 'r'));
      return true;
    } catch {
      return false;
    }
  });
}

/** Returns the places of the data, for a zoo.cfg or a directory of root. */
function pathsOf(place: string): string[] {
  try {
    if (statSync(place).isDirectory()) return [join(place, versionDirectory)];
    const text = Buffer.from(readPropertiesFile(place).javaText, 'latin1').toString();
    const values = new Map(readProperties(text).map(({ key, value }) => [key, value.trim()]));
    const base = values.get('pathsRelativeTo') === 'file' ? dirname(place) : '.';
    const named = (key: string) => (values.get(key) ? [resolve(base, values.get(key) ?? '')] : []);
    const directories = ['dataDir', 'dataLogDir'].flatMap(named);
    return [
      ...directories.flatMap((path) => [path, join(path, versionDirectory)]),
      ...named('dynamicConfigFile'),
    ];
  } catch {
    // The command reports a place that is missing or unusable.
    return [];
  }
}
