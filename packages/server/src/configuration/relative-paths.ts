import { dirname, resolve } from 'node:path';
import type { Property } from '@meerkat/engine';
import { findKey, withoutPrefix } from './key-table.ts';
import { javaTrim } from './values/java-trim.ts';

/** Whether a zoo.cfg has `pathsRelativeTo=file`. */
export function hasPathsRelativeToFile(properties: readonly Property[]): boolean {
  const last = properties.findLast(({ key }) => withoutPrefix(javaTrim(key)) === 'pathsRelativeTo');
  return javaTrim(last?.value ?? '').toLowerCase() === 'file';
}

/** Applies `pathsRelativeTo` to the properties of the zoo.cfg at `file`. */
export function withResolvedPaths(
  properties: readonly Property[],
  file: string,
): readonly Property[] {
  if (!hasPathsRelativeToFile(properties)) return properties;
  return properties.map((property) => {
    const value = javaTrim(property.value);
    // The JAAS file and the backup store may be named by a URL.
    const isPath =
      findKey(javaTrim(property.key))?.type === 'path' && !/^(=|file:|s3:|\w+:\/\/|$)/.test(value);
    return isPath ? { ...property, value: resolve(dirname(file), value) } : property;
  });
}
