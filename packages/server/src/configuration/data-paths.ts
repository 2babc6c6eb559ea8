import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readProperties, versionDirectory } from '@meerkat/engine';
import { readPropertiesFile } from './properties-file.ts';

/**
 * Returns the paths of a member's data, and opens none of them.
 *
 * @param place a zoo.cfg or a data directory
 * @param options the options `-D` of its server
 */
export function dataPathsOf(
  place: string,
  options: Readonly<Record<string, string>> = {},
): string[] {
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
