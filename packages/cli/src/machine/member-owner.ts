/** Applies the rule of `file-owner.ts` to a member, whose files are used by one account. */
import { closeSync, openSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readProperties, versionDirectory } from '@meerkat/engine';
import { readPropertiesFile } from '@meerkat/server/offline';
import { ownerOf, userFor } from './file-owner.ts';
import { asUserSync, type User } from './service-user.ts';

type Options = Readonly<Record<string, string>>;

/**
 * Returns the account that can change the settings of a member, or else its data; null as for
 * `ownerOf`.
 *
 * @param place a zoo.cfg, a data directory, or one of its files
 * @param options the options `-D` of its server
 */
export function ownerOfMember(place: string, options: Options = {}): User | null {
  if (process.geteuid?.() !== 0) return null;
  let owner = ownerOf(place);
  if (owner === null) for (const path of pathsOf(place, options)) owner ??= ownerOf(path);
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
function pathsOf(place: string, options: Options): string[] {
  const inOptions = pathsIn(Object.entries(options), '.');
  try {
    if (statSync(place).isDirectory()) return [join(place, versionDirectory), ...inOptions];
    const text = Buffer.from(readPropertiesFile(place).javaText, 'latin1').toString();
    const lines = readProperties(text).map(({ key, value }) => [key, value] as const);
    const isBeside = new Map(lines).get('pathsRelativeTo')?.trim() === 'file';
    return [...pathsIn(lines, isBeside ? dirname(place) : '.'), ...inOptions];
  } catch {
    // The command reports a place that is missing or unusable.
    return inOptions;
  }
}

function pathsIn(settings: readonly (readonly [string, string])[], base: string): string[] {
  const values = new Map(
    settings.map(([key, value]) => [key.replace(/^zookeeper\./, ''), value.trim()]),
  );
  const named = (key: string) => (values.get(key) ? [resolve(base, values.get(key) ?? '')] : []);
  const directories = ['dataDir', 'dataLogDir'].flatMap(named);
  return [
    ...directories.flatMap((path) => [path, join(path, versionDirectory)]),
    ...named('dynamicConfigFile'),
  ];
}
