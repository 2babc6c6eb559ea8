import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isSameDirectory } from '@meerkat/server/offline';
import { type Setting, valuesOf } from '../../folder/settings-file.ts';

/** Whether a `dataDir` or `dataLogDir` has any file of a server. */
export function hasDatabase(directory: string): boolean {
  return databaseFiles(directory).length > 0;
}

/** Whether it has a transaction log. */
export function hasLogs(directory: string): boolean {
  return databaseFiles(directory).some((name) => name.startsWith('log.'));
}

/** The names in its `version-2`. */
export function databaseFiles(directory: string): string[] {
  const path = join(directory, 'version-2');
  return existsSync(path) ? readdirSync(path) : [];
}

/** The `dataDir`, and the `dataLogDir` if it is another directory, or else the same again. */
export function directoriesOf(
  base: string,
  settings: readonly Setting[],
): [data: string, logs: string] {
  const values = valuesOf(settings);
  const data = resolve(base, values.get('dataDir') || 'data');
  const logs = resolve(base, values.get('dataLogDir') || data);
  return [data, isSameDirectory(logs, data) ? data : logs];
}
