/**
 * Java and earlier releases read a zoo.cfg in UTF-8 as ISO 8859-1, so they have created and used
 * files with garbled names. Those files stay in use.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Property, readProperties, versionDirectory } from '@meerkat/engine';
import { findKey, withoutPrefix } from './key-table.ts';
import type { PropertiesFile } from './properties-file.ts';
import { withResolvedPaths } from './relative-paths.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { javaTrim } from './values/java-trim.ts';

/** A path of zoo.cfg whose garbled name is in use. */
export interface GarbledPath {
  readonly key: string;
  readonly line: number;
  readonly written: string;
  readonly garbled: string;
}

/** Finds the paths whose garbled names are in use. */
export function findGarbledPaths({ path, properties, javaText }: PropertiesFile): GarbledPath[] {
  const lastValues = (all: readonly Property[]): Map<string, Property> =>
    new Map(withResolvedPaths(all, path).map((property) => [javaTrim(property.key), property]));
  const inJava = lastValues(readProperties(javaText));
  return [...lastValues(properties)].flatMap(([key, { value, line }]) => {
    const written = javaTrim(value);
    const garbled = javaTrim(inJava.get(key)?.value ?? value);
    if (garbled === written || findKey(key)?.type !== 'path' || !existsSync(garbled)) return [];
    const isUnused = isDataKey(key) && !hasData(garbled);
    if (existsSync(written) && (isUnused || isSameFile(written, garbled))) return [];
    return [{ key, line, written, garbled }];
  });
}

/**
 * Returns the properties of a zoo.cfg with the paths to use.
 *
 * @throws ConfigurationError when a data directory has data under both names
 */
export function withPathsInUse(file: PropertiesFile, warn: (message: string) => void): Property[] {
  const names = new Map<number, string>();
  for (const { key, line, written, garbled } of findGarbledPaths(file)) {
    const cause = 'Java and earlier releases read this line in UTF-8 as ISO 8859-1';
    if (isDataKey(key) && hasData(written)) {
      throw new ConfigurationError(
        { file: file.path, line },
        `Cannot choose ${key}: both ${written} and ${garbled} have data, because ${cause}; move away the directory that you do not need`,
      );
    }
    warn(
      `${file.path}:${line}: ${key} is ${written}, but ${garbled} is used, because it exists and ${cause}; rename it while the server is stopped, and write the line with \\u escapes so that they find it too`,
    );
    names.set(line, garbled);
  }
  return withResolvedPaths(file.properties, file.path).map((property) => ({
    ...property,
    value: names.get(property.line) ?? property.value,
  }));
}

function isDataKey(key: string): boolean {
  return ['dataDir', 'dataLogDir'].includes(withoutPrefix(key));
}

/** Whether a data directory has snapshots or logs. */
export function hasData(directory: string): boolean {
  try {
    return readdirSync(join(directory, versionDirectory)).length > 0;
  } catch (error) {
    // A directory that cannot be read may have data.
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

/** One name may be a link to the other, or a second mount. */
function isSameFile(one: string, other: string): boolean {
  const [a, b] = [statSync(one, { bigint: true }), statSync(other, { bigint: true })];
  return a.dev === b.dev && a.ino === b.ino;
}
